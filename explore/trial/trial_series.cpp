#include "explore/trial/trial_series.h"

#include <algorithm>
#include <atomic>
#include <cstdio>
#include <new>
#include <utility>

#include "sim/ensure.h"

namespace redeliver::explore {

namespace {

/// A trial with more messages gains nothing from the arena (see TrialSeries), and should free
/// memory as it runs.
constexpr std::size_t most_messages_in_arena = 500;
constexpr std::size_t most_bytes_in_arena = std::size_t{32} << 20;
constexpr std::uint64_t longest_prefix = 1u << 16;

/// As a self-check, one trial in this many is also run from scratch and must give the same result.
constexpr std::uint64_t trials_between_checks = 512;
constexpr std::uint64_t first_check = 16;

/// The faults tried at one step need a few different server setups, each with its own Prefix.
constexpr std::size_t most_prefixes = 8;
/// Faults are tried almost, but not exactly, in step order. So a checkpoint is saved this many
/// events before the latest fault.
constexpr std::uint64_t events_behind = 3;
constexpr std::uint64_t events_worth_saving = 8;

bool judged_alike(const TrialResult& one, const TrialResult& other) {
    const auto holds = [](const PromiseVerdict& each) { return each.verdict.holds; };
    return one.fingerprint == other.fingerprint &&
           std::ranges::equal(one.verdicts, other.verdicts, {}, holds, holds);
}

}  // namespace

TrialSeries::TrialSeries(const Scenario& scenario, Attendant attendant)
    : scenario_(scenario), attendant_(std::move(attendant)) {
    plain_.attend(attendant_);
    if (arena_.serves()) prepare();
}

void TrialSeries::prepare() {
    const sim::Arena::Scope inside(&arena_);
    try {
        if (const SearchSupport* const support = system_of(scenario_).search_support())
            trial_ = support->prepare(scenario_, stacks_).release();
        if (trial_ != nullptr) prepared_.save(arena_, stacks_, trial_->world());
    } catch (const std::exception& error) {
        give_up_arena(error);
    }
}

void TrialSeries::give_up_arena(const std::exception& error) {
    trial_ = nullptr;
    static std::atomic<bool> is_reported = false;
    if (is_reported.exchange(true)) return;
    const bool is_full = dynamic_cast<const std::bad_alloc*>(&error) != nullptr;
    std::fprintf(stderr,
                 "note: trials of %s run from scratch from now on, which is slower and gives the "
                 "same results: %s\n",
                 scenario_.name.c_str(),
                 is_full ? "one was too large for a checkpoint" : error.what());
}

TrialResult TrialSeries::run(const Plan& plan, std::uint64_t seed, Level level) {
    std::optional<TrialResult> result;
    if (trial_ != nullptr && (level == Level::verdicts || level == Level::ledger) &&
        plan.messages.size() <= most_messages_in_arena)
        result = run_in_arena(plan, seed, level);
    if (!result) return plain_.run(scenario_, plan, seed, level);
    if (++trials_ % trials_between_checks == first_check)
        sim::ensure(judged_alike(*result, plain_.run(scenario_, plan, seed, level)),
                    "a trial from a checkpoint comes to what it does from scratch");
    return *std::move(result);
}

std::optional<TrialResult> TrialSeries::run_in_arena(const Plan& plan, std::uint64_t seed,
                                                     Level level) {
    if (attendant_) attendant_({.messages = plan.messages.size()});
    Prefix* const prefix = prefix_of(plan, seed);
    const Attendant attendant = [this, is_first = true](const Whereabouts& where) mutable {
        const sim::Arena::Scope outside(nullptr);
        if (arena_.used().size() > most_bytes_in_arena) throw std::bad_alloc{};
        if (!std::exchange(is_first, false) && attendant_) attendant_(where);
    };
    const sim::Arena::Scope inside(&arena_);
    try {
        std::optional<sim::Ending> ending;
        if (prefix != nullptr) {
            ending = run_up_to(plan.faults.back(), *prefix);
        } else {
            begin(plan, seed);
        }
        Referee& referee = trial_->referee();
        if (!ending) ending = run_to_end(trial_->world(), referee, plan, attendant);
        const Judged judged = level == Level::verdicts ? referee.judge_promises(scenario_, *ending)
                                                       : referee.judge(scenario_, *ending);
        const sim::Arena::Scope outside(nullptr);
        TrialResult result;
        static_cast<Judged&>(result) = judged;
        note_end(result, trial_->world(), *ending);
        return result;
    } catch (const Interrupted&) {
        throw;
    } catch (const std::exception& error) {
        // The exception's text is in the arena, so it is not rethrown. The caller reruns the trial
        // without the arena, where any error but a full arena is thrown again.
        give_up_arena(error);
        return {};
    }
}

TrialSeries::Prefix* TrialSeries::prefix_of(const Plan& plan, std::uint64_t seed) {
    if (std::exchange(last_seed_, seed) != seed || !plan.schedule.is_none() ||
        plan.faults.empty() || !std::holds_alternative<sim::AtStep>(plan.faults.back().when))
        return nullptr;
    const auto known = std::ranges::find_if(prefixes_, [&](const Prefix& each) {
        const sim::FaultPlan& faults = each.plan.faults;
        return each.seed == seed &&
               system_of(scenario_).search_support()->prepares_alike(each.plan, plan) &&
               std::equal(faults.begin(), faults.end() - 1, plan.faults.begin(),
                          plan.faults.end() - 1) &&
               each.plan.messages == plan.messages;
    });
    if (known != prefixes_.end()) {
        prefixes_.splice(prefixes_.begin(), prefixes_, known);
    } else {
        if (prefixes_.size() == most_prefixes) prefixes_.pop_back();
        prefixes_.push_front({.plan = plan, .seed = seed});
    }
    return &prefixes_.front();
}

void TrialSeries::begin(const Plan& plan, std::uint64_t seed) {
    prepared_.restore(stacks_);
    trial_->load(plan, seed);
}

std::optional<sim::Ending> TrialSeries::run_up_to(const sim::Fault& last, Prefix& prefix) {
    sim::World& world = trial_->world();
    if (prefix.checkpoint) {
        prefix.checkpoint->restore(stacks_);
        world.injector().replace_last_fault(last);
    }
    if (!prefix.checkpoint || !world.injector().is_before_last_fault()) {
        begin(prefix.plan, prefix.seed);
        world.injector().replace_last_fault(last);
    }
    const std::uint64_t from = world.loop().events();
    events_saved_ += from;
    for (auto events = from; events < longest_prefix; ++events) {
        if (!world.injector().is_before_last_fault()) {
            prefix.reached = events;
            break;
        }
        if (events + events_behind == prefix.reached && events >= from + events_worth_saving) {
            if (!prefix.checkpoint) prefix.checkpoint.emplace();
            prefix.checkpoint->save(arena_, stacks_, world);
        }
        if (const auto ending = world.loop().run_for(1, trial_->referee())) return ending;
    }
    return {};
}

}  // namespace redeliver::explore
