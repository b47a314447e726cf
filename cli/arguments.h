#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "cli/course/grade.h"
#include "cli/course/lesson.h"
#include "cli/results/merge.h"
#include "cli/search/bench.h"
#include "cli/search/explain.h"
#include "cli/search/explore.h"
#include "cli/search/sweep.h"
#include "cli/serve/serve.h"
#include "cli/stories/list.h"
#include "cli/stories/replay.h"
#include "cli/stories/report.h"
#include "cli/stories/run.h"
#include "cli/syntax/command_info.h"
#include "cli/syntax/syntax.h"
#include "cli/syntax/version.h"
#include "cli/workers/init.h"
#include "cli/workers/review.h"
#include "cli/workers/test.h"

namespace redeliver::cli {

struct VersionOptions {
    Format format = Format::text;
};
struct ShellFilesOptions {
    ProgramInfo program;
    std::string folder;
};
/// A completion script or the completions of a word: print it.
struct TextWanted {
    std::string text;
};
/// Nothing was asked for: print the help, as an error.
struct NothingWanted {
    ProgramInfo program;
};

using Command = std::variant<ListOptions, InitOptions, InitWorkerOptions, RunOptions, ReplayOptions,
                             ExplainOptions, ExploreOptions, MergeOptions, ReportOptions,
                             BenchOptions, ServeOptions, SweepOptions, TestOptions, ReviewOptions,
                             LessonOptions, CourseOptions, GradeOptions, VersionOptions,
                             ShellFilesOptions, HelpWanted, TextWanted, NothingWanted>;

/// What the arguments ask for. Throws UsageError.
Command parse_arguments(int argc, const char* const* argv);
/// The same without the name of the program.
Command parse_arguments(std::vector<std::string> words);

/// Whether a first word is a command or an option, even if a file has that name.
bool is_command_name(std::string_view word);

}  // namespace redeliver::cli
