#include "cli/search/bench.h"

#include <fmt/format.h>

#include <filesystem>

#include "cli/io/files.h"
#include "cli/io/own_files.h"
#include "cli/io/progress.h"
#include "explore/bugs/bug_bench.h"
#include "reports/campaign/bug_bench.h"
#include "scenarios/format/codec.h"

namespace redeliver::cli {

namespace {

using explore::BugBench;
using explore::BugResult;

explore::BugBenchOptions asked_for(const BenchOptions& options) {
    explore::BugBenchOptions asked{.bugs = options.bugs,
                                   .hunters = options.hunters,
                                   .repeats = options.repeats,
                                   .trials = options.trials,
                                   .first_seed = options.seed,
                                   .jobs = options.jobs};
    if (asked.bugs.empty())
        for (const explore::PlantedBug& bug : explore::planted_bugs()) asked.bugs.push_back(&bug);
    if (asked.hunters.empty())
        for (const explore::Hunter& hunter : explore::hunters()) asked.hunters.push_back(&hunter);
    return asked;
}

std::string answer(const BugBench& result, BenchOptions::Format format, const reports::Look& look) {
    switch (format) {
    case BenchOptions::Format::json: return reports::bug_bench_document(result);
    case BenchOptions::Format::markdown: return reports::bug_bench_markdown(result);
    case BenchOptions::Format::text: break;
    }
    return reports::bug_bench_text(result, look);
}

}  // namespace

BugBench hunt_bugs(const BenchOptions& options, Streams& streams) {
    const auto watched = streams.err_is_terminal ? Progress::Watched::yes : Progress::Watched::no;
    Progress progress(watched, 0, streams.err_look, streams.err);
    explore::BugBenchOptions asked = asked_for(options);
    asked.progress = [&](std::size_t done, std::size_t all) {
        progress.begin(fmt::format("{} of {} searches", done, all));
        progress.update(done);
    };
    BugBench result = bench_bugs(asked);
    progress.end(0);
    return result;
}

void keep_bugs(const std::filesystem::path& folder, const BugBench& bench,
               std::string_view command) {
    write_output(folder / "report.json", reports::bug_bench_document(bench));
    write_output(folder / "report.html", reports::bug_bench_page(bench, command));
    for (const BugResult& result : bench.bugs)
        // Whoever found it.
        if (const explore::SmallCase* const smallest = reports::smallest_case(result))
            write_output(folder / result.bug->name / "case.json",
                         scenarios::write_case(smallest->best));
}

ExitCode bench(const BenchOptions& options, Streams& streams) {
    const BugBench result = hunt_bugs(options, streams);
    streams.has_violation = !result.is_as_it_should_be();
    if (options.folder) keep_bugs(*options.folder, result, streams.typed);
    streams.out.print(answer(result, options.format, streams.look));
    if (options.folder && options.format == BenchOptions::Format::text)
        streams.out.print(opening_line(*options.folder));
    return result.is_as_it_should_be() ? ExitCode::as_expected : ExitCode::not_as_expected;
}

}  // namespace redeliver::cli
