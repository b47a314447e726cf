// Runs one trial of a user's system, and gives a test its verdicts.

#include <algorithm>
#include <stdexcept>

#include <fmt/format.h>

#include "cli/own/check.h"
#include "explore/search/campaign.h"
#include "reports/text/words.h"
#include "scenarios/format/setting_list.h"
#include "scenarios/json/bad_input.h"
#include "scenarios/json/nearest.h"
#include "sim/fault_table.h"

namespace redeliver {

TrialVerdicts Check::run_seed(std::uint64_t seed) const try {
    scenarios::Scenario story = kind_.story().value();
    scenarios::apply_settings(story, settings_);
    explore::TrialRunner runner;
    const explore::TrialResult result =
        runner.run(story, plan_of(runner, story, seed), seed, explore::Level::everything);

    TrialVerdicts verdicts;
    verdicts.seed_ = seed;
    verdicts.replay_arguments_ = fmt::format("replay {} --seed {}", story.name, seed);
    for (const std::string& setting : settings_)
        verdicts.replay_arguments_ += " --set " + reports::shell_word(setting);
    for (const scenarios::PromiseVerdict& each : result.verdicts) {
        const properties::Verdict& verdict = each.verdict;
        std::string violation;
        if (verdict.holds == properties::Holds::violated) {
            const std::string subject = result.recording->text(verdict.subject);
            violation = fmt::format("{}{}{} (step {})", subject, subject.empty() ? "" : " ",
                                    verdict.evidence, verdict.step);
        }
        verdicts.promises_.push_back(
            {std::string(each.name), verdict.holds == properties::Holds::holds, violation});
    }
    return verdicts;
} catch (const scenarios::BadInput& error) {
    throw std::invalid_argument(error.what());
} catch (const sim::PlanError& error) {
    throw std::invalid_argument(error.what());
}

const TrialVerdicts::Promise& TrialVerdicts::find(std::string_view promise) const {
    std::vector<std::string_view> names;
    for (const Promise& each : promises_) {
        if (each.name == promise) return each;
        names.emplace_back(each.name);
    }
    throw std::invalid_argument(fmt::format("there is no promise '{}'{}", promise,
                                            scenarios::json::advice(promise, names)));
}

bool TrialVerdicts::holds(std::string_view promise) const { return find(promise).holds; }

bool TrialVerdicts::breaks(std::string_view promise) const {
    return !find(promise).violation.empty();
}

std::string TrialVerdicts::report(const std::string& program) const {
    std::string text = fmt::format("seed {}\n", seed_);
    for (const Promise& each : promises_) {
        if (!each.violation.empty())
            text += fmt::format("  broke     {}: {}\n", each.name, each.violation);
        else if (!each.holds)
            text += fmt::format("  untested  {}\n", each.name);
    }
    return text +
           fmt::format("  replay    {} {}\n", reports::shell_word(program), replay_arguments_);
}

}  // namespace redeliver
