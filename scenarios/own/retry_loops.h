#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <string>

#include "model/step_info.h"
#include "properties/delivery/message_table.h"
#include "scenarios/own/arrival_feed.h"

namespace redeliver::own {

/// Finds the messages that are retried without end, so that a trial need not wait for them.
///
/// Attempts are counted only once all faults are over, because an outage can cause any number of
/// them.
class RetryLoops {
public:
    /// `faults_over` is kept by reference, because a long fault can postpone it during the trial.
    RetryLoops(ArrivalFeed& arrivals, const sim::Instant& faults_over)
        : arrivals_(arrivals), faults_over_(faults_over) {}

    /// See System::limits_attempts_to.
    void set_limit(std::uint32_t attempts) { limit_ = attempts; }

    /// Call this for every step about a message. Returns false if the message is over its attempt
    /// limit and the step gets it no further, as in an endless retry loop.
    bool is_progress(const sim::Step& step, model::Meaning meaning) {
        return step.at < faults_over_ || is_progress_after_faults(step, meaning);
    }
    /// Counts a delivery that no broker makes, such as a request or a polled row.
    void count_delivery(sim::Subject message, sim::Instant now) {
        if (now >= faults_over_) attempts_[message].count_delivery();
    }
    /// The time of the last step that was part of a loop.
    sim::Instant last_retry() const { return last_retry_; }
    /// Like `last_retry`, but only for messages that could succeed (not poison or killer messages).
    sim::Instant last_healthy_retry() const { return last_healthy_retry_; }
    /// Text to append to a violation about the unfinished message `owed`, such as `; it is still
    /// retried after more than 1000 attempts`.
    std::string evidence(const sim::World& world, sim::Subject owed) const;

private:
    struct Attempts {
        std::uint16_t deliveries = 0;
        std::uint16_t executions = 0;
        /// The message's last delivery was acknowledged or dead-lettered, although it was already
        /// over the attempt limit.
        bool is_settled = false;

        void count_delivery() {
            count(deliveries);
            is_settled = false;
        }
    };

    static void count(std::uint16_t& attempts) {
        if (attempts < std::numeric_limits<std::uint16_t>::max()) ++attempts;
    }
    bool is_progress_after_faults(const sim::Step& step, model::Meaning meaning);

    ArrivalFeed& arrivals_;
    const sim::Instant& faults_over_;
    std::optional<std::uint32_t> limit_;
    properties::MessageTable<Attempts> attempts_;
    sim::Instant last_retry_{};
    sim::Instant last_healthy_retry_{};
    /// The message that reports blame for the loop. One that is processed again and again is
    /// preferred to one that is only redelivered.
    sim::Subject looping_ = sim::Subject::none;
};

}  // namespace redeliver::own
