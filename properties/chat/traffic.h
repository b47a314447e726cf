#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "model/chat/steps.h"
#include "properties/chat/streams.h"
#include "properties/delivery/strain.h"
#include "sim/happenings.h"
#include "sim/recorder.h"

namespace redeliver::properties {

/// Measures the chat system's backlog, redeliveries and recovery times. A message that a crash
/// interrupted counts as recovered when work on it starts again, or when it is finished without
/// more work. In a batch, that can be long after the claim.
class Traffic final : public StrainMeter {
public:
    static constexpr sim::KindMask kinds =
        Streams::kinds |
        sim::kinds_of<sim::Crashed, model::WorkStarted, model::ReplyStored, model::StatusChanged>;

    void observe(const sim::Step& step) override;
    sim::KindMask observes() const override { return kinds; }
    Strain conclude() override;

private:
    struct Handling {
        sim::NodeId holder = sim::NodeId::none;
        bool is_over = false;
        bool was_published = false;
        /// When a crash interrupted the message. Cleared when it is resumed or finished.
        std::optional<sim::Instant> left_at = {};
    };

    void measure();
    void added(const sim::Step& step);
    void handed_to(sim::NodeId worker, const sim::Step& step);
    void taken_up(const sim::Step& step);
    void finished(const sim::Step& step);
    void crashed(const sim::Step& step);

    Strain strain_;
    Streams streams_;
    LagMeter lag_;
    /// The stream of the last XADD, until `measure` has recorded its length.
    std::optional<sim::Name> grown_;
    sim::StepNumber last_ = sim::no_step;
    sim::Instant last_at_{};
    std::map<sim::Subject, Handling> messages_;
    HeldMessages held_;
};

}  // namespace redeliver::properties
