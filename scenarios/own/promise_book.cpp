#include "scenarios/own/promise_book.h"

#include <fmt/format.h>

#include <algorithm>
#include <mutex>
#include <set>
#include <tuple>
#include <utility>

#include "scenarios/json/bad_input.h"
#include "sim/words.h"

namespace redeliver::own {

namespace {

using properties::DeliveryPromise;
using properties::EffectCount;
using properties::Holds;

/// Turns `MailSent` into `mail_sent`.
std::string snake_case(std::string_view name) {
    std::string text;
    for (const char each : name) {
        const bool is_capital = each >= 'A' && each <= 'Z';
        if (is_capital && !text.empty() && text.back() != '_') text += '_';
        text += is_capital ? static_cast<char>(each - 'A' + 'a') : each;
    }
    return text;
}

/// What reports call the event: `charge`, `row in payments`, or `Charged event`. The last form
/// keeps the type's name as it is, because users' tests search the output for it.
std::string noun_of(const PromiseTerms& terms) {
    if (!terms.noun.empty()) return terms.noun;
    if (!terms.table.empty()) return "row in " + terms.table;
    return terms.event + " event";
}

/// See properties::PromiseInfo::challenge.
std::string_view challenge_of(PromiseTerms::Wants wants) {
    using enum PromiseTerms::Wants;
    switch (wants) {
    case at_most_one:
    case between:
        return "some message must have this effect, so send one that gets as far as the effect";
    case at_least_one:
    case exactly_one:
    case in_time: return "a message must be sent, so add one to the workload";
    case none_lost:
    case accepted_at_least_one:
    case accepted_exactly_one:
        return "a message must be accepted or published, so send one that the system takes";
    case in_order:
    case in_sent_order: return properties::challenge_of_order;
    case before_settling:
        return "a consumer must acknowledge or commit a message, so send one that it can finish";
    case deserved_dead_letters:
        return "a broker must deliver a healthy message, so send one that is no poison";
    }
    return {};
}

}  // namespace

std::string with_article(const std::string& noun) {
    return (noun.find_first_of("aeiouAEIOU") == 0 ? "an " : "a ") + noun;
}

std::string_view forever(std::string text) {
    static std::mutex mutex;
    static std::set<std::string, std::less<>> texts;
    const std::lock_guard lock(mutex);
    return *texts.insert(std::move(text)).first;
}

PromiseBook::PromiseBook(const sim::World& world, const properties::Inputs& inputs)
    : world_(world), inputs_(inputs) {
    // `nobody_throws` comes first, because an exception may be the cause of any other violation.
    add("nobody_throws", "No process ends with an exception.", std::make_unique<DeliveryPromise>())
        .fold->matters();
}

PromiseBook::Entry& PromiseBook::add(std::string name, std::string sentence,
                                     std::unique_ptr<DeliveryPromise> fold) {
    return entries_.emplace_back(
        Entry{{forever(std::move(name)), forever(std::move(sentence))}, std::move(fold)});
}

void PromiseBook::add(const PromiseTerms& terms) {
    add(terms, terms.table.empty() ? terms.event : "row in " + terms.table, {});
}

void PromiseBook::add(const PromiseTerms& terms, std::string_view counted,
                      const std::string& of_child) {
    using enum PromiseTerms::Wants;
    const std::string event = of_child.empty() ? noun_of(terms) : of_child;
    const std::string one = with_article(noun_of(terms));
    const std::string stem = snake_case(terms.table.empty() ? terms.event : terms.table);
    const Channel effect = channel(counted);
    const auto promise = [&](std::string_view ending, std::string sentence,
                             std::unique_ptr<DeliveryPromise> fold) {
        if (!of_child.empty()) sentence += " Each child counts as a message.";
        add(fmt::format("{}_{}", stem, ending), std::move(sentence), std::move(fold)).effect =
            effect;
        entries_.back().info.deadline = terms.limit;
        entries_.back().info.challenge = challenge_of(terms.wants);
        entries_.back().is_excused = terms.is_excused;
        entries_.back().counts_arrivals = terms.limit > Duration{} || terms.wants == in_sent_order;
        audiences_[effect].entries.insert(entries_.size() - 1);
    };
    const auto count = [&](std::string_view ending, std::string sentence,
                           EffectCount::Wants wants) {
        auto fold = std::make_unique<EffectCount>(inputs_, wants, event);
        const EffectCount* const counts = fold.get();
        promise(ending, std::move(sentence), std::move(fold));
        entries_.back().count = counts;
        widen_none_lost(effect);
    };
    const auto ordered = [&](properties::InOrder::Of order, std::string_view verb) {
        promise("in_order",
                fmt::format("Messages with the same key have {} {} in the order in which "
                            "they were {}.",
                            terms.orders_repeats ? "every" : "their first", event, verb),
                std::make_unique<properties::InOrder>(
                    inputs_, [this](sim::Subject message) { return world_.text(message); }, event,
                    order,
                    terms.orders_repeats ? properties::InOrder::Effects::all
                                         : properties::InOrder::Effects::first));
    };
    switch (terms.wants) {
    case at_most_one:
        return count("at_most_once", fmt::format("Nothing has more than one {}.", noun_of(terms)),
                     EffectCount::Wants::at_most_one);
    case at_least_one:
        return count("at_least_once", fmt::format("Every message has {} in the end.", one),
                     EffectCount::Wants::at_least_one);
    case exactly_one:
        return count("exactly_once", fmt::format("Every message has one {} in the end.", event),
                     EffectCount::Wants::exactly_one);
    case none_lost: {
        auto fold = std::make_unique<properties::NoneLost>(event);
        properties::NoneLost* const none_lost = fold.get();
        promise("none_lost",
                fmt::format("Every published message has {} or is dead-lettered in the end.", one),
                std::move(fold));
        entries_.back().none_lost = none_lost;
        entries_.back().covering_sentence =
            fmt::format("Every message has {} or is dead-lettered in the end.", one);
        return widen_none_lost(effect);
    }
    case in_order: return ordered(properties::InOrder::Of::publication, "published");
    case in_sent_order: return ordered(properties::InOrder::Of::sending, "sent");
    case in_time:
        return promise("in_time",
                       fmt::format("Every message has {} or is dead-lettered within {}.", one,
                                   sim::length(terms.limit)),
                       std::make_unique<properties::DoneWithin>(inputs_, terms.limit, event));
    case before_settling:
        return promise(
            "before_settling",
            fmt::format("No message is settled before it has {} or is dead-lettered.", one),
            std::make_unique<properties::SettledAfterEffect>(event));
    case accepted_at_least_one:
        return promise(
            "at_least_once",
            fmt::format(
                "Every accepted or published message has {} or is dead-lettered in the end.", one),
            std::make_unique<properties::NoneLost>(event));
    case accepted_exactly_one:
        return promise(
            "exactly_once",
            fmt::format(
                "Every accepted or published message has {} or is dead-lettered, and none has two.",
                one),
            std::make_unique<properties::NoneLost>(event, properties::NoneLost::Effects::once));
    case between:
        return promise(
            "between",
            fmt::format(
                "Every accepted or published message has {} {} to {} after it arrived, or is "
                "dead-lettered.",
                one, sim::length(terms.earliest), sim::length(terms.limit)),
            std::make_unique<properties::DoneBetween>(inputs_, terms.earliest, terms.limit, event));
    case deserved_dead_letters:
        add("dead_letters_are_deserved", "Only messages that can never succeed are dead-lettered.",
            std::make_unique<properties::DeadLettersDeserved>(inputs_))
            .is_excused = terms.is_excused;
        entries_.back().info.challenge = challenge_of(terms.wants);
    }
}

void PromiseBook::widen_none_lost(Channel effect) {
    const bool is_always_needed = std::ranges::any_of(entries_, [&](const Entry& entry) {
        return entry.effect == effect && entry.count != nullptr &&
               entry.count->wants() != EffectCount::Wants::at_most_one;
    });
    for (Entry& entry : entries_) {
        if (!is_always_needed || entry.effect != effect || entry.none_lost == nullptr) continue;
        entry.none_lost->cover(inputs_);
        entry.info.promise = forever(entry.covering_sentence);
    }
}

void PromiseBook::add(properties::PromiseInfo info, std::unique_ptr<DeliveryPromise> fold,
                      std::string_view event, std::function<bool(sim::Subject)> is_excused) {
    Entry& entry = entries_.emplace_back(Entry{info, std::move(fold)});

    entry.is_excused = std::move(is_excused);
    if (event.empty()) return;
    entry.effect = channel(event);
    audiences_[*entry.effect].entries.insert(entries_.size() - 1);
}

PromiseBook::Entry& PromiseBook::custom(std::string name, std::string sentence, bool is_at_end) {
    const auto known = std::ranges::find_if(entries_, [&](const Entry& each) {
        const bool has_end = each.at_end || each.each_at_end;
        return each.info.name == name && (has_end ? !is_at_end : !each.checks.empty());
    });
    if (known != entries_.end()) return *known;
    return add(std::move(name), std::move(sentence), std::make_unique<DeliveryPromise>());
}

void PromiseBook::add(std::string name, std::string sentence, EndCheck found) {
    custom(std::move(name), std::move(sentence), true).at_end = std::move(found);
}

void PromiseBook::add(std::string name, std::string sentence, MessageCheck found) {
    custom(std::move(name), std::move(sentence), true).each_at_end = std::move(found);
}

void PromiseBook::is_tested_if(std::string_view name, std::function<bool()> was_tested,
                               std::string_view challenge) {
    Entry& entry = *std::ranges::find(entries_.rbegin(), entries_.rend(), name,
                                      [](const Entry& each) { return each.info.name; });
    entry.was_tested = std::move(was_tested);
    entry.info.challenge = challenge;
}

void PromiseBook::add(std::string name, std::string sentence, std::string_view event,
                      EventCheck found) {
    Entry& entry = custom(std::move(name), std::move(sentence), false);
    if (entry.info.challenge.empty())
        entry.info.challenge =
            "the system must record an event that it checks, so send a message that leads to one";
    const Channel checked = channel(event);
    entry.checks.emplace_back(checked, std::move(found));
    audiences_[checked].entries.insert(static_cast<std::size_t>(&entry - entries_.data()));
}

PromiseBook::Channel PromiseBook::channel(std::string_view event) {
    const auto known = std::ranges::find(audiences_, event, &Audience::event);
    if (known != audiences_.end()) return static_cast<Channel>(known - audiences_.begin());
    audiences_.push_back({std::string(event)});
    return audiences_.size() - 1;
}

std::vector<properties::PromiseInfo> PromiseBook::infos() const {
    std::vector<properties::PromiseInfo> all;
    all.reserve(entries_.size());
    for (const Entry& entry : entries_) all.push_back(entry.info);
    return all;
}

void PromiseBook::on_sent(sim::Subject message) {
    for (const Entry& entry : entries_) entry.fold->on_sent(message);
}

void PromiseBook::on_abandoned(sim::Subject message) {
    for (const Entry& entry : entries_) entry.fold->on_abandoned(message);
}

void PromiseBook::annotate(model::Recording& recording) {
    recording_ = &recording;
    for (const Entry& entry : entries_) {
        model::Recording::Counted& counted = recording.counted[std::string(entry.info.name)];
        if (entry.counts_arrivals || entry.info.needs_whole_load)
            counted.kinds = sim::kinds_of<model::MessageArrived>;
        counted.may_read_all = entry.at_end || entry.each_at_end;
    }
}

void PromiseBook::note_read(std::string_view table) {
    if (recording_ != nullptr && checking_ != nullptr)
        recording_->counted[std::string(checking_->info.name)].tables.emplace(table);
}

void PromiseBook::on_accepted(const properties::Occurrence& when) {
    if (recording_ != nullptr) recording_->acceptances.insert(when.step);
    for (const Entry& entry : entries_) entry.fold->on_accepted(when);
}

void PromiseBook::on_broker(model::Meaning meaning, const properties::Occurrence& when) {
    for (const Entry& entry : entries_)
        if (meaning != model::Meaning::dead_lettered || !entry.is_excused ||
            entry.is_excused(when.message))
            entry.fold->on_broker(meaning, when);
}

bool PromiseBook::is_usable(const Moment& moment) const {
    return moment.known == Moment::Known::said ||
           (moment.known == Moment::Known::by_text &&
            (inputs_.planned.empty() || inputs_.messages.get(moment.subject).is_known));
}

std::string PromiseBook::why_unusable(std::string_view event, const Moment& moment) const {
    const std::string how = fmt::format("say std::string about(const {}&) beside it", event);
    if (moment.known == Moment::Known::unknown)
        return fmt::format("{} has no text that tells which message it is about; {}", event, how);
    return fmt::format("{} is about '{}', its first text, and no message is called so; {}", event,
                       world_.text(moment.subject), how);
}

void PromiseBook::on_event(Channel channel, const Moment& moment, int change, const void* value) {
    const properties::Occurrence when{moment.step, moment.at, moment.subject};
    for (const std::size_t index : audiences_[channel].entries) {
        Entry& entry = entries_[index];
        if (recording_ != nullptr)
            recording_->counted[std::string(entry.info.name)].steps.insert(moment.step);
        for (const auto& [wanted, found] : entry.checks) {
            if (wanted != channel || change < 0) continue;
            entry.fold->matters();
            checking_ = &entry;
            if (auto evidence = found(value)) entry.fold->violate(when, *std::move(evidence));
        }
        if (entry.effect != channel) continue;
        if (is_usable(moment)) {
            if (entry.count != nullptr) entry.fold->matters();
        } else if (entry.why_untested.empty()) {
            entry.why_untested = why_unusable(audiences_[channel].event, moment);
        }
        if (moment.known != Moment::Known::unknown) entry.fold->on_effect(when, change);
    }
}

void PromiseBook::on_exception(const Moment& moment, std::string evidence) {
    entries_.front().fold->violate({moment.step, moment.at}, std::move(evidence));
}

properties::Verdict PromiseBook::check_each(const MessageCheck& found,
                                            const properties::Occurrence& end) const {
    for (const sim::Subject message : inputs_.planned) {
        std::optional<std::string> evidence;
        try {
            evidence = found(message);
        } catch (const scenarios::BadInput&) {
            throw;
        } catch (const std::exception& error) {
            evidence = fmt::format("could not be checked: {}", error.what());
        }
        if (evidence)
            return {.holds = Holds::violated,
                    .breach = properties::Breach::owed,
                    .step = end.step,
                    .at = end.at,
                    .subject = message,
                    .evidence = *evidence};
    }
    return {.holds = inputs_.planned.empty() ? Holds::vacuous : Holds::holds};
}

std::vector<scenarios::PromiseVerdict> PromiseBook::conclude(bool was_cut_off, bool is_complete) {
    const properties::Occurrence end{world_.recorder().last(), world_.now()};
    std::vector<scenarios::PromiseVerdict> verdicts;
    for (const Entry& entry : entries_) {
        properties::Verdict verdict = entry.fold->conclude(end, was_cut_off);
        const bool checks_end = !was_cut_off && verdict.holds != Holds::violated;
        checking_ = &entry;
        // An `in_the_end` check may assume that every declared message was sent, so skip it in a
        // trial that left some out or was cut off.
        if (entry.at_end && is_complete && checks_end) {
            std::optional<std::string> evidence;
            try {
                evidence = entry.at_end();
            } catch (const std::exception& error) {
                evidence = fmt::format("could not be looked at: {}", error.what());
            }
            verdict = {.holds = Holds::holds};
            if (evidence)
                verdict = {.holds = Holds::violated,
                           .breach = properties::Breach::owed,
                           .step = end.step,
                           .at = end.at,
                           .evidence = *evidence};
        }
        if (entry.each_at_end && checks_end) verdict = check_each(entry.each_at_end, end);
        if (verdict.holds == Holds::holds && entry.was_tested && !entry.was_tested())
            verdict = {.holds = Holds::vacuous};
        // An explanation starts from the last thing that happened to the message.
        if (verdict.breach == properties::Breach::owed && verdict.subject != sim::Subject::none) {
            const sim::LastStep last = world_.recorder().last_about(verdict.subject);
            if (last.number != sim::no_step)
                std::tie(verdict.step, verdict.at) = std::pair(last.number, last.at);
        }
        if (verdict.holds == Holds::vacuous) verdict.evidence = entry.why_untested;
        verdicts.push_back({entry.info.name, std::move(verdict)});
    }
    return verdicts;
}

properties::Outcomes PromiseBook::outcomes(std::uint64_t sent) const {
    properties::Outcomes outcomes;
    outcomes.messages = sent;
    std::vector<const EffectCount*> awaited;
    std::set<sim::Subject> twice;
    for (const Entry& entry : entries_) {
        if (entry.count == nullptr) continue;
        if (entry.count->wants() != EffectCount::Wants::at_most_one) awaited.push_back(entry.count);
        if (entry.count->wants() == EffectCount::Wants::at_least_one && awaited.size() > 1)
            continue;
        entry.count->effects().for_each(
            [&](sim::Subject message, const EffectCount::Effects& each) {
                if (each.count > 1) twice.insert(message);
            });
    }
    std::vector<const properties::NoneLost*> completions;
    for (const Entry& entry : entries_) {
        const auto* const completion = dynamic_cast<const properties::NoneLost*>(entry.fold.get());
        if (completion == nullptr) continue;
        completions.push_back(completion);
        if (completion->allowed() == properties::NoneLost::Effects::any) continue;
        completion->states().for_each([&](sim::Subject message, const auto& state) {
            if (state.effects > 1) twice.insert(message);
        });
    }
    outcomes.answered_twice = twice.size();
    if (awaited.empty() && completions.empty()) {
        outcomes.unawaited = sent;
        return outcomes;
    }
    for (const sim::Subject message : inputs_.planned) {
        const properties::Inputs::Message input = inputs_.messages.get(message);
        if (!awaited.empty()) {
            const auto lacks_effect = [&](const EffectCount* count) {
                return count->effects().get(message).count == 0;
            };
            if (std::ranges::any_of(awaited, lacks_effect)) ++outcomes.lost;
            // The first promise says how long a message has waited.
            if (const auto effects = awaited.front()->effects().get(message); effects.count > 0)
                outcomes.waits.add(effects.first_at - input.sent_at);
            else
                outcomes.waits.add_unanswered();
            continue;
        }
        // A dead-lettered message counts as neither lost nor answered. Poison messages without an
        // answer are left out of the waiting times.
        bool is_lost = false;
        bool is_answered = true;
        sim::Instant answered_at{};
        for (const properties::NoneLost* const completion : completions) {
            const auto state = completion->states().get(message);
            is_lost |= state.is_owed() && !state.is_done();
            is_answered &= state.effects > 0;
            answered_at = std::max(answered_at, state.effect_at);
        }
        if (is_lost) ++outcomes.lost;
        if (is_answered) {
            outcomes.waits.add(answered_at - input.sent_at);
        } else if (!input.always_fails) {
            outcomes.waits.add_unanswered();
        }
    }
    return outcomes;
}

}  // namespace redeliver::own
