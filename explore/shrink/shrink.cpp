#include "explore/shrink/shrink.h"

#include <algorithm>
#include <utility>

#include "explore/shrink/plain_faults.h"
#include "explore/trial/judgement.h"
#include "explore/trial/knobs.h"
#include "explore/trial/trial_budget.h"
#include "scenarios/format/codec.h"
#include "scenarios/json/bad_input.h"
#include "sim/ensure.h"
#include "sim/fault_table.h"

namespace redeliver::explore {

namespace {

using properties::Holds;

bool was_reached(const TrialResult& result, const std::string& path) {
    return std::ranges::find(result.reached, path, &ReachedPath::name)->count > 0;
}

/// Promises that were to hold and did.
std::vector<std::string> kept_promises(const Scenario& scenario, const TrialResult& result) {
    std::vector<std::string> kept;
    std::ranges::copy_if(to_hold(scenario), std::back_inserter(kept),
                         [&](const std::string& promise) {
                             return verdict_of(result, promise).holds != Holds::violated;
                         });
    return kept;
}

/// How a story about a mistake says that it comes to the breach. Without these its
/// smallest case may break the promise for another reason.
std::vector<std::string> insisted_paths(const Scenario& scenario, const TrialResult& result,
                                        const std::string& promise) {
    std::vector<std::string> paths;
    if (!scenario.repaired_by || std::ranges::count(scenario.expect.breaks, promise) == 0)
        return paths;
    std::ranges::copy_if(scenario.expect.reaches, std::back_inserter(paths),
                         [&](const std::string& path) { return was_reached(result, path); });
    return paths;
}

/// What one trial showed of what a story expects of many. The broken promise stays among those that
/// were to hold, so that nobody takes a bug for what was expected.
Expectations narrowed(const Scenario& story, const TrialResult& result, const std::string& broken) {
    Expectations narrow = story.expect;
    std::erase_if(narrow.holds, [&](const std::string& promise) {
        return promise != broken && verdict_of(result, promise).holds != Holds::holds;
    });
    std::erase_if(narrow.breaks, [&](const std::string& promise) {
        return verdict_of(result, promise).holds != Holds::violated;
    });
    const bool is_listed = std::ranges::count(narrow.holds, broken) > 0 ||
                           std::ranges::count(narrow.breaks, broken) > 0;
    // A story that lists no promise expects its system's default ones to hold.
    if (!is_listed)
        (expected_of(story, broken) == Expected::holds ? narrow.holds : narrow.breaks)
            .push_back(broken);
    std::erase_if(narrow.reaches,
                  [&](const std::string& path) { return !was_reached(result, path); });
    narrow.totals.clear();
    return narrow;
}

/// Whether a file of it could be read. Only the reader knows all that it refuses.
bool is_readable(const Case& written) {
    try {
        read_case(write_case(written), "shrunk");
        return true;
    } catch (const BadInput&) {
        return false;
    }
}

/// Priorities as the picks that they came to, which can be dropped one by one.
sim::Schedule spelled_out(const sim::Schedule& schedule, const TrialResult& result) {
    if (result.picks.empty()) return {};
    return {.slack = schedule.slack, .picks = result.picks};
}

constexpr std::size_t few = 2;
constexpr std::uint64_t most_choices = 4'000;

bool has_few(const Plan& plan) { return plan.faults.size() <= few && plan.messages.size() <= few; }

/// A variation that takes so much longer than the case itself does something else.
std::uint64_t most_events(std::uint64_t events) { return 100'000 + 20 * events; }

/// The one that broke is over.
Patience without_one_trial(Patience patience) {
    --patience.trials;
    return patience;
}

/// One shrink.
class Shrinker {
public:
    Shrinker(TrialRunner& runner, Case broken, Breakage breakage, std::vector<std::string> kept,
             std::vector<std::string> paths, bool loses, const ShrinkOptions& options)
        : runner_(runner),
          options_(options),
          kept_(std::move(kept)),
          paths_(std::move(paths)),
          loses_(loses),
          budget_(without_one_trial(options.patience)),
          whole_(std::move(broken)) {
        shrunk_.best = whole_;
        shrunk_.breakage = std::move(breakage);
        repair_ = repairing_setting(whole_.scenario);
        if (repair_ && !is_repaired(whole_)) repair_.reset();
    }

    Shrunk run() {
        drop_chunks(MoveKind::drop_fault);
        drop_chunks(MoveKind::drop_message);
        drop_chunks(MoveKind::plain_schedule);
        try_all_moves();
        if (!budget_.has_ended() && !has_few(shrunk_.best.plan) && begin_with_few())
            try_all_moves();
        if (options_.simplify == Simplify::kinds_of_faults && replace_faults()) try_all_moves();
        shrunk_.trials = budget_.taken() + 1;
        shrunk_.best = recorded(shrunk_.best);
        return std::move(shrunk_);
    }

private:
    void try_all_moves() {
        while (!budget_.has_ended() && pass() > 0) {}
        shrunk_.minimality =
            budget_.has_ended() ? Minimality::budget_ended : Minimality::one_minimal;
    }

    /// Whether any fault has given way to a plainer one.
    bool replace_faults() {
        bool has_replaced = false;
        for (std::size_t fault = 0; fault < shrunk_.best.plan.faults.size(); ++fault)
            for (sim::Fault& plainer : plainer_faults(runner_, shrunk_.best, fault, budget_)) {
                const auto replace = [&](Case& from) { from.plan.faults[fault] = plainer; };
                if (!attempt(MoveKind::plain_fault, replace)) continue;
                has_replaced = true;
                break;
            }
        return has_replaced;
    }

    /// Whether some choice of the whole case is as broken, which is then the best.
    bool begin_with_few() {
        std::vector<Choice> of_faults = choices_of_few(whole_.plan.faults.size());
        of_faults.insert(of_faults.begin(), Choice{});
        const std::vector<Choice> of_messages = choices_of_few(whole_.plan.messages.size());
        if (of_faults.size() * of_messages.size() > most_choices) return false;
        std::uint64_t tried = 0;
        for (const Choice& faults : of_faults)
            for (const Choice& messages : of_messages) {
                Case candidate = whole_;
                keep_faults(candidate, faults);
                keep_messages(candidate, messages);
                // With less than was chosen it is another choice.
                if (candidate.plan.faults.size() < faults.size()) continue;
                ++tried;
                if (adopt(MoveKind::keep_few, std::move(candidate))) return true;
                if (budget_.has_ended()) return false;
            }
        shrunk_.choices = tried;
        return false;
    }

    /// Tries every move on the best case there is; a pass without success has tried them all on the
    /// same one. Returns how many helped.
    std::uint64_t pass() {
        const std::uint64_t trials_before = budget_.taken();
        std::uint64_t helped = 0;
        for (std::size_t kind = 0; kind < move_kinds; ++kind)
            helped += try_moves(static_cast<MoveKind>(kind));
        shrunk_.last_pass = budget_.taken() - trials_before;
        return helped;
    }

    std::uint64_t try_moves(MoveKind kind) {
        std::uint64_t helped = 0;
        std::vector<Move> moves = moves_of(shrunk_.best, kind);
        for (std::size_t next = 0; next < moves.size() && !budget_.has_ended();) {
            if (!attempt(kind, moves[next].make)) {
                ++next;
                continue;
            }
            ++helped;
            // What was not removed yet comes next; nothing is lost if it does not, since only a
            // pass without success is the last.
            moves = moves_of(shrunk_.best, kind);
        }
        return helped;
    }

    /// Halves, then quarters, down to pairs; passes take single ones.
    void drop_chunks(MoveKind kind) {
        const auto size = [&] {
            const Plan& plan = shrunk_.best.plan;
            if (kind == MoveKind::drop_fault) return plan.faults.size();
            return kind == MoveKind::drop_message ? plan.messages.size()
                                                  : plan.schedule.picks.size();
        };
        const auto drop = kind == MoveKind::drop_fault     ? &drop_faults
                          : kind == MoveKind::drop_message ? &drop_messages
                                                           : &drop_picks;
        for (std::size_t chunk = size() / 2; chunk >= 2; chunk /= 2)
            for (std::size_t first = 0; first + chunk <= size() && !budget_.has_ended();)
                if (!attempt(kind, [&](Case& from) { drop(from, first, chunk); })) first += chunk;
    }

    bool attempt(MoveKind kind, const std::function<void(Case&)>& make) {
        Case candidate = shrunk_.best;
        make(candidate);
        return adopt(kind, std::move(candidate));
    }

    /// The candidate is the best from here on if it is as broken and there was a trial for it.
    bool adopt(MoveKind kind, Case candidate) {
        if (needs_whole_load() && candidate.plan.messages != whole_.plan.messages) return false;
        if (!budget_.take()) return false;
        if (!is_as_broken(candidate) || !is_readable(standing_alone(candidate))) return false;
        shrunk_.best = std::move(candidate);
        ++shrunk_.helped[static_cast<std::size_t>(kind)];
        if (options_.improved) options_.improved(recorded(shrunk_.best));
        return true;
    }

    bool needs_whole_load() const {
        const auto& all = system_of(whole_.scenario).promises();
        return std::ranges::find(all, shrunk_.breakage.promise, &properties::PromiseInfo::name)
            ->needs_whole_load;
    }

    bool is_as_broken(const Case& candidate) {
        const TrialResult result =
            runner_.run(candidate.scenario, candidate.plan, candidate.seed, Level::ledger);
        budget_.spend(result.events);
        if (breakage_of(result, candidate.plan, shrunk_.breakage.promise) != shrunk_.breakage)
            return false;
        if (loses_ && result.outcomes.lost == 0) return false;
        const bool breaks_more = std::ranges::any_of(kept_, [&](const std::string& promise) {
            return verdict_of(result, promise).holds == Holds::violated;
        });
        return !breaks_more && std::ranges::all_of(paths_, [&](const std::string& path) {
            return was_reached(result, path);
        }) && (!repair_ || is_repaired(candidate));
    }

    /// Whether the twin of the story keeps the promise here. If not, it is another mistake.
    bool is_repaired(const Case& candidate) {
        Case repaired = standing_alone(candidate);
        try {
            apply_setting(repaired, *repair_);
            const TrialResult result =
                runner_.run(repaired.scenario, repaired.plan, repaired.seed, Level::ledger);
            budget_.spend(result.events);
            return verdict_of(result, shrunk_.breakage.promise).holds != Holds::violated;
        } catch (const BadInput&) {
            return false;  // What else was set does not go with the twin's value.
        } catch (const sim::PlanError&) {
            return false;
        }
    }

    /// With the expectations, the fingerprint and the hashes of its own trial.
    Case recorded(const Case& from) {
        Case alone = standing_alone(from);
        const TrialResult result =
            runner_.run(alone.scenario, alone.plan, alone.seed, Level::everything);
        alone.scenario.expect = narrowed(from.scenario, result, shrunk_.breakage.promise);
        return make_case(alone.scenario, alone.plan, alone.seed, result);
    }

    TrialRunner& runner_;
    const ShrinkOptions& options_;
    std::vector<std::string> kept_;
    std::vector<std::string> paths_;
    bool loses_;  // A user loses a message, which the smaller case must show too.
    std::optional<std::string> repair_;
    TrialBudget budget_;
    Case whole_;
    Shrunk shrunk_;
};

}  // namespace

Case standing_alone(Case from) {
    from.scenario.workload = Workload{.runs = 0, .messages = from.plan.messages};
    from.scenario.faults.random.clear();
    from.scenario.faults.pinned = from.plan.faults;
    from.scenario.schedule = from.plan.schedule;
    return from;
}

std::optional<Shrunk> shrink(TrialRunner& runner, const Case& broken,
                             const ShrinkOptions& options) {
    sim::ensure(options.patience.trials > 0, "a shrink has a trial to begin with");
    const TrialResult result = runner.run(broken.scenario, broken.plan, broken.seed, Level::ledger);
    const auto promise = options.promise ? options.promise : first_broken(broken.scenario, result);
    if (!promise) return {};
    auto breakage = breakage_of(result, broken.plan, *promise);
    if (!breakage) return {};
    const CappedTrials capped(runner, most_events(result.events));
    // Without the hashes of the old trial, which are about none of the new ones.
    Case from = make_case(broken.scenario, broken.plan, broken.seed, result);
    from.plan.schedule = spelled_out(broken.plan.schedule, result);
    const bool loses = breakage->breach == properties::Breach::owed && result.outcomes.lost > 0;
    return Shrinker(runner, std::move(from), *std::move(breakage),
                    kept_promises(broken.scenario, result),
                    insisted_paths(broken.scenario, result, *promise), loses, options)
        .run();
}

}  // namespace redeliver::explore
