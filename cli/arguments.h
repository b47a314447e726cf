#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "cli/bench.h"
#include "cli/command_info.h"
#include "cli/explain.h"
#include "cli/explore.h"
#include "cli/grade.h"
#include "cli/init.h"
#include "cli/lesson.h"
#include "cli/list.h"
#include "cli/merge.h"
#include "cli/replay.h"
#include "cli/report.h"
#include "cli/review.h"
#include "cli/run.h"
#include "cli/serve.h"
#include "cli/sweep.h"
#include "cli/syntax.h"
#include "cli/test.h"
#include "cli/version.h"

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
