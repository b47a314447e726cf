#include "tester/findings/courses.h"

#include <algorithm>
#include <map>
#include <ranges>
#include <span>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/words.h"
#include "tester/evidence/messages/placeholders.h"
#include "tester/evidence/messages/request_history.h"
#include "tester/findings/executed_steps.h"
#include "tester/findings/step_labels.h"

namespace redeliver::tester {
namespace {

constexpr std::size_t most_names = 3;

std::string ordinal_name(std::size_t number, std::size_t count, const std::string& name) {
    if (number == 1) return name;
    if (number == count) return "the last " + name;
    return fmt::format("the {} {}", sim::ordinal(number), name);
}

void name_effects(Course& course) {
    std::map<std::string, std::size_t> counts;
    for (const Effect& each : course.effects) ++counts[course.steps[each.steps.back()].name];
    std::map<std::string, std::size_t> seen;
    for (Effect& each : course.effects) {
        const std::string& name = course.steps[each.steps.back()].name;
        each.name = ordinal_name(++seen[name], counts[name], name);
    }
}

/// Turns the steps of one message into courses.
class CourseReader {
public:
    /// Both must outlive this object.
    CourseReader(const Record& record, const std::map<Step, StepTraits>& traits,
                 std::uint32_t message)
        : record_(record), traits_(traits), writing_(writing_steps_of(record)) {
        labels_.add(record);
        for (const ExecutedStep& each : executed_steps(record, message))
            if (!each.is_fault()) executed_.emplace(each.step, each);
    }

    bool was_executed(const Step& step) const { return executed_.contains(step); }

    Course read(std::span<const Step> steps) const {
        Course course = {.operation = record_.application ? record_.application->operation : "",
                         .service = steps.front().service,
                         .request = steps.front().request};
        // The writes of the open transaction on each connection.
        std::map<std::uint64_t, std::vector<std::uint32_t>> open;
        for (std::uint32_t i = 0; i < steps.size(); ++i) {
            const StepTraits& traits = traits_.at(steps[i]);
            std::vector<std::uint32_t>& writes = open[connection_of(steps[i])];
            if (steps[i].command.starts_with("ROLLBACK") && !steps[i].command.contains(' '))
                writes.clear();
            CourseStep& step = course.steps.emplace_back(described(steps[i]));
            step.position = static_cast<std::uint32_t>(course.effects.size());
            step.is_effect = is_effect(steps.subspan(i), !writes.empty());
            if (!step.is_effect && traits.may_write_rows()) writes.push_back(i);
            if (!step.is_effect) continue;
            // A SELECT of a function may write, but says less than any statement that does.
            const auto is_select = [&](std::uint32_t each) {
                return steps[each].command.starts_with("SELECT");
            };
            if (traits.access != model::Access::commits || !std::ranges::all_of(writes, is_select))
                std::erase_if(writes, is_select);
            if (traits.access == model::Access::commits) step.name += tables_of(course, writes);
            writes.push_back(i);
            // A poll may find a job while the same process still serves the request.
            course.effects.push_back(
                {.steps = std::exchange(writes, {}), .is_job = traits.is_job || traits.is_late});
        }
        return course;
    }

private:
    std::uint64_t connection_of(const Step& step) const {
        return was_executed(step) ? executed_.at(step).event->connection : 0;
    }

    CourseStep described(const Step& step) const {
        const StepTraits& traits = traits_.at(step);
        CourseStep own = {.step = step,
                          .name = labels_.of(step),
                          .server = traits.server,
                          .reads = traits.access == model::Access::reads};
        if (!was_executed(step)) return own;
        const ExecutedStep& executed = executed_.at(step);
        own.target = executed.target();
        if (!step.command.contains(' ') && !own.target.empty()) {
            if (step.message <= record_.keys.size())
                own.target = replaced(own.target, record_.keys[step.message - 1], "{}");
            own.target = masked(own.target);
            // The second word of a fetch or a script is no key.
            if (!traits.is_fetch && !traits.settles && !step.command.starts_with("EVAL"))
                own.name += " " + own.target;
        } else if (const std::vector<std::string> columns = columns_of(*executed.event);
                   own.name == step.command && step.command.starts_with("UPDATE ") &&
                   !columns.empty() && columns.size() <= most_names) {
            own.name += fmt::format(" ({})", fmt::join(columns, ", "));
        }
        return own;
    }

    /// The first of `steps` is meant, and the others follow it.
    bool is_effect(std::span<const Step> steps, bool has_open_writes) const {
        const Step& step = steps.front();
        const StepTraits& traits = traits_.at(step);
        if (writing_.contains(step)) return true;
        if (traits.access == model::Access::commits && traits.is_for_store())
            return has_open_writes;
        if (traits.access == model::Access::reads && !traits.is_fetch && !traits.changes_broker)
            return false;
        // Only PostgreSQL's replies say whether a transaction is open.
        const auto commits_it = [&](const Step& later) {
            return traits_.at(later).access == model::Access::commits &&
                   connection_of(later) == connection_of(step);
        };
        if (traits.is_for_store() && traits.server != "PostgreSQL" &&
            std::ranges::any_of(steps, commits_it))
            return false;
        // A claim that a poll makes lasts only once it is committed.
        if (traits.is_for_store() && !traits.leaves_trace) return false;
        return is_effect_by_role(traits, false);
    }

    static std::string tables_of(const Course& course, const std::vector<std::uint32_t>& writes) {
        std::vector<std::string> tables;
        for (const std::uint32_t write : writes)
            if (const std::string& table = course.steps[write].target;
                !table.empty() && !std::ranges::contains(tables, table))
                tables.push_back(table);
        if (tables.empty()) return {};
        return fmt::format(" ({}{})", fmt::join(tables | std::views::take(most_names), ", "),
                           tables.size() > most_names ? " and more" : "");
    }

    const Record& record_;
    const std::map<Step, StepTraits>& traits_;
    std::set<Step> writing_;
    StepLabels labels_;
    std::map<Step, ExecutedStep> executed_;
};

}  // namespace

std::vector<Course> courses_in(const Record& baseline, const Record& points,
                               std::uint32_t message) {
    const std::set<Step> regular(points.steps.begin(), points.steps.end());
    std::vector<std::vector<Step>> lists;
    for (const Step& step : baseline.steps) {
        if (step.message != message || !regular.contains(step) || !points.traits.contains(step))
            continue;
        auto list = std::ranges::find_if(lists, [&](const std::vector<Step>& each) {
            return each.front().service == step.service && each.front().request == step.request;
        });
        if (list == lists.end()) list = lists.emplace(list);
        list->push_back(step);
    }
    const CourseReader reader(baseline, points.traits, message);
    std::vector<Course> courses;
    for (const std::vector<Step>& steps : lists) {
        Course& course = courses.emplace_back(reader.read(steps));
        course.key =
            fmt::format("{}/{}/{}/{}", course.operation, course.service, course.request, message);
        name_effects(course);
    }
    return courses;
}

std::optional<Course> branch_in(const Record& trial, const PlannedFault& error, const Course& usual,
                                const std::set<std::string>& usual_steps) {
    constexpr std::size_t most_effects = 8;
    if (trial.fault_positions.empty()) return {};
    const auto is_known = [&](const Step& step) {
        return usual_steps.contains(step.name()) ||
               std::ranges::contains(usual.steps, step.command,
                                     [](const CourseStep& each) { return each.step.command; });
    };
    std::vector<Step> steps;
    for (const Step& step : trial.steps | std::views::drop(trial.fault_positions.front())) {
        if (step.service != usual.service || step.message != error.at.message ||
            !trial.traits.contains(step))
            continue;
        if (trial.traits.at(step).is_fetch || trial.traits.at(step).is_late) break;
        steps.push_back(step);
    }
    if (steps.empty()) return {};
    Course branch = CourseReader(trial, trial.traits, error.at.message).read(steps);
    // A transaction that is tried again differs only in what has come before the error.
    const auto is_new = [&](const Effect& effect) {
        const CourseStep& last = branch.steps[effect.steps.back()];
        return effect.steps.size() > 1
                   ? !std::ranges::all_of(effect.steps,
                                          [&](auto i) { return is_known(branch.steps[i].step); })
                   : !is_known(last.step) ||
                         (!last.step.command.contains(' ') && !last.target.empty() &&
                          !std::ranges::contains(usual.steps, last.name, &CourseStep::name));
    };
    branch.effects.resize(std::min(branch.effects.size(), most_effects));
    while (!branch.effects.empty() && !is_new(branch.effects.back())) branch.effects.pop_back();
    if (branch.effects.empty()) return {};
    std::erase_if(branch.steps,
                  [&](const CourseStep& each) { return each.position > branch.effects.size(); });
    for (CourseStep& each : branch.steps) each.is_effect &= each.position < branch.effects.size();
    name_effects(branch);
    branch.operation = usual.operation;
    branch.request = usual.request;
    branch.number = usual.number;
    branch.error = error;
    branch.key = fmt::format("{}/{}", usual.key,
                             fmt::join(branch.effects | std::views::transform(&Effect::name), "/"));
    return branch;
}

}  // namespace redeliver::tester
