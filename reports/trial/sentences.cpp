#include "reports/trial/sentences.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <optional>
#include <ranges>
#include <set>
#include <string_view>

#include "model/subjects.h"
#include "reports/steps/describe.h"
#include "reports/steps/faults.h"
#include "reports/steps/handler_lines.h"
#include "reports/steps/involved_messages.h"
#include "reports/steps/script_lines.h"
#include "reports/steps/step_causes.h"
#include "reports/steps/step_sentences.h"
#include "reports/steps/why.h"
#include "reports/text/paragraph.h"
#include "reports/text/words.h"
#include "reports/trial/document_words.h"
#include "reports/trial/explanation.h"
#include "sim/happenings.h"

namespace redeliver::reports {

namespace {

using scenarios::Recording;
using sim::Step;
using sim::StepNumber;

/// The path of the change's setting: `worker.claim` for `worker.claim=never`.
std::string_view path_in(const explore::Variation& variation) {
    return std::string_view(variation.setting).substr(0, variation.setting.find('='));
}

/// The suggested value to mention as the cause. It must come from the story's `repaired_by` or be a
/// default, and all faults must still fire with it. Any other change may have little to do with the
/// cause.
std::optional<explore::Variation> nearest(const explore::Explanation& explanation) {
    using explore::Variation;
    const std::vector<Variation> all = explanation.suggestions();
    if (all.empty()) return {};
    // Look for the single value, because the best fix may combine it with another.
    const auto origin = std::ranges::count(all, Variation::Origin::repair, &Variation::origin) > 0
                            ? Variation::Origin::repair
                            : all.front().origin;
    const auto value = std::ranges::find_if(
        all, [&](const Variation& each) { return each.origin == origin && each.says.empty(); });
    if (value == all.end()) return {};
    const Variation& first = *value;
    const bool is_a_remedy =
        first.origin == Variation::Origin::repair || first.origin == Variation::Origin::usual;
    if (!is_a_remedy || first.faults == Variation::Faults::miss) return {};
    return first;
}

/// The messages of this trial that the smallest case has too.
std::set<sim::Subject> needed_messages(const Trial& trial,
                                       const std::vector<scenarios::Message>& needed) {
    const Recording& recording = *trial.result.recording;
    std::set<sim::Subject> messages;
    if (needed.empty()) return messages;
    for (const Step& step : recording.steps)
        if (model::is_run(step.subject)) messages.insert(recording.message_of(step.subject));
    std::erase_if(messages, [&](sim::Subject message) {
        const auto number =
            system_of(trial.scenario).message_about(trial.scenario, recording.text(message));
        return !number || std::ranges::count(needed, *number, &scenarios::Message::number) == 0;
    });
    return messages;
}

Clues clues_in(const explore::Explanation& explanation, const Trial& trial) {
    Clues clues{.messages = needed_messages(trial, explanation.needed_messages)};
    std::vector<std::uint32_t> needed;
    for (std::uint32_t fault = 0; fault < explanation.faults.size(); ++fault)
        if (explanation.faults[fault].need == explore::FaultNeed::Need::needed)
            needed.push_back(fault);
    // If either of two faults causes the violation alone, neither counts as needed, although one is
    // the cause. So leave `faults` unset if the plan has faults but none is needed.
    if (!needed.empty() || (explanation.trials > 0 && trial.plan.faults.empty()))
        clues.faults = needed;
    if (const auto variation = nearest(explanation)) clues.setting = path_in(*variation);
    return clues;
}

/// A suffix that names the fixing value: `; with skip_done the promise holds`.
std::string with_other_value(const explore::Variation& variation) {
    return fmt::format("; with {} the promise holds",
                       variation.setting.substr(path_in(variation).size() + 1));
}

/// Makes sure that the sentence about the effect of a fault says which fault it was.
void name_fault(std::string& text, std::uint32_t fault, const sim::Fault& what, const Step& step) {
    const std::string name = fmt::format("fault {}", fault + 1);
    if (step.as<sim::FaultFired>() != nullptr)
        text = fmt::format("{} fires {}", name, fault_text(what));
    else if (!text.contains(name))
        text += ", " + name;
}

/// Adds to `text` where the fault fired. Needed for a crash or pause between two requests, because
/// the sentence then has no interrupted request to name.
void name_place(std::string& text, const Trial& trial, const Step& step) {
    const Recording& recording = *trial.result.recording;
    const Step* const cause = find_step(recording, step.cause);
    const auto* const fired = cause == nullptr ? nullptr : cause->as<sim::FaultFired>();
    if (fired == nullptr || weight_of(recording, step) == 0 || step.kind >= sim::first_free_kind ||
        !describe(recording, step).about.empty() || !model::is_run(cause->subject))
        return;
    const sim::Fault& fault = trial.plan.faults[fired->fault];
    const auto place = place_of(recording, fault, fired->fault);
    const bool is_at_step = place && place->line->kind == model::HandlerLine::Kind::step &&
                            cause->actor == step.actor && recording.part(step.actor) == nullptr;
    const std::string when = is_at_step
                                 ? fmt::format("{} '{}' for {}", place->side, place->line->words,
                                               recording.text(cause->subject))
                                 : fault_time_text(fault);
    text.insert(std::min(text.rfind(", fault "), text.size()), " " + when);
}

/// A suffix such as `; worker-1 also holds message-1`. It names the other messages of the chain
/// that the process held when it crashed.
std::string bystanders_text(const Recording& recording, const Step& crash,
                            const std::set<sim::Subject>& held,
                            const std::vector<ChainLink>& chain) {
    const Step* const cause = find_step(recording, crash.cause);
    std::vector<std::string> names;
    for (const sim::Subject message : held) {
        const bool is_in_chain = std::ranges::any_of(chain, [&](const ChainLink& link) {
            return recording.message_of(find_step(recording, link.step)->subject) == message;
        });
        const bool is_named =
            (cause != nullptr && recording.message_of(cause->subject) == message) ||
            describe(recording, crash).about == recording.text(message);
        if (is_in_chain && !is_named) names.push_back(recording.text(message));
    }
    if (names.empty()) return {};
    const bool has_another = cause != nullptr && model::is_run(cause->subject);
    return fmt::format("; {} {}holds {}", recording.text(crash.actor), has_another ? "also " : "",
                       fmt::join(names, " and "));
}

/// Steps count as repeats whatever their numbers are, but a script's bug may turn on one of those.
bool has_other_numbers(const Recording& recording, const ChainLink& link) {
    if (recording.script == nullptr) return false;
    const auto words_of = [&](StepNumber number) {
        std::string text = sentence_of(recording, *find_step(recording, number));
        for (const std::string& node : recording.nodes)
            if (const std::size_t at = text.find(node); at != std::string::npos)
                text.erase(at, node.size());
        return text;
    };
    return std::ranges::any_of(
        link.repeats, [&](StepNumber each) { return words_of(each) != words_of(link.step); });
}

std::string repeats_text(const Recording& recording, const ChainLink& link) {
    if (link.repeats.empty()) return {};
    const auto process_of = [&](StepNumber number) {
        const Step& step = *find_step(recording, number);
        const Step* const request = request_behind(recording, step);
        return recording.text((request == nullptr ? step : *request).actor);
    };
    std::set<std::string_view> others;
    for (const StepNumber repeat : link.repeats) others.insert(process_of(repeat));
    others.erase(process_of(link.step));
    constexpr std::size_t most_names = 2;
    const std::string names =
        others.size() > most_names ? "other processes" : fmt::to_string(fmt::join(others, " and "));
    return fmt::format(
        " This happens {} more times{}{}, until {}.", grouped(link.repeats.size()),
        has_other_numbers(recording, link) ? ", with other numbers" : "",
        others.empty() ? "" : ", also with " + names,
        moment(executed_at(recording, *find_step(recording, link.repeats.back())).at));
}

/// Sentences for publishes of the chain's messages that only reached the client's buffer, keyed by
/// the step that follows each.
std::map<StepNumber, std::string> buffered_in(const Recording& recording,
                                              const std::vector<ChainLink>& chain) {
    std::set<sim::Subject> messages;
    StepNumber last = sim::no_step;
    for (const ChainLink& link : chain) {
        messages.insert(find_step(recording, link.step)->subject);
        last = std::max(last, link.step);
    }
    constexpr std::size_t most_of_a_message = 2;
    std::map<StepNumber, std::string> all;
    for (const sim::Subject message : messages) {
        const auto publishes = buffered_publishes(recording, message, last);
        for (const auto& publish : publishes | std::views::take(most_of_a_message))
            all.insert(publish);
    }
    return all;
}

/// Turns `, fault 1` into ` (fault 1)`, which reads better at the end of a clause.
std::string with_fault_in_brackets(std::string text) {
    constexpr std::string_view label = ", fault ";
    const std::size_t at = text.rfind(label);
    if (at == std::string::npos) return text;
    text.insert(std::min(text.find_first_not_of("0123456789", at + label.size()), text.size()),
                ")");
    return text.replace(at, 2, " (");
}

std::string last_sentence(const Trial& trial, const scenarios::PromiseVerdict& broken) {
    const Recording& recording = *trial.result.recording;
    const properties::Verdict& verdict = broken.verdict;
    const std::string subject = recording.text(verdict.subject);
    const std::string found =
        subject.empty() ? verdict.evidence : fmt::format("{} {}", subject, verdict.evidence);
    const bool is_owed = verdict.breach == properties::Breach::owed;
    return fmt::format("{} {}, which breaks {}: {}", is_owed ? "In the end" : "So", found,
                       broken.name, scenarios::sentence_of(trial.scenario, broken.name));
}

}  // namespace

std::string sentence_of(const Recording& recording, const Step& step) {
    return step_sentence(recording, step) + ".";
}

Json sentence_json(const Sentence& sentence) {
    Json json = {
        {"step", sentence.step}, {"at_us", microseconds(sentence.at)}, {"text", sentence.text}};
    if (!sentence.place.empty())
        json.add("source", Json{{"place", sentence.place}, {"code", sentence.code}});
    return json;
}

std::string sentence_lines(const std::vector<Sentence>& sentences, std::string_view label,
                           std::size_t column, const Look& look) {
    for (const Sentence& sentence : sentences)
        column = std::max(column, label.size() + moment(sentence.at).size() + 2);
    std::string text;
    for (const Sentence& sentence : sentences) {
        const std::string start =
            fmt::format("{:{}}{}", text.empty() ? label : "", label.size(), moment(sentence.at));
        text += paragraph(start, start, column, with_arrows(sentence.text, look.charset), look);
    }
    // A shorter place has a smaller line number.
    std::map<std::pair<std::size_t, std::string>, std::string> listing;
    for (const Sentence& sentence : sentences)
        if (!sentence.place.empty())
            listing[{sentence.place.size(), sentence.place}] = sentence.code;
    for (const auto& [place, code] : listing) {
        const std::string start = fmt::format("{:{}}{}", "", label.size(), place.second);
        text +=
            paragraph(start, start, label.size() + listing.rbegin()->first.first + 3, code, look);
    }
    return text;
}

std::vector<Sentence> sentences(const Trial& trial, const scenarios::PromiseVerdict& broken,
                                const explore::Explanation& explanation) {
    const Recording& recording = *trial.result.recording;
    const properties::Verdict& verdict = broken.verdict;
    const Step* const breach = find_step(recording, verdict.step);
    if (verdict.holds != properties::Holds::violated || breach == nullptr) return {};
    const Clues clues = clues_in(explanation, trial);
    const std::vector<ChainLink> chain = why(recording, broken, clues);
    const HeldMessages held = held_at_crashes(recording);
    const auto remedy = nearest(explanation);
    std::map<StepNumber, std::string> buffered = buffered_in(recording, chain);
    std::vector<Sentence> all;
    sim::Instant at = breach->at;
    for (const ChainLink& link : chain) {
        const Step& step = *find_step(recording, link.step);
        while (!buffered.empty() &&
               buffered.begin()->first <= executed_at(recording, step).number) {
            const auto publish = buffered.extract(buffered.begin());
            all.push_back(
                {publish.key(), find_step(recording, publish.key())->at, publish.mapped() + "."});
        }
        std::string text = step_sentence(recording, step);
        if (const auto decision = info_of(recording, step).decision;
            decision != nullptr && remedy && decision({recording, step}).setting == clues.setting)
            text += with_other_value(*remedy);
        name_place(text, trial, step);
        for (const std::uint32_t fault : clues.faults.value_or(std::vector<std::uint32_t>()))
            if (first_effect(recording, fault) == link.step)
                name_fault(text, fault, trial.plan.faults[fault], step);
        if (const auto crash = held.find(link.step); crash != held.end())
            text += bystanders_text(recording, step, crash->second, chain);
        Sentence& sentence = all.emplace_back(link.step, executed_at(recording, step).at,
                                              with_fault_in_brackets(std::move(text)));
        if (const std::uint32_t line = script_line_of(recording, link.step); line != 0) {
            sentence.text += fmt::format(" [line {}]", line);
            sentence.place = fmt::format("{}:{}", recording.script->name, line);
            sentence.code = code_at(*recording.script, line);
        }
        sentence.text += "." + repeats_text(recording, link);
        // A missing effect has no time of its own, so date the conclusion at the latest step shown.
        const StepNumber last = link.repeats.empty() ? link.step : link.repeats.back();
        at = std::max(at, executed_at(recording, *find_step(recording, last)).at);
    }
    if (verdict.breach == properties::Breach::owed)
        if (const auto missing = unreached_steps_sentence(recording, broken.name, verdict.subject))
            all.push_back({verdict.step, at, *missing + "."});
    all.push_back({verdict.step, at, last_sentence(trial, broken)});
    return all;
}

}  // namespace redeliver::reports
