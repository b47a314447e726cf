#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "tester/evidence/plan.h"
#include "tester/evidence/promise.h"
#include "tester/evidence/record.h"
#include "tester/findings/effect_table.h"
#include "tester/findings/step_labels.h"
#include "tester/findings/window_groups.h"
#include "tester/plan/baseline.h"
#include "tester/plan/shards.h"
#include "tester/setup/accept/known.h"
#include "tester/verdict/limits.h"
#include "tester/world/sources/source_lines.h"

namespace redeliver::tester {

/// Trials with several faults, or with faults at start-up.
struct Further {
    std::size_t planned = 0;
    /// Trials that could show nothing new: one of the faults breaks a promise alone, or it would
    /// hit a message that the other faults have not disturbed.
    std::size_t left_out = 0;
    std::vector<Tried> tried = {};
};

/// A bug that needs a retry or a race is seldom the one that a crash shows, so the first violation
/// of each theme is confirmed early.
enum class Theme : std::uint8_t { faults, retries, races };
Theme theme_of(const TrialPlan& trial, Promise promise);

/// A broken promise in one group of windows, with the simplest trial that shows it.
struct Finding {
    Breach breach;
    /// It may have no fault.
    TrialPlan plan;
    /// How many trials break the promise there.
    std::uint32_t extent = 0;
    /// How often the trial was repeated with fresh processes, and how often it broke again.
    std::uint32_t tries = 0;
    std::uint32_t hits = 0;
    /// A trial that shows the violation.
    Record record;
    /// Other messages that the same fault harmed in the same way.
    std::vector<std::uint32_t> others = {};
    /// See `WindowGroup`. The first window breaks this promise. Both are empty without a fault.
    std::string window_id = {};
    std::vector<Window> windows = {};
    /// See aftermath.h.
    std::string next_attempt = {};
    std::vector<std::string> observations = {};
    /// The bounds of the first window, and the step that fails in it, in their order.
    std::vector<Step> shown_steps = {};
    /// For those steps, as far as they are sure.
    std::map<Step, SourceLine> sources = {};
    /// The job libraries of its service.
    std::set<std::string> libraries = {};
    /// Whether the services of the shown steps gave call stacks. Nothing if no trial asked them.
    std::optional<bool> has_stacks = {};
    StepLabels labels = {};

    /// Whether a job library sends all shown steps by itself.
    bool is_in_library() const;
    /// That of the first window. Null if there is none.
    const Course* course() const {
        return windows.empty() ? nullptr : windows.front().course.get();
    }
    /// What this promise's violations leave in the first window.
    Damage damage() const;
    /// Findings are listed in this order: confirmed ones first, and then by what is damaged.
    std::tuple<bool, Harm::Rank, int> rank() const;

    std::chrono::milliseconds delay() const { return record.delays.at(breach.message); }
    bool is_confirmed() const { return hits > 0; }
    /// It was repeated with fresh processes in vain, so an earlier trial may have done the damage.
    bool is_refuted() const { return hits == 0 && tries > 0; }
    bool is_race() const { return hits > 0 && hits < tries; }
};

struct TrialOrder;

struct CampaignPlan {
    std::vector<Fault> faults = {};
    /// What may break without being a finding.
    KnownBreaches known = {};
    /// Go on after a violation without faults, so that a new --accept file gets all the others too.
    bool lists_everything = false;
    /// Stop when this many promises are broken and one finding is confirmed. 0 never stops.
    std::uint32_t enough_findings = 0;
    /// A finding whose trials are slow is repeated less often.
    std::uint32_t tries_of_a_finding = 5;
    bool has_starts = false;
    bool has_pairs = false;
    /// How many random trials with up to three faults to run, and their seed.
    std::uint32_t random = 0;
    std::uint64_t seed = 1;
    /// How often each message must take effect.
    Effects expected = {};
    std::uint32_t workers = 1;
    /// With several inputs, a case cannot say which messages to leave out.
    bool needs_all_messages = false;
    /// Runs every kill, also those that must end like another.
    bool is_exhaustive = false;
    /// The kinds that are not planned, and that --with could add.
    std::vector<Fault> optional_faults = {};
    /// An application gets the sample of `EffectPlan`, except for these kinds.
    bool is_sample = false;
    std::vector<Fault> faults_at_all_steps = {};
    /// The run may end at any time, so each window in an application is confirmed as soon as it
    /// shows.
    bool confirms_at_once = false;
    /// The request has no key. It is retried if it changes rows that existed before it, and any
    /// damage is then a question.
    bool may_retry_without_key = false;
    /// Trials of `always fails` show what becomes of such a message, and have no finding.
    bool shows_failing_message = false;
    ShardFilter shard = {};
    /// Asked before each trial with faults.
    std::function<bool()> has_time = [] { return true; };
    /// Whether a confirmation takes so long that the search in all operations should come first.
    std::function<bool()> postpones_confirmations = [] { return false; };
    /// A review has only the trials that were stored. The campaign goes on without the others.
    std::function<bool(const TrialPlan& trial)> can_run = [](const TrialPlan&) { return true; };
    /// A review goes on until it has seen them all, because their run may have had another order.
    std::function<bool()> has_unread_trials = [] { return false; };
    /// Called once the single faults are known.
    std::function<void(const std::vector<PlannedFault>& singles, const TrialOrder& order)>
        on_planned = [](const auto&, const auto&) {};
    /// Called with trials that will be run in this order, so that they can be run ahead.
    std::function<void(const std::vector<TrialPlan>& trials)> on_queued = [](const auto&) {};
    /// Whether a long outage takes a real minute. It is then injected only while workers are idle.
    std::function<bool()> limits_long_outages = [] { return false; };
    /// Called after each trial with faults.
    std::function<void(std::size_t done, std::size_t of)> on_trial = [](std::size_t, std::size_t) {
    };
    /// Called whenever a finding is confirmed, which is long before the campaign ends.
    std::function<void(const Finding& finding)> on_confirmed = [](const Finding&) {};
    /// Whether work takes longer than the idle threshold. A trial with a running clock then shows
    /// what follows.
    std::function<bool()> claims_too_early = [] { return false; };
};

struct CampaignResult {
    /// The first trial without faults.
    Record calm;
    Baseline baseline;
    /// A campaign has one, and the result of several operations has those of all.
    std::vector<EffectTable> tables = std::vector<EffectTable>(1);
    /// Every violation in a trial without faults, also those that --accept allows.
    std::set<Breach> without_faults;
    /// Names of steps in trials with faults.
    std::set<std::string> recovery_steps;
    /// The GET and DELETE calls that a fault has made the program send again.
    std::set<std::string> unjudged_repeats = {};
    bool is_planned = false;
    /// Whether long outages at steps were left out, because of the time that they take.
    bool skips_long_outages = false;
    /// Whether it was stopped neither by time nor by an exception.
    bool is_finished = false;
    std::size_t planned = 0;
    std::vector<Tried> tried;
    /// How many more single faults --all-steps has, in all shards together.
    std::size_t not_sampled = 0;
    /// The single faults and the faults at start-up, also those that are left to other shards.
    std::vector<PlannedFault> whole_plan;
    /// The faults that were planned and not tried: because the run has stopped early, or after a
    /// merge, by any shard.
    std::vector<PlannedFault> untried;
    Further starts;
    /// Without --faults 2, only those of `plan_branches`.
    Further pairs;
    Further random;
    std::vector<Finding> findings;
    /// For each cell of the tables of faults, the first trial that broke each promise there. They
    /// are not repeated. There are at most `most_examples`.
    std::vector<Finding> examples;
    /// The trial with faults in which a message took longest to take effect, and that message.
    std::optional<Finding> slowest;
    /// See `CampaignPlan::shows_failing_message`. They count among no other trials.
    std::vector<Tried> failing_messages;
    /// What the user must confirm about the baseline itself.
    std::set<Assumption> baseline_assumptions;
};

inline constexpr std::size_t most_examples = 100;

/// Where a trial with faults is counted in the tables of faults.
struct TableCell {
    enum class Table : std::uint8_t { singles, starts, pairs };
    Table table = Table::singles;
    Fault fault = Fault::killed_before;
    /// The name of the step. For a pair, that of the second fault.
    std::string step = {};
    friend auto operator<=>(const TableCell&, const TableCell&) = default;
};
TableCell cell_of(const TrialPlan& trial);

std::vector<Tried> every_trial(const CampaignResult& result);
/// Each with its trial, and first those without faults. Accepted ones are included.
std::vector<std::pair<Breach, TrialPlan>> every_breach(const CampaignResult& result);
/// The trials with faults whose data differs from the baseline's in the same way.
struct EndingGroup {
    Ending ending;
    std::size_t trials = 0;
    bool is_accepted = false;
};
/// Adds up equal endings. Those that are not accepted come first, and then the most frequent.
std::vector<EndingGroup> grouped_endings(const std::vector<EndingGroup>& endings);
std::vector<EndingGroup> endings_of(const CampaignResult& result, const KnownBreaches& known);
/// What the trials with an open end have measured.
std::vector<Limit> limits_in(const CampaignResult& result);

/// One note for each difference that is no violation, with the number of its trials.
std::vector<std::string> tolerance_notes(const CampaignResult& result);
/// For each rule, what it has excused and in how many trials.
std::map<std::string, std::map<std::string, std::size_t>> excuses_of(const CampaignResult& result);
/// Gives each finding its windows, what its trial shows and the steps to show, and sorts them.
void explain_findings(CampaignResult& result);
/// The part of that which needs no record of a trial.
void add_windows(const std::vector<WindowGroup>& groups, const EffectTable& table,
                 Finding& finding);
/// The trials whose stacks give those lines. An application has logged those of its first baseline.
std::vector<TrialPlan> trials_for_sources(const CampaignResult& result, bool is_application);
/// Gives the table and the findings their source lines.
void add_sources(const Sources& sources, CampaignResult& result);

/// Whether the campaign has found what --first asks for.
bool has_enough_findings(const CampaignPlan& plan, const CampaignResult& result);

/// Runs trials without faults, then every fault at every step, then the further trials that the
/// plan asks for, and then confirms each finding. A promise that breaks without any fault ends the
/// campaign. `inspect` sees the first trial, and throws if the workers cannot be tested.
///
/// If anything throws, `result` has all trials and findings so far, confirmed or not.
void try_every_fault(const RunTrial& run, const CampaignPlan& plan,
                     const std::function<void(Record& first)>& inspect, CampaignResult& result);

}  // namespace redeliver::tester
