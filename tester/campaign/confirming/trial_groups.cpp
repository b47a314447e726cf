#include "tester/campaign/confirming/trial_groups.h"

#include <algorithm>
#include <set>
#include <utility>

#include "tester/campaign/confirming/findings.h"

namespace redeliver::tester {
namespace {

/// The steps of a service in their order, each once, whichever message it is about.
std::vector<Step> course_in(const std::string& service, const Record& baseline) {
    std::vector<Step> course;
    for (Step step : baseline.steps) {
        step.message = 0;
        if (step.service == service && !step.is_inferred && std::ranges::count(course, step) == 0)
            course.push_back(step);
    }
    return course;
}

/// Faults of one family do the same at different moments. Those of `other`, such as an outage or
/// SIGTERM, last for several steps, so they say nothing about where a cause lies.
enum class Family : std::uint8_t { stop, error, overlap, other };

Family family_of(const PlannedFault& planned) {
    if (planned.fault == Fault::backlog) return Family::other;
    const Fault fault = planned.injected();
    if (kills(fault) || fault == Fault::child_killed) return Family::stop;
    if (fault == Fault::request_lost || fault == Fault::answer_lost || fault.name == "failed")
        return Family::error;
    return fault == Fault::requests_overlap ? Family::overlap : Family::other;
}

bool is_sharp(const Tried& tried) {
    return tried.moment && family_of(tried.fault) != Family::other;
}

const Breach* breach_in(const Tried& tried, Promise promise) {
    const auto found = std::ranges::find(tried.breaches, promise, &Breach::promise);
    return found == tried.breaches.end() ? nullptr : &*found;
}

std::set<std::string> damage_of(const Breach& breach) {
    std::set<std::string> tables;
    for (const RowDifference& row : breach.ending.rows)
        if (row.how != RowDifference::How::same) tables.insert(row.table);
    return tables;
}

/// Damage spreads along the work, so one bug harms more tables at one step than at the next.
bool is_same_damage(const Breach& one, const Breach& other) {
    const std::set<std::string> first = damage_of(one);
    const std::set<std::string> second = damage_of(other);
    return first.empty() || second.empty() ||
           std::ranges::find_first_of(first, second) != first.end();
}

/// Whether the same kind of fault does no such harm at some moment between the two.
bool are_apart(const Tried& one, const Tried& other, const Cause& cause,
               const std::vector<Tried>& all) {
    const std::uint32_t first = std::min(one.moment.value(), other.moment.value());
    const std::uint32_t last = std::max(one.moment.value(), other.moment.value());
    std::set<std::uint32_t> safe;
    std::set<std::uint32_t> harmful;
    for (const Tried& each : all) {
        if (!is_sharp(each) || each.fault.at.service != one.fault.at.service ||
            each.moment <= first || each.moment >= last ||
            theme_of(plan_of(each), cause.promise) != cause.theme)
            continue;
        const Family family = family_of(each.fault);
        if (breach_in(each, cause.promise) != nullptr)
            harmful.insert(each.moment.value());
        else if (each.outcome != Tried::Outcome::undecided &&
                 each.outcome != Tried::Outcome::not_reached &&
                 (family == family_of(one.fault) || family == family_of(other.fault)))
            safe.insert(each.moment.value());
    }
    return !std::ranges::includes(harmful, safe);
}

/// 0 if the trial has another cause, and higher the better it fits.
int fit_of(const Tried& tried, const Breach& breach, const Cause& cause,
           const std::vector<Tried>& all) {
    const std::optional<CauseId> id = tried.cause_of(cause.promise);
    if (id && id == cause.id) return 5;
    if (cause.promise == Promise::none_lost && !tried.loss.empty() &&
        std::ranges::count(cause.trials, tried.loss, &Tried::loss) > 0)
        return 4;
    if (id && !is_secondary(*id)) return 0;
    const bool is_about_errors =
        cause.id && std::ranges::none_of(cause.trials, [](const Tried& each) {
            return family_of(each.fault) == Family::stop;
        });
    int best = 0;
    for (const Tried& other : cause.trials) {
        const Breach& known = *breach_in(other, cause.promise);
        // A service that exits or goes deaf lacks the same handling after any fault.
        if (breach.message == 0) return breach.service == known.service ? 1 : 0;
        if (!is_same_damage(breach, known)) continue;
        // A kill cannot have the cause of an error, such as one that is swallowed.
        if (cause.id && is_sharp(tried) && family_of(tried.fault) != family_of(other.fault))
            continue;
        // Neither does the handling of an error at one step say anything about another step.
        if (is_about_errors && is_sharp(tried) && family_of(tried.fault) == Family::error &&
            tried.fault.at.name() != other.fault.at.name())
            continue;
        // A hold in another thread holds up nothing, so one race can show at any moment.
        const bool is_same_race = family_of(tried.fault) == Family::overlap &&
                                  !damage_of(breach).empty() &&
                                  damage_of(breach) == damage_of(known);
        const bool is_same_service = tried.fault.at.service == other.fault.at.service;
        const bool is_near =
            is_same_service && tried.moment && other.moment && !are_apart(tried, other, cause, all);
        const bool fits_anywhere = !is_sharp(tried) || is_same_race;
        best = std::max(best, is_near ? 3 : !fits_anywhere ? 0 : is_same_service ? 2 : 1);
    }
    return best;
}

/// A reader wants the statement, and not the COMMIT that makes it last.
void prefer_statement(Window& window, const std::vector<Step>& before, const Breach& breach) {
    if (!window.after || window.after->command != "COMMIT") return;
    const std::set<std::string> damage = damage_of(breach);
    for (auto step = std::ranges::find(before.rbegin(), before.rend(), *window.after) + 1;
         step < before.rend() && step->command != "COMMIT"; ++step) {
        const std::size_t blank = step->command.find(' ');
        if (blank == std::string::npos || step->command.starts_with("SELECT")) continue;
        const bool is_damaged = damage.contains(step->command.substr(blank + 1));
        if (!std::exchange(window.is_committed, true) || is_damaged) window.after = *step;
        if (is_damaged) return;
    }
}

}  // namespace

bool Cause::has(const TrialPlan& trial) const {
    return trial.fault && trial.then.empty() && std::ranges::any_of(trials, [&](const Tried& each) {
               PlannedFault fault = each.fault;
               fault.batch_names = trial.fault->batch_names;
               return fault == trial.fault;
           });
}

std::vector<PlannedFault> Cause::faults_besides(const TrialPlan& trial) const {
    std::vector<PlannedFault> faults;
    for (const Tried& each : trials)
        if (each.fault != trial.fault) faults.push_back(each.fault);
    return faults;
}

std::optional<std::uint32_t> moment_of(const PlannedFault& fault, const Record& baseline) {
    const std::vector<Step> course = course_in(fault.at.service, baseline);
    Step step = fault.at;
    step.message = 0;
    const auto found = std::ranges::find(course, step);
    if (found == course.end()) return {};
    const WorkerFault& row = first_row(fault.injected());
    return static_cast<std::uint32_t>(found - course.begin()) + (row.before == nullptr ? 1 : 0);
}

std::vector<Cause> causes_of(const std::vector<Tried>& trials, const KnownBreaches& known) {
    // In the order of their moments, each sharp trial meets its neighbour. The others join
    // afterwards.
    std::vector<Tried> sorted = trials;
    std::ranges::stable_sort(
        sorted, {}, [](const Tried& each) { return std::pair(!is_sharp(each), each.moment); });
    std::vector<Cause> causes;
    const auto add = [&](const Tried& tried, const Breach& breach) {
        const Theme theme = theme_of(plan_of(tried), breach.promise);
        const auto fit = [&](const Cause& cause) {
            return cause.promise == breach.promise && cause.theme == theme
                       ? fit_of(tried, breach, cause, trials)
                       : 0;
        };
        auto best = std::ranges::max_element(causes, {}, fit);
        if (best == causes.end() || fit(*best) == 0)
            best = causes.insert(causes.end(),
                                 {breach.promise, theme, {}, tried.cause_of(breach.promise)});
        best->trials.push_back(tried);
    };
    for (const Certainty certainty : {Certainty::recognised, Certainty::secondary, Certainty::none})
        for (const Tried& tried : sorted) {
            std::set<Promise> seen;
            for (const Breach& breach : tried.breaches)
                if (certainty_of(tried, breach.promise) == certainty &&
                    !known.has(breach, plan_of(tried)) && seen.insert(breach.promise).second)
                    add(tried, breach);
        }
    return causes;
}

Window window_of(const Finding& finding, const Cause& cause, const Record& baseline) {
    Window window;
    if (!finding.plan.fault) {
        // The work that has come twice, or the delivery that has ended a consumer, or else the last
        // thing that the message has seen.
        const Record& record = finding.record;
        for (const Step& step : record.steps) {
            if (step.message == 0 ||
                step.message != std::max(finding.breach.message, record.poison))
                continue;
            if (!window.at || !record.traits.at(*window.at).is_work ||
                record.traits.at(step).is_work)
                window.at = step;
            if (finding.breach.message == 0) break;
        }
        return window;
    }
    const PlannedFault fault = faults_of(finding.plan).back();
    if (!is_request(fault.at)) return window;
    window.at = fault.at;
    const std::optional<std::uint32_t> own = moment_of(fault, baseline);
    const bool pauses = fault.includes(Fault::paused) || fault.fault == Fault::slow_work;
    const Family family = family_of(fault);
    // An error is handled, or is not, at its own line.
    if (!own || !finding.plan.then.empty() || finding.breach.message == 0 ||
        (family != Family::stop && family != Family::overlap && !pauses && !fault.is_retry()))
        return window;
    std::uint32_t first = *own;
    std::uint32_t last = *own;
    window.holds_all = true;
    for (const Tried& each : cause.trials) {
        if (is_sharp(each) && family_of(each.fault) == family &&
            each.fault.at.service == fault.at.service) {
            first = std::min(first, each.moment.value());
            last = std::max(last, each.moment.value());
        }
    }
    for (const Tried& each : cause.trials)
        window.holds_all &= each.fault.at.service == fault.at.service && each.moment >= first &&
                            each.moment <= last;
    std::vector<Step> course = course_in(fault.at.service, baseline);
    for (Step& step : course) step.message = fault.at.message;
    // The write is what races, and not its COMMIT.
    if (family == Family::overlap && last > first && last < course.size() &&
        course[last].command == "COMMIT") {
        --last;
        window.holds_all = false;
    }
    if (last < course.size()) {
        window.before = course[last];
        const auto traits = baseline.traits.find(course[last]);
        window.settles = (traits != baseline.traits.end() && traits->second.settles) ||
                         std::ranges::any_of(baseline.settled_by, [&](const auto& each) {
                             return each.second == course[last].command;
                         });
    }
    course.resize(first);
    for (const Step& step : course)
        if (const auto traits = baseline.traits.find(step);
            traits != baseline.traits.end() &&
            (family == Family::overlap || traits->second.leaves_trace || traits->second.is_fetch))
            window.after = step;
    prefer_statement(window, course, finding.breach);
    // In a race, the step that is held matters too.
    const bool is_between =
        family == Family::overlap && window.at != window.after && window.at != window.before;
    if ((window.after || window.before) && !is_between) window.at.reset();
    return window;
}

}  // namespace redeliver::tester
