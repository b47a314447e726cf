#include "cli/search/explore_arguments.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <limits>
#include <thread>

#include "cli/io/errors.h"
#include "cli/results/shard.h"
#include "cli/syntax/help.h"
#include "cli/syntax/numbers.h"
#include "reports/text/paragraph.h"
#include "scenarios/json/limits.h"
#include "scenarios/json/nearest.h"
#include "scenarios/json/printable.h"
#include "scenarios/json/units.h"

namespace redeliver::cli {

namespace {

using scenarios::FaultVariant;
using Way = ExploreOptions::Strategy;

constexpr std::uint64_t any = std::numeric_limits<std::uint64_t>::max();
constexpr Bounds depth_bounds{.least = 1, .most = 16};

Way way_named(const std::string& name) {
    std::vector<std::string_view> names;
    for (const Way way :
         {Way::random, Way::swarm, Way::enumerate, Way::priority, Way::mutate, Way::exhaustive}) {
        if (text(way) == name) return way;
        names.push_back(text(way));
    }
    throw UsageError(
        fmt::format("--strategy: found '{}'{}", name, scenarios::json::advice(name, names)));
}

/// Names every kind of fault where the text has `{kinds}`.
std::string text_with_kinds(std::string_view help) {
    constexpr std::string_view place = "{kinds}";
    using scenarios::Victim;
    std::string kinds = "Kinds of fault, by their target:\n";
    for (const auto& [victim, target] :
         {std::pair(Victim::performer, "the actor"),
          std::pair(Victim::connections, "its connections"),
          std::pair(Victim::server, "its server"), std::pair(Victim::operated, "its server's data"),
          std::pair(Victim::handler_step, "a pipeline's step")}) {
        std::vector<std::string_view> names;
        for (const scenarios::VariantInfo& info : scenarios::fault_variants())
            if (info.victim == victim) names.push_back(info.name);
        constexpr std::size_t column = 21;
        const std::string term = fmt::format("  {}", target);
        kinds +=
            reports::paragraph(term, term, column, fmt::format("{}", fmt::join(names, ", ")), {});
    }
    std::string text(help);
    return text.replace(text.find(place), place.size(), kinds);
}

scenarios::Duration parse_slack(const std::string& text) {
    const auto slack = scenarios::json::parse_duration(text);
    if (!slack || *slack <= scenarios::Duration::zero() || *slack > scenarios::json::max_slack)
        throw UsageError(
            fmt::format("--slack: found '{}', allowed is a time from 1us to {}, such as 5ms",
                        scenarios::printable(text, 40),
                        scenarios::json::duration_text(scenarios::json::max_slack)));
    return *slack;
}

}  // namespace

FaultVariant parse_variant(std::string_view option, std::string_view name) {
    std::vector<std::string_view> names;
    for (const scenarios::VariantInfo& info : scenarios::fault_variants()) {
        if (info.name == name) return info.variant;
        names.push_back(info.name);
    }
    throw UsageError(
        fmt::format("{}: found '{}'{}", option, name, scenarios::json::advice(name, names)));
}

ExploreArguments::ExploreArguments(Syntax command) {
    command.stories("STORY", stories_, "story names, story files or folders");
    command.option("--strategy", "NAME", strategy_,
                   "enumerate (the default), random, swarm, priority, mutate or exhaustive");
    command.option("--faults", "N", faults_,
                   "faults in a trial; enumerate: 1 (default) or 2; priority: 0 (default) or 1; "
                   "exhaustive: 0 or 1 (default)");
    command.option("--depth", "D", depth_,
                   "for priority: the bug depth; priorities change D - 1 times (default 3)");
    command.option(
        "--slack", "TIME", slack_,
        "reorder events that are due within this time (default 5ms; 1us for exhaustive)");
    command.option("--only", "KIND", only_, "try only this kind of fault; see below (repeatable)");
    command.option("--without", "KIND", without_, "leave out this kind of fault (repeatable)");
    command.option("--trials", "N", trials_,
                   "trial limit for each story (default 10000 for open-ended strategies)");
    const Option seconds = command.option("--seconds", "N", seconds_,
                                          "start no new trial of a story after this many seconds");
    command.option("--seed", "SEED", seed_,
                   "the first seed; enumerate uses only this one (default 1)");
    command.option("--minimum-hits", "N", minimum_hits_,
                   "for random and swarm: exit with 2 unless each kind of fault has N effective "
                   "hits at each place");
    command.option("--jobs", "N", jobs_, "threads (default: one per core)");
    command.option("--set", "PATH=VALUE", settings_,
                   "override a setting: worker.idle_threshold=5s, workload.runs=3 (repeatable)");
    command.flag("--by-step", by_step_,
                 "crash at each step of the first message, and print whether messages end once, "
                 "lost or twice");
    command.flag("--verbose", verbose_,
                 "also print the tables of faults and promises, and more fixes");
    command.flag("--no-hints", no_hints_, "hide the suggested fixes, for exercises");
    const Option json = command.flag("--json", json_, "print one JSON document");
    const Option out =
        command.option("--out", "DIR", out_,
                       "folder for the HTML page, report.json, junit.xml and the failing cases");
    command.option("--shard", "I/N", shard_, help::shard)
        .needs(out)
        .excludes(json)
        .excludes(seconds);
    command.teach(text_with_kinds(help::after_explore));
}

void ExploreArguments::refuse_what_does_not_apply(Way strategy) const {
    const bool is_of_seeds = strategy == Way::random || strategy == Way::swarm;
    const bool makes_schedules = !is_of_seeds && strategy != Way::enumerate;
    if (minimum_hits_ && !is_of_seeds)
        throw UsageError("--minimum-hits: this option needs --strategy random or swarm");
    if (faults_ && strategy == Way::mutate)
        throw UsageError("--faults: mutate varies the number of faults itself; remove this option");
    if (faults_ && is_of_seeds)
        throw UsageError(fmt::format(
            "--faults: {} uses the story's faults; change the story, or remove this option",
            text(strategy)));
    if ((!only_.empty() || !without_.empty()) && is_of_seeds)
        throw UsageError(
            fmt::format("{}: {} uses the story's faults; change the story, or remove this option",
                        only_.empty() ? "--without" : "--only", text(strategy)));
    if (shard_ && (strategy == Way::mutate || strategy == Way::exhaustive))
        throw UsageError(
            fmt::format("--shard: {} chooses each trial from the results of earlier ones; "
                        "allowed are enumerate, random, swarm and priority",
                        text(strategy)));
    if (depth_ && strategy != Way::priority)
        throw UsageError("--depth: this option needs --strategy priority");
    if (slack_ && !makes_schedules)
        throw UsageError(
            fmt::format("--slack: {} does not reorder events; use priority, mutate or exhaustive",
                        text(strategy)));
}

std::uint32_t ExploreArguments::faults(Way strategy) const {
    const Bounds bounds =
        strategy == Way::enumerate ? Bounds{.least = 1, .most = 2} : Bounds{.least = 0, .most = 1};
    return static_cast<std::uint32_t>(parse_number("--faults", *faults_, bounds));
}

ExploreOptions ExploreArguments::options(const std::vector<std::string>& words) const {
    if (out_ && out_->empty()) throw UsageError("--out: found '', allowed is a folder");
    if (by_step_ && (strategy_ || faults_ || !only_.empty() || !without_.empty() || trials_ ||
                     seconds_ || json_ || out_))
        throw UsageError("--by-step: this option can be combined only with --seed and --set");
    if (by_step_ && stories_.size() > 1)
        throw UsageError(
            fmt::format("--by-step: found {} stories, allowed is one", stories_.size()));
    ExploreOptions options;
    options.is_by_step = by_step_;
    options.is_verbose = verbose_;
    options.stories = stories_;
    options.settings = settings_;
    options.folder = out_;
    if (strategy_) options.strategy = way_named(*strategy_);
    refuse_what_does_not_apply(options.strategy);
    if (faults_) options.faults = faults(options.strategy);
    if (depth_)
        options.depth = static_cast<std::uint32_t>(parse_number("--depth", *depth_, depth_bounds));
    if (slack_) options.slack = parse_slack(*slack_);
    for (const std::string& name : only_) options.variants.push_back(parse_variant("--only", name));
    std::ranges::sort(options.variants);
    const auto repeated = std::ranges::unique(options.variants);
    options.variants.erase(repeated.begin(), repeated.end());
    for (const std::string& name : without_)
        options.left_out.push_back(parse_variant("--without", name));
    if (trials_) options.trials = parse_number("--trials", *trials_, trial_bounds);
    if (seconds_) options.seconds = parse_number("--seconds", *seconds_, second_bounds);
    if (minimum_hits_)
        options.minimum_hits = parse_number("--minimum-hits", *minimum_hits_, trial_bounds);
    if (seed_) options.seed = parse_number("--seed", *seed_, any_seed);
    const std::uint64_t cores = std::clamp<std::uint64_t>(std::thread::hardware_concurrency(),
                                                          job_bounds.least, job_bounds.most);
    options.jobs =
        static_cast<std::uint32_t>(jobs_ ? parse_number("--jobs", *jobs_, job_bounds) : cores);
    if (shard_) options.shard = parse_shard(*shard_, words);
    if (no_hints_) options.hints = explore::Hints::hidden;
    options.format = json_ ? Format::json : Format::text;
    return options;
}

}  // namespace redeliver::cli
