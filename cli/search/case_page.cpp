#include "cli/search/case_page.h"

#include <fmt/format.h>

#include <filesystem>

#include "cli/io/files.h"
#include "cli/io/own_files.h"
#include "reports/exports/exports.h"
#include "reports/text/words.h"
#include "reports/trace/traced_case.h"

namespace redeliver::cli {

void write_page(explore::TrialRunner& runner, explore::ExplainedCase& explained) {
    const std::filesystem::path folder = std::filesystem::path(*explained.file).parent_path();
    reports::Trace trace = reports::traced_case(runner, explained);
    trace.explanation->original = system_of(explained.shrunk.best.scenario).program() + " replay " +
                                  reports::shell_word((folder / "case.json").string());
    write_output(folder / "trace.jsonl", write_trace(trace));
    write_output(folder / "report.html", html(trace));
    explained.page = fmt::format("{}#step={}", (folder / "report.html").string(),
                                 explained.broken().verdict.step);
}

}  // namespace redeliver::cli
