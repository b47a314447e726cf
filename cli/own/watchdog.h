#pragma once

namespace redeliver::own {

/// Detects hung actors for as long as this object exists. It prints the actor's name and ends the
/// program if an actor computes for seconds without blocking, or makes a real (not simulated) wait
/// for seconds. Such a wait stops all actors, because they share one thread. Time spent at a
/// debugger's breakpoint does not count.
class Watchdog {
public:
    Watchdog();
    Watchdog(const Watchdog&) = delete;
    Watchdog& operator=(const Watchdog&) = delete;
    ~Watchdog();
};

}  // namespace redeliver::own
