#include "cli/own/check.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <stdexcept>
#include <utility>

#include "cli/io/files.h"
#include "cli/own/apart.h"
#include "cli/own/death.h"
#include "cli/own/watchdog.h"
#include "explore/explain/explained_case.h"
#include "explore/search/campaign.h"
#include "explore/search/enumeration.h"
#include "explore/search/exploration.h"
#include "explore/shrink/breakage.h"
#include "reports/exports/exports.h"
#include "reports/steps/timeline.h"
#include "reports/text/words.h"
#include "reports/trace/traced_case.h"
#include "reports/trial/fix_text.h"
#include "reports/trial/sentences.h"
#include "scenarios/format/codec.h"
#include "scenarios/format/setting_list.h"
#include "scenarios/json/bad_input.h"
#include "scenarios/json/nearest.h"
#include "sim/fault_table.h"

namespace redeliver {

namespace {

using explore::Level;
using explore::TrialResult;
using explore::TrialRunner;
using properties::Holds;
using scenarios::Case;
using scenarios::Plan;
using scenarios::Scenario;

/// The text has no colours or Unicode, because it ends up in logs and in XML.
const reports::Look plain = {.charset = reports::Charset::ascii, .width = 110};

CheckResult fails(std::string text) { return {.holds = false, .text = std::move(text)}; }

/// A violated promise. `extent` says how many of the trials violate it.
struct Found {
    Case broken;
    std::string promise;
    std::string extent;
};

/// Runs the trials of one Check, and keeps the violation to report.
class Trying {
public:
    Trying(Scenario story, std::string name, std::string replay)
        : story_(std::move(story)), name_(std::move(name)), replay_(std::move(replay)) {}

    std::optional<std::string> calm() {
        const TrialResult first = run_calmly();
        if (is_cut_short(first)) return "the baseline trial (without faults) never becomes idle";
        for (const scenarios::PromiseVerdict& each : first.verdicts) {
            if (each.verdict.is_a_test()) tested_.emplace_back(each.name);
            if (each.verdict.holds == Holds::vacuous)
                why_not_[std::string(each.name)] = each.verdict.evidence;
            if (each.verdict.holds == Holds::violated) {
                found_ = Found{explore::make_case(calm_story(), calm_plan(), 1, first),
                               std::string(each.name), "without any fault"};
                return {};
            }
        }
        fingerprint_ = first.fingerprint;
        return {};
    }

    /// Runs the baseline again, and returns an error if it differs from the first run.
    std::optional<std::string> changed_meanwhile() {
        if (run_calmly().fingerprint == fingerprint_) return {};
        return "the system is not deterministic: two runs of the same trial differ. Look for state "
               "that outlives a trial (a static variable?), or a dependence on rand(), the clock "
               "or an address";
    }

    void seeds(std::uint64_t count) {
        const explore::StoryResult result = explore::run_story(story_, {.seeds = count});
        has_faults_ = result.faults > 0;
        if (has_faults_ && result.faults_struck == 0) trouble_ = "no fault fired in any seed";
        for (const explore::SurpriseReport& each : result.surprises)
            if (each.what == explore::Surprise::trial_inconclusive)
                trouble_ = fmt::format("seed {} never becomes idle", each.seed.value_or(1));
        for (const explore::PromiseResult& promise : result.promises) {
            if (promise.tested > 0) tested_.emplace_back(promise.name);
            if (found_ || promise.violated == 0) continue;
            const std::uint64_t seed = promise.first_violating_seed.value();
            const Plan plan = plan_of(runner_, story_, seed);
            found_ = Found{explore::make_case(story_, plan, seed,
                                              runner_.run(story_, plan, seed, Level::everything)),
                           std::string(promise.name),
                           fmt::format("{} of {} seeds break it", promise.violated, result.seeds)};
        }
    }

    /// Tries every single fault at every step, or every pair if `at_once` is 2.
    void faults(const std::vector<scenarios::FaultVariant>& variants, std::uint32_t at_once) {
        const auto strategy =
            explore::enumerate(story_, {.faults = at_once, .seed = 1, .variants = variants});
        const explore::Exploration all = explore::explore(story_, *strategy, {});
        const std::string tried = fmt::format("{} {}", reports::grouped(all.tried),
                                              at_once == 1 ? "single faults" : "faults and pairs");
        if (all.inconclusive > 0)
            trouble_ = fmt::format("under {} of {}, the trial never becomes idle",
                                   reports::grouped(all.inconclusive), tried);
        for (const explore::ExploredPromise& promise : all.promises) {
            if (promise.tested > 0) tested_.emplace_back(promise.name);
            if (!promise.first) continue;
            // If an earlier trial has violated the same promise with several faults, use this trial
            // instead. It has at most two faults, so there is little to shrink.
            const bool is_simpler = !found_ || found_->promise == promise.name;
            if (!is_simpler || (found_ && found_->broken.plan.faults.size() <= 1)) continue;
            const explore::Finding& first = *promise.first;
            found_ = Found{
                explore::make_case(
                    strategy->scenario(), first.plan, first.seed,
                    runner_.run(strategy->scenario(), first.plan, first.seed, Level::everything)),
                std::string(promise.name),
                fmt::format("{} of {} break it", reports::grouped(promise.violated), tried)};
        }
    }

    /// Returns an error if the story expects a promise to hold, but no trial has tested it.
    std::optional<std::string> never_tested() const {
        for (const std::string& promise : story_.expect.holds)
            if (std::ranges::count(tested_, promise) == 0) {
                const auto why_not = why_not_.find(promise);
                const bool is_known = why_not != why_not_.end() && !why_not->second.empty();
                return is_known ? fmt::format("{} was never tested: {}", promise, why_not->second)
                                : scenarios::never_tested(story_, promise);
            }
        return {};
    }

    bool has_faults() const { return has_faults_; }
    const std::optional<Found>& found() const { return found_; }
    /// Why a pass would prove too little: no fault has fired, or a trial has no verdict.
    const std::optional<std::string>& trouble() const { return trouble_; }

    std::string tell(explore::Simplify simplify) {
        const std::string& promise = found_->promise;
        auto explained = explore::explain_briefly(runner_, found_->broken, promise, explore::brief,
                                                  explore::Hints::given, nullptr, simplify);
        if (!explained) return promise + " broke, but the failure could not be reproduced";
        const scenarios::PromiseVerdict& broken = explained->broken();
        std::string text = fmt::format("{}: {} {} (step {}, {}); {}; {}\n", promise,
                                       explained->result.recording->text(broken.verdict.subject),
                                       broken.verdict.evidence, broken.verdict.step,
                                       reports::moment(broken.verdict.at), found_->extent,
                                       reports::shrunk_from(*explained, plain).empty()
                                           ? "already minimal"
                                           : "shrunk " + reports::shrunk_from(*explained, plain));
        text += reports::sentence_lines(
            reports::sentences(reports::trial_of(*explained), broken, explained->explanation),
            "  why     ", 20, plain);
        for (const explore::Variation& each : explained->explanation.suggestions())
            text +=
                fmt::format("  {:7} {}\n", reports::fix_label(each), reports::fix_summary(each));
        for (const explore::Rejection& each : explained->explanation.rejected)
            text += fmt::format("  no fix  {}\n", reports::rejection_text(each));
        return text + keep(*explained);
    }

private:
    Scenario calm_story() const {
        Scenario calm = story_;
        calm.faults.random.clear();
        return calm;
    }
    Plan calm_plan() const { return {.messages = draw_messages(story_, 1), .faults = {}}; }
    TrialResult run_calmly() {
        return runner_.run(calm_story(), calm_plan(), 1, Level::everything);
    }

    /// Writes the case file and its HTML report. Returns the replay command and the report's path.
    std::string keep(explore::ExplainedCase& explained) {
        const std::string file = own::path_of(name_ + ".json");
        const std::string page = own::path_of(name_ + ".html");
        cli::write_file(std::filesystem::absolute(file),
                        scenarios::write_case(explained.shrunk.best));
        explained.file = file;
        const std::string replay =
            fmt::format("REDELIVER_CASE={} {}", reports::shell_word(file), replay_);
        const reports::Trace trace = reports::traced_case(
            runner_, explained.shrunk.best,
            reports::WhyBroken{explained.shrunk.breakage.promise, explained.explanation}, replay,
            explore::Hints::given);
        cli::write_file(std::filesystem::absolute(page), html(trace));
        return fmt::format("  replay  {}\n  page    {}", replay, page);
    }

    Scenario story_;
    std::string name_;
    std::string replay_;
    TrialRunner runner_;
    std::uint64_t fingerprint_ = 0;
    std::vector<std::string> tested_;
    std::map<std::string, std::string, std::less<>> why_not_;  // Why a promise is untested.
    std::optional<Found> found_;
    std::optional<std::string> trouble_;
    bool has_faults_ = true;
};

/// Finds a kind of fault by its name. The error names `said_to`, the function that got it.
scenarios::FaultVariant variant_named(const std::string& name, const Scenario& story,
                                      std::string_view said_to) {
    std::vector<std::string_view> names;
    for (const scenarios::FaultVariant each : explore::variants_of(system_of(story))) {
        names.push_back(scenarios::info_of(each).name);
        if (names.back() == name) return each;
    }
    throw std::invalid_argument(fmt::format("{}(\"{}\"): there is no such fault{}", said_to, name,
                                            scenarios::json::advice(name, names)));
}

/// Runs a case once, and shows what happened.
CheckResult replay(const std::string& file) {
    const Case recorded = scenarios::read_case(cli::read_file(file), file);
    TrialRunner runner;
    const TrialResult result =
        runner.run(recorded.scenario, recorded.plan, recorded.seed, Level::everything);
    std::string text =
        file + "\n" +
        timeline(*result.recording, result.verdicts, reports::Detail::biography, plain);
    bool holds = true;
    for (const scenarios::PromiseVerdict& each : result.verdicts) {
        if (each.verdict.holds != Holds::violated) continue;
        holds = false;
        text += fmt::format("{}: {} {}\n", each.name, result.recording->text(each.verdict.subject),
                            each.verdict.evidence);
    }
    return {.holds = holds, .text = std::move(text)};
}

}  // namespace

namespace own {}  // namespace own

Check& Check::seeds(std::uint64_t count) {
    seeds_ = count;
    return *this;
}

Check& Check::every_single_fault() {
    tries_singles_ = true;
    return *this;
}

Check& Check::every_pair_of(std::vector<std::string> faults) {
    pairs_ = std::move(faults);
    return *this;
}

Check& Check::without(std::string fault) {
    left_out_.push_back(std::move(fault));
    return *this;
}

Check& Check::set(std::string setting) {
    settings_.push_back(std::move(setting));
    return *this;
}

Check& Check::named(std::string name, std::string replay) {
    name_ = std::move(name);
    replay_ = std::move(replay);
    return *this;
}

Check& Check::heeding(std::function<bool()> has_failed) {
    has_failed_ = std::move(has_failed);
    return *this;
}

CheckResult Check::run() const try {
    if (const char* const file = std::getenv("REDELIVER_CASE")) {
        const own::Watchdog watchdog;
        return replay(file);
    }
    Scenario story = kind_.story().value();
    scenarios::apply_settings(story, settings_);
    // A wrong name of a fault must throw in the caller, and not in the child process.
    for (const std::string& fault : left_out_) variant_named(fault, story, "without");
    for (const std::string& fault : pairs_) variant_named(fault, story, "every_pair_of");
    if (!own::can_use_subprocess()) return run_here(story);

    constexpr char holds = '+';
    constexpr char breaks = '-';
    const auto work = [&] {
        const CheckResult result = run_here(story);
        return (result.holds ? holds : breaks) + result.text;
    };
    const own::SubprocessResult apart = own::run_in_subprocess(work, has_failed_);
    const std::string name = name_.empty() ? std::string(kind_.name()) : name_;
    const std::string& replay = replay_.empty() ? name : replay_;
    if (apart.death)
        return fails(tell_of_death(*apart.death, own::nth_trial(work, apart.trials), name, replay));
    if (apart.failed_trial > 0)
        return fails(own::tell_of_failure(own::nth_trial(work, apart.failed_trial), name, replay));
    return {.holds = apart.text.front() == holds, .text = apart.text.substr(1)};
} catch (const scenarios::BadInput& error) {
    return fails(error.what());
} catch (const sim::PlanError& error) {
    return fails(error.what());
}

CheckResult Check::run_here(const Scenario& story) const try {
    const own::Watchdog watchdog;
    const std::string name(kind_.name());
    // Every system has the promise `nobody_throws`, so one promise means none of its own.
    if (kind_.promises().size() < 2)
        return fails(name + " declares no promise, so there is nothing to test");
    if (draw_messages(story, 1).empty())
        return fails(name + " gets no messages, so there is nothing to test: call publish()");
    Trying trying(story, name_.empty() ? name : name_, replay_.empty() ? name : replay_);
    if (const auto trouble = trying.calm()) return fails(name + ": " + *trouble);
    if (!trying.found() && seeds_ > 0) trying.seeds(seeds_);
    std::vector<scenarios::FaultVariant> variants = explore::variants_of(story);
    std::vector<scenarios::FaultVariant> in_pairs;
    in_pairs.reserve(pairs_.size());
    for (const std::string& fault : pairs_) {
        in_pairs.push_back(variant_named(fault, story, "every_pair_of"));
        if (std::ranges::count(variants, in_pairs.back()) == 0)
            return fails(
                fmt::format("{}: {} needs a second duration among the settings", name, fault));
    }
    for (const std::string& fault : left_out_)
        std::erase(variants, variant_named(fault, story, "without"));
    if (tries_singles_) trying.faults(variants, 1);
    if (!in_pairs.empty()) trying.faults(in_pairs, 2);
    if (const auto trouble = trying.changed_meanwhile(); trouble && !trying.found())
        return fails(name + ": " + *trouble);
    if (trying.found())
        return fails(trying.tell(left_out_.empty() && pairs_.empty()
                                     ? explore::Simplify::kinds_of_faults
                                     : explore::Simplify::plan_only));
    if (trying.trouble()) return fails(name + ": " + *trying.trouble());
    if (const auto trouble = trying.never_tested()) return fails(name + ": " + *trouble);
    if (!trying.has_faults() && !tries_singles_ && in_pairs.empty())
        return fails(name + ": no seed has a fault, so there is nothing to test");
    return {};
} catch (const scenarios::BadInput& error) {
    return fails(error.what());
} catch (const sim::PlanError& error) {
    return fails(error.what());
}

}  // namespace redeliver
