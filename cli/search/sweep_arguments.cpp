#include "cli/search/sweep_arguments.h"

#include <fmt/format.h>

#include <algorithm>
#include <thread>

#include "cli/io/errors.h"
#include "cli/search/explore_arguments.h"
#include "cli/syntax/help.h"
#include "cli/syntax/numbers.h"
#include "scenarios/json/limits.h"

namespace redeliver::cli {

SweepArguments::SweepArguments(Syntax command) {
    command.story("STORY", story_, "a story name or a story file");
    command
        .option("--vary", "PATH=VALUES", axes_,
                "a setting and its values: worker.batch=1,5,20, or a range such as "
                "worker.idle_threshold=30s..10m (repeatable)")
        .required();
    command.option("--want", "CONDITIONS", wishes_,
                   "recommend values that meet these conditions: 'answered_twice=0, wait_p99<2m' "
                   "(repeatable)");
    command.option("--without", "KIND", left_out_,
                   "a kind of fault that they need not survive; see explore --help (repeatable)");
    command.option("--per-message", "TOTAL", per_message_,
                   "add a column with this total of the system for each message (repeatable)");
    command.flag("--partitions", partitions_, "also plot the lag of each Kafka partition");
    command.option("--seeds", "N", seeds_,
                   "seeds for each combination (default: what fits into about a minute in total)");
    command.option("--from", "SEED", from_, "the first seed (default 1)");
    command.option("--jobs", "N", jobs_, "threads (default: one per core)");
    command.option("--set", "PATH=VALUE", settings_,
                   "override a setting in every trial: workload.runs=300 (repeatable)");
    const Option csv = command.flag("--csv", csv_, "print CSV");
    command.flag("--json", json_, "print one JSON document").excludes(csv);
    command.option("--out", "DIR", out_, "folder for the results, as SVG, CSV and JSON");
    command.teach(help::after_sweep);
}

SweepOptions SweepArguments::options() const {
    if (out_ && out_->empty()) throw UsageError("--out: found '', allowed is a folder");
    SweepOptions options;
    options.story = story_;
    for (const std::string& axis : axes_) options.axes.push_back(explore::parse_axis(axis));
    for (const std::string& written : wishes_)
        for (explore::Wish& wish : explore::parse_wishes(written))
            options.wishes.push_back(std::move(wish));
    for (const std::string& total : per_message_)
        if (std::ranges::count(options.per_message, total) == 0)
            options.per_message.push_back(total);
    options.shows_partitions = partitions_;
    for (const std::string& name : left_out_)
        options.left_out.push_back(parse_variant("--without", name));
    if (seeds_)
        options.seeds =
            parse_number("--seeds", *seeds_, {.least = 1, .most = scenarios::json::max_seeds});
    if (from_) options.first_seed = parse_number("--from", *from_, any_seed);
    const std::uint64_t cores = std::clamp<std::uint64_t>(std::thread::hardware_concurrency(),
                                                          job_bounds.least, job_bounds.most);
    options.jobs =
        static_cast<std::uint32_t>(jobs_ ? parse_number("--jobs", *jobs_, job_bounds) : cores);
    options.settings = settings_;
    if (csv_) options.form = SweepOptions::Form::csv;
    if (json_) options.form = SweepOptions::Form::json;
    options.folder = out_;
    return options;
}

}  // namespace redeliver::cli
