#include "cli/stories/report.h"

#include <fmt/format.h>

#include "cli/inputs/inputs.h"
#include "cli/io/errors.h"
#include "cli/io/files.h"
#include "cli/io/own_files.h"
#include "cli/io/progress.h"
#include "explore/explain/explain.h"
#include "explore/search/campaign.h"
#include "reports/text/words.h"
#include "reports/trace/trace.h"
#include "reports/trace/traced_case.h"
#include "scenarios/format/codec.h"
#include "scenarios/format/setting_list.h"
#include "scenarios/json/printable.h"
#include "sim/fault_table.h"

namespace redeliver::cli {

namespace {

using explore::TrialResult;
using reports::Trace;
using scenarios::Case;
using scenarios::Scenario;

constexpr const char* case_file = "case.json";
constexpr const char* trace_file = "trace.jsonl";

bool is_trace(const std::string& what) { return what.ends_with(".jsonl"); }

/// One call of `redeliver report`.
class Report {
public:
    Report(const ReportOptions& options, Streams& streams) : options_(options), streams_(streams) {}

    ExitCode run() {
        const Trace trace = is_trace(options_.what) ? read_trace() : make_trace();
        for (const reports::Export* const form : options_.forms)
            write(std::string(form->file), form->render(trace));
        return ExitCode::as_expected;
    }

private:
    Trace read_trace() const {
        if (options_.seed || options_.window || !options_.settings.empty() ||
            options_.hints == explore::Hints::hidden)
            throw UsageError(
                fmt::format("{} is a trace: --seed, --set, --steps, --around and "
                            "--no-hints are of stories and cases",
                            options_.what));
        return reports::read_trace(read_file(options_.what), options_.what);
    }

    Trace make_trace() {
        const WatchedTrial watched(runner_, options_.what, streams_);
        const Case of = read_case();
        const std::string replay = system_of(of.scenario).program() + " replay " +
                                   reports::shell_word((options_.folder / case_file).string());
        const reports::TraceWindow window = options_.window.value_or(reports::TraceWindow{});
        Trace trace = reports::traced_case(runner_, of, why(of), replay, options_.hints, window,
                                           options_.window_size);
        if (is_story_) trace.commands.push_back(replay_by_seed(of));
        write(case_file, write_case(of));
        write(trace_file, write_trace(trace));
        return trace;
    }

    Case read_case() {
        Input input = read_input(options_.what);
        if (auto* const recorded = std::get_if<Case>(&input)) {
            if (options_.seed)
                throw UsageError(fmt::format("--seed: {} is a case, which holds its own seed, {}",
                                             options_.what, recorded->seed));
            scenarios::apply_settings(*recorded, options_.settings);
            return ran(recorded->scenario, recorded->plan, recorded->seed);
        }
        is_story_ = true;
        const Scenario scenario = with_settings(std::get<Scenario>(std::move(input)));
        const std::uint64_t seed = options_.seed.value_or(1);
        return ran(scenario, plan_of(runner_, scenario, seed), seed);
    }

    std::string replay_by_seed(const Case& of) const {
        std::string command =
            fmt::format("{} replay {} --seed {}", system_of(of.scenario).program(),
                        reports::shell_word(options_.what), of.seed);
        for (const std::string& setting : options_.settings)
            command += " --set " + reports::shell_word(setting);
        return command;
    }

    Scenario with_settings(Scenario scenario) const {
        scenarios::apply_settings(scenario, options_.settings);
        return scenario;
    }

    Case ran(const Scenario& scenario, const scenarios::Plan& plan, std::uint64_t seed) {
        return explore::make_case(scenario, plan, seed,
                                  runner_.run(scenario, plan, seed, explore::Level::everything));
    }

    std::optional<reports::WhyBroken> why(const Case& of) {
        if (options_.explaining.length().count() <= 0) return {};
        const TrialResult result =
            runner_.run(of.scenario, of.plan, of.seed, explore::Level::ledger);
        const auto promise = first_broken(of.scenario, result);
        // Of what a story does not speak, it may break.
        if (!promise || explore::expected_of(of.scenario, *promise) == explore::Expected::nothing)
            return {};
        const auto breakage = breakage_of(result, of.plan, *promise);
        if (!breakage) return {};
        return reports::WhyBroken{
            *promise, explore::explain(runner_, of, *breakage,
                                       {.patience = options_.explaining, .hints = options_.hints})};
    }

    void write(const std::string& name, const std::string& text) {
        const std::filesystem::path path = options_.folder / name;
        refuse_foreign_file(path);
        write_output(path, text);
        streams_.out.print(scenarios::printable(path.string()) + "\n");
    }

    const ReportOptions& options_;
    Streams& streams_;
    explore::TrialRunner runner_;
    bool is_story_ = false;  ///< And no case: then its seed shows the trial as well.
};

}  // namespace

ExitCode report(const ReportOptions& options, Streams& streams) {
    try {
        return Report(options, streams).run();
    } catch (const sim::PlanError& error) {
        throw UsageError(fmt::format("{}: fault {} of its plan: {}", options.what,
                                     error.fault() + 1, error.what()));
    }
}

}  // namespace redeliver::cli
