#include "reports/campaign/finding.h"

#include <fmt/format.h>

#include <algorithm>

#include "explore/shrink/breakage.h"
#include "reports/trial/fix_text.h"
#include "reports/trial/outcomes.h"

namespace redeliver::reports {

namespace {

using explore::StoryResult;
using explore::Surprise;
using explore::SurpriseReport;
using Outcome = Judgement::Outcome;

constexpr const char* totals_as_stated = "totals are as stated";
constexpr const char* strikes = "faults strike";
constexpr const char* endings = "every trial comes to an end";
constexpr const char* differences = "seeds differ in what they do";
constexpr const char* capacity = "workers keep up with what comes";

std::string expectation_of(const SurpriseReport& surprise) {
    switch (surprise.what) {
    case Surprise::promise_broken:
    case Surprise::promise_vacuous: return surprise.name + " holds";
    case Surprise::promise_unbroken: return surprise.name + " breaks";
    case Surprise::not_repaired: return surprise.name + " is repaired";
    case Surprise::path_unreached: return surprise.name + " is reached";
    case Surprise::total_differs: return totals_as_stated;
    case Surprise::no_fault_struck: return strikes;
    case Surprise::trial_inconclusive: return endings;
    case Surprise::too_few_behaviours: return differences;
    case Surprise::overloaded: return capacity;
    }
    return surprise.name;
}

/// Returns the sentences that explain how the trial violated the promise named in `surprise`, which
/// is a result that the story does not expect.
std::vector<Sentence> reasons(const SurpriseReport& surprise, const Trial* trial) {
    if (trial == nullptr || trial->result.recording == nullptr) return {};
    const auto broken =
        std::ranges::find(trial->result.verdicts, surprise.name, &scenarios::PromiseVerdict::name);
    if (broken == trial->result.verdicts.end()) return {};
    return sentences(*trial, *broken, {});
}

Objection objection_of(const scenarios::Scenario& story, const SurpriseReport& surprise,
                       const StoryResult& result, const Trial* trial) {
    return {.outcome = is_wrong(surprise) ? Outcome::wrong : Outcome::inconclusive,
            .expectation = expectation_of(surprise),
            .sentence = sentence(surprise, result, trial),
            .promise = std::string(scenarios::sentence_of(story, surprise.name)),
            .why = reasons(surprise, trial)};
}

}  // namespace

std::vector<std::string> expectations_of(const scenarios::Scenario& story) {
    std::vector<std::string> names;
    for (const std::string& promise : scenarios::to_hold(story))
        names.push_back(promise + " holds");
    for (const std::string& promise : story.expect.breaks) {
        names.push_back(promise + " breaks");
        if (story.repaired_by) names.push_back(promise + " is repaired");
    }
    for (const std::string& path : story.expect.reaches) names.push_back(path + " is reached");
    if (!story.expect.totals.empty()) names.emplace_back(totals_as_stated);
    if (!story.faults.random.empty()) names.emplace_back(differences);
    if (!story.faults.random.empty() || !story.faults.pinned.empty()) names.emplace_back(strikes);
    names.emplace_back(endings);
    return names;
}

Rendered render(const explore::Diagnosis& diagnosis, const scenarios::Scenario& story,
                const StoryResult& result, const Replays& replays, const Look& look) {
    const SurpriseReport& first = diagnosis.surprises.front();
    std::optional<Trial> recorded;
    if (diagnosis.trial)
        recorded.emplace(Trial{story, diagnosis.trial->plan, *first.seed, diagnosis.trial->result});
    const Trial* const trial = recorded ? &*recorded : nullptr;
    const ExplainedCase* const explained = diagnosis.explained ? &*diagnosis.explained : nullptr;

    Finding finding{.seed = first.seed};
    for (const SurpriseReport& surprise : diagnosis.surprises)
        finding.objections.push_back(objection_of(story, surprise, result, trial));
    if (trial != nullptr) finding.extent = outcomes_text(trial->result.outcomes);
    if (explained != nullptr && explained->file) {
        finding.commands.push_back({"same trial", replay_command(*explained)});
    } else if (replays.by_file) {
        finding.commands.push_back({"same trial", *replays.by_file});
    }
    finding.commands.push_back({finding.seed ? "same seed" : "one seed", replays.by_seed});
    if (replays.explanation) finding.commands.push_back({"explain", *replays.explanation});
    if (explained != nullptr) {
        // Describe the shrunk trial, so that the text matches its page. It may violate the promise
        // with a different message than the original trial.
        const Trial smaller = trial_of(*explained);
        finding.objections.front().sentence = sentence(first, result, &smaller);
        add_explanation(*explained, finding);
    }
    return {std::move(finding), surprise_block(diagnosis.surprises, result, trial, replays, look,
                                               explained, diagnosis.faults)};
}

void add_explanation(const ExplainedCase& explained, Finding& to) {
    to.objections.front().why =
        sentences(trial_of(explained), explained.broken(), explained.explanation);
    to.shrunk = smallness(explained);
    for (const explore::Variation& each : explained.explanation.passing) {
        std::string& remedy = to.remedies.emplace_back(fix_summary(each));
        if (!each.check) continue;
        for (const std::string& sentence : each.check->remains)
            remedy += "; what remains: " + sentence;
    }
    if (const auto& fixes = explained.explanation.passing; !fixes.empty() && fixes.front().check)
        to.commands.push_back({"check the fix", fixes.front().check->command});
    to.explanation = explanation_document(explained);
}

}  // namespace redeliver::reports
