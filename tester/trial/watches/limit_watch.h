#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>

#include "tester/trial/state/trial_state.h"

namespace redeliver::tester {

/// Watches how the program reacts to an outage or a slow reply that has no length of its own. It
/// writes `Record::lasting` and `ActiveFaults::open_end`.
class LimitWatch {
public:
    explicit LimitWatch(TrialState& trial) : trial_(trial) {}

    void begin_outage(model::Server& server, const Worker& worker);
    void begin_reply(ConnectionId id, const Step& step, const Worker& worker, bool is_asked_for);
    /// Call it after each poll.
    void attend();
    /// Workers that retry without a pause never let time be skipped, so the outage must end.
    bool finds_no_pause();
    /// `otherwise` counts if the program has not reacted.
    void end(LastingFault::End otherwise);
    /// Call it when the trial is over.
    void finish();

private:
    void begin(model::Server& server, const Worker& worker);
    LastingFault::Time elapsed() const;
    void react(LastingFault::End end);
    void note_attempt(std::optional<LastingFault::Time>& last);
    void look_at(const Event& event);
    /// Whether a worker has tried to connect to the server since the last call.
    bool has_new_connects();

    TrialState& trial_;
    model::Server* server_ = nullptr;
    std::chrono::microseconds began_{0};
    /// The trial's progress at that moment.
    Progress start_;
    /// Only for a slow reply: the event of its call.
    std::optional<Event> call_;
    ConnectionId connection_{};
    bool is_asked_for_ = false;
    std::size_t seen_events_ = 0;
    std::map<ClientId, std::uint32_t> connects_;
    /// How late the jumps have made the attempts so far, and the last jump that counts in that.
    Milliseconds lateness_{0};
    std::uint32_t counted_jumps_ = 0;
    std::optional<LastingFault::Time> last_step_;
    std::optional<LastingFault::Time> last_connect_;
    std::size_t steps_at_end_ = 0;
};

}  // namespace redeliver::tester
