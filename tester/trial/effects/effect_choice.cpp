// Which places count as effects, when the user has not named one.

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "tester/evidence/excuses/best_effort_answers.h"
#include "tester/evidence/messages/message_template.h"
#include "tester/evidence/messages/message_tracker.h"
#include "tester/evidence/messages/request_history.h"
#include "tester/trial/effects/effect_counter.h"
#include "tester/trial/effects/increments.h"
#include "tester/world/process/not_testable.h"

namespace redeliver::tester {
namespace {

bool is_call(const EffectPlace& place) { return place.kind == EffectPlace::Kind::call; }

std::string_view prefix_of(std::string_view name) {
    return name.substr(0, name.find_first_of(":."));
}

/// A counter of attempts is meant to grow with every delivery.
bool counts_attempts(const EffectPlace& place) {
    const std::string& name = place.name;
    for (const char* const word :
         {"attempt", "tries", "retry", "retries", "deliveries", "begun", "started"})
        for (auto at = name.find(word); at != std::string::npos; at = name.find(word, at + 1))
            // A word must begin here: `entries` counts no tries.
            if (at == 0 || name[at - 1] < 'a' || name[at - 1] > 'z') return !is_call(place);
    return false;
}

/// A worker may well look into a set or a key, so those need the user's own answer.
std::optional<Assumption> best_effort_for(const EffectPlace& place, const UserAnswers& answers) {
    using Kind = EffectPlace::Kind;
    if (place.kind == Kind::topic || place.kind == Kind::queue) return {};
    const std::string name = is_call(place) ? place.name : "Redis " + masked(place.name);
    const bool may_be_read = place.kind == Kind::counter || place.kind == Kind::member;
    return (may_be_read ? best_effort_answer : best_effort_question)(answers, name);
}

std::string joined(const std::vector<EffectPlace>& places) {
    std::string all;
    for (const EffectPlace& place : places) all += (all.empty() ? "" : " and ") + text(place);
    return all;
}

std::size_t count_in(const Tally& tally, const std::set<std::uint32_t>& messages) {
    return static_cast<std::size_t>(std::ranges::count_if(
        messages, [&](std::uint32_t message) { return tally.effects.contains(message); }));
}

}  // namespace

/// People write `*`, `{}` or `{id}` for whatever varies in a name.
bool EffectCounter::is_named_by_user(const std::string& place) const {
    const auto with_stars = [](const std::string& name) {
        return replaced(replaced(name, "{id}", "*"), "{}", "*");
    };
    return setup_.effects_in && (place == *setup_.effects_in ||
                                 with_stars(place) == with_stars(place_name(*setup_.effects_in)));
}

EffectCounter::Places EffectCounter::candidates(const Tallies& tallies, Names names) const {
    std::set<EffectPlace> all;
    for (const auto& [input, messages] : inputs_)
        for (const EffectPlace& place : candidates_for(messages, tallies, names)) all.insert(place);
    return {all.begin(), all.end()};
}

EffectCounter::Places EffectCounter::candidates_for(const Group& messages, const Tallies& tallies,
                                                    Names names) const {
    Places places;
    std::size_t most = 0;
    for (const auto& [place, tally] : tallies) {
        const bool is_queue = queues_.contains(masked(place.name));
        if (setup_.effects_in ? !is_named_by_user(place.name) : tally.expires || is_queue) continue;
        if (count_in(tally, messages) > 0) places.push_back(place);
        most = std::max(most, count_in(tally, messages));
    }
    // Each rule gives way if it would leave nothing.
    const auto leave_out = [&](const auto& is_unlikely) {
        if (!std::ranges::all_of(places, is_unlikely)) std::erase_if(places, is_unlikely);
    };
    leave_out([&](const EffectPlace& place) {
        return !is_call(place) && count_in(tallies.at(place), messages) < most;
    });
    if (names == Names::count) {
        leave_out([](const EffectPlace& place) { return is_for_failures(place.name); });
        leave_out(counts_attempts);
        leave_out([&](const EffectPlace& place) {
            return best_effort_for(place, setup_.claims).has_value();
        });
    }
    // A queue library keeps its own records beside its queue, under the same prefix.
    leave_out([&](const EffectPlace& place) {
        return setup_.publish && std::ranges::any_of(queues_, [&](const std::string& queue) {
                   return prefix_of(queue) == prefix_of(masked(place.name));
               });
    });
    return places;
}

bool EffectCounter::needs_single_messages(const Record& first) {
    if (!total_ && !pattern_ && !setup_.compares_data() && first.effects.empty() && present_total())
        total_.emplace();
    if (total_) return true;
    return expected_.size() > 1 && setup_.effects_in &&
           std::ranges::any_of(calls_without_key(),
                               [&](const std::string& name) { return is_named_by_user(name); });
}

std::set<std::string> EffectCounter::calls_without_key() {
    std::set<std::string> names;
    for (model::Server* const server : servers_)
        for (const model::Place& place : server->places()) {
            if (place.kind != model::Place::Kind::calls) continue;
            Tallies tallies;
            counter_.count({place}, keys_, tallies);
            if (tallies.empty()) names.insert(place_name(place.name));
        }
    return names;
}

void EffectCounter::choose(Record& first) {
    const Tallies tallies = tally_places();
    if (total_) {
        if (!command_) chosen_ = {{EffectPlace::Kind::counter, setup_.effects_in.value()}};
        if (total_->growth() == 0)
            throw NotTestable(fmt::format(
                "no effect was seen: {} shows a number, but a message does not change it",
                source()));
        total_->learn_amount();
        is_chosen_ = true;
        return list_unchecked(tallies);
    }
    if (!command_ && !pattern_) chosen_ = candidates(tallies);
    if (!command_ && !pattern_)
        for (const EffectPlace& place : candidates(tallies, Names::ignored))
            if (std::ranges::count(chosen_, place) == 0 && is_for_failures(place.name) &&
                count_in(tallies.at(place), expected_) == expected_.size())
                places_of_failures_.insert(place.name);
    for (const EffectPlace& place : chosen_) {
        const Tally& tally = tallies.at(place);
        // A counter that is set may hold an amount or a time, and not a number of effects.
        std::set<std::uint32_t> values;
        for (const auto& [message, value] : tally.effects) values.insert(value);
        if (place.kind == EffectPlace::Kind::counter && !tally.counts_increments &&
            *values.rbegin() > (increments_ && increments_->has_counted_by_hand() ? 2U : 1U))
            units_[place] = values.size() == 1 ? *values.begin() : 0;
    }
    if (!command_ && !pattern_) find_optional_places(tallies);
    if (!command_ && !pattern_) fill_in(tallies, chosen_, first);
    choose_last_value(first);
    for (const auto& [input, messages] : inputs_) {
        if (std::ranges::none_of(messages,
                                 [&](auto message) { return first.effects.contains(message); }))
            refuse_missing_effects(tallies, keys_.at(*messages.begin() - 1));
        if (!setup_.effects_in && !command_ && !pattern_)
            refuse_ambiguity(tallies, candidates_for(messages, tallies, Names::count));
    }
    is_chosen_ = true;
    if (std::ranges::none_of(tallies,
                             [](const auto& each) { return each.second.counts_increments; }))
        increments_.reset();
    may_expire_ = std::ranges::any_of(
        chosen_, [&](const EffectPlace& place) { return tallies.at(place).expires; });
    if (MessageTemplate(setup_.message).is_ordered() && !shows_order_ && !overwrites_)
        throw NotTestable(fmt::format(
            "{{k}} in --message asks for the order of effects, but {} cannot show an order: name a "
            "file, a stream or HTTP calls with --effects or --effects-in, or leave {{k}} out",
            source()));
    list_unchecked(tallies);
}

/// A command that shows only one message may also show that the others are lost. So another
/// message must have been in its place before.
void EffectCounter::choose_last_value(Record& first) {
    overwrites_ =
        last_value_.shows_one() && (command_ ? last_value_.was_replaced() : !shows_order_);
    if (!overwrites_) return;
    last_value_.learn(expected_);
    follow_last_value(first);
}

void EffectCounter::find_optional_places(const Tallies& tallies) {
    for (const auto& [input, messages] : inputs_) {
        const Places own = candidates_for(messages, tallies, Names::count);
        Places required;
        for (const EffectPlace& place : own)
            if (count_in(tallies.at(place), messages) == messages.size()) required.push_back(place);
        if (required.empty()) required = own;
        for (const EffectPlace& place : chosen_)
            if (std::ranges::count(required, place) == 0) optional_.emplace(place, input);
    }
}

void EffectCounter::refuse_ambiguity(const Tallies& tallies, const Places& places) const {
    // Work that always fails would look like work that is done.
    if (!places.empty() && is_for_failures(places.front().name))
        throw NotTestable(fmt::format(
            "the messages show up only in {}, which looks like a place for failed messages: "
            "describe a valid message with --message, say where its work shows with --effects, or "
            "confirm this place with --effects-in '{}'",
            text(places.front()), places.front().name));
    if (places.size() < 2) return;
    const auto is_unclear = [&](const EffectPlace& place) {
        const auto repeats = [](const auto& each) { return each.second > 1; };
        // Two places of one kind are often an effect and a record of progress.
        const bool has_twin =
            !is_call(place) && std::ranges::count(places, place.kind, &EffectPlace::kind) > 1;
        return has_twin ||
               (!units_.contains(place) && std::ranges::any_of(tallies.at(place).effects, repeats));
    };
    if (std::ranges::any_of(places, is_unclear))
        throw NotTestable(fmt::format(
            "the messages show up in {}: choose the one that counts, as in --effects-in '{}'",
            joined(places), places.back().name));
}

void EffectCounter::list_unchecked(const Tallies& tallies) {
    // All writes of a single worker are compared with its baseline.
    if (!setup_.is_application()) return;
    Places others;
    for (const auto& [place, tally] : tallies)
        if (count_in(tally, expected_) > 0 && !queues_.contains(masked(place.name)) &&
            std::ranges::count(chosen_, place) == 0)
            others.push_back(place);
    if (!others.empty())
        unchecked_.push_back(fmt::format("effects in {} (use --effects-in '{}' in a second run)",
                                         joined(others), others.front().name));
    for (const auto& [place, tally] : tallies)
        if (tally.has_several_amounts && std::ranges::count(chosen_, place) > 0)
            unchecked_.push_back(
                fmt::format("whether only some of a message's increments of '{}' are repeated or "
                            "lost (leave out --effects-in)",
                            place.name));
    for (const std::string& name : calls_without_key())
        if (!is_named_by_user(name))
            unchecked_.push_back(
                fmt::format("effects of the calls '{0}', which name no message (use --effects-in "
                            "'{0}' in a second run)",
                            name));
    if (setup_.postgres && !command_ && !setup_.is_producer)
        unchecked_.emplace_back("effects in PostgreSQL (use --effects with a query)");
}

void EffectCounter::refuse_missing_effects(const Tallies& tallies, const std::string& key) {
    if (pattern_)
        throw NotTestable(fmt::format(
            "no effect was seen: no worker printed a line that matches '{}' and contains {}",
            *setup_.effects_output, key));
    if (command_) {
        const std::string& errors = last_printed_.errors;
        throw NotTestable(
            fmt::format("no effect was seen: '{}' printed no line with {}{}", *setup_.effects, key,
                        last_printed_.exit_code == 0
                            ? ""
                            : fmt::format(" (exit code {}: {})", last_printed_.exit_code,
                                          errors.substr(0, errors.find_last_not_of('\n') + 1))));
    }
    std::string hint =
        "say how the work shows, with --effects COMMAND or with --effects-output REGEX for a "
        "worker that prints the key";
    hint += MessageTemplate(setup_.message).is_ordered()
                ? "; if it keeps only the newest state, name its key after the field with {k}, and "
                  "store the field with {n} in it"
                : "; if it keeps only the newest state, put {k} into the field that names its key, "
                  "as in --message 'user=u-{k} version={n}'";
    for (const std::string& name : calls_without_key())
        hint = fmt::format("to count the calls that name no message, use --effects-in '{}'", name);
    for (const auto& [place, tally] : tallies)
        if (!queues_.contains(masked(place.name)))
            hint = fmt::format("to count {}{}, use --effects-in '{}'", text(place),
                               tally.expires ? ", which expire" : "", place.name);
    if (const auto total = increments_ ? increments_->first_key() : std::nullopt;
        total && !setup_.effects_in && tally_lines({*total}, keys_).effects.empty())
        hint = fmt::format("to count the total that all messages share, use --effects-in '{}'",
                           *total);
    if (setup_.postgres && !setup_.is_producer)
        hint += fmt::format(
            "; if the database remembers {} from a run with another --out, empty it", key);
    throw NotTestable(fmt::format(
        "no effect was seen: {} {}; {}",
        setup_.effects_in ? fmt::format("'{}' does not show", *setup_.effects_in)
                          : "no lasting data in the broker and no HTTP call shows the message",
        key, hint));
}

std::string EffectCounter::source() const {
    if (command_) return fmt::format("'{}'", *setup_.effects);
    if (pattern_) return fmt::format("output that matches '{}'", *setup_.effects_output);
    if (overwrites_ && chosen_.empty())
        return fmt::format("the last value of '{}'", fmt::join(overwritten_, "' and '"));
    return joined(chosen_);
}

}  // namespace redeliver::tester
