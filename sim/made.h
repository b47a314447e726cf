#pragma once

#include <type_traits>

namespace redeliver::sim {

/// Wraps a function so that `emplace` and similar calls construct its result in place, without a
/// move. Moving a command or a reply costs about as much as executing the command.
template <class Make>
struct Made {
    Make make;
    operator std::invoke_result_t<Make>() const { return make(); }
};
template <class Make>
Made(Make) -> Made<Make>;

}  // namespace redeliver::sim
