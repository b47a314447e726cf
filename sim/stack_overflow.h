#pragma once

namespace redeliver::sim {

/// Installs a SIGSEGV handler for this thread's simulated processes. If one overflows its stack,
/// the program prints the process's name and the simulated time before it dies. Does nothing if the
/// signal already has a handler, such as AddressSanitizer's.
void name_stack_overflows();

}  // namespace redeliver::sim
