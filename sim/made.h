#pragma once

#include <type_traits>

namespace redeliver::sim {

/// Hands what a function returns to `emplace` and its kin, so that it is built in its place and
/// never moved. To move a command or a reply costs about as much as to execute it.
template <class Make>
struct Made {
    Make make;
    operator std::invoke_result_t<Make>() const { return make(); }
};
template <class Make>
Made(Make) -> Made<Make>;

}  // namespace redeliver::sim
