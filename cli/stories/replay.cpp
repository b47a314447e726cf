#include "cli/stories/replay.h"

#include <fmt/format.h>

#include <set>

#include "cli/inputs/inputs.h"
#include "cli/io/errors.h"
#include "cli/io/progress.h"
#include "explore/explain/explain.h"
#include "explore/search/campaign.h"
#include "explore/trial/recorded_end.h"
#include "reports/exports/exports.h"
#include "reports/steps/state_text.h"
#include "reports/text/paragraph.h"
#include "reports/text/words.h"
#include "reports/trace/trace_of.h"
#include "reports/trial/documents.h"
#include "reports/trial/trial_report.h"
#include "scenarios/build_info.h"
#include "scenarios/format/codec.h"
#include "scenarios/format/setting_list.h"
#include "sim/fault_table.h"

namespace redeliver::cli {

namespace {

using explore::Divergence;
using explore::TrialResult;
using reports::Judgement;
using reports::Look;
using reports::Tone;
using scenarios::Case;
using scenarios::Scenario;

/// As wide as the labels of reports::trial_verdicts.
constexpr std::size_t label_width = 11;

/// The trial that was asked for.
struct Wanted {
    Scenario scenario;
    scenarios::Plan plan;
    std::uint64_t seed = 1;
    /// Of a case that nothing was changed in.
    std::optional<Case> recorded = {};
};

Wanted wanted_case(Case recorded, const ReplayOptions& options) {
    if (options.seed)
        throw UsageError(fmt::format("--seed: {} is a case, which holds its own seed, {}",
                                     options.what, recorded.seed));
    const bool keeps_schedule = options.schedule == ReplayOptions::Schedule::kept;
    const bool is_changed = !options.settings.empty() || !options.without_faults.empty() ||
                            !keeps_schedule || options.branch_after;
    scenarios::apply_settings(recorded, options.settings);
    Wanted wanted{recorded.scenario, recorded.plan, recorded.seed};
    if (!is_changed) wanted.recorded = std::move(recorded);
    return wanted;
}

Wanted wanted_story(Scenario scenario, const ReplayOptions& options, explore::TrialRunner& runner) {
    scenarios::apply_settings(scenario, options.settings);
    const std::uint64_t seed = options.seed.value_or(1);
    scenarios::Plan plan = plan_of(runner, scenario, seed);
    return {std::move(scenario), std::move(plan), seed};
}

/// The description of a story may be untrue after `--set`, so the heading lists the changes
/// instead.
std::string replay_heading(const reports::Trial& trial, const std::vector<std::string>& settings,
                           const Look& look) {
    if (settings.empty()) return trial_heading(trial, look);
    constexpr std::size_t longest = 60;
    Scenario changed = trial.scenario;
    changed.story.clear();
    for (const std::string& setting : settings) {
        changed.story += changed.story.empty() ? "Changed with --set: " : ", ";
        changed.story += setting.size() <= longest ? setting : setting.substr(0, setting.find('='));
    }
    return reports::trial_heading({changed, trial.plan, trial.seed, trial.result}, look);
}

std::string this_build() {
    const scenarios::BuildInfo& build = scenarios::build_info();
    return fmt::format("{} {}", build.version, build.commit);
}

/// How a replay compares with its case. It is the same if both members are empty.
struct Comparison {
    std::optional<Divergence> divergence = {};
    /// When the recorded trial ended, if this one differs only in where it ends.
    std::optional<sim::Instant> old_end = {};
};

Comparison comparison_of(explore::TrialRunner& runner, const Case& recorded,
                         const TrialResult& result) {
    const std::optional<Divergence> divergence = compare(recorded, result);
    const auto old_end = divergence ? recorded_end(runner, recorded) : std::nullopt;
    return {old_end ? std::nullopt : divergence, old_end};
}

std::string comparison_text(const Case& recorded, const Comparison& comparison,
                            const TrialResult& result, const Look& look) {
    const std::string label = "recording";
    const auto& [divergence, old_end] = comparison;
    if (old_end)
        return reports::paragraph(
            painted(Tone::good, label, look), label, label_width,
            fmt::format("same steps as recorded by build {}, but the end has moved from {} to {}",
                        recorded.build, reports::moment(*old_end), reports::moment(result.end)),
            look);
    if (!divergence)
        return reports::paragraph(
            painted(Tone::good, label, look), label, label_width,
            fmt::format("same fingerprint as recorded by build {}", recorded.build), look);
    const std::string_view where = divergence->is_exact ? "first at step" : "at or before step";
    return reports::paragraph(
        painted(Tone::bad, label, look), label, label_width,
        fmt::format("DIFFERS from the recording {} {} (recorded by build {}, this is build {})",
                    where, divergence->first, recorded.build, this_build()),
        look);
}

std::string judgement_text(const Judgement& judgement, const reports::Trial& trial,
                           const Look& look) {
    if (judgement.outcome == Judgement::Outcome::as_expected) {
        const Tone tone = harm_shown(trial).empty() ? Tone::good : Tone::uncertain;
        return reports::paragraph(painted(tone, "verdict", look), "verdict", label_width,
                                  expected_verdict(trial), look);
    }
    std::string text;
    for (const std::string& complaint : judgement.complaints) {
        const bool is_wrong = judgement.outcome == Judgement::Outcome::wrong;
        const std::string label = is_wrong ? "FAIL" : "UNPROVEN";
        text += reports::paragraph(painted(is_wrong ? Tone::bad : Tone::uncertain, label, look),
                                   label, label_width, complaint, look);
    }
    return text;
}

/// What a timeline marks: what is only a cost is none.
std::vector<scenarios::PromiseVerdict> breaches_of(const reports::Trial& trial) {
    std::vector<scenarios::PromiseVerdict> verdicts = trial.result.verdicts;
    std::erase_if(verdicts, [&](const scenarios::PromiseVerdict& each) {
        return explore::is_a_cost(trial.scenario, each.name);
    });
    return verdicts;
}

ExitCode exit_code(const Judgement& judgement, const std::optional<Divergence>& divergence) {
    if (divergence || judgement.outcome == Judgement::Outcome::wrong)
        return ExitCode::not_as_expected;
    return judgement.outcome == Judgement::Outcome::inconclusive ? ExitCode::inconclusive
                                                                 : ExitCode::as_expected;
}

/// One call of `redeliver replay`.
class Replay {
public:
    Replay(const ReplayOptions& options, Streams& streams) : options_(options), streams_(streams) {}

    ExitCode run() {
        explore::TrialRunner runner;
        const Wanted wanted = read(runner);
        return options_.at ? show_state(runner, wanted) : show_trial(runner, wanted);
    }

private:
    Wanted read(explore::TrialRunner& runner) const {
        Input input = read_input(options_.what);
        auto* const recorded = std::get_if<Case>(&input);
        Wanted wanted = recorded != nullptr
                            ? wanted_case(std::move(*recorded), options_)
                            : wanted_story(std::get<Scenario>(std::move(input)), options_, runner);
        leave_out_faults(wanted.plan.faults);
        leave_out_schedule(wanted.plan.schedule);
        return wanted;
    }

    void leave_out_faults(sim::FaultPlan& faults) const {
        std::set<std::size_t> positions;
        for (const std::uint64_t number : options_.without_faults) {
            if (number > faults.size())
                throw UsageError(fmt::format("--without-fault: found '{}', but the plan has {}",
                                             number, reports::counted(faults.size(), "fault")));
            positions.insert(static_cast<std::size_t>(number - 1));
        }
        faults = explore::without_faults(faults, positions);
    }

    void leave_out_schedule(sim::Schedule& schedule) const {
        if (options_.schedule == ReplayOptions::Schedule::kept) return;
        if (schedule.is_none())
            throw UsageError("--without-schedule: this trial has no schedule; remove this option");
        schedule = {};
    }

    ExitCode show_trial(explore::TrialRunner& runner, const Wanted& wanted) {
        const TrialResult result = run_trial(runner, wanted);
        const reports::Trial trial{wanted.scenario, wanted.plan, wanted.seed, result};
        const Comparison comparison =
            wanted.recorded ? comparison_of(runner, *wanted.recorded, result) : Comparison{};
        const Judgement judgement = judge(trial);
        if (options_.format == Format::json) {
            streams_.out.print(replay_document(trial, comparison.divergence, comparison.old_end));
        } else {
            print(runner, trial, judgement, wanted, comparison);
        }
        return exit_code(judgement, comparison.divergence);
    }

    TrialResult run_trial(explore::TrialRunner& runner, const Wanted& wanted) const {
        constexpr auto level = explore::Level::everything;
        const WatchedTrial watched(runner, wanted.scenario.name, streams_);
        if (!options_.branch_after)
            return runner.run(wanted.scenario, wanted.plan, wanted.seed, level);
        const explore::Branch branch{*options_.branch_after,
                                     options_.branch_seed.value_or(wanted.seed)};
        TrialResult result =
            runner.run_branch(wanted.scenario, wanted.plan, wanted.seed, branch, level);
        if (branch.after > result.steps)
            throw UsageError(
                fmt::format("--branch-after: found '{}', allowed is a step from 1 to {}",
                            branch.after, result.steps));
        return result;
    }

    void print(explore::TrialRunner& runner, const reports::Trial& trial,
               const Judgement& judgement, const Wanted& wanted, const Comparison& comparison) {
        const Look& look = streams_.look;
        if (options_.form == ReplayOptions::Form::chart) {
            const auto states = runner.states_of(trial.scenario, trial.plan, trial.seed);
            streams_.out.print(chart(trace_of(trial, states), look.width) + "\n");
        } else {
            streams_.out.print(replay_heading(trial, options_.settings, look) + "\n");
            streams_.out.print(
                timeline(*trial.result.recording, breaches_of(trial), options_.detail, look) +
                "\n");
            const bool is_brief = options_.detail == reports::Detail::biography;
            streams_.out.print(trial_verdicts(
                trial, is_brief ? reports::Verbosity::normal : reports::Verbosity::verbose, look));
        }
        if (wanted.recorded)
            streams_.out.print(comparison_text(*wanted.recorded, comparison, trial.result, look));
        streams_.out.print(judgement_text(judgement, trial, look));
    }

    ExitCode show_state(explore::TrialRunner& runner, const Wanted& wanted) {
        const auto change =
            runner.state_at(wanted.scenario, wanted.plan, wanted.seed, *options_.at);
        if (!change) {
            const TrialResult result =
                runner.run(wanted.scenario, wanted.plan, wanted.seed, explore::Level::fingerprint);
            throw UsageError(fmt::format("--at: found '{}', allowed is a step from 1 to {}",
                                         *options_.at, result.steps));
        }
        streams_.out.print(options_.format == Format::json ? reports::state_document(*change)
                                                           : state_text(*change, streams_.look));
        return ExitCode::as_expected;
    }

    const ReplayOptions& options_;
    Streams& streams_;
};

}  // namespace

ExitCode replay(const ReplayOptions& options, Streams& streams) {
    try {
        return Replay(options, streams).run();
    } catch (const sim::PlanError& error) {
        throw UsageError(fmt::format("{}: fault {} of its plan: {}", options.what,
                                     error.fault() + 1, error.what()));
    }
}

}  // namespace redeliver::cli
