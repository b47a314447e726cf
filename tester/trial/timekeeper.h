#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "tester/trial/decide/decide.h"
#include "tester/trial/injector.h"
#include "tester/trial/time_flow.h"
#include "tester/trial/watches/heartbeats.h"
#include "tester/trial/watches/symptom_watch.h"

namespace redeliver::tester {

/// Lets the clocks of the workers and the servers jump. Between two jumps, every worker runs until
/// it sleeps again.
class Timekeeper {
public:
    Timekeeper(TrialState& trial, TimeFlow& flow, Timeline& timeline, Requests& requests,
               Heartbeats& heartbeats, FinishRequest finish_request);

    /// Sets the servers' clocks to the workers'.
    void rewind();
    /// A read may date from before time was skipped, when its worker still held a lock.
    void end_old_reads();
    /// Lets the servers follow the workers' time. Call it after each poll.
    void tick();
    Snapshot::Sleep look_at_sleep();
    void jump(const Jump& jump);
    /// In an application's first idle watches: has the trial repeated if `JumpCheck` asks for that.
    void check_jumps();
    /// For `Record::later_timers`.
    std::map<std::string, Milliseconds> later_timers() const;

private:
    bool may_be_computing(const Worker& worker, const Wakefulness& awake, std::int64_t polls);
    bool awaits_polls();
    bool are_all_asleep();
    std::vector<LongTimer> long_timers() const;
    void skip_on_servers(Milliseconds time);
    void jump_all_clocks(const Jump& jump);
    bool time_out_reads(Worker& worker);
    void age_messages(Worker& worker) const;
    void jump_past_threshold(Milliseconds time);

    TrialState& trial_;
    TimeFlow& flow_;
    Timeline& timeline_;
    Requests& requests_;
    Heartbeats& heartbeats_;
    FinishRequest finish_request_;
    std::optional<SymptomWatch> symptoms_;
    Moment ticked_{};
    /// Whether all workers have been seen to sleep since the last poll.
    bool are_asleep_ = false;
    /// In real time, and since the last jump.
    std::optional<Moment> awaits_polls_since_;
    std::map<ClientId, std::uint32_t> repeats_when_asleep_;
};

}  // namespace redeliver::tester
