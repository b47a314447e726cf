#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "model/step_info.h"
#include "properties/delivery/held_messages.h"
#include "properties/delivery/lag.h"
#include "properties/delivery/message_table.h"
#include "properties/delivery/outcomes.h"

namespace redeliver::properties {

/// Load statistics: the backlog in front of the workers, and how messages recover when their worker
/// crashes.
struct Strain {
    /// Messages that a worker had been given, and had not finished, when it crashed.
    std::uint64_t interrupted = 0;
    /// How long each interrupted message waited until a worker resumed it.
    Waits recoveries;
    /// The number of redelivered messages. Zero if the trial has `WorkStarted` steps: see
    /// `Outcomes::worked_twice` instead.
    std::uint64_t given_again = 0;
    /// Redeliveries: every delivery of a published copy except its first.
    std::uint64_t repeated_deliveries = 0;
    std::uint64_t dead_letters = 0;
    /// The peak number of messages that were published and not yet acknowledged or dropped.
    std::uint64_t backlog = 0;
    /// The peak length of any stream, including entries that are already acknowledged.
    std::uint64_t stream_length = 0;
    /// The backlog over time. For several trials, the highest at each time.
    LagCurve lag;
    /// The backlog over time of each Kafka partition, by partition name.
    std::map<std::string, LagCurve> partition_lags;
    /// For each trial that published a message, the time from its last new message until the
    /// backlog was empty for good.
    Waits drains;

    void add(const Strain& others);
    /// Adds the backlog, the lag and the drain time of a trial that is over.
    void add(const LagMeter& meter);
};

/// Observes one trial and collects its load statistics (`Strain`).
class StrainMeter : public sim::StepSink {
public:
    virtual ~StrainMeter() = default;
    /// Called before the trial starts. `names` stays valid until the trial is over.
    virtual void use_names(const sim::Names& /*names*/) {}
    virtual sim::KindMask observes() const = 0;
    /// Returns the statistics. Call it after the trial. An interrupted message that no worker has
    /// resumed by then counts as never recovered.
    virtual Strain conclude() = 0;
};

/// A StrainMeter that works with any broker. It uses only the `model::Meaning` of each step, such
/// as published, delivered or settled.
class DeliveryMeter final : public StrainMeter {
public:
    explicit DeliveryMeter(const model::StepTable& kinds) : kinds_(kinds) {}

    sim::KindMask observes() const override;
    void observe(const sim::Step& step) override;
    Strain conclude() override;

private:
    /// The state of one message. It is kept small, because a trial can have millions of messages.
    struct Message {
        std::uint16_t copies = 0;       ///< Copies in the backlog: not yet acked or dropped.
        std::uint16_t undelivered = 0;  ///< Copies that have not been delivered yet.
        sim::NodeId holder = sim::NodeId::none;
        std::uint8_t deliveries = 0;  ///< Counted up to 2.
        bool was_published : 1 = false;
        /// The last copy to leave the backlog was dropped, not acknowledged.
        bool was_dropped : 1 = false;
    };
    static_assert(sizeof(Message) == 8);

    void published(Message& message, const sim::Step& step);
    void delivered(Message& message, const sim::Step& step);
    void take_up(const sim::Step& step);
    void crashed(const sim::Step& step);

    const model::StepTable& kinds_;
    Strain strain_;
    bool shows_work_ = false;
    LagMeter lag_;
    std::map<sim::Name, std::uint64_t> lengths_;
    MessageTable<Message> messages_;
    HeldMessages held_;
    /// When a crash interrupted each message that has not been redelivered or acknowledged since.
    std::map<sim::Subject, sim::Instant> left_at_;
};

}  // namespace redeliver::properties
