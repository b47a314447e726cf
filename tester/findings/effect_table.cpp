#include "tester/findings/effect_table.h"

#include <algorithm>
#include <ranges>

#include <fmt/format.h>

#include "tester/evidence/held_request.h"
#include "tester/findings/courses.h"
#include "tester/findings/executed_steps.h"
#include "tester/findings/step_labels.h"

namespace redeliver::tester {
namespace {

/// The messages of a worker share one course.
std::optional<std::uint32_t> index_in(const Course& course, const Step& step) {
    const auto found = std::ranges::find_if(course.steps, [&](const CourseStep& each) {
        return each.step.command == step.command && each.step.service == step.service &&
               each.step.occurrence == step.occurrence && each.step.request == step.request;
    });
    if (found == course.steps.end()) return {};
    return static_cast<std::uint32_t>(found - course.steps.begin());
}

std::optional<FaultSite> site_at(const std::vector<EffectTable::CoursePointer>& courses,
                                 const Step& step, bool is_executed) {
    std::optional<FaultSite> site;
    for (const EffectTable::CoursePointer& course : courses) {
        const std::optional<std::uint32_t> index = index_in(*course, step);
        if (!index) continue;
        const CourseStep& own = course->steps[*index];
        if (site && own.step.message != step.message) continue;
        site = FaultSite{.course = course,
                         .position = own.position + (is_executed && own.is_effect ? 1 : 0),
                         .step = *index};
    }
    return site;
}

/// After the last known step that the service has begun for this message before the fault.
std::optional<FaultSite> site_by_progress(const std::vector<EffectTable::CoursePointer>& courses,
                                          const Record& record, const Step& fault,
                                          std::uint32_t message) {
    if (record.fault_positions.empty()) return {};
    for (const Step& step :
         record.steps | std::views::take(record.fault_positions.front()) | std::views::reverse)
        if (step != fault && step.message == message && step.service == fault.service)
            if (std::optional<FaultSite> site = site_at(courses, step, true)) return site;
    return {};
}

/// See `FaultSite::out_of_order`.
std::set<std::uint32_t> out_of_order_at(const FaultSite& site, const Record& record,
                                        std::uint32_t message) {
    const std::vector<ExecutedStep> executed = executed_steps(record, message);
    const auto fault = std::ranges::find_last_if(executed, &ExecutedStep::is_fault);
    if (fault.empty()) return {};
    std::set<std::uint32_t> done;
    for (const ExecutedStep& each : std::ranges::subrange(executed.begin(), fault.begin()))
        if (const auto index = index_in(*site.course, each.step);
            index && !each.is_fault() && site.course->steps[*index].is_effect)
            done.insert(site.course->steps[*index].position);
    const CourseStep& own = site.course->steps[site.step];
    std::set<std::uint32_t> found;
    for (std::uint32_t i = 0; i < site.course->effects.size(); ++i)
        if (!(own.is_effect && i == own.position) && done.contains(i) != (i < site.position))
            found.insert(i);
    return found;
}

bool has_new_effect(const Course& course, const EffectTable& table) {
    return std::ranges::any_of(course.steps, [&](const CourseStep& step) {
        return step.is_effect && std::ranges::none_of(table.courses, [&](const auto& known) {
                   return index_in(*known, step.step).has_value();
               });
    });
}

std::vector<std::string> event_lines(const Record& record) {
    constexpr std::size_t most_before = 20;
    constexpr std::size_t most_lines = 50;
    StepLabels labels;
    labels.add(record);
    const auto fault = std::ranges::find_if(
        record.events, [](const Event& each) { return each.fault.has_value(); });
    const std::uint32_t message = fault == record.events.end() ? 0 : fault->message;
    std::vector<std::string> lines;
    bool is_cut = false;
    for (auto event = record.events.begin(); event != record.events.end(); ++event) {
        if (event->message != 0 && event->message != message) continue;
        if (lines.size() == most_lines) {
            lines.emplace_back("and later steps");
            break;
        }
        lines.push_back((event->who.empty() ? "" : event->who + ": ") + labels.of(*event));
        if (event >= fault || lines.size() <= most_before) continue;
        lines.erase(lines.begin());
        is_cut = true;
    }
    if (is_cut) lines.insert(lines.begin(), "earlier steps, and then");
    return lines;
}

}  // namespace

std::optional<SourceLine> EffectTable::source_of(const Course* course, const Step& step) const {
    const std::optional<PlannedFault> error = course == nullptr ? std::nullopt : course->error;
    for (const Sources& each : sources)
        if (each.error == error && each.lines.contains(step)) return each.lines.at(step);
    return {};
}

std::string row_key(const Course& course, std::uint32_t position) {
    return fmt::format("{}/{}", course.key, position);
}

bool is_plain_kill(const PlannedFault& fault) {
    return fault.fault == Fault::killed_before || fault.fault == Fault::killed_after;
}

EffectTable effect_table_of(const Record& baseline, const Record* single, const Record& points,
                            const Effects& expected) {
    EffectTable table;
    for (const Step& step : points.traits | std::views::keys)
        if (step.message > 0 && baseline.application) table.usual_steps.insert(step.name());
    const auto add = [&](const Record& record, std::uint32_t message) {
        const bool is_first = table.courses.empty();
        for (Course& course : courses_in(record, points, message)) {
            course.number = static_cast<std::uint32_t>(table.courses.size());
            // A message of another input may cause other work.
            if (is_first || has_new_effect(course, table))
                table.courses.push_back(std::make_shared<const Course>(std::move(course)));
        }
    };
    if (single != nullptr && std::ranges::any_of(points.steps, &Step::is_inferred)) add(*single, 1);
    if (baseline.application) add(baseline, 1);
    if (!baseline.application)
        for (const std::uint32_t message : expected | std::views::keys) add(baseline, message);
    return table;
}

void add_trial(EffectTable& table, const TrialPlan& plan, const Record& record, bool has_damage) {
    const FaultSite site = site_in(table, plan, record);
    if (!site.course) return;
    const PlannedFault fault = faults_of(plan).back();
    if (is_plain_kill(fault)) {
        // A kill before a step comes later than one after the step before it, and may do more harm.
        std::vector<std::string>& lines = table.kills[row_key(*site.course, site.position)];
        if (lines.empty() || has_damage) lines = event_lines(record);
        return;
    }
    const bool is_error =
        site.family == FaultFamily::error || site.family == FaultFamily::lost_reply;
    if (!is_error || !plan.then.empty() || fault.is_retry()) return;
    std::optional<Course> found = branch_in(record, fault, *site.course, table.usual_steps);
    if (!found) return;
    const auto branch = std::make_shared<const Course>(*std::move(found));
    table.branches.emplace(fault, branch);
    if (!table.errors.contains(branch->key)) table.courses.push_back(branch);
    table.errors[branch->key].insert(site.course->steps[site.step].name);
}

FaultSite site_in(const EffectTable& table, const TrialPlan& plan, const Record& record,
                  std::uint32_t message) {
    if (!plan.fault) return {};
    const PlannedFault fault = faults_of(plan).back();
    FaultFamily family = family_of(fault);
    // A hold that outlasts the client's timeout is an error to it, with or without a rival.
    if (family == FaultFamily::overlap && has_given_up_request(record)) family = FaultFamily::error;
    if (family == FaultFamily::other || !is_request(fault.at) || fault.at.message == 0)
        return {.family = family};
    std::vector<EffectTable::CoursePointer> courses;
    if (plan.then.empty())
        std::ranges::copy_if(table.courses, std::back_inserter(courses),
                             [](const auto& each) { return !each->error; });
    else if (plan.then.size() == 1 && table.branches.contains(*plan.fault))
        courses = {table.branches.at(*plan.fault)};
    // A batch lets a fault at one message harm another, which has come further or less far.
    const bool is_other = message != 0 && message != fault.at.message;
    std::optional<FaultSite> site;
    if (is_other && plan.then.empty()) site = site_by_progress(courses, record, fault.at, message);
    // SIGTERM lets the request through.
    const bool is_executed = first_row(fault.injected()).before == nullptr ||
                             fault.fault == Fault::terminated || fault.fault == Fault::deployment;
    if (!site) site = site_at(courses, fault.at, is_executed);
    if (!site && plan.then.empty())
        site = site_by_progress(courses, record, fault.at, fault.at.message);
    FaultSite found = site.value_or(FaultSite());
    found.family = family;
    // Only an application's events match its steps one to one, because a worker has batches.
    if (site && !is_other && record.application)
        found.out_of_order = out_of_order_at(*site, record, fault.at.message);
    return found;
}

}  // namespace redeliver::tester
