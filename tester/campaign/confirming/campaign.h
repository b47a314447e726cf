#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "tester/campaign/planning/baseline.h"
#include "tester/campaign/planning/shards.h"
#include "tester/causes/diagnosis.h"
#include "tester/checks/checks.h"
#include "tester/checks/known.h"
#include "tester/checks/limits.h"
#include "tester/history/plan.h"
#include "tester/history/record.h"
#include "tester/sources/source_lines.h"

namespace redeliver::tester {

/// What a run has shown about one of the four promises. Of several states, the last one counts.
struct PromiseRow {
    enum class Subject : std::uint8_t { none_lost, none_twice, poison, order };
    enum class State : std::uint8_t {
        not_tested,
        held,
        /// The trials showed what happens, and nobody has asked for it.
        not_required,
        /// It broke, and a named rule or the user excuses that.
        allowed,
        /// It depends on an open question, or on a violation that fits no single promise.
        undecided,
        broke
    };
    Subject subject = Subject::none_lost;
    State state = State::not_tested;
    /// How many trials have that state. It is 0 where a number would say nothing.
    std::size_t trials = 0;
    /// Where a violation would have been noticed.
    std::set<std::string> places = {};
    /// What has happened, or how to test it.
    std::set<std::string> reasons = {};
};

/// The outcome of one trial with faults.
struct Tried {
    enum class Outcome : std::uint8_t {
        as_promised,
        broken,
        known,        ///< broken in a way that --accept allows
        not_reached,  ///< a planned fault never fired
        undecided,
        question  ///< right only if the user confirms an assumption
    };
    PlannedFault fault;
    Outcome outcome = Outcome::as_promised;
    std::vector<Breach> breaches = {};
    std::string why = {};  ///< Why it is undecided.
    /// Further faults in the same trial.
    std::vector<PlannedFault> then = {};
    /// See `Comparison::tolerated`.
    std::set<std::string> tolerated = {};
    /// It was not run, because another trial must end in the same way.
    bool is_covered = false;
    bool has_failed_request = false;
    /// How many steps of its service lie before the fault. Nothing if it is at no step of theirs.
    std::optional<std::uint32_t> moment = {};
    std::set<Excuse> excused = {};
    std::set<Assumption> assumptions = {};
    /// The recognised causes, by the word for the violation: `LOST`.
    std::map<std::string, CauseId> causes = {};
    std::optional<Limit> limit = {};
    /// What became of a message that failed at every attempt.
    std::optional<PromiseRow> failing_message = {};
    /// Nothing unless its effects show an order that nobody requires.
    std::optional<bool> is_overtaken = {};
    /// See `Record::has_one_group`.
    bool has_one_group = false;
    /// See `loss_in`.
    std::string loss = {};
    /// See `ApplicationResult::operation`.
    std::string operation = {};

    std::optional<CauseId> cause_of(Promise promise) const;
};

/// Trials that need an option: with several faults, or with faults at start-up.
struct Further {
    std::size_t planned = 0;
    /// Trials that could show nothing new: one of the faults breaks a promise alone, or it would
    /// hit a message that the other faults have not disturbed.
    std::size_t left_out = 0;
    std::vector<Tried> tried = {};
};

/// A bug that needs a retry or a race is seldom the one that a crash shows, so each theme has its
/// own finding for a promise.
enum class Theme : std::uint8_t { faults, retries, races };
Theme theme_of(const TrialPlan& trial, Promise promise);

/// Where a cause lies: after a change and before a later step, or else at one step. Any may be
/// missing.
struct Window {
    std::optional<Step> after = {};
    std::optional<Step> before = {};
    std::optional<Step> at = {};
    /// `after` is a statement whose transaction has been committed.
    bool is_committed = false;
    /// `before` settles the message.
    bool settles = false;
    /// Every fault of the cause lies between the two.
    bool holds_all = false;

    std::vector<Step> steps() const;
};

/// One cause of a broken promise, with the simplest trial that shows it.
struct Finding {
    Breach breach;
    /// It may have no fault.
    TrialPlan plan;
    /// How many trials have this cause.
    std::uint32_t extent = 0;
    /// How often the trial was repeated with fresh processes, and how often it broke again.
    std::uint32_t tries = 0;
    std::uint32_t hits = 0;
    /// A trial that shows the violation.
    Record record;
    /// Other messages that the same fault harmed in the same way.
    std::vector<std::uint32_t> others = {};
    Window window = {};
    std::optional<Diagnosis> diagnosis = {};
    /// The single faults of the other trials with this cause.
    std::vector<PlannedFault> other_faults = {};
    /// Those of the cause, of the window and of the wrong values, in the baseline's order.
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
    /// The run may end at any time, so each cause in an application is confirmed as soon as it
    /// shows.
    bool confirms_at_once = false;
    /// The request has no key. It is retried if it changes rows that existed before it, and any
    /// damage is then a question.
    bool may_retry_without_key = false;
    /// One trial of `always fails` shows what becomes of such a message, and has no finding.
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
    Further pairs;
    Further random;
    std::vector<Finding> findings;
    /// For each cell of the tables of faults, the first trial that broke each promise there. They
    /// are not repeated. There are at most `most_examples`, and one for each further cause.
    std::vector<Finding> examples;
    /// The trial with faults in which a message took longest to take effect, and that message.
    std::optional<Finding> slowest;
    /// See `CampaignPlan::shows_failing_message`. It counts among no other trials.
    std::optional<Tried> failing_message;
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
/// Gives the findings their causes, their windows and the steps to show.
void explain_findings(CampaignResult& result, const KnownBreaches& known);
/// Gives the findings their source lines, and puts those in the user's own code first.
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
