#include "cli/course/grade_arguments.h"

#include "cli/io/errors.h"
#include "cli/syntax/numbers.h"

namespace redeliver::cli {

GradeArguments::GradeArguments(Syntax grade) {
    grade.option("folders", "DIR", options_.folders, "one folder for each student");
    grade.option("--csv", "FILE", options_.csv,
                 "also write the points for every part to this file");
    grade.option("--exercise", "NAME", options_.exercises,
                 "grade only this exercise (repeatable; default: all that any folder has)");
    grade.option("--seed", "SEED", seed_, "chooses the hidden seeds for stories (default 1)");
    grade.option("--seconds", "N", seconds_, "the time limit for each check (default 60)");
    grade.teach(R"(Grading runs the students' code with your permissions. Use a container or an
account without access to your files.

Examples:
  redeliver lesson lab --exercise class/ada
  redeliver grade class/* --csv points.csv

The exit code is 0 whatever the points are. The manual is docs/guides/exercises.md.)");
}

GradeOptions GradeArguments::options() const {
    GradeOptions options = options_;
    if (options.folders.empty())
        throw UsageError("grade: a folder is required, as in: redeliver grade class/*");
    if (seed_) options.seed = parse_number("--seed", *seed_, {.least = 1, .most = 1'000'000'000});
    if (seconds_)
        options.seconds = parse_number("--seconds", *seconds_, {.least = 1, .most = 3600});
    return options;
}

}  // namespace redeliver::cli
