#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "tester/trial/caller.h"
#include "tester/trial/state/timeline.h"

namespace redeliver::tester {

/// Follows workers while they start, shut down and exit.
class Supervisor {
public:
    Supervisor(TrialState& trial, Timeline& timeline, Caller& caller)
        : trial_(trial), timeline_(timeline), caller_(caller) {}

    /// Starts the spare worker of a service, if it has one.
    void add_replica(const std::string& service);
    /// During an outage, the new process starts when that is over.
    void restart(Worker& worker, std::string_view reason = start_reason::killed);
    /// A healthy replica would hide one that does not work.
    void stop_stand_in(Worker& worker);
    void terminate(Worker& worker);
    /// The same, but the service's spare worker takes its place, if that still runs.
    void replace(Worker& worker);
    /// Notes what the processes do while they are idle.
    void end_start_up();
    /// Notes which processes have shown that their connections work.
    void end_probe();
    void check_for_exits();
    /// Moves start-ups and shutdowns on. Returns what the trial must wait for, if any is not over.
    std::optional<std::string> attend();

    /// Why no message can be published yet, and what to do about it.
    std::optional<std::string> why_cannot_publish() const;

private:
    void start(Worker& worker, std::string_view reason);
    void handle_exit(Worker& worker, const Child::End& end);
    bool has_started(Worker& worker);
    std::string why_not_started(const Worker& worker, std::chrono::seconds timeout) const;
    /// Why the workers cannot be tested, if that lies with another server than the guessed entry.
    std::optional<std::string> trouble_with_other_broker() const;

    TrialState& trial_;
    Timeline& timeline_;
    Caller& caller_;
    Moment terminated_at_{};
    Moment next_wake_{};
    std::uint32_t restarts_ = 0;
    const Worker* replaced_ = nullptr;
};

}  // namespace redeliver::tester
