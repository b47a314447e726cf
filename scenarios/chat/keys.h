#pragma once

/// The names of the chat system's Redis keys, its consumer group and its table of runs. A real
/// deployment would prefix the keys with the name of its environment.
namespace redeliver::scenarios::keys {

inline constexpr const char* runs = "koda:runs";
inline constexpr const char* dead = "koda:runs:dead";
inline constexpr const char* workers = "workers";
inline constexpr const char* runs_table = "runs";

}  // namespace redeliver::scenarios::keys
