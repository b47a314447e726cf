#include "tester/campaign/confirming/findings.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <tuple>
#include <utility>

#include "tester/durations.h"
#include "tester/findings/damage.h"
#include "tester/verdict/checks.h"

namespace redeliver::tester {
namespace {

bool breaks(const std::vector<Breach>& breaches, Promise promise) {
    return std::ranges::count(breaches, promise, &Breach::promise) > 0;
}

/// The violations of a trial that --accept does not allow.
std::vector<Breach> new_breaches(std::vector<Breach> breaches, const TrialPlan& trial,
                                 const KnownBreaches& known) {
    std::erase_if(breaches, [&](const Breach& breach) { return known.has(breach, trial); });
    return breaches;
}

TrialPlan confirming(TrialPlan plan) {
    plan.processes = Processes::fresh;
    plan.confirms = true;
    return plan;
}

/// What breaks the promise, what is most plainly told first.
std::vector<Tried> that_break(const std::vector<Tried>& tried, Promise promise,
                              const KnownBreaches& known) {
    std::vector<Tried> culprits;
    for (Tried each : tried) {
        each.breaches = new_breaches(std::move(each.breaches), plan_of(each), known);
        if (breaks(each.breaches, promise)) culprits.push_back(std::move(each));
    }
    const auto kind_of = [](const Tried& each) {
        return std::tuple(each.site.family, each.site.course ? each.site.course->key : "",
                          each.fault.is_retry(), each.fault.has_rival());
    };
    std::ranges::stable_sort(culprits, {}, [&](const Tried& each) {
        // The first trial is from the window that the finding will show.
        const bool is_other_window = kind_of(each) != kind_of(tried.front());
        // A fault that takes several messages with it says more than one that takes a single one.
        const bool takes = promise == Promise::none_lost || promise == Promise::none_stuck;
        const auto victims =
            takes ? std::ranges::count(each.breaches, promise, &Breach::promise) : 0;
        // A fault in the service that goes wrong is the easier one to follow.
        const std::string& service =
            std::ranges::find(each.breaches, promise, &Breach::promise)->service;
        const bool is_elsewhere = !service.empty() && service != each.fault.at.service;
        return std::tuple(each.then.size(), is_other_window, is_elsewhere, -victims,
                          each.fault.fault);
    });
    // If the first does not recur, another kind of fault is the better second attempt.
    std::vector<Tried> firsts;
    std::vector<Tried> others;
    for (Tried& each : culprits) {
        const bool is_known_kind = std::ranges::any_of(
            firsts, [&](const Tried& first) { return first.fault.fault == each.fault.fault; });
        (is_known_kind ? others : firsts).push_back(std::move(each));
    }
    std::ranges::move(others, std::back_inserter(firsts));
    return firsts;
}

}  // namespace

void Findings::simplify(const std::vector<Tried>& tried, Finding& finding, std::uint32_t tries) {
    const Promise promise = finding.breach.promise;
    // The repeats that have run are counted again below.
    if (!finding.is_confirmed() && finding.record.application) finding.tries = 0;
    const std::vector<Tried> culprits = that_break(tried, promise, plan_.known);
    std::uint32_t repeated = 0;
    std::set<Fault> kinds;
    for (std::size_t i = 0; i < culprits.size(); ++i) {
        const Breach breach = *std::ranges::find(culprits[i].breaches, promise, &Breach::promise);
        const bool is_new_kind = kinds.insert(culprits[i].fault.fault).second;
        // A fault may leave a process broken, and all later trials then seem guilty. So each
        // further kind of fault gets one repeat.
        if (repeated >= most_culprits) {
            if (!is_new_kind || finding.is_confirmed() || !plan_.has_time()) return;
            Finding once = {.breach = breach, .plan = plan_of(culprits[i]), .record = {}};
            repeat(once, 1);
            if (!once.is_confirmed()) {
                finding.tries += once.tries;
                continue;
            }
        }
        const TrialPlan trial = shrunk(plan_of(culprits[i]), promise);
        const TrialPlan thin = thinned(trial, breach);
        // A review has the repeats of only some culprits, which need not be the first.
        bool is_repeated = false;
        for (const TrialPlan& plan : {thin, trial}) {
            Finding simple = {.breach = breach,
                              .plan = plan,
                              .extent = finding.extent,
                              .record = {},
                              .window_id = finding.window_id};
            repeat(simple, tries);
            if (simple.tries > 0 && !std::exchange(is_repeated, true)) ++repeated;
            if (simple.is_confirmed()) {
                for (const Breach& each : culprits[i].breaches)
                    if (each.promise == promise && each.message != simple.breach.message)
                        simple.others.push_back(each.message);
                finding = std::move(simple);
                return;
            }
            if (!finding.is_confirmed()) finding.tries += simple.tries;
            if (thin.messages == 0 && thin.workers == 0) break;
        }
    }
}

/// Without every fault that it breaks without.
TrialPlan Findings::shrunk(const TrialPlan& trial, Promise promise) const {
    std::vector<PlannedFault> faults = faults_of(trial);
    for (std::size_t i = 0; faults.size() > 1 && i < faults.size();) {
        std::vector<PlannedFault> fewer = faults;
        fewer.erase(fewer.begin() + static_cast<std::ptrdiff_t>(i));
        const Record record = run_(with_faults(trial, fewer));
        if (breaks(breaches_in(trial, record), promise))
            faults = std::move(fewer);
        else
            ++i;
    }
    return with_faults(trial, faults);
}

/// Without later messages, and with one worker, if it breaks so too.
TrialPlan Findings::thinned(const TrialPlan& trial, const Breach& breach) const {
    if (plan_.expected.empty()) return trial;
    const bool is_single = has_single_message(trial);
    // Whoever is overtaken needs somebody who does it.
    std::uint32_t needed = breach.message + (breach.promise == Promise::none_overtaken ? 1 : 0);
    for (const PlannedFault& fault : faults_of(trial)) needed = std::max(needed, fault.at.message);
    TrialPlan thin = trial;
    thin.processes = Processes::fresh;
    const auto try_fewer = [&](std::uint32_t TrialPlan::*what, std::uint32_t fewer) {
        thin.*what = fewer;
        const Record record = run_(thin);
        if (!breaks(breaches_in(thin, record), breach.promise)) thin.*what = 0;
    };
    // Poison alone would be no work to see.
    needed = std::max(needed, plan_.expected.begin()->first);
    if (!is_single && !plan_.needs_all_messages && needed < plan_.expected.rbegin()->first)
        try_fewer(&TrialPlan::messages, needed);
    if (plan_.workers > 1) try_fewer(&TrialPlan::workers, 1);
    return thin;
}

std::vector<Breach> Findings::breaches_in(const TrialPlan& trial, const Record& record) const {
    // A trial says nothing about a fault that never fired.
    if (trial.fault && !record.was_struck) return {};
    return new_breaches(located(trial, record), trial, plan_.known);
}

std::vector<Breach> Findings::located(const TrialPlan& trial, const Record& record) const {
    Effects expected = plan_.expected;
    if (trial.messages > 0) expected.erase(expected.upper_bound(trial.messages), expected.end());
    std::vector<Breach> breaches = judge(record, expected);
    if (!trial.fault) return breaches;
    describe_damage(breaches, record, result_.calm);
    for (Breach& breach : breaches) {
        breach.site = site_in(result_.tables.front(), trial, record, breach.message);
        breach.new_damage = plan_.known.new_damage(breach, trial);
    }
    return breaches;
}

bool Findings::count(Finding& finding, const Record& repeat) const {
    ++finding.tries;
    const std::vector<Breach> breaches = breaches_in(finding.plan, repeat);
    const auto breach = std::ranges::find(breaches, finding.breach.promise, &Breach::promise);
    if (breach == breaches.end() || finding.hits++ > 0) return false;
    finding.breach = *breach;
    finding.record = repeat;
    return true;
}

void Findings::repeat(Finding& finding, std::uint32_t tries) {
    // A trial that leaves a message behind is slow, so two repeats must do.
    constexpr std::uint32_t few = 2;
    finding.plan.processes = Processes::fresh;
    const TrialPlan plan = confirming(finding.plan);
    std::vector<Record> earlier;
    for (const auto& [its_plan, record] : repeats_)
        if (its_plan == plan) earlier.push_back(record);
    std::chrono::microseconds took{0};
    for (std::uint32_t i = 0; i < tries && (i < few || took < timing::long_confirmation); ++i) {
        const bool is_new = i >= earlier.size();
        if (is_new && !plan_.can_run(plan)) return;
        const Record record = is_new ? run_(plan) : std::move(earlier[i]);
        if (is_new && record.application) repeats_.emplace_back(plan, record);
        took += record.took;
        if (count(finding, record)) {
            has_confirmed_any_ = true;
            plan_.on_confirmed(finding);
        }
        if (record.application && finding.hits == finding.tries &&
            took >= timing::cheap_confirmation)
            return;
    }
}

bool Findings::recall(const std::vector<Tried>& tried, Finding& finding) const {
    for (const Tried& culprit : that_break(tried, finding.breach.promise, plan_.known)) {
        Finding known = {.breach = finding.breach,
                         .plan = plan_of(culprit),
                         .extent = finding.extent,
                         .record = {},
                         .window_id = finding.window_id};
        known.plan.processes = Processes::fresh;
        for (const auto& [plan, record] : repeats_)
            if (plan == confirming(known.plan)) count(known, record);
        if (!known.is_confirmed()) continue;
        finding = std::move(known);
        return true;
    }
    return false;
}

Record Findings::run_past_chance(const TrialPlan& trial) const {
    constexpr int repeats = 3;
    Record first = run_(trial);
    std::optional<Likeness> likeness;
    for (const Breach& breach : breaches_in(trial, first)) {
        const Likeness own = plan_.known.likeness_of(breach, trial);
        likeness = std::min(own, likeness.value_or(own));
    }
    if (!likeness || likeness == Likeness::none) return first;
    // Wrong values must come back every time. Lost or repeated work needs to come back only once.
    const int clean_repeats_needed = likeness == Likeness::other_values ? 1 : repeats;
    int clean_repeats = 0;
    // A new bug may show only at a process's first error.
    TrialPlan fresh = trial;
    fresh.processes = Processes::fresh;
    for (int left = repeats; left + clean_repeats >= clean_repeats_needed && plan_.can_run(fresh);
         --left) {
        Record again = run_(fresh);
        if (again.ending == Record::Ending::undecided || !again.was_struck ||
            !breaches_in(trial, again).empty() || ++clean_repeats < clean_repeats_needed)
            continue;
        again.application.value().tolerated.insert(
            "there was damage like that of an accepted finding, which did not come back in "
            "repeats");
        return again;
    }
    return first;
}

bool Findings::has_repeated(const TrialPlan& trial) const {
    return std::ranges::any_of(repeats_,
                               [&](const auto& each) { return each.first == confirming(trial); });
}

std::optional<TrialPlan> Findings::next_repeat(const std::vector<Tried>& tried,
                                               Promise promise) const {
    const std::vector<Tried> culprits = that_break(tried, promise, plan_.known);
    if (culprits.empty() || plan_.workers > 1 || has_repeated(plan_of(culprits.front()))) return {};
    return confirming(plan_of(culprits.front()));
}

}  // namespace redeliver::tester
