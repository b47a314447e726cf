#include "properties/delivery/promises.h"

#include <fmt/format.h>

#include "sim/words.h"

namespace redeliver::properties {

using model::Meaning;

void DeliveryPromise::violate(const Occurrence& when, std::string evidence) {
    if (violation_) return;
    violation_ = Verdict{.holds = Holds::violated,
                         .breach = Breach::done,
                         .step = when.step,
                         .at = when.at,
                         .subject = when.message,
                         .evidence = std::move(evidence)};
}

void DeliveryPromise::owe(sim::Subject message, std::string evidence) {
    // Keep a violation found at a step: it is more informative than one found at the end.
    if (violation_ && owed_ == 0) return;
    if (++owed_ > 1) return;
    violation_ = Verdict{.holds = Holds::violated,
                         .breach = Breach::owed,
                         .subject = message,
                         .evidence = std::move(evidence)};
}

Verdict DeliveryPromise::conclude(const Occurrence& end, bool was_cut_off) {
    if (!violation_ && !was_cut_off) at_end(end.at);
    if (!violation_) {
        if (was_cut_off && needs_the_end()) return {.holds = Holds::inconclusive};
        return {.holds = matters_ ? Holds::holds : Holds::vacuous,
                .is_unchallenged = matters_ && !is_challenged_};
    }
    if (owed_ > 0) {
        violation_->step = end.step;
        violation_->at = end.at;
    }
    if (owed_ > 1) violation_->evidence += fmt::format(" (and {} more like it)", owed_ - 1);
    return *violation_;
}

void EffectCount::on_effect(const Occurrence& when, int change) {
    Effects& effects = effects_[when.message];
    effects.count += change;
    if (change <= 0) return;
    if (!std::exchange(effects.had_one, true)) effects.first_at = when.at;
    if (effects.count > 1 && wants_ != Wants::at_least_one) violate(when, "has a second " + event_);
}

void EffectCount::at_end(sim::Instant) {
    if (wants_ == Wants::at_most_one) return;
    for (const sim::Subject message : inputs_.planned) {
        matters();
        if (effects_.get(message).count <= 0) owe(message, "has no " + event_);
    }
}

void Completion::on_broker(Meaning meaning, const Occurrence& when) {
    State& state = states_[when.message];
    state.is_published |= meaning == Meaning::published;
    state.is_acknowledged |= meaning == Meaning::accepted;
    if (meaning != Meaning::dead_lettered) return;
    if (!state.is_done()) on_done(when);
    state.is_dead = true;
}

void Completion::on_accepted(const Occurrence& when) {
    states_[when.message].is_accepted = true;
    DeliveryPromise::on_accepted(when);
}

std::string_view Completion::State::reason_to_owe() const {
    if (is_accepted) return "was accepted";
    return is_published ? "was published" : "was reported as sent";
}

void Completion::on_effect(const Occurrence& when, int change) {
    State& state = states_[when.message];
    if (change > 0 && !state.is_done()) on_done(when);
    if (change > 0 && state.effects <= 0) state.effect_at = when.at;
    state.effects += change;
}

void NoneLost::on_effect(const Occurrence& when, int change) {
    Completion::on_effect(when, change);
    if (allowed_ == Effects::once && change > 0 && states().get(when.message).effects > 1)
        violate(when, "has a second " + event());
}

void DoneBetween::on_effect(const Occurrence& when, int change) {
    const bool is_first = change > 0 && states().get(when.message).effects <= 0;
    Completion::on_effect(when, change);
    if (!is_first) return;
    matters();
    const sim::Duration took = when.at - inputs_.messages.get(when.message).sent_at;
    if (took < earliest_ || took > latest_)
        violate(when, fmt::format("has its {} after {}, which is too {}", event(),
                                  sim::length(took), took < earliest_ ? "early" : "late"));
}

void DoneBetween::at_end(sim::Instant) {
    states().for_each([&](sim::Subject message, const State& state) {
        if (state.is_owed() && !state.is_done()) owe(message, "has no " + event());
    });
}

void NoneLost::at_end(sim::Instant) {
    states().for_each([&](sim::Subject message, const State& state) {
        if (!state.is_owed()) return;
        matters();
        if (!state.is_done())
            owe(message, fmt::format("{} and has no {}", state.reason_to_owe(), event()));
    });
    if (covered_ == nullptr) return;
    for (const sim::Subject message : covered_->planned) {
        matters();
        if (const State state = states().get(message); !state.is_owed() && !state.is_done())
            owe(message, "was never published and has no " + event());
    }
}

void SettledAfterEffect::on_broker(Meaning meaning, const Occurrence& when) {
    Completion::on_broker(meaning, when);
    std::uint32_t& copies = copies_[when.message];
    if (meaning == Meaning::published) ++copies;
    if ((meaning == Meaning::settled || meaning == Meaning::dropped) && copies > 0) --copies;
    if (meaning != Meaning::settled) return;
    matters();
    if (copies == 0 && !states().get(when.message).is_done())
        violate(when, "is settled before its " + event());
}

void DoneWithin::on_done(const Occurrence& when) {
    const Inputs::Message input = inputs_.messages.get(when.message);
    const sim::Duration took = when.at - input.sent_at;
    if (input.is_known && took > limit_)
        violate(when, fmt::format("is done late: after {}, and not within {}", sim::length(took),
                                  sim::length(limit_)));
}

void DoneWithin::at_end(sim::Instant) {
    for (const sim::Subject message : inputs_.planned) {
        matters();
        if (!states().get(message).is_done()) owe(message, "has no " + event());
    }
}

void InOrder::enter(sim::Subject message) {
    State& state = states_[message];
    if (state.rank != 0) return;
    state.rank = key_of(message).newest_rank = ++ranked_;
}

InOrder::Key& InOrder::key_of(sim::Subject message) {
    const std::size_t key = inputs_.messages.get(message).key;
    if (key >= keys_.size()) keys_.resize(key + 1);
    return keys_[key];
}

void InOrder::on_sent(sim::Subject message) {
    if (order_ == Of::sending) enter(message);
}

void InOrder::on_broker(Meaning meaning, const Occurrence& when) {
    if (order_ == Of::publication && meaning == Meaning::published) enter(when.message);
}

void InOrder::on_effect(const Occurrence& when, int change) {
    State& state = states_[when.message];
    if (state.rank == 0 || state.is_abandoned) return;
    if (effects_ == Effects::first && (change <= 0 || std::exchange(state.has_effect, true)))
        return;
    auto& [latest, newest_rank, latest_at] = key_of(when.message);
    has_overlapped_ |= change > 0 && newest_rank > state.rank;
    // A failover can undo the newest effects. Writing them again in order is not a violation.
    if (change <= 0 && latest == when.message) latest = sim::Subject::none;
    if (change <= 0 || latest == when.message) return;
    if (latest != sim::Subject::none) {
        // A message that waits for a busy sender is under way too, although it has no rank yet.
        has_overlapped_ |=
            order_ == Of::sending && inputs_.messages.get(when.message).sent_at <= latest_at;
        matters(has_overlapped_);
    }
    latest_at = when.at;
    if (latest == sim::Subject::none || states_.get(latest).rank < state.rank)
        latest = when.message;
    else
        violate(when, fmt::format("has its {} after {}, which was {} later", event_,
                                  name_of_(latest), order_ == Of::sending ? "sent" : "published"));
}

void DeadLettersDeserved::on_broker(Meaning meaning, const Occurrence& when) {
    if (inputs_.messages.get(when.message).always_fails) return;
    if (meaning == Meaning::delivered) matters();
    if (meaning == Meaning::dead_lettered)
        violate(when, "is dead-lettered although the story does not mark it as poison");
}

}  // namespace redeliver::properties
