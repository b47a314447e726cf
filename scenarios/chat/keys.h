#pragma once

/// What the chat back end calls its keys in the broker, which a deployment would prefix with its
/// environment, and the table that these are about.
namespace redeliver::scenarios::keys {

inline constexpr const char* runs = "koda:runs";
inline constexpr const char* dead = "koda:runs:dead";
inline constexpr const char* workers = "workers";
inline constexpr const char* runs_table = "runs";

}  // namespace redeliver::scenarios::keys
