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

/// The messages that a trial is given.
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

/// A promise that fits any broker: a fold over what brokers do to messages, and over the events
/// that are their effects.
class DeliveryPromise {
public:
    virtual ~DeliveryPromise() = default;

    /// The sender has been handed the message. It may be handed it again.
    virtual void on_sent(sim::Subject /*message*/) {}
    virtual void on_broker(model::Meaning /*meaning*/, const Occurrence& /*when*/) {}
    /// The user has been told that the message is accepted. A broker's confirmation only tells the
    /// sender.
    virtual void on_accepted(const Occurrence& when) { on_broker(model::Meaning::accepted, when); }
    /// `change` is negative when an effect is undone, as when a row is deleted.
    virtual void on_effect(const Occurrence& /*when*/, int /*change*/) {}

    /// A step has violated the promise. Only the first violation is kept.
    void violate(const Occurrence& when, std::string evidence);
    /// The promise has been put to the test, so its verdict is not vacuous.
    void matters() { matters_ = true; }
    /// Call it once. `end` is the last step; a trial that `was_cut_off` owes nothing.
    Verdict conclude(const Occurrence& end, bool was_cut_off);

protected:
    /// Something that had to happen to this message has not.
    void owe(sim::Subject message, std::string evidence);

private:
    /// Calls `owe` for all that is missing.
    virtual void at_end(sim::Instant /*now*/) {}
    /// Whether a trial that was cut off leaves the promise open.
    virtual bool needs_the_end() const { return true; }

    std::optional<Verdict> violation_;
    std::uint64_t owed_ = 0;
    bool matters_ = false;
};

}  // namespace redeliver::properties
