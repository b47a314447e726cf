#include "cli/search/bench_arguments.h"

#include <fmt/format.h>

#include <algorithm>
#include <thread>

#include "cli/io/errors.h"
#include "cli/syntax/help.h"
#include "cli/syntax/numbers.h"
#include "scenarios/json/nearest.h"

namespace redeliver::cli {

namespace {

constexpr Bounds repeats_bounds{.least = 1, .most = 1'000};
constexpr Bounds first_seed_bounds{.least = 0, .most = 1'000'000'000'000};

/// The one of this name, of whatever has names.
template <class Named>
const Named* named(const char* option, const std::vector<Named>& all, const std::string& name) {
    std::vector<std::string_view> names;
    for (const Named& each : all) {
        if (each.name == name) return &each;
        names.push_back(each.name);
    }
    throw UsageError(
        fmt::format("{}: found '{}'{}", option, name, scenarios::json::advice(name, names)));
}

template <class Named>
std::vector<const Named*> all_named(const char* option, const std::vector<Named>& all,
                                    const std::vector<std::string>& names) {
    std::vector<const Named*> found;
    for (const std::string& name : names) {
        const Named* const each = named(option, all, name);
        if (std::ranges::count(found, each) == 0) found.push_back(each);
    }
    return found;
}

}  // namespace

BenchArguments::BenchArguments(Syntax command) {
    command.flag("--bugs", bugs_, "measure how quickly planted bugs are found").required();
    command.option("--only", "NAME", only_, "search only for this bug (repeatable)");
    command.option("--strategy", "NAME", strategies_,
                   "use only this strategy; see below (repeatable)");
    command.option("--repeats", "N", repeats_,
                   "how often to repeat each search with new seeds (default 20)");
    command.option("--trials", "N", trials_,
                   "trial limit for open-ended strategies (default 10000)");
    command.option("--seed", "SEED", seed_, "the first seed (default 1)");
    command.option("--jobs", "N", jobs_, "threads (default: one per core)");
    const Option json = command.flag("--json", json_, "print one JSON document");
    command.flag("--markdown", markdown_, "print a Markdown page").excludes(json);
    command.option("--out", "DIR", out_,
                   "folder for the HTML page, report.json and the smallest case of each bug");
    command.teach(help::after_bench);
}

BenchOptions BenchArguments::options() const {
    if (out_ && out_->empty()) throw UsageError("--out: found '', allowed is a folder");
    BenchOptions options;
    options.bugs = all_named("--only", explore::planted_bugs(), only_);
    options.hunters = all_named("--strategy", explore::hunters(), strategies_);
    options.folder = out_;
    if (repeats_)
        options.repeats =
            static_cast<std::uint32_t>(parse_number("--repeats", *repeats_, repeats_bounds));
    if (trials_) options.trials = parse_number("--trials", *trials_, trial_bounds);
    if (seed_) options.seed = parse_number("--seed", *seed_, first_seed_bounds);
    const std::uint64_t cores = std::clamp<std::uint64_t>(std::thread::hardware_concurrency(),
                                                          job_bounds.least, job_bounds.most);
    options.jobs =
        static_cast<std::uint32_t>(jobs_ ? parse_number("--jobs", *jobs_, job_bounds) : cores);
    if (json_) options.format = BenchOptions::Format::json;
    if (markdown_) options.format = BenchOptions::Format::markdown;
    return options;
}

}  // namespace redeliver::cli
