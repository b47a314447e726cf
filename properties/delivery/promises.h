#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "properties/delivery/fold.h"

/// The promises that work with any broker. In the constructors, `event` is the name of the effect
/// in violation messages, and `inputs` must outlive the promise.
namespace redeliver::properties {

/// Checks that each message has at most one, at least one or exactly one effect, such as a stored
/// row.
class EffectCount final : public DeliveryPromise {
public:
    enum class Wants : std::uint8_t { at_most_one, at_least_one, exactly_one };
    struct Effects {
        std::int32_t count = 0;
        bool had_one = false;
        sim::Instant first_at{};
    };

    EffectCount(const Inputs& inputs, Wants wants, std::string event)
        : inputs_(inputs), wants_(wants), event_(std::move(event)) {}

    void on_effect(const Occurrence& when, int change) override;
    Wants wants() const { return wants_; }
    const MessageTable<Effects>& effects() const { return effects_; }

private:
    void at_end(sim::Instant now) override;
    bool needs_the_end() const override { return wants_ != Wants::at_most_one; }

    const Inputs& inputs_;
    Wants wants_;
    std::string event_;
    MessageTable<Effects> effects_;
};

/// Base class of the promises for which a message is done once it has an effect or is
/// dead-lettered.
class Completion : public DeliveryPromise {
public:
    explicit Completion(std::string event) : event_(std::move(event)) {}

    void on_broker(model::Meaning meaning, const Occurrence& when) override;
    void on_accepted(const Occurrence& when) override;
    void on_effect(const Occurrence& when, int change) override;

    struct State {
        sim::Instant effect_at{};  ///< Time of the first effect that was not undone.
        bool is_published = false;
        /// The sender or the user has received a confirmation.
        bool is_acknowledged = false;
        bool is_accepted = false;  ///< The user has received a confirmation.
        bool is_dead = false;
        std::int32_t effects = 0;

        bool is_owed() const { return is_published || is_acknowledged; }
        bool is_done() const { return is_dead || effects > 0; }
        /// Says why the message must have an effect, for violation messages: `was accepted`.
        std::string_view reason_to_owe() const;
    };
    const MessageTable<State>& states() const { return states_; }

protected:
    virtual void on_done(const Occurrence& /*when*/) {}
    const std::string& event() const { return event_; }

private:
    std::string event_;
    MessageTable<State> states_;
};

/// Checks that no message is lost. If the broker has stored a message, or its sender got a
/// confirmation, then by the end it must have its effect, such as a stored row, or be
/// dead-lettered.
class NoneLost final : public Completion {
public:
    /// With `once`, a second effect is a violation too.
    enum class Effects : std::uint8_t { any, once };

    explicit NoneLost(std::string event, Effects allowed = Effects::any)
        : Completion(std::move(event)), allowed_(allowed) {}
    void on_effect(const Occurrence& when, int change) override;
    Effects allowed() const { return allowed_; }
    /// Extends the check to every message that the trial plans to send, even one that never reaches
    /// the broker.
    void cover(const Inputs& inputs) { covered_ = &inputs; }

private:
    void at_end(sim::Instant now) override;

    Effects allowed_;
    const Inputs* covered_ = nullptr;
};

/// Checks that a message's first effect, such as a stored row, comes between `earliest` and
/// `latest` after the workload handed the message to the producer. Every message that was published
/// or accepted must have an effect, or be dead-lettered.
class DoneBetween final : public Completion {
public:
    DoneBetween(const Inputs& inputs, sim::Duration earliest, sim::Duration latest,
                std::string event)
        : Completion(std::move(event)), inputs_(inputs), earliest_(earliest), latest_(latest) {}
    void on_effect(const Occurrence& when, int change) override;

private:
    void at_end(sim::Instant now) override;

    const Inputs& inputs_;
    sim::Duration earliest_;
    sim::Duration latest_;
};

/// Checks that consumers do not acknowledge the last copy of a message before the message has its
/// effect, such as a stored row, or is dead-lettered.
class SettledAfterEffect final : public Completion {
public:
    using Completion::Completion;
    void on_broker(model::Meaning meaning, const Occurrence& when) override;

private:
    bool needs_the_end() const override { return false; }

    // Per message, the published copies that are neither acknowledged nor dropped.
    MessageTable<std::uint32_t> copies_;
};

/// Checks that every message has its effect, such as a stored row, or is dead-lettered. That must
/// happen within `limit` after the workload handed the message to the producer.
class DoneWithin final : public Completion {
public:
    DoneWithin(const Inputs& inputs, sim::Duration limit, std::string event)
        : Completion(std::move(event)), inputs_(inputs), limit_(limit) {}

private:
    void on_done(const Occurrence& when) override;
    void at_end(sim::Instant now) override;

    const Inputs& inputs_;
    sim::Duration limit_;
};

/// Checks that messages with the same key are processed in order, by looking at each one's first
/// effect, such as a stored row. With `Of::publication`, the required order is that in which the
/// broker first stored them. With `Of::sending`, it is that in which the workload first handed them
/// to the producer.
class InOrder final : public DeliveryPromise {
public:
    using NameOf = std::function<std::string(sim::Subject)>;
    enum class Of : std::uint8_t { publication, sending };
    /// With `all`, repeated effects count too: processing messages 1, 2, 1 is a violation.
    enum class Effects : std::uint8_t { first, all };

    InOrder(const Inputs& inputs, NameOf name_of, std::string event, Of order = Of::publication,
            Effects effects = Effects::first)
        : inputs_(inputs),
          name_of_(std::move(name_of)),
          event_(std::move(event)),
          order_(order),
          effects_(effects) {}

    void on_sent(sim::Subject message) override;
    /// A user who has given up goes on without knowing the outcome, so no order is expected.
    void on_abandoned(sim::Subject message) override { states_[message].is_abandoned = true; }
    void on_broker(model::Meaning meaning, const Occurrence& when) override;
    void on_effect(const Occurrence& when, int change) override;

private:
    struct State {
        std::uint32_t rank = 0;  ///< The message's position in the required order, from 1.
        bool has_effect = false;
        bool is_abandoned = false;
    };
    struct Key {
        /// The message with the highest rank among those that have had an effect. Reset to `none`
        /// if that message's effect is undone.
        sim::Subject latest = sim::Subject::none;
        std::uint32_t newest_rank = 0;
        sim::Instant latest_at{};  ///< When `latest` had its effect.
    };
    bool needs_the_end() const override { return false; }

    void enter(sim::Subject message);
    Key& key_of(sim::Subject message);

    const Inputs& inputs_;
    NameOf name_of_;
    std::string event_;
    Of order_;
    Effects effects_;
    std::uint32_t ranked_ = 0;
    MessageTable<State> states_;
    std::vector<Key> keys_;
    /// Whether a message has had its effect while a later one of its key was already under way.
    bool has_overlapped_ = false;
};

/// Checks that a message is dead-lettered only if it can never succeed.
class DeadLettersDeserved final : public DeliveryPromise {
public:
    explicit DeadLettersDeserved(const Inputs& inputs) : inputs_(inputs) {}
    void on_broker(model::Meaning meaning, const Occurrence& when) override;

private:
    bool needs_the_end() const override { return false; }

    const Inputs& inputs_;
};

}  // namespace redeliver::properties
