// Creates the checker for each promise, and chooses the events that it counts and the sentence that
// describes it.

#include "scenarios/pipeline/promises.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <memory>
#include <string>
#include <utility>

#include "properties/delivery/promises.h"
#include "scenarios/pipeline/end_state.h"
#include "sim/happenings.h"
#include "sim/words.h"

namespace redeliver::pipeline {

namespace {

using enum Promise::Kind;
using Count = History::Count;
using own::with_article;

constexpr std::uint64_t whole_share = 1'000'000;

/// Checks the promise `recovers_within`: of the messages that arrive long enough after the last
/// fault or overload, the promised share must have their effect within the latency limit. A
/// rejected message counts as a miss, and poison is left out.
class Recovers final : public properties::Completion, private sim::StepSink {
public:
    Recovers(const Promise& promise, own::SystemContext& system_context, std::string noun)
        : Completion(std::move(noun)),
          promise_(promise),
          system_context_(system_context),
          trouble_ends_(sim::at(promise.from)) {
        system_context.world().recorder().add_sink(*this, sim::kinds_of<sim::FaultFired>);
    }

private:
    void observe(const sim::Step& step) override {
        const sim::Fault& fault = system_context_.plan().faults[step.as<sim::FaultFired>()->fault];
        trouble_ends_ = std::max(trouble_ends_, step.at + sim::length_of(fault.what));
    }

    void at_end(sim::Instant) override {
        const properties::Inputs& inputs = system_context_.inputs();
        std::uint64_t later = 0;
        std::uint64_t in_time = 0;
        MessageId missed = MessageId::none;
        for (const MessageId message : inputs.planned) {
            const properties::Inputs::Message input = inputs.messages.get(message);
            if (input.always_fails || input.sent_at < trouble_ends_ + promise_.earliest) continue;
            matters();
            ++later;
            const State state = states().get(message);
            if (state.effects > 0 && state.effect_at - input.sent_at <= promise_.latest)
                ++in_time;
            else
                missed = message;
        }
        if (in_time * whole_share >= later * promise_.share) return;
        owe(missed,
            fmt::format("arrived {} after the trouble had ended, and has no {} within {}; {} of "
                        "the last {} messages have one",
                        sim::length(inputs.messages.get(missed).sent_at - trouble_ends_), event(),
                        sim::length(promise_.latest), in_time, later));
    }

    const Promise& promise_;
    own::SystemContext& system_context_;
    sim::Instant trouble_ends_;
};

std::string end_sentence(const Promise& promise, const Design& design) {
    const std::string& name = promise.effect.name;
    const std::string own = with_article(noun_of(design, promise.effect));
    const std::string other = promise.other.name.empty() ? "" : noun_of(design, promise.other);
    const bool needs_all = !other.empty() && children_at(design, promise.other.name) > 0 &&
                           children_at(design, name) == 0;
    const std::string needed = with_article(other) + (needs_all ? " for each child" : "");
    switch (promise.kind) {
    case only_if: return fmt::format("A message has {} only if it has {} in the end.", own, needed);
    case only_after: return fmt::format("A message has {} only after it has {}.", own, needed);
    case never_with:
        return fmt::format("No message has both {} and {} in the end.", own, with_article(other));
    case ends_as:
        return fmt::format(
            "Every row in {} ends as {}, and every accepted or published message has one.", name,
            fmt::join(promise.statuses, " or "));
    case newest_wins:
        return fmt::format(
            "Each row in {} ends with the version of the newest accepted message of "
            "its key.",
            name);
    case never_negative: return fmt::format("No counter in {} goes below zero.", name);
    default:
        return fmt::format("In the end, each counter in {} has changed by {} for each {}.", name,
                           promise.amount,
                           !other.empty()                  ? other
                           : children_at(design, name) > 0 ? "child of an accepted message"
                                                           : "accepted message");
    }
}

/// See properties::PromiseInfo::challenge.
std::string_view challenge_of(const Promise& promise) {
    switch (promise.kind) {
    case newest_wins: return properties::challenge_of_order;
    case never_negative:
        return "a buyer must come after the last item, so lower the table's counter, raise "
               "workload.runs, or lower workload.sessions";
    case recovers:
        return "a healthy message must arrive after the time allowed for recovery, so let the "
               "workload last longer";
    default:
        return "some message must have this effect, so send one that gets as far as the effect";
    }
}

/// Translates the promise into one of the standard promises of redeliver::System, which count the
/// rows or calls of whole messages.
own::PromiseTerms terms_of(const Promise& promise, const Design& design) {
    using Wants = own::PromiseTerms::Wants;
    return {.wants = promise.kind == at_most_once    ? Wants::at_most_one
                     : promise.kind == at_least_once ? Wants::accepted_at_least_one
                     : promise.kind == exactly_once  ? Wants::accepted_exactly_one
                     : promise.kind == in_order      ? Wants::in_sent_order
                                                     : Wants::between,
            .event = promise.effect.name,
            .limit = promise.latest,
            .noun = noun_of(design, promise.effect),
            .earliest = promise.earliest,
            .orders_repeats = true};
}

}  // namespace

void add_promise(const Promise& promise, const Evidence& evidence,
                 std::function<bool(MessageId)> is_excused) {
    const Design& design = evidence.design;
    own::PromiseBook& book = evidence.system_context.promises();
    const std::string_view name = own::forever(promise.name);
    if (is_about_state(promise))
        return book.add({.name = name,
                         .promise = own::forever(end_sentence(promise, design)),
                         .challenge = challenge_of(promise)},
                        make_end_state_promise(promise, evidence), {}, std::move(is_excused));

    own::PromiseTerms terms = terms_of(promise, design);
    terms.is_excused = std::move(is_excused);
    const Table* const table = find_named(design.tables, promise.effect.name);
    const bool has_children = children_at(design, promise.effect.name) > 0;
    std::string event = promise.effect.name;
    if (has_children || (table != nullptr && table->is_keyed))
        event = History::event_of(event, promise.kind == at_most_once   ? Count::most
                                         : promise.kind == exactly_once ? Count::strict
                                                                        : Count::fewest);
    const std::string noun = terms.noun + (has_children ? " for one of its children" : "");
    if (promise.kind != recovers) return book.add(terms, event, has_children ? noun : "");

    const std::string sentence = fmt::format(
        "Of the messages that arrive {} or more after the last fault{} has ended, {} have {} "
        "within {}.",
        sim::length(promise.earliest),
        promise.from > Duration{} ? " and the overload at " + sim::length(promise.from) : "",
        promise.share == whole_share ? "all" : fmt::format("{}%", promise.share / 1e4),
        with_article(terms.noun), sim::length(promise.latest));
    book.add({.name = name,
              .promise = own::forever(sentence),
              .needs_whole_load = true,
              .challenge = challenge_of(promise)},
             std::make_unique<Recovers>(promise, evidence.system_context, noun), event, {});
}

}  // namespace redeliver::pipeline
