#include "tester/campaign/confirming/campaign_phases.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "sim/choices.h"
#include "sim/ensure.h"
#include "tester/campaign/confirming/branch_plan.h"
#include "tester/campaign/confirming/failing_message.h"
#include "tester/campaign/confirming/keyless_retries.h"
#include "tester/evidence/excuses/questions.h"
#include "tester/evidence/messages/request_history.h"
#include "tester/trial/effects/shown_order.h"
#include "tester/verdict/checks.h"

namespace redeliver::tester {
namespace {

using Outcome = Tried::Outcome;

constexpr std::size_t most_faults = 3;

/// Whether an application, whose data is compared, has left out a step of its baselines. An unknown
/// step in its place may be the same one under another name.
bool only_lacks(const Record& record, const Step& step, const Baseline& baseline) {
    const auto is_known = [&](const Step& each) { return baseline.points.traits.contains(each); };
    return record.application && record.application->writes && step.message > 0 && is_known(step) &&
           !record.traits.contains(step) && std::ranges::all_of(record.steps, is_known);
}

/// A GET may send a message, and a second DELETE may get 404. Only the real receiver knows.
bool is_unjudged_repeat(const Step& step, const Record& record, const Baseline& baseline) {
    const auto traits = record.traits.find(step);
    return (step.command.starts_with("GET ") || step.command.starts_with("DELETE ")) &&
           traits != record.traits.end() && traits->second.server == "HTTP" &&
           step.occurrence > 1 && !baseline.points.traits.contains(step);
}

/// Only an idle worker claims a message. With several messages all workers may be busy, and a
/// claim then depends on which finishes first, so a trial with one message comes first. The trial
/// with all of them shows a message that grows old while it waits in a batch.
std::vector<TrialPlan> trials_with_running_clock(const Effects& expected) {
    const TrialPlan with_all = {.clock = Clock::runs};
    const bool has_several = expected.upper_bound(1) != expected.end();
    if (!has_several) return {with_all};
    return {{.clock = Clock::runs, .is_single = true}, with_all};
}

}  // namespace

bool Campaign::make_plan(const std::function<void(Record& first)>& inspect) {
    result_.calm = run_({.processes = Processes::fresh});
    inspect(result_.calm);
    if (check_without_faults({}, result_.calm)) return false;
    std::vector<std::pair<TrialPlan, Record>> others;
    const auto run_and_keep = [&](const TrialPlan& trial) {
        return others.emplace_back(trial, run_(trial)).second;
    };
    result_.baseline = find_injection_points(run_and_keep, result_.calm);
    const auto single = std::ranges::find_last_if(others, &TrialPlan::is_single,
                                                  &std::pair<TrialPlan, Record>::first);
    result_.tables = {effect_table_of(result_.calm, single.empty() ? nullptr : &single[0].second,
                                      result_.baseline.points, plan_.expected)};
    for (const auto& [trial, record] : others)
        if (trial.idle_for.count() == 0 && check_without_faults(trial, record)) return false;
    if (plan_.claims_too_early())
        for (const TrialPlan& trial : trials_with_running_clock(plan_.expected)) {
            check_without_faults(trial, run_(trial));
            if (has_enough()) return false;
        }
    if (plan_.may_retry_without_key && changes_existing_rows(result_.calm))
        plan_.faults.push_back(Fault::request_retried);
    auto singles = plan_singles(result_.baseline.points, plan_.faults, plan_.expected);
    if (plan_.limits_long_outages())
        result_.skips_long_outages =
            std::erase_if(singles, [](const PlannedFault& each) {
                return each.fault == Fault::long_outage && is_request(each.at);
            }) > 0;
    if (result_.calm.application)
        effects_.emplace(result_.baseline.points, result_.calm, others.front().second);
    if (effects_ && plan_.is_sample) {
        const std::size_t all = singles.size();
        singles = effects_->sample(singles, plan_.faults_at_all_steps);
        result_.not_sampled = all - singles.size();
    }
    if (plan_.shows_failing_message) {
        const auto faults = plan_failing_messages(result_.baseline.points, plan_.expected);
        std::vector<PlannedFault> unlisted;
        // After a no, a message that is dropped is a finding, so its trial is like any other.
        if (is_denied(plan_.known.answers(), Claim::may_be_dropped))
            singles.append_range(faults);
        else
            failing_faults_ = plan_.shard.select(faults, unlisted);
    }
    starts_ = plan_starts(result_.calm, plan_.faults);
    singles_ = plan_.shard.select(singles, result_.whole_plan);
    if (plan_.has_starts) starts_ = plan_.shard.select(starts_, result_.whole_plan);
    // Trials with several faults build on the record of each single one.
    const bool merges = !plan_.is_exhaustive && !plan_.has_pairs && plan_.random == 0;
    order_ = order_singles(singles_, {.points = result_.baseline.points,
                                      .kept = others.front().second,
                                      .effects = effects_,
                                      .merges_kills = merges,
                                      .merges_retries = merges && plan_.is_sample});
    deferred_ = order_.deferred;
    result_.planned = singles_.size();
    result_.is_planned = true;
    return true;
}

void Campaign::search(const std::function<void(Record& first)>& inspect) {
    has_ended_ = !make_plan(inspect);
    if (has_ended_) return;
    plan_.on_planned(singles_, order_);
    unless_stopped([&] {
        is_searching_ = true;
        try_each(order_.search, result_.tried, singles_.size());
        is_searching_ = false;
        if (effects_ && !plan_.confirms_at_once && !has_postponed_ && !has_enough())
            confirm_windows();
    });
    if (stop_) conclude();
}

void Campaign::confirm_postponed() {
    if (has_ended_ || !std::exchange(has_postponed_, false)) return;
    unless_stopped([&] { confirm_windows(); });
    if (stop_) conclude();
}

void Campaign::confirm_windows() {
    const std::vector<WindowGroup> groups = window_groups(result_.tried);
    queue_repeats(groups);
    for (const WindowGroup& group : groups)
        for (const Promise promise : group.promises())
            if (const auto plan = findings_.next_repeat(group.trials(promise), promise)) {
                Finding finding = {.breach = {promise}, .plan = *plan, .record = {}};
                finding.plan.confirms = false;
                findings_.repeat(finding, 1);
            }
    plan_.on_queued({});
}

void Campaign::prove() {
    confirm_postponed();
    if (has_ended_) return;
    unless_stopped([&] {
        if (!has_enough()) try_failing_messages();
        try_singles();
        drop_irregular_faults();
        if (!has_enough() && !plan_.has_pairs) try_branches();
        if (!has_enough() && plan_.has_starts) {
            result_.starts.planned = starts_.size();
            try_each(starts_, result_.starts.tried, starts_.size());
        }
        if (!has_enough() && plan_.has_pairs) try_pairs();
        if (!has_enough() && plan_.random > 0) try_random();
    });
    conclude();
    result_.is_finished = !is_out_of_time_;
}

void Campaign::give_up() {
    is_stopped_ = true;
    if (!has_ended_ && result_.is_planned) conclude();
}

void Campaign::conclude() {
    has_ended_ = true;
    std::map<PlannedFault, std::size_t> positions;
    for (const PlannedFault& fault : singles_) positions.emplace(fault, positions.size());
    std::ranges::sort(result_.tried, {},
                      [&](const Tried& each) { return positions.at(each.fault); });
    confirm_all();
    // A finding shows its confirmation, which may have been slower than every other trial.
    for (const Finding& finding : result_.findings)
        if (finding.breach.promise == Promise::none_late) note_delays(finding.plan, finding.record);
    if (stop_) std::rethrow_exception(stop_);
}

void Campaign::unless_stopped(const std::function<void()>& work) try {
    if (!is_stopped_) work();
} catch (const std::exception&) {
    if (!effects_) throw;
    is_stopped_ = true;
    stop_ = std::current_exception();
}

bool Campaign::check_without_faults(const TrialPlan& trial, const Record& record) {
    std::vector<std::size_t> added;
    for (const Breach& breach : judge(record, plan_.expected)) {
        result_.without_faults.insert(breach);
        const Slot slot = {.index = result_.findings.size()};
        if (plan_.known.has(breach, trial) ||
            !slots_.emplace(std::tuple(Group::no_fault, Theme::faults, breach.promise), slot)
                 .second)
            continue;
        result_.findings.push_back({.breach = breach, .plan = trial, .record = record});
        added.push_back(slot.index);
    }
    bool ends = false;
    for (const std::size_t index : added) {
        Finding& finding = result_.findings[index];
        findings_.repeat(finding, plan_.tries_of_a_finding);
        if (!finding.is_confirmed()) continue;
        if (plan_.lists_everything && KnownBreaches::can_accept(finding.breach, trial))
            plan_.known.add(finding.breach, trial);
        else
            ends = true;
    }
    return ends;
}

void Campaign::try_singles() {
    if (!has_enough()) try_each(order_.first, result_.tried, singles_.size());
    const std::vector<PlannedFault> uncovered = std::exchange(deferred_, {});
    if (!has_enough()) try_each(uncovered, result_.tried, singles_.size());
    try_retries(order_.retries, singles_.size());
    if (!has_enough()) try_each(order_.last, result_.tried, singles_.size());
}

void Campaign::try_failing_messages() {
    std::vector<TrialPlan> trials;
    trials.reserve(failing_faults_.size());
    for (const PlannedFault& fault : failing_faults_) trials.push_back({.fault = fault});
    plan_.on_queued(trials);
    for (const TrialPlan& trial : trials) {
        if (!has_time() || !plan_.can_run(trial)) break;
        Tried tried = {.fault = *trial.fault};
        note_failing_message(run_(trial), plan_.known.answers(), tried);
        result_.failing_messages.push_back(std::move(tried));
    }
    plan_.on_queued({});
}

void Campaign::try_branches() {
    std::vector<TrialPlan> trials =
        plan_branches(result_.tables.front(), result_.tried, plan_.faults);
    // Older evidence has no such trials.
    std::erase_if(trials, [&](const TrialPlan& each) { return !plan_.can_run(each); });
    result_.pairs.planned = trials.size();
    try_each(trials, result_.pairs.tried, trials.size());
    // An error need not lead into the same code each time, and the table then says `not tried`.
    result_.pairs.planned -= std::erase_if(result_.pairs.tried, [](const Tried& each) {
        return each.outcome == Outcome::not_reached;
    });
}

/// The baselines may all have had a step by chance, such as one of a scheduled job. A fault there
/// is not owed, as it would not be if one of them had lacked the step.
void Campaign::drop_irregular_faults() {
    for (const PlannedFault& fault : at_irregular_steps_) {
        result_.baseline.irregular.insert(fault.at.name());
        result_.planned -=
            std::erase_if(result_.tried, [&](const Tried& each) { return each.fault == fault; });
        std::erase(result_.whole_plan, fault);
    }
}

/// The trial of its cause alone has shown whether there is a failed request to retry, and whether
/// another kill leaves the same behind.
void Campaign::try_retries(const std::vector<PlannedFault>& retries, std::size_t planned) {
    std::vector<PlannedFault> needed;
    std::vector<PlannedFault> equivalent;
    std::vector<PlannedFault> needless;
    for (const PlannedFault& retry : retries) {
        const auto alone = std::ranges::find_if(result_.tried, [&](const Tried& each) {
            return each.fault.at == retry.at && each.fault.fault == retry.cause &&
                   each.outcome != Outcome::undecided && each.outcome != Outcome::not_reached;
        });
        const bool is_known = alone != result_.tried.end() && !plan_.is_exhaustive;
        (is_known && !alone->has_failed_request ? needless
         : is_known && alone->is_covered        ? equivalent
                                                : needed)
            .push_back(retry);
    }
    if (has_enough()) return;
    try_each(needed, result_.tried, planned);
    if (has_enough() || is_out_of_time_) return;
    const bool have_all_held = std::ranges::none_of(result_.tried, [](const Tried& each) {
        return each.fault.is_retry() && kills(each.fault.injected()) &&
               each.outcome != Outcome::as_promised;
    });
    if (have_all_held)
        needless.insert(needless.end(), equivalent.begin(), equivalent.end());
    else
        try_each(equivalent, result_.tried, planned);
    for (const PlannedFault& retry : needless)
        result_.tried.push_back({.fault = retry, .is_covered = true});
}

/// The baseline only predicts which kills are the same. The proof is the trial that has just run,
/// which passed the earlier ones on its way. A violation is never copied unless it is accepted.
void Campaign::cover_same_kills(const Record& record) {
    const Tried run = result_.tried.back();
    if (run.outcome != Outcome::as_promised && run.outcome != Outcome::known) return;
    std::erase_if(deferred_, [&](const PlannedFault& kill) {
        if (!is_same_kill(kill, run.fault, record)) return false;
        Tried covered = outcome_of({.fault = kill}, record);
        covered.is_covered = true;
        if (covered.outcome != run.outcome) return false;
        result_.tried.push_back(covered);
        add_trial(result_.tables.front(), {.fault = kill}, record, false);
        return true;
    });
}

/// The request had left nothing behind before its retry, which is all that the fault alone would
/// show.
void Campaign::cover_failure(const Record& record) {
    const Tried run = result_.tried.back();
    if (run.outcome != Outcome::as_promised || is_question_about_retry(run) ||
        !record.application.value().has_failed_without_effect)
        return;
    const PlannedFault alone = {run.fault.at, run.fault.injected(), run.fault.batch_names};
    if (std::erase(deferred_, alone) == 0) return;
    result_.tried.push_back({.fault = alone,
                             .is_covered = true,
                             .has_failed_request = true,
                             .site = run.site,
                             .operation = run.operation});
    add_trial(result_.tables.front(), {.fault = alone}, record, false);
}

void Campaign::try_each(const std::vector<PlannedFault>& faults, std::vector<Tried>& tried,
                        std::size_t planned) {
    std::vector<TrialPlan> trials;
    trials.reserve(faults.size());
    for (const PlannedFault& fault : faults) trials.push_back({.fault = fault});
    try_each(trials, tried, planned);
}

void Campaign::try_each(const std::vector<TrialPlan>& trials, std::vector<Tried>& tried,
                        std::size_t planned) {
    plan_.on_queued(trials);
    for (const TrialPlan& trial : trials)
        if (!has_time() || try_out(trial, tried, planned)) break;
    plan_.on_queued({});
}

void Campaign::confirm_all() {
    // The promise is known to break, so a further window needs fewer repeats.
    constexpr std::uint32_t further_tries = 2;
    const std::vector<WindowGroup> groups = window_groups(every_trial(result_));
    if (effects_) unless_stopped([&] { queue_repeats(groups); });
    make_findings(groups);
    std::set<std::pair<Window::Lane::Origin, Promise>> seen;
    for (Finding& finding : result_.findings) {
        const auto group = std::ranges::find(groups, finding.window_id, &WindowGroup::id);
        if (group == groups.end()) continue;
        const Promise promise = finding.breach.promise;
        const std::vector<Tried> trials = group->trials(promise);
        const bool is_first = seen.emplace(group->windows.front().lane.origin, promise).second;
        // A simpler trial is not worth another start if time is short.
        if (findings_.recall(trials, finding) && plan_.confirms_at_once) continue;
        if (!is_out_of_time_ || ((is_first || effects_) && !finding.is_confirmed()))
            unless_stopped([&] {
                findings_.simplify(trials, finding,
                                   is_first ? plan_.tries_of_a_finding : further_tries);
            });
    }
}

void Campaign::make_findings(const std::vector<WindowGroup>& groups) {
    std::vector<Finding> known = result_.findings;
    std::ranges::stable_partition(known, &Finding::is_confirmed);
    for (auto& [sort, sample] : std::exchange(samples_, {})) known.push_back(std::move(sample));
    std::erase_if(result_.findings,
                  [](const Finding& each) { return each.plan.fault.has_value(); });
    for (const WindowGroup& group : groups)
        for (const Promise promise : group.promises()) {
            const auto sample = std::ranges::find_if(known, [&](const Finding& each) {
                return each.breach.promise == promise && group.has(promise, each.plan);
            });
            sim::ensure(sample != known.end(), "every window has a sample");
            Finding& finding = result_.findings.emplace_back(*sample);
            finding.extent = static_cast<std::uint32_t>(group.trials(promise).size());
            finding.window_id = group.id;
        }
}

void Campaign::queue_repeats(const std::vector<WindowGroup>& groups) {
    std::vector<TrialPlan> repeats;
    for (const WindowGroup& group : groups)
        for (const Promise promise : group.promises())
            if (const auto plan = findings_.next_repeat(group.trials(promise), promise);
                plan && std::ranges::count(repeats, *plan) == 0)
                repeats.push_back(*plan);
    if (!plan_.confirms_at_once) plan_.on_queued(repeats);
}

bool Campaign::has_enough() const {
    return has_enough_findings(plan_, result_) && !plan_.has_unread_trials();
}

bool Campaign::has_time() {
    is_out_of_time_ = is_out_of_time_ || !plan_.has_time();
    return !is_out_of_time_;
}

/// Every kind of pair comes once before anything else, as it is with single ones.
void Campaign::try_pairs() {
    std::vector<TrialPlan> all;
    std::vector<TrialPlan> others;
    std::set<std::tuple<Fault, std::string, Fault, std::string>> begun;
    for (Sequel& sequel : sequels_) {
        narrow(sequel);
        result_.pairs.left_out += sequel.left_out;
        for (const PlannedFault& next : sequel.next) {
            const PlannedFault& first = *sequel.plan.fault;
            const bool is_new =
                begun.emplace(first.fault, first.at.name(), next.fault, next.at.name()).second;
            (is_new ? all : others).push_back({.fault = first, .then = {next}});
        }
    }
    all.insert(all.end(), others.begin(), others.end());
    result_.pairs.planned = all.size();
    try_each(all, result_.pairs.tried, all.size());
}

/// Each adds a fault to a trial that has been seen, so that its step is known to come.
void Campaign::try_random() {
    for (Sequel& sequel : sequels_) narrow(sequel);
    result_.random.planned = plan_.random;
    std::set<std::vector<PlannedFault>> begun;
    for (const Tried& pair : result_.pairs.tried) begun.insert(faults_of(plan_of(pair)));
    const sim::Choices choices(plan_.seed);
    // Where few trials are left to be drawn, most draws come again.
    const std::uint32_t enough_draws = 20 * plan_.random;
    for (std::uint32_t draw = 0; draw < enough_draws && !sequels_.empty(); ++draw) {
        if (result_.random.tried.size() == plan_.random || !has_time()) return;
        const auto drawn = [&](sim::Label label, std::size_t size) {
            return sim::below(size, choices.bits(label, sim::SubjectKey{0}, draw));
        };
        const Sequel& sequel = sequels_[drawn(sim::Label("trial"), sequels_.size())];
        if (sequel.next.empty()) continue;
        TrialPlan trial = sequel.plan;
        trial.then.push_back(sequel.next[drawn(sim::Label("fault"), sequel.next.size())]);
        if (!begun.insert(faults_of(trial)).second) continue;
        if (try_out(trial, result_.random.tried, plan_.random)) return;
    }
    result_.random.planned = result_.random.tried.size();
}

bool Campaign::try_out(const TrialPlan& trial, std::vector<Tried>& tried, std::size_t planned) {
    if (!plan_.can_run(trial)) return false;
    const Record record = findings_.run_past_chance(trial);
    tried.push_back(outcome_of(trial, record));
    for (const Step& step : record.steps) {
        if (step.message > 0) result_.recovery_steps.insert(step.name());
        if (is_unjudged_repeat(step, record, result_.baseline))
            result_.unjudged_repeats.insert(step.command);
    }
    const Outcome outcome = tried.back().outcome;
    // Its only fault never fired, so it was a trial without faults.
    if (outcome == Outcome::not_reached && trial.then.empty()) {
        check_without_faults({}, record);
        if (judge(record, plan_.expected).empty() &&
            only_lacks(record, trial.fault->at, result_.baseline))
            at_irregular_steps_.insert(*trial.fault);
    }
    if (outcome != Outcome::not_reached && outcome != Outcome::undecided)
        note_delays(trial, record);
    const bool can_go_on = outcome == Outcome::as_promised || outcome == Outcome::known;
    const std::size_t faults = trial.then.size() + 1;
    const std::size_t most = plan_.random > 0 ? most_faults : plan_.has_pairs ? 2 : 1;
    const bool is_start = strikes_at_start(trial);
    if (can_go_on && !is_start && faults < most) {
        sequels_.push_back(sequel_of(trial, record, result_.calm, plan_.faults));
        narrow(sequels_.back());
    }
    const Group group = is_start ? Group::starts : faults == 1 ? Group::singles : Group::combined;
    if (outcome == Outcome::broken && group == Group::singles)
        guilty_.emplace(trial.fault->fault, trial.fault->at.name());
    std::set<Promise> broken;
    for (const Breach& breach : tried.back().breaches) {
        if (breach.new_damage.empty()) continue;
        const PlannedFault last = faults_of(trial).back();
        const Sort sort = {group,
                           last.fault,
                           last.injected(),
                           breach.site.course ? breach.site.course->key : breach.operation,
                           breach.site.position,
                           breach.promise,
                           breach.new_damage};
        if (!samples_.contains(sort))
            samples_.emplace(sort, Finding{.breach = breach, .plan = trial, .record = record});
        if (!broken.insert(breach.promise).second) continue;
        add_finding(group, trial, breach, record);
        // Random trials are in no table.
        if (&tried != &result_.random.tried) add_example(trial, breach, record);
    }
    if (tried.back().has_verdict())
        add_trial(result_.tables.front(), trial, record, !tried.back().breaches.empty());
    confirm_early(group, trial, record, broken);
    if (!deferred_.empty())
        trial.has(Fault::request_retried) ? cover_failure(record) : cover_same_kills(record);
    plan_.on_trial(tried.size(), planned);
    return has_enough();
}

/// Confirming now means that a campaign that is cut short still has a result. In an application
/// that costs a start, so after the first finding it waits for the simplest trial of each window.
void Campaign::confirm_early(Group group, const TrialPlan& trial, const Record& record,
                             const std::set<Promise>& broken) {
    if (broken.empty()) return;
    if (is_searching_ && effects_ && plan_.postpones_confirmations()) {
        has_postponed_ = true;
        return;
    }
    if (effects_ && !plan_.confirms_at_once && findings_.has_confirmed_any()) return;
    for (const Promise promise : broken) {
        Slot& slot = slots_.at({group, theme_of(trial, promise), promise});
        Finding& finding = result_.findings[slot.index];
        if (finding.is_confirmed()) continue;
        // The first culprits may all be races, and --first must not wait for the last trial then.
        const bool is_new_kind =
            plan_.enough_findings > 0 && !slot.confirmations_tried.contains(trial.fault->fault);
        if (slot.confirmations_tried.size() >= Findings::most_culprits && !is_new_kind) continue;
        slot.confirmations_tried.insert(trial.fault->fault);
        findings_.repeat(finding, 1);
    }
    if (!plan_.confirms_at_once || group != Group::singles) return;
    const auto is_repeated = [&](const Tried& each) {
        return findings_.has_repeated(plan_of(each));
    };
    for (const WindowGroup& windows : window_groups(result_.tried))
        for (const Promise promise : broken) {
            if (!windows.has(promise, trial) ||
                std::ranges::any_of(windows.trials(promise), is_repeated))
                continue;
            Finding finding = {.breach = {promise}, .plan = trial, .record = record};
            findings_.repeat(finding, 1);
        }
}

void Campaign::add_finding(Group group, const TrialPlan& trial, const Breach& breach,
                           const Record& record) {
    const auto [slot, is_new] =
        slots_.emplace(std::tuple(group, theme_of(trial, breach.promise), breach.promise),
                       Slot{.index = result_.findings.size()});
    if (is_new) result_.findings.emplace_back();
    Finding& finding = result_.findings[slot->second.index];
    ++finding.extent;
    if (finding.is_confirmed()) return;
    finding = {.breach = breach, .plan = trial, .extent = finding.extent, .record = record};
}

void Campaign::add_example(const TrialPlan& trial, const Breach& breach, const Record& record) {
    const auto is_same = [&](const Finding& each) {
        return each.breach.promise == breach.promise && cell_of(each.plan) == cell_of(trial);
    };
    if (result_.examples.size() < most_examples && std::ranges::none_of(result_.examples, is_same))
        result_.examples.push_back({.breach = breach,
                                    .plan = trial,
                                    .record = record,
                                    .labels = labels_of(result_.calm, record)});
}

void Campaign::note_delays(const TrialPlan& trial, const Record& record) {
    if (record.lasting) return;
    std::optional<Finding>& slowest = result_.slowest;
    for (const auto& [message, delay] : record.delays)
        // Of trials that differ by less than reports show, the first has the simplest fault.
        if (!slowest ||
            (delay > slowest->delay() && time_text(delay) != time_text(slowest->delay())))
            slowest = {.breach = {Promise::none_late, message}, .plan = trial, .record = record};
}

Tried Campaign::outcome_of(const TrialPlan& trial, const Record& record) const {
    Tried tried{.fault = *trial.fault,
                .then = trial.then,
                .was_retried = has_retry(record),
                .has_added_replica = record.application && record.application->replicated,
                .site = site_in(result_.tables.front(), trial, record),
                .server = server_of(faults_of(trial).back().at, record),
                .limit = limit_of(record, plan_.expected),
                .operation = record.application ? record.application->operation : ""};
    for (const Event& event : record.events)
        if (event.fault == faults_of(trial).back().injected()) tried.sentence = event.sentence;
    if (record.only_measures() && judge(record, plan_.expected).empty()) return tried;
    if (record.ending == Record::Ending::undecided) {
        tried.outcome = Outcome::undecided;
        tried.why = record.why;
    } else if (!record.was_struck) {
        tried.outcome = Outcome::not_reached;
    } else {
        tried.breaches = findings_.located(trial, record);
        tried.assumptions = assumptions_in(record);
        if (record.application) {
            tried.tolerated = record.application->tolerated;
            tried.excused = record.application->excused;
            tried.has_failed_request = !record.application->request_failure.empty();
        }
        // The limit of a lasting fault says what has become of its job.
        for (const auto& [message, place] : record.given_up)
            if (!record.only_measures() && !record.is_still_retried)
                tried.tolerated.insert(
                    place.empty()
                        ? "a job that keeps failing is dropped, and redeliver sees no record of "
                          "that"
                        : fmt::format("a job that keeps failing is given up, with a record in '{}'",
                                      masked(place)));
        const auto is_known = [&](const Breach& breach) { return plan_.known.has(breach, trial); };
        // The repeated call that this question is about may have been accepted as a finding.
        if (plan_.known.has({Promise::none_twice}, trial))
            std::erase_if(tried.assumptions, [](const Assumption& each) {
                return claim_in(each.claim)->claim == Claim::idempotency_key;
            });
        if (!tried.breaches.empty())
            tried.outcome =
                std::ranges::all_of(tried.breaches, is_known) ? Outcome::known : Outcome::broken;
        if (tried.outcome == Outcome::known && record.is_cut_short && !record.application) {
            tried.outcome = Outcome::undecided;
            tried.why = "an accepted message came again and again, which ended the trial early";
        }
    }
    if (tried.outcome == Outcome::as_promised) tried.why = record.missed_purpose;
    tried.has_one_group = record.has_one_group;
    if (record.shown_order.size() > 1)
        tried.is_overtaken = first_overtaking(record.shown_order).has_value();
    if (trial.has(Fault::always_fails)) note_failing_message(record, plan_.known.answers(), tried);
    if (plan_.may_retry_without_key && trial.has(Fault::request_retried))
        ask_about_retry(record, plan_.known.answers(), tried);
    return tried;
}

void Campaign::narrow(Sequel& sequel) const {
    const auto is_guilty = [&](const PlannedFault& fault) {
        return guilty_.contains({fault.fault, fault.at.name()});
    };
    if (result_.skips_long_outages) {
        const auto is_long = [](const auto& each) { return each.fault == Fault::long_outage; };
        std::erase_if(sequel.next, is_long);
        if (std::ranges::any_of(faults_of(sequel.plan), is_long)) sequel.next.clear();
    }
    const std::size_t before = sequel.next.size();
    if (std::ranges::any_of(faults_of(sequel.plan), is_guilty))
        sequel.next.clear();
    else
        std::erase_if(sequel.next, is_guilty);
    sequel.left_out += before - sequel.next.size();
}

bool has_enough_findings(const CampaignPlan& plan, const CampaignResult& result) {
    std::set<Promise> broken;
    for (const Finding& finding : result.findings) broken.insert(finding.breach.promise);
    return plan.enough_findings > 0 && broken.size() >= plan.enough_findings &&
           std::ranges::any_of(result.findings, &Finding::is_confirmed);
}

void try_every_fault(const RunTrial& run, const CampaignPlan& plan,
                     const std::function<void(Record& first)>& inspect, CampaignResult& result) {
    Campaign campaign(run, plan, result);
    campaign.search(inspect);
    campaign.prove();
}

}  // namespace redeliver::tester
