#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "model/step_info.h"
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
    /// The most messages at a time that were published and not settled.
    std::uint64_t backlog = 0;
    /// The longest that a stream became, including what was settled long ago.
    std::uint64_t stream_length = 0;

    void add(const Strain& others);
};

/// Measures the strain of one trial.
class StrainMeter : public sim::StepSink {
public:
    virtual ~StrainMeter() = default;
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
    struct Message {
        std::uint32_t copies = 0;  ///< That are published and not settled.
        std::uint32_t deliveries = 0;
        sim::NodeId holder = sim::NodeId::none;
        std::optional<sim::Instant> left_at = {};  ///< By a crash, until it is delivered again.
    };

    void take_up(Message& message, sim::Instant now);
    void crashed(const sim::Step& step);

    const model::StepTable& kinds_;
    Strain strain_;
    std::uint64_t backlog_ = 0;
    std::map<sim::Name, std::uint64_t> lengths_;
    MessageTable<Message> messages_;
    std::map<sim::NodeId, std::vector<sim::Subject>> held_;  ///< Since each node started.
};

}  // namespace redeliver::properties
