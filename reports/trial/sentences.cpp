#include "reports/trial/sentences.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string_view>

#include "reports/steps/describe.h"
#include "reports/steps/faults.h"
#include "reports/steps/handler_lines.h"
#include "reports/steps/why.h"
#include "reports/text/paragraph.h"
#include "reports/trial/explanation.h"
#include "sim/happenings.h"

namespace redeliver::reports {

namespace {

using scenarios::Recording;
using sim::Step;
using sim::StepNumber;

/// `worker.claim` of `worker.claim=never`.
std::string_view path_in(const scenarios::Variation& variation) {
    return std::string_view(variation.setting).substr(0, variation.setting.find('='));
}

/// The nearest value that keeps the promise, where that is the repair or the usual value and all
/// faults strike. Any other may have little to do with the cause.
std::optional<scenarios::Variation> nearest(const scenarios::Explanation& explanation) {
    using scenarios::Variation;
    const std::vector<Variation> all = explanation.suggestions();
    if (all.empty()) return {};
    // A fix may combine the value with another one.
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

Clues clues_in(const scenarios::Explanation& explanation) {
    Clues clues;
    for (std::uint32_t fault = 0; fault < explanation.faults.size(); ++fault)
        if (explanation.faults[fault].need == scenarios::FaultNeed::Need::needed)
            clues.faults.push_back(fault);
    if (const auto variation = nearest(explanation)) clues.setting = path_in(*variation);
    return clues;
}

/// `; with skip_done the promise holds`.
std::string with_other_value(const scenarios::Variation& variation) {
    return fmt::format("; with {} the promise holds",
                       variation.setting.substr(path_in(variation).size() + 1));
}

/// Sees to it that a sentence about what a fault did says which one it was.
void name_fault(std::string& text, std::uint32_t fault, const sim::Fault& what, const Step& step) {
    const std::string name = fmt::format("fault {}", fault + 1);
    if (step.as<sim::FaultFired>() != nullptr)
        text = fmt::format("fault {} fires: {}.", fault + 1, fault_text(what));
    else if (text.find(name) == std::string::npos)
        text.insert(text.size() - 1, ", " + name);
}

/// A crash or a pause between two steps of a handler cuts no request that would say where it was.
void name_place(std::string& text, const Trial& trial, const Step& step) {
    const Recording& recording = *trial.result.recording;
    const Step* const cause = find_step(recording, step.cause);
    const auto* const fired = cause == nullptr ? nullptr : cause->as<sim::FaultFired>();
    const bool is_crash = step.as<sim::Crashed>() != nullptr;
    if (fired == nullptr || (!is_crash && step.as<sim::Paused>() == nullptr) ||
        !describe(recording, step).about.empty())
        return;
    const auto place = place_of(recording, trial.plan.faults[fired->fault], fired->fault);
    if (place && place->line->kind == model::HandlerLine::Kind::step)
        text.insert(std::min(text.find_first_of(":,"), text.size() - 1),
                    fmt::format(" {} '{}'", place->side, place->line->words));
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
    const model::HandlerLine* const line = line_of(recording, step);
    const std::string text = model::StepContext{recording, step}.sentence();
    // A broker has its own verb for this, such as to delete or to commit.
    const bool is_ack = line != nullptr && line->words == "ack" &&
                        info_of(recording, step).meaning == model::Meaning::settled;
    return is_ack ? fmt::format("{} ('ack' in {}).", text, line->handler)
                  : in_story_words(text, line) + ".";
}

Json sentence_json(const Sentence& sentence) {
    return {{"step", sentence.step}, {"at_us", microseconds(sentence.at)}, {"text", sentence.text}};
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
    return text;
}

std::vector<Sentence> sentences(const Trial& trial, const scenarios::PromiseVerdict& broken,
                                const scenarios::Explanation& explanation) {
    const Recording& recording = *trial.result.recording;
    const properties::Verdict& verdict = broken.verdict;
    const Step* const breach = find_step(recording, verdict.step);
    if (verdict.holds != properties::Holds::violated || breach == nullptr) return {};
    const Clues clues = clues_in(explanation);
    std::vector<Sentence> all;
    for (const StepNumber number : why(recording, verdict, clues)) {
        const Step& step = *find_step(recording, number);
        std::string text = sentence_of(recording, step);
        if (info_of(recording, step).decision != nullptr && nearest(explanation))
            text.insert(text.size() - 1, with_other_value(*nearest(explanation)));
        name_place(text, trial, step);
        for (const std::uint32_t fault : clues.faults)
            if (first_effect(recording, fault) == number)
                name_fault(text, fault, trial.plan.faults[fault], step);
        all.push_back({number, step.at, std::move(text)});
    }
    // What is owed in the end is so at any time after the last thing that happened to it.
    const sim::Instant at = all.empty() ? breach->at : std::max(breach->at, all.back().at);
    all.push_back({verdict.step, at, last_sentence(trial, broken)});
    return all;
}

}  // namespace redeliver::reports
