#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "model/step_info.h"
#include "properties/checking/verdict.h"
#include "properties/delivery/message_table.h"

namespace redeliver::properties {

/// When something happened, and to which message.
struct Occurrence {
    sim::StepNumber step = sim::no_step;
    sim::Instant at{};
    sim::Subject message = sim::Subject::none;
};

/// The input messages of a trial.
struct Inputs {
    struct Message {
        bool is_known =
            false;  ///< The system has such a message, even if this trial leaves it out.
        bool always_fails = false;
        std::uint32_t key = 0;
        sim::Instant sent_at{};
    };

    std::vector<sim::Subject> planned;  ///< In the order in which they are sent.
    MessageTable<Message> messages;
};

/// Base class of the promises that work with any broker. A promise observes what brokers do with
/// each message, and the message's effects, such as a stored row.
class DeliveryPromise {
public:
    virtual ~DeliveryPromise() = default;

    /// Called when the workload hands a message to the sender, which can happen more than once.
    virtual void on_sent(sim::Subject /*message*/) {}
    virtual void on_broker(model::Meaning /*meaning*/, const Occurrence& /*when*/) {}
    /// Called when the user learns that the message is accepted. A broker's confirmation to the
    /// sender goes to `on_broker` instead.
    virtual void on_accepted(const Occurrence& when) { on_broker(model::Meaning::accepted, when); }
    /// Called when a user gives up after a failed request, which may or may not take effect.
    virtual void on_abandoned(sim::Subject /*message*/) {}
    /// `change` is negative when an effect is undone, as when a row is deleted.
    virtual void on_effect(const Occurrence& /*when*/, int /*change*/) {}

    /// Records that a step has violated the promise. Only the first violation is kept.
    void violate(const Occurrence& when, std::string evidence);
    /// Records that the trial has exercised the promise. Without this call, a promise that is not
    /// violated gets the verdict `vacuous` instead of `holds`. For `is_challenged`, see
    /// Verdict::is_unchallenged.
    void matters(bool is_challenged = true) {
        matters_ = true;
        is_challenged_ |= is_challenged;
    }
    /// Returns the verdict. Call it once, with the last step as `end`. If the trial `was_cut_off`,
    /// effects that are still missing are not violations.
    Verdict conclude(const Occurrence& end, bool was_cut_off);

protected:
    /// Records a violation at the end of the trial: something that this message needed is missing.
    void owe(sim::Subject message, std::string evidence);

private:
    /// The final check. An override calls `owe` for each message that lacks something.
    virtual void at_end(sim::Instant /*now*/) {}
    /// Whether the verdict is inconclusive if the trial was cut off without a violation.
    virtual bool needs_the_end() const { return true; }

    std::optional<Verdict> violation_;
    std::uint64_t owed_ = 0;
    bool matters_ = false;
    bool is_challenged_ = false;
};

}  // namespace redeliver::properties
