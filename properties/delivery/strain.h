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

/// What piles up in front of workers, and what becomes of messages whose worker crashes.
struct Strain {
    /// Messages that a worker had been given, and had not finished, when it crashed.
    std::uint64_t interrupted = 0;
    /// How long each of these waited until somebody worked on it again.
    Waits recoveries;
    /// Messages that were delivered again, in a system whose steps do not show its work.
    std::uint64_t given_again = 0;
    /// Deliveries of a published copy after its first.
    std::uint64_t repeated_deliveries = 0;
    std::uint64_t dead_letters = 0;
    /// The most messages at a time that were published and not settled.
    std::uint64_t backlog = 0;
    /// The longest that a stream became, including what was settled long ago.
    std::uint64_t stream_length = 0;
    /// The backlog over time. For several trials, the highest at each time.
    LagCurve lag;
    /// The same for each Kafka partition, by its name.
    std::map<std::string, LagCurve> partition_lags;
    /// The drain time of each trial that published a message.
    Waits drains;

    void add(const Strain& others);
    /// Adds the backlog, the lag and the drain time of a trial that is over.
    void add(const LagMeter& meter);
};

/// Measures the strain of one trial.
class StrainMeter : public sim::StepSink {
public:
    virtual ~StrainMeter() = default;
    /// Called before the trial. The names last until it is over.
    virtual void use_names(const sim::Names& /*names*/) {}
    virtual sim::KindMask observes() const = 0;
    /// Call it once the trial is over: what nobody has taken up again by then waits for ever.
    virtual Strain conclude() = 0;
};

/// The meter for any broker. It goes by the meanings of the steps alone.
class DeliveryMeter final : public StrainMeter {
public:
    explicit DeliveryMeter(const model::StepTable& kinds) : kinds_(kinds) {}

    sim::KindMask observes() const override;
    void observe(const sim::Step& step) override;
    Strain conclude() override;

private:
    /// A trial can have millions of these.
    struct Message {
        std::uint16_t copies = 0;       ///< That are published and not settled.
        std::uint16_t undelivered = 0;  ///< Copies that nobody has got yet.
        sim::NodeId holder = sim::NodeId::none;
        std::uint8_t deliveries = 0;  ///< Counted up to 2.
        bool was_published : 1 = false;
        bool was_dropped : 1 = false;  ///< The last copy to leave the lag was not settled.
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
    /// When a crash interrupted each message that has not been delivered again since.
    std::map<sim::Subject, sim::Instant> left_at_;
};

}  // namespace redeliver::properties
