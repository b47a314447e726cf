#include "explore/explain/prover.h"

#include <algorithm>

#include "explore/explain/dropped_work.h"
#include "explore/explain/side_effects.h"
#include "explore/trial/judgement.h"
#include "scenarios/format/codec.h"
#include "scenarios/json/bad_input.h"
#include "sim/fault_table.h"

namespace redeliver::explore {

namespace {

using properties::Breach;
using properties::Holds;
using Stage = Rejection::Stage;

/// A generous event limit for a trial whose length is not known.
constexpr std::uint64_t ample_events = 1'000'000;

/// Raises the limit on trials. Proof trials are short and many, so events should limit them.
Patience for_proofs(Patience patience) {
    constexpr std::uint64_t factor = 20;
    patience.trials = std::min(patience.trials, Patience::any_events / factor) * factor;
    return patience;
}

/// More workers poll more, so the same faults take several times as many events.
Patience for_many_workers(Patience patience) {
    constexpr std::uint64_t factor = 5;
    patience.events = std::min(patience.events, Patience::any_events / factor) * factor;
    return for_proofs(patience);
}

/// Whether the trial's fault repeats, or lasts at least as long as the promise's deadline. No
/// design can meet the deadline then.
bool outlasts_deadline(const Case& trial, std::string_view promise) {
    const auto& all = system_of(trial.scenario).promises_in(trial.scenario);
    const Duration deadline =
        std::ranges::find(all, promise, &properties::PromiseInfo::name)->deadline;
    const sim::What& fault = trial.plan.faults.front().what;
    const auto* const fail = std::get_if<sim::Fail>(&fault);
    const bool repeats = fail != nullptr && fail->repeat != sim::Fail::Repeat::never;
    return deadline > 0s && (repeats || length_of(fault) >= deadline);
}

/// Points to the length of a fault that makes a server unreachable, or returns null. With
/// `any_pause`, the pause of a worker counts too.
Duration* outage_of(sim::Fault& fault, const std::vector<Member>& members, bool any_pause) {
    if (auto* const pause = std::get_if<sim::Pause>(&fault.what); pause != nullptr && any_pause)
        return &pause->lasts;
    if (auto* const partition = std::get_if<sim::Partition>(&fault.what)) return &partition->lasts;
    if (class_of(fault, members).target == Role::nobody) return nullptr;
    if (auto* const crash = std::get_if<sim::Crash>(&fault.what)) return &crash->restart_after;
    auto* const pause = std::get_if<sim::Pause>(&fault.what);
    return pause == nullptr ? nullptr : &pause->lasts;
}

}  // namespace

Prover::Prover(TrialRunner& runner, const Scenario& story, const Case& broken,
               const Breakage& breakage, const Patience& patience)
    : runner_(runner),
      story_(story),
      broken_(broken),
      breakage_(breakage),
      much_(static_cast<std::uint64_t>(patience.length().count() * Patience::events_in_a_second) /
            4),
      story_budget_(patience),
      proof_budget_(for_proofs(patience)),
      many_workers_budget_(for_many_workers(patience)),
      whole_story_(runner, story, breakage.promise, story_budget_, patience) {}

bool Prover::has_spent_much() const { return has_ended() || proof_events_ > much_; }

bool Prover::prove(Variation& change) try {
    counterexample_.reset();
    rejection_.reset();
    // A different number or duration may only dodge the timing of a fault. The proof injects single
    // faults, so it cannot rule that out for a case that needs several.
    const bool is_amount = change.origin == Variation::Origin::amount;
    if (is_amount && change.faults == Variation::Faults::miss)
        return reject(Stage::failing_trial, "it only avoids a fault, which then never fires");
    if (is_amount && broken_.plan.faults.size() > 1)
        return reject(Stage::failing_trial,
                      "the failure needs several faults, and a number may only avoid their timing");
    const std::string drops = "it drops healthy work: ";
    if (const std::string work =
            work_dropped_by(runner_, story_, change.setting, breakage_.promise);
        !work.empty())
        return reject(Stage::healthy_work, drops + work);
    using enum WholeStory::Change;
    auto price = whole_story_.price_of(change.setting, change.says.empty()            ? value
                                                       : outline_of(story_).redesigns ? redesign
                                                                                      : two_values);
    counterexample_ = whole_story_.counterexample();
    rejection_ = whole_story_.rejection();
    if (!price) return false;
    change.price = *std::move(price);
    change.proof = {};
    if (!try_single_faults(change)) return false;
    if (!change.price.has_held && !change.proof.has_held)
        return !has_ended() &&
               reject(Stage::whole_story, "no trial then tests " + breakage_.promise);
    SideEffects effects = side_effects_of(runner_, story_, broken_, change);
    if (!effects.half_done.empty()) {
        counterexample_.reset();  // No added repair would bring the dropped work back.
        return reject(Stage::half_done, drops + effects.half_done);
    }
    find_longest_outage(change);
    change.harm = change.price.has_endless_retry || change.proof.has_endless_retry
                      ? "a healthy message can be retried without end, and never settles"
                      : std::move(effects.longer_wait);
    change.only_retries_longer |= is_amount && change.proof.longest_outage;
    change.proof.is_finished = !proof_budget_.has_ended();
    if (change.is_fix()) try_many_workers(change);
    return true;
} catch (const BadInput&) {
    return false;
} catch (const sim::PlanError&) {
    return false;
}

bool Prover::reject(Stage stage, std::string reason, std::optional<sim::Fault> fault) {
    rejection_ = Rejection{stage, std::move(reason), std::move(fault)};
    return false;
}

bool Prover::removes(const Counterexample& violation,
                     const std::vector<std::string>& settings) try {
    rejection_.reset();
    Case changed = violation.trial;
    changed.scenario.faults.pinned.clear();
    for (const std::string& setting : settings) apply_setting(changed, setting);
    const auto result = run(changed, ample_events);
    if (!result) return false;
    if (is_cut_short(*result)) return reject(Stage::no_effect, "the same trial then never ends");
    if (std::ranges::count(violations_in(*result),
                           Violation{violation.promise, violation.breach}) == 0)
        return true;
    rejection_ = still_breaks(violation.promise);
    return false;
} catch (const BadInput&) {
    return false;
} catch (const sim::PlanError&) {
    return false;
}

std::optional<TrialResult> Prover::run(const Case& trial, std::uint64_t most_events) {
    if (!proof_budget_.take()) return {};
    const CappedTrials capped(runner_, most_events);
    TrialResult result = runner_.run(trial.scenario, trial.plan, trial.seed, Level::verdicts);
    proof_budget_.spend(result.events);
    proof_events_ += result.events;
    return result;
}

std::vector<Prover::Violation> Prover::violations_in(const TrialResult& result) const {
    std::vector<Violation> all;
    for (const auto& [name, verdict] : result.verdicts) {
        const bool is_explained = name == breakage_.promise;
        if (verdict.holds == Holds::violated && (is_explained || !is_a_cost(story_, name)))
            all.emplace_back(name, verdict.breach);
        else if (is_explained && is_cut_short(result))
            all.emplace_back(name, Breach::owed);
    }
    return all;
}

bool Prover::try_single_faults(Variation& change) {
    ProofTrials trials(runner_, story_, broken_, change.setting);
    Proof& proof = change.proof;
    for (const Attempt& overlap : trials.overlaps()) {
        const Case trial = trials.with(overlap);
        const auto result = run(trial, ample_events + 20 * trials.events_without_faults());
        if (!result) break;
        const properties::Verdict& verdict = verdict_of(*result, breakage_.promise);
        if (verdict.holds != Holds::violated) continue;
        counterexample_ = {trial, breakage_.promise, verdict.breach};
        return reject(Stage::single_fault,
                      breakage_.promise + " still breaks when two messages overlap");
    }
    for (const ProofTrials::Entry& entry : trials.entries()) {
        const Case& trial = trials.with(entry);
        const auto result = run(trial, ample_events + 20 * trials.events_without_faults());
        if (!result) break;
        ++proof.trials;
        proof.has_endless_retry |= result->has_endless_healthy_retry;
        proof.has_held |= verdict_of(*result, breakage_.promise).holds == Holds::holds;
        for (const Violation& violation : violations_in(*result)) {
            const auto& [promise, breach] = violation;
            const bool is_explained = promise == breakage_.promise;
            if (breach == Breach::done && outlasts_deadline(trial, promise)) {
                if (is_explained) ++proof.beyond_deadline;
                continue;
            }
            // If the explained promise is under `holds`, ignore those that are expected to break.
            if (expected_of(story_, promise) == Expected::breaks &&
                expected_of(story_, breakage_.promise) == Expected::holds)
                continue;
            // A promise that the story does not list counts as newly broken only if no single fault
            // of any type broke it before.
            const bool is_judged =
                is_explained || expected_of(story_, promise) != Expected::nothing;
            // If the case breaks the promise without any fault, that masks the violations which
            // faults cause. They do not count as new.
            const bool was_hidden = is_explained && broken_.plan.faults.empty();
            const bool is_new = !was_hidden && !was_broken_before(violation, entry.kind.effect) &&
                                (is_judged || !was_ever_broken(violation));
            if (!is_new && !is_explained) continue;
            const bool only_moves =
                is_explained && breach == breakage_.breach && is_fault_of_case(entry);
            // The story's own repair and a default value are not rejected here. They are shown
            // together with the violations that remain.
            const bool is_refuted = (is_new || only_moves) &&
                                    change.origin != Variation::Origin::repair &&
                                    change.origin != Variation::Origin::usual;
            if (is_refuted || !counterexample_) counterexample_ = {trial, promise, breach};
            if (is_refuted)
                return reject(
                    Stage::single_fault,
                    promise + (is_explained ? " still" : " then") + " breaks under one fault",
                    entry.fault);
            if (is_explained && !proof.still_broken_by) proof.still_broken_by = entry.fault;
            if (!is_explained && proof.newly_broken.empty()) proof.newly_broken = promise;
        }
    }
    return true;
}

void Prover::try_many_workers(Variation& change) {
    auto trials = ProofTrials::with_many_workers(runner_, story_, broken_, change.setting);
    if (!trials) return;
    const auto passes = [&](const Case& trial) {
        change.proof.is_finished = many_workers_budget_.take();
        if (!change.proof.is_finished) return false;
        const CappedTrials capped(runner_, ample_events + 20 * trials->events_without_faults());
        const TrialResult result =
            runner_.run(trial.scenario, trial.plan, trial.seed, Level::verdicts);
        many_workers_budget_.spend(result.events);
        const properties::Verdict& verdict = verdict_of(result, breakage_.promise);
        if (verdict.holds != Holds::violated ||
            (verdict.breach == Breach::done && !trial.plan.faults.empty() &&
             outlasts_deadline(trial, breakage_.promise)))
            return true;
        change.proof.broken_with_workers = trials->many_workers();
        counterexample_ = {trial, breakage_.promise, verdict.breach};
        return false;
    };
    for (const Attempt& overlap : trials->overlaps())
        if (!passes(trials->with(overlap))) return;
    for (const ProofTrials::Entry& entry : trials->entries())
        if (!passes(trials->with(entry))) return;
}

bool Prover::was_broken_before(const Violation& violation, std::size_t effect) {
    if (!unchanged_) unchanged_.emplace(runner_, story_, broken_, "");
    auto& [violations, next] = weaknesses_[effect];
    for (; next < unchanged_->entries().size() && !violations.contains(violation); ++next) {
        const ProofTrials::Entry& entry = unchanged_->entries()[next];
        if (entry.kind.effect != effect) continue;
        const auto result =
            run(unchanged_->with(entry), ample_events + 20 * unchanged_->events_without_faults());
        if (!result) break;
        for (Violation& each : violations_in(*result)) violations.insert(std::move(each));
    }
    return violations.contains(violation);
}

bool Prover::was_ever_broken(const Violation& violation) {
    for (std::size_t effect = 0; effect < std::variant_size_v<sim::What>; ++effect)
        if (was_broken_before(violation, effect)) return true;
    return false;
}

bool Prover::is_fault_of_case(const ProofTrials::Entry& entry) {
    const auto key_of = [](const FaultClass& kind, const std::string& group) {
        return std::pair(kind, kind.target == Role::nobody ? group : "");
    };
    if (!faults_of_case_) {
        faults_of_case_.emplace();
        const std::vector<Member> members = system_of(story_).members(story_);
        const TrialResult result =
            runner_.run(broken_.scenario, broken_.plan, broken_.seed, Level::everything);
        for (const sim::Step& step : result.recording->steps)
            if (const auto* const fired = step.as<sim::FaultFired>())
                faults_of_case_->insert(key_of(class_of(broken_.plan.faults[fired->fault], members),
                                               group_of(result.recording->text(step.actor))));
    }
    return faults_of_case_->contains(key_of(entry.kind, entry.performer));
}

/// Measures the longest outage that the case survives with the change. Tries lengths up to an hour,
/// or up to eight times the case's own outage if that is longer.
void Prover::find_longest_outage(Variation& change) {
    Case changed = broken_;
    changed.scenario.faults.pinned.clear();
    apply_setting(changed, change.setting);
    changed.scenario.faults.start_until = faults_until(broken_.scenario) + 1s;
    changed.scenario.faults.until.reset();
    const std::vector<Member> members = system_of(story_).members(story_);
    std::vector<Duration*> outages;
    Duration limit = 1h;
    for (sim::Fault& fault : changed.plan.faults)
        if (Duration* const length =
                outage_of(fault, members, change.origin == Variation::Origin::amount)) {
            outages.push_back(length);
            limit = std::max(limit, 8 * *length);
            // Start no earlier than the first message, or idle time would count as survived.
            if (auto* const when = std::get_if<sim::AtInstant>(&fault.when);
                when != nullptr && !changed.plan.messages.empty())
                when->at = std::max(when->at,
                                    std::ranges::min(changed.plan.messages, {}, &Message::at).at);
        }
    if (outages.empty()) return;
    const auto breaks_with = [&](Duration length) {
        for (Duration* const each : outages) *each = length;
        const auto result = run(changed, ample_events);
        return result && verdict_of(*result, breakage_.promise).holds == Holds::violated;
    };
    Duration survived{};
    Duration too_long = 1s;
    for (; !breaks_with(too_long); too_long = std::min(8 * too_long, limit)) {
        if (too_long == limit) return;
        survived = too_long;
    }
    while (too_long - survived > std::max<Duration>(survived / 50, 1999ms)) {
        const Duration between =
            std::chrono::floor<std::chrono::seconds>((survived + too_long) / 2);
        (breaks_with(between) ? too_long : survived) = between;
    }
    change.proof.longest_outage = survived;
}

}  // namespace redeliver::explore
