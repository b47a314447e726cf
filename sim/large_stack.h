#pragma once

#include <cstddef>

namespace redeliver::sim {

/// The bytes of stack that `run_on_large_stack` offers.
std::size_t large_stack_bytes();

/// Calls `body(argument)` on a stack that all processes of this thread share. Use it for deeply
/// recursive code, such as an interpreter. The body must not block, throw, or call this function.
void run_on_large_stack(void (*body)(void*), void* argument);

}  // namespace redeliver::sim
