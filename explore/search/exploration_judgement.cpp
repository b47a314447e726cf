#include <fmt/format.h>

#include <algorithm>
#include <string_view>

#include "explore/search/campaign.h"
#include "explore/search/exploration_judgement.h"
#include "sim/words.h"

namespace redeliver::explore {

namespace {

using sim::counted;
using sim::grouped;

/// Builds an ExplorationJudgement: collects the sentences and keeps the worst outcome.
class JudgementBuilder {
public:
    JudgementBuilder(const Scenario& story, const Exploration& result, std::uint64_t minimum_hits)
        : story_(story), result_(result), minimum_hits_(minimum_hits) {}

    ExplorationJudgement judge(FaultChoice faults) {
        if (result_.tried == 0) doubt("nothing was tried");
        if (result_.scope.is_baseline_broken) return judge_baseline();
        for (const ExploredPromise& promise : result_.promises) judge(promise);
        if (uses_own_faults()) judge_reaches();
        if (minimum_hits_ > 0)
            for (const std::string& few : too_few_hits(result_, minimum_hits_)) doubt(few);
        if (result_.scope.end == Scope::End::ahead)
            doubt_unless_shown(result_.scope.orders.slack.count() > 0
                                   ? "not complete: the budget ran out before every order was tried"
                                   : "the budget ran out before everything was tried");
        if (result_.inconclusive > 0)
            doubt(fmt::format("{} hit a limit on steps or time",
                              counted(result_.inconclusive, "trial")));
        if (uses_own_faults() && judgement_.outcome == ExplorationJudgement::Outcome::as_expected)
            if (const auto why = why_faults_miss_the_work(story_)) doubt(*why);
        judge_coverage(faults);
        return std::move(judgement_);
    }

private:
    ExplorationJudgement judge_baseline() {
        for (const ExploredPromise& promise : result_.promises)
            if (promise.expected == Expected::holds && promise.violated > 0)
                object(fmt::format("{} was expected to hold, but broke without any fault",
                                   promise.name),
                       promise.name);
        judgement_.notes = design_warnings(story_, result_.coverage);
        return std::move(judgement_);
    }

    void judge_coverage(FaultChoice faults) {
        // Unreached points are only notes if the search was narrowed, failed, was cut short, or has
        // already shown the expected violations.
        if (faults == FaultChoice::narrowed || judgement_.outcome == Conclusion::wrong ||
            result_.scope.end == Scope::End::ahead || is_shown()) {
            judgement_.notes = design_notes(story_, result_.coverage);
            return;
        }
        judgement_.notes = design_warnings(story_, result_.coverage);
        for (const CoveragePoint& point : unreached_points(story_, result_.coverage)) {
            doubt(sentence_of(point));
            // A misspelt name should be corrected, so do not suggest it for `expect.unreached`.
            if (point.mistake.empty()) judgement_.unreached.push_back(point.path);
            judgement_.needs_two_faults |= point.needs_two_faults && result_.scope.faults == 1;
        }
    }

    bool uses_own_faults() const { return result_.scope.strikes == Scope::Strikes::of_story; }
    /// Whether the story lists promises only under `expect.breaks`, and all of them have broken. No
    /// more trials are needed then.
    bool is_shown() const {
        return !story_.expect.breaks.empty() && to_hold(story_).empty() &&
               std::ranges::none_of(result_.promises, [](const ExploredPromise& promise) {
                   return promise.expected == Expected::breaks && promise.violated == 0;
               });
    }

    // Takes a string_view, because moving a string makes GCC 12 warn falsely about array bounds.
    void say(std::string_view sentence) { judgement_.sentences.emplace_back(sentence); }
    void add_problem(Conclusion outcome, std::string_view sentence, std::string_view promise) {
        if (judgement_.outcome != Conclusion::wrong) judgement_.outcome = outcome;
        judgement_.problems.push_back({outcome, promise, std::string(sentence)});
        say(sentence);
    }
    void object(std::string_view sentence, std::string_view promise) {
        add_problem(Conclusion::wrong, sentence, promise);
    }
    void doubt(std::string_view sentence, std::string_view promise = {}) {
        add_problem(Conclusion::inconclusive, sentence, promise);
    }
    void doubt_unless_shown(std::string_view sentence) {
        is_shown() ? say(sentence) : doubt(sentence);
    }

    void judge(const ExploredPromise& promise) {
        const std::string_view name = promise.name;
        const std::string trials = counted(result_.tried, "trial");
        const std::string often = fmt::format("in {} of {}", grouped(promise.violated), trials);
        const std::optional<Surprise> surprise = surprise_of(promise, story_, 1);
        if (surprise == Surprise::promise_vacuous) {
            // Another load does not help if no trial has run to its end.
            doubt(promise.held + promise.vacuous == 0 ? fmt::format("{} was never tested", name)
                                                      : never_tested(story_, name),
                  name);
        } else if (surprise == Surprise::promise_broken) {
            object(fmt::format("{} was expected to hold, but broke {}", name, often), name);
        } else if (surprise && uses_own_faults()) {
            object(fmt::format("{} was expected to break, but did not in {}", name, trials), name);
        } else if (surprise) {
            doubt(fmt::format("{} was expected to break, but no trial broke it", name), name);
        } else if (promise.expected == Expected::breaks) {
            say(fmt::format("{} broke as expected, {}", name, often));
        }
    }

    void judge_reaches() {
        for (const std::string& path : story_.expect.reaches) {
            const auto found = std::ranges::find(result_.reached, path, &ReachedPath::name);
            if (found == result_.reached.end() || found->count == 0)
                doubt(fmt::format("the required rare path {} was not reached", path));
        }
    }

    const Scenario& story_;
    const Exploration& result_;
    std::uint64_t minimum_hits_;
    ExplorationJudgement judgement_{ExplorationJudgement::Outcome::as_expected, {}};
};

}  // namespace

ExplorationJudgement judge(const Scenario& story, const Exploration& result,
                           std::uint64_t minimum_hits, FaultChoice faults) {
    return JudgementBuilder(story, result, minimum_hits).judge(faults);
}

std::vector<std::string> too_few_hits(const Exploration& result, std::uint64_t least) {
    if (result.hits.empty())
        return {"the story has no random faults, so there are no hits to count"};
    std::vector<std::string> sentences;
    for (const auto& [what, hits] : result.hits)
        if (hits.effective < least)
            sentences.push_back(
                fmt::format("{} {} {} had {}, fewer than {}", info_of(what.first).name,
                            what.second ? "at" : "at an", text(what.second),
                            counted(hits.effective, "effective hit"), grouped(least)));
    return sentences;
}

}  // namespace redeliver::explore
