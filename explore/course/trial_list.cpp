#include "explore/course/trial_list.h"

#include <algorithm>

#include "explore/course/named_item.h"
#include "scenarios/format/scenario_fields.h"
#include "scenarios/format/setting_list.h"
#include "scenarios/format/writer.h"
#include "scenarios/json/parse.h"

namespace redeliver::explore {

bool LessonTrial::violates(const std::string& promise) const {
    return std::ranges::count(violations, promise, &Violation::promise) > 0;
}

LessonTrial lesson_trial(const Lesson& lesson, const scenarios::Scenario& scenario,
                         scenarios::Plan plan, const TrialResult& result) {
    const std::size_t fired = plan.faults.size() - result.inert_faults.size();
    LessonTrial trial{scenario, std::move(plan), result.outcomes,
                      {},       fired,           fate_of(result.outcomes)};
    for (const std::string& promise : lesson.promises) {
        const properties::Verdict& verdict = named_item(lesson, result.verdicts, promise).verdict;
        if (verdict.holds != properties::Holds::violated) continue;
        if (promise == lesson.breaks && lesson.is_break_a_duplicate) trial.fate = Fate::twice;
        const bool has_subject = verdict.subject != sim::Subject::none;
        trial.violations.push_back(
            {promise,
             std::string(named_item(lesson, system_of(scenario).promises(), promise).promise),
             has_subject ? result.recording->text(verdict.subject) : "", verdict.evidence,
             verdict.step});
    }
    return trial;
}

std::size_t TrialList::add(LessonTrial trial, std::uint64_t fingerprint) {
    const auto [known, is_new] = indexes_.emplace(
        std::pair(fingerprint, print(story_member(trial.scenario, "system"))), trials_.size());
    if (is_new) trials_.push_back(std::move(trial));
    return known->second;
}

scenarios::json::Value story_member(const scenarios::Scenario& scenario, std::string_view key) {
    scenarios::Scenario copy = scenario;
    scenarios::json::Writer writer;
    scenario_fields(writer, copy);
    const scenarios::json::Value story = writer.take();
    const scenarios::json::Value* const member = story.find(key);
    return member == nullptr ? scenarios::json::object_value() : *member;
}

}  // namespace redeliver::explore
