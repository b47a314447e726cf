#include "cli/stories/report_arguments.h"

#include <fmt/format.h>

#include <algorithm>
#include <limits>

#include "cli/io/errors.h"
#include "cli/syntax/help.h"
#include "cli/syntax/numbers.h"
#include "scenarios/json/nearest.h"

namespace redeliver::cli {

namespace {

const reports::Export* form_named(const std::string& name) {
    std::vector<std::string_view> names;
    for (const reports::Export& form : reports::exports()) {
        if (form.name == name) return &form;
        names.push_back(form.name);
    }
    throw UsageError(
        fmt::format("--format: found '{}'{}", name, scenarios::json::advice(name, names)));
}

}  // namespace

ReportArguments::ReportArguments(Syntax command) {
    command.story("STORY|CASE|TRACE", what_,
                  "a story name, a story file, a case file or a trace (.jsonl)");
    command.option("--out", "DIR", folder_, "the output folder").required();
    command
        .option("--format", "FORMAT", forms_,
                "formats to write, separated by commas (default html)")

        .separated_by(',');
    command.option("--seed", "SEED", seed_, "the seed, for a story (default 1)");
    command.option("--set", "PATH=VALUE", settings_, "override a setting, as for run (repeatable)");
    command.option("--steps", "N", steps_,
                   "keep at most this many steps (default 20000, fewer with large tables)");
    command.option("--around", "STEP", around_,
                   "keep the steps around this one (default: the first violation)");
    command.option("--explain-seconds", "N", explain_seconds_,
                   "time to look for a fix (default: a few seconds, counted in simulated events; "
                   "0 for none)");
    command.flag("--no-hints", no_hints_, "hide the suggested fixes, for exercises");
    command.teach(help::after_report);
}

ReportOptions ReportArguments::options() const {
    if (folder_.empty()) throw UsageError("--out: found '', allowed is a folder");
    ReportOptions options{.what = what_, .settings = settings_, .folder = folder_, .forms = {}};
    if (no_hints_) options.hints = explore::Hints::hidden;
    if (seed_) options.seed = parse_number("--seed", *seed_, {});
    if (explain_seconds_) {
        const auto seconds = parse_number("--explain-seconds", *explain_seconds_, {.most = 86'400});
        options.explaining = {.events = explore::Patience::any_events,
                              .time = std::chrono::milliseconds(seconds * 1'000 / 2)};
    }
    if (steps_) options.window_size = reports::WindowSize::exact;
    if (steps_ || around_) options.window.emplace();
    constexpr Bounds steps{.least = 1, .most = std::numeric_limits<sim::StepNumber>::max()};
    if (steps_)
        options.window->most = static_cast<std::uint32_t>(parse_number("--steps", *steps_, steps));
    if (around_)
        options.window->around =
            static_cast<sim::StepNumber>(parse_number("--around", *around_, steps));
    for (const std::string& form : forms_.empty() ? std::vector<std::string>{"html"} : forms_) {
        const reports::Export* const found = form_named(form);
        if (std::ranges::count(options.forms, found) == 0) options.forms.push_back(found);
    }
    return options;
}

}  // namespace redeliver::cli
