#include "cli/workers/init.h"

#include <fmt/format.h>

#include <filesystem>

#include "cli/io/errors.h"
#include "cli/io/files.h"
#include "reports/text/words.h"
#include "scenarios/catalog/starter.h"
#include "scenarios/format/script_files.h"
#include "scenarios/json/limits.h"
#include "scenarios/json/printable.h"
#include "scenarios/script/kind.h"
#include "sim/ascii.h"
#include "tester/setup/compose/assignments.h"
#include "tester/setup/worker_file.h"

namespace redeliver::cli {

namespace {

void refuse_file(const std::string& file, std::string_view ending = ".json") {
    if (!file.ends_with(ending))
        throw UsageError(fmt::format("found '{}', wanted is a file that ends in {}", file, ending));
    if (std::filesystem::exists(file))
        throw UsageError(fmt::format("{} is there already; name another file", file));
}

/// Prints the name of the written file, and the command that runs it.
void tell_written(const std::string& file, const std::string& command, Streams& streams) {
    const std::string name = reports::shell_word(file);
    streams.out.print(fmt::format("written     {0}\n            {1} {0}\n", name, command));
}

/// Makes the worker file's text from the typed options alone.
InitWorkerOptions with_saved_variables(InitWorkerOptions options) {
    tester::compose::SavedValues values({}, options.test.variables);
    save_assignments(options.test, values);
    options.variables = values.file_for(worker_file_text(options.test));
    if (!options.variables.empty()) {
        options.variables_file = variables_file_for(options.file, options.variables);
        options.test.setup.env_file = options.variables_file;
    }
    options.draft = worker_file_text(options.test);
    return options;
}

ExitCode init_script(const std::string& file, Streams& streams) {
    refuse_file(file, ".js");
    const std::filesystem::path path = std::filesystem::absolute(file);
    write_file(path, script::kind().starter());
    if (const auto types = path.parent_path() / "redeliver.d.ts"; !exists(symlink_status(types))) {
        write_file(types, script::type_declarations());
        streams.out.print("written     redeliver.d.ts, beside the script, for your editor\n");
    }
    tell_written(file, "redeliver explore", streams);
    return ExitCode::as_expected;
}

}  // namespace

ExitCode init(const InitOptions& options, Streams& streams) {
    if (options.system == script::kind().name()) return init_script(options.file, streams);
    refuse_file(options.file);
    const std::filesystem::path file(options.file);
    const scenarios::SystemKind& system = options.system.empty()
                                              ? *scenarios::listed_systems().front()
                                              : *scenarios::find_system(options.system);
    write_file(std::filesystem::absolute(file),
               starter_story(scenarios::json::story_name_of(options.file), system));
    tell_written(options.file, fmt::format("{} run", system.program()), streams);
    return ExitCode::as_expected;
}

std::string variables_file_for(const std::string& worker_file, const std::string& variables) {
    // The usual patterns of .gitignore and .dockerignore, `.env*` and `*.env`, both fit this name.
    const std::string stem = ".env.redeliver/" + std::filesystem::path(worker_file).stem().string();
    std::string file = stem + ".env";
    // An existing file may have the only copy of another worker file's values.
    for (int number = 2; tester::compose::is_file(file) && read_file(file) != variables; ++number)
        file = fmt::format("{}-{}.env", stem, number);
    return file;
}

ExitCode init_worker(const InitWorkerOptions& typed, Streams& streams) {
    refuse_file(typed.file);
    const InitWorkerOptions options = typed.draft ? typed : with_saved_variables(typed);
    std::vector<std::string> notes = options.notes;
    if (!options.variables.empty()) {
        const std::filesystem::path file = std::filesystem::absolute(options.variables_file);
        write_file(file.parent_path() / ".gitignore", "*\n");
        write_file(file, options.variables, Readers::owner);
        notes.push_back(
            fmt::format("saved       the values of all variables in {}, which git ignores",
                        options.variables_file));
        if (const auto& own = typed.test.setup.env_file)
            notes.push_back(fmt::format(
                "copied      {} into that file, because a test reads only one env file", *own));
    }
    write_file(std::filesystem::absolute(options.file), options.draft.value());
    for (const std::string& note : notes) streams.out.print(scenarios::printable(note) + "\n");
    tell_written(options.file, "redeliver test", streams);
    return ExitCode::as_expected;
}

}  // namespace redeliver::cli
