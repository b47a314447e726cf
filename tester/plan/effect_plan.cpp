#include "tester/plan/effect_plan.h"

#include <algorithm>
#include <array>
#include <tuple>
#include <utility>

#include "tester/evidence/course.h"

namespace redeliver::tester {
namespace {

/// The server answers with an error.
constexpr Fault refusal{"failed"};

bool is_outage(Fault kind) { return kind == Fault::short_outage || kind == Fault::long_outage; }

bool has_unseen_writes(const Record& record) {
    const auto& writes = record.application.value().writes;
    if (!writes) return true;
    // A store without a log shows its writes only at the end too, but each has its step.
    const bool has_unlogged_steps = std::ranges::any_of(record.traits, [](const auto& each) {
        return each.second.store == StepTraits::Store::without_log;
    });
    return std::ranges::any_of(writes->writes, [&](const Write& write) {
        return write.kind == Write::Kind::line ||
               (write.kind == Write::Kind::row && write.cause == Write::Cause::unknown &&
                !has_unlogged_steps);
    });
}

}  // namespace

/// The faults that are chosen so far, out of all that can be injected.
class EffectPlan::Choice {
public:
    explicit Choice(const Faults& all) : all_(all) {
        for (const PlannedFault& each : all)
            if (!each.cause) possible_.emplace(each.at, each.fault);
    }

    /// Returns false if the step cannot have this fault.
    bool add(const Step& step, Fault kind) {
        // A retry may be planned although --without names its cause.
        chosen_.emplace(step, kind);
        return possible_.contains({step, kind});
    }
    bool has(const Step& step, Fault kind) const { return chosen_.contains({step, kind}); }

    /// With the retry of each, and with each rival of an overlap. The few backlogs and variants are
    /// a sample already.
    Faults faults() const {
        Faults chosen = all_;
        std::erase_if(chosen, [&](const PlannedFault& each) {
            return each.fault != Fault::backlog && base_of(each.fault) == each.fault &&
                   !has(each.at, each.injected()) && !has(each.at, each.fault);
        });
        return chosen;
    }

private:
    const Faults& all_;
    std::set<std::pair<Step, Fault>> possible_;
    std::set<std::pair<Step, Fault>> chosen_;
};

EffectPlan::EffectPlan(const Record& points, const Record& fresh, const Record& kept)
    : has_unseen_writes_(has_unseen_writes(fresh)) {
    std::set<Step> writing = writing_steps_of(fresh);
    writing.merge(writing_steps_of(kept));
    const bool knows_writes = fresh.application.value().writes != nullptr;
    bool has_effect = false;
    for (const Step& step : points.steps) {
        auto course = std::ranges::find_if(courses_, [&](const Course& each) {
            return each.front().step.service == step.service &&
                   each.front().step.request == step.request;
        });
        if (course == courses_.end()) course = courses_.emplace(course);
        const StepTraits& traits = points.traits.at(step);
        course->push_back(
            {.step = step,
             .traits = traits,
             .is_effect = writing.contains(step) || is_effect_by_role(traits, knows_writes),
             .is_warm_up = !kept.traits.contains(step)});
        if (!has_effect) first_steps_.push_back(step);
        has_effect |= course->back().is_effect;
    }
    for (Course& course : courses_) {
        mark_repeats(course);
        mark_bookkeeping(course);
    }
}

void EffectPlan::mark_bookkeeping(Course& course) {
    // The protocol does not say that a BRPOP takes a job, but a job's first step in its broker
    // must.
    const Point first = course.front();
    const bool takes_job = first.is_effect && first.traits.is_job && first.traits.is_for_broker &&
                           !first.traits.is_work;
    std::set<std::string> known;
    for (Point& point : course) {
        point.traits.is_fetch |= takes_job && point.step.command == first.step.command;
        if (point.traits.is_job && point.traits.is_for_broker && !point.traits.is_work)
            point.is_known_bookkeeping = !known.insert(point.step.command).second;
    }
}

/// An effect is a repeat if the same one comes before and after it, with the same neighbours. So of
/// `mail, UPDATE, mail, UPDATE, mail, UPDATE` the middle two are repeats. In `UPDATE, charge,
/// UPDATE, ship, UPDATE` none is. Two commits are the same if their transactions write to the same
/// tables.
void EffectPlan::mark_repeats(Course& course) {
    std::vector<std::size_t> ends;
    std::vector<std::set<std::string>> names(2);
    for (std::size_t i = 0; i < course.size(); ++i) {
        if (course[i].is_effect || course[i].traits.may_write_rows())
            names.back().insert(course[i].step.command);
        if (!course[i].is_effect) continue;
        ends.push_back(i);
        names.emplace_back();
    }
    // Effect i has the name i + 1, so that each has two neighbours.
    using Pair = std::pair<std::set<std::string>, std::set<std::string>>;
    std::set<Pair> entries;
    std::set<Pair> exits;
    const auto has_new_neighbour = [&](std::size_t i) {
        const bool has_new_entry = entries.emplace(names[i], names[i + 1]).second;
        return exits.emplace(names[i + 1], names[i + 2]).second || has_new_entry;
    };
    std::vector<std::size_t> middle;
    for (std::size_t i = 0; i < ends.size(); ++i) {
        const auto own = names.begin() + static_cast<std::ptrdiff_t>(i + 1);
        if (std::count(names.begin(), own, *own) > 0 && std::count(own + 1, names.end(), *own) > 0)
            middle.push_back(i);
        else
            has_new_neighbour(i);
    }
    for (const std::size_t i : middle)
        if (!has_new_neighbour(i))
            for (std::size_t at = ends[i - 1] + 1; at <= ends[i]; ++at) course[at].is_repeat = true;
}

/// Where the service has passed its checks and taken its locks, and has yet to do what must not
/// happen twice: before its first call or mail, or else before the first write of its last
/// transaction.
std::size_t EffectPlan::widest_window(const Course& course) {
    std::optional<std::size_t> last_work;
    std::optional<std::size_t> first_write;
    for (std::size_t i = 0; i < course.size(); ++i) {
        const Point& point = course[i];
        if (!first_write && point.traits.may_write_rows()) first_write = i;
        if (!point.is_effect) continue;
        const std::size_t start = std::exchange(first_write, {}).value_or(i);
        if (!point.is_inner() || point.is_warm_up || point.traits.access == model::Access::reads)
            continue;
        if (!point.traits.is_for_broker && !point.traits.is_for_store()) return i;
        if (point.traits.is_work) last_work = start;
    }
    return last_work.value_or(course.size());
}

EffectPlan::Course EffectPlan::best_first(const Course& course) {
    const std::size_t window = widest_window(course);
    Course sorted = course;
    std::ranges::stable_sort(sorted, {}, [&](const Point& each) {
        const bool is_window = window < course.size() && each.step == course[window].step;
        return std::tuple(!is_window, each.is_warm_up, !each.is_inner(), each.traits.is_fetch,
                          !each.is_effect);
    });
    return sorted;
}

void EffectPlan::choose_effects(const Course& course, Choice& choice) const {
    const Point* last = nullptr;
    for (const Point& point : course) {
        if (point.is_repeat) continue;
        if (has_unseen_writes_) choice.add(point.step, Fault::killed_before);
        if (!point.is_effect) continue;
        // Only its result shows that a poll has found a job, which is too late for a kill before
        // it.
        const bool is_killed = choice.add(point.step, Fault::killed_before);
        if (last != nullptr && (!is_killed || has_unseen_writes_))
            choice.add(last->step, Fault::killed_after);
        for (const Fault kind : {Fault::request_lost, refusal, Fault::answer_lost})
            choice.add(point.step, kind);
        if (!point.is_warm_up) last = &point;
    }
    if (last != nullptr) choice.add(last->step, Fault::killed_after);
}

/// The last write of each fails, so that a handler that swallows the error has most to lose.
void EffectPlan::choose_stretches(const Course& course, Choice& choice) {
    const Point* best = nullptr;
    for (const Point& point : course) {
        const bool is_worse =
            best != nullptr &&
            (point.is_warm_up || (best->traits.may_write_rows() && !point.traits.may_write_rows()));
        if (!point.is_effect && !point.is_repeat && !is_worse) best = &point;
        if (best != nullptr && (point.is_effect || &point == &course.back()))
            choice.add(std::exchange(best, nullptr)->step, Fault::request_lost);
    }
}

/// By its COMMIT, a lost update has its row lock. So the hold also comes before the write itself.
void EffectPlan::choose_overlaps(const Course& course, Choice& choice) {
    std::set<std::string> read;
    std::set<std::string> held;
    int locks = 0;
    // By its first step, a handler may hold a lock in memory, or have put the request into a
    // global.
    if (!course.front().traits.is_job) choice.add(course.front().step, Fault::requests_overlap);
    for (const Point& point : course) {
        const std::string& command = point.step.command;
        const std::string table = command.substr(command.find(' ') + 1);
        const bool writes =
            point.traits.may_write_rows() && point.traits.access == model::Access::writes;
        // A name has only one table of a join, so the first write after any read counts too.
        const bool follows_read = writes && read.erase(table) + read.erase("") > 0;
        // A statement that is not known may write what was read, and may itself be the read.
        const bool may_follow_read = !writes && point.traits.may_write_rows() && !read.empty();
        // A later write of the same name in a stretch mostly has its row locked already.
        const bool may_race = (follows_read || may_follow_read) && held.insert(command).second;
        // Two requests that take their locks in different orders deadlock at the second.
        const bool may_deadlock = point.traits.locks_rows && ++locks == 2;
        if (point.is_effect) {
            held.clear();
            locks = 0;
        }
        if (!point.is_repeat && !point.traits.is_fetch &&
            (point.is_effect || may_race || may_deadlock))
            choice.add(point.step, Fault::requests_overlap);
        if (!writes && !point.is_effect) read.insert({table, ""});
    }
}

void EffectPlan::choose_once(const Course& course, Fault kind, Choice& choice) {
    Course candidates = best_first(course);
    if (kind == Fault::terminated || kind == Fault::deployment) {
        // A shutdown has most to get wrong while all of the work lies ahead.
        candidates = course;
        std::ranges::stable_partition(candidates, [](const Point& each) {
            return each.is_inner() && each.traits.is_work && !each.is_warm_up;
        });
    }
    const bool is_per_server = is_outage(kind) || kind == Fault::silent_connection;
    std::set<std::string> done;
    for (const Point& point : candidates)
        if (const std::string place = is_per_server ? point.traits.server : "";
            !done.contains(place) && choice.add(point.step, kind))
            done.insert(place);
}

EffectPlan::Faults EffectPlan::choose(const std::vector<Course>& courses, const Faults& all) const {
    constexpr std::array placed = {Fault::killed_before,
                                   Fault::killed_after,
                                   Fault::request_lost,
                                   Fault::answer_lost,
                                   refusal,
                                   Fault::request_retried,
                                   Fault::requests_overlap};
    std::set<Fault> others;
    for (const PlannedFault& each : all)
        if (is_request(each.at) && std::ranges::count(placed, each.fault) == 0)
            others.insert(each.fault);
    if (others.contains(Fault::long_outage)) others.erase(Fault::short_outage);

    Choice choice(all);
    std::set<std::string> idle_outages_to_skip;
    for (const Course& course : courses) {
        choose_effects(course, choice);
        choose_stretches(course, choice);
        choose_overlaps(course, choice);
        for (const Fault kind : others) choose_once(course, kind, choice);
        for (const Point& point : course)
            // A stub has no connection that could break while the services are idle.
            if (!point.traits.is_for_broker && !point.traits.is_for_store())
                idle_outages_to_skip.insert(idle_step_of(point.traits.server));
    }
    for (const PlannedFault& each : all) {
        const bool is_needless =
            is_outage(each.fault) &&
            (!others.contains(each.fault) || idle_outages_to_skip.contains(each.at.command));
        if (!is_request(each.at) && !is_needless) choice.add(each.at, each.fault);
    }
    return choice.faults();
}

/// Leaves out most of what only tests a queue library.
EffectPlan::Faults EffectPlan::choose_fewer(const Faults& all) const {
    std::vector<Course> shorter = courses_;
    std::set<std::pair<Step, Fault>> needless;
    for (Course& course : shorter) {
        bool follows_work = false;
        for (Point& point : course) {
            // The step after the work stays, because a kill there shows whether that job may run
            // twice.
            point.is_repeat |= point.is_known_bookkeeping && !(follows_work && point.is_effect);
            if (point.is_effect) follows_work = point.traits.is_work;
            if (!point.traits.is_job) continue;
            // The request seldom waits for a job, even if it is still running.
            needless.emplace(point.step, Fault::request_retried);
            if (!point.traits.is_work) needless.emplace(point.step, Fault::requests_overlap);
        }
    }
    Faults chosen = choose(shorter, all);
    std::erase_if(chosen, [&](const PlannedFault& each) {
        return needless.contains({each.at, each.fault});
    });
    return chosen;
}

/// A handler may swallow the error of one read only, such as that of a discount. Such a trial needs
/// no start, so each statement with a name of its own gets one, as far as there is room.
void EffectPlan::add_failed_reads(Faults& chosen) const {
    std::set<std::string> failed;
    for (const PlannedFault& each : chosen)
        if (each.fault == Fault::request_lost) failed.insert(each.at.name());
    for (const Course& course : courses_)
        for (const Point& point : course)
            if (chosen.size() < roomy_sample && !point.is_warm_up &&
                failed.insert(point.step.name()).second)
                chosen.push_back({point.step, Fault::request_lost, point.traits.batch_names});
}

EffectPlan::Faults EffectPlan::sample(const Faults& all, const std::vector<Fault>& complete) const {
    Faults chosen = choose(courses_, all);
    if (chosen.size() > roomy_sample)
        chosen = choose_fewer(all);
    else
        add_failed_reads(chosen);
    Faults ordered = all;
    std::erase_if(ordered, [&](const PlannedFault& each) {
        return std::ranges::count(chosen, each) + std::ranges::count(complete, each.fault) == 0;
    });
    return ordered;
}

EffectPlan::Faults EffectPlan::search(const Faults& faults) const {
    // A kill ends the wait that trials share, so all but the most telling ones come last.
    Faults best;
    Faults errors;
    Faults overlaps;
    Faults kills;
    const auto take = [&](Faults& list, const Step& step, Fault kind,
                          std::optional<Fault> cause = {}) {
        const auto found = std::ranges::find_if(faults, [&](const PlannedFault& each) {
            return each.at == step && each.fault == kind && each.cause == cause;
        });
        if (found != faults.end() && std::ranges::count(best, *found) == 0) list.push_back(*found);
        return found != faults.end();
    };
    for (const Course& course : courses_) {
        Course effects = course;
        std::erase_if(effects,
                      [](const Point& each) { return !each.is_effect || each.is_warm_up; });
        for (const Point& point : best_first(course))
            if (!overlaps.empty() || take(overlaps, point.step, Fault::requests_overlap)) break;
        if (effects.empty()) continue;
        // Before its last effect, all others are done and the job is not settled.
        if (effects.size() > 1) take(best, effects.back().step, Fault::killed_before);
        const Step main = best_first(effects).front().step;
        take(errors, main, Fault::answer_lost);
        if (!course.front().traits.is_job)
            take(errors, main, Fault::request_retried, Fault::answer_lost);
        for (const Point& point : effects) {
            if (!take(errors, point.step, Fault::request_lost) && point.step != main)
                take(errors, point.step, Fault::answer_lost);
            take(kills, point.step, Fault::killed_before);
            take(kills, point.step, Fault::killed_after);
        }
    }
    for (const Faults* const more : {&errors, &overlaps, &kills})
        best.insert(best.end(), more->begin(), more->end());
    return best;
}

bool EffectPlan::precedes_all_effects(const PlannedFault& fault) const {
    const bool comes_before = first_row(fault.injected()).before != nullptr;
    return !has_unseen_writes_ && comes_before && std::ranges::count(first_steps_, fault.at) > 0;
}

}  // namespace redeliver::tester
