#include "cli/workers/compose_draft.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>

#include "cli/io/files.h"
#include "scenarios/json/parse.h"
#include "tester/setup/application.h"
#include "tester/setup/compose/assignments.h"
#include "tester/setup/compose/draft.h"
#include "tester/setup/worker_file.h"

namespace redeliver::cli {
namespace {

namespace compose = tester::compose;

bool names_a_program(const TestOptions& options) {
    return !options.command.empty() || options.setup.procfile || !options.setup.services.empty();
}

compose::Values shell_variables() {
    compose::Values values;
    for (const char* const* each = environ; *each != nullptr; ++each) {
        const std::string_view text = *each;
        if (const std::size_t equals = text.find('='); equals != std::string_view::npos)
            values.emplace(text.substr(0, equals), text.substr(equals + 1));
    }
    return values;
}

/// Converts the command-line options to the JSON members of a worker file.
scenarios::json::Value typed_members(TestOptions options) {
    // Without services, worker_file_text() would fill in an example command and message. Add a
    // dummy service to prevent that, and remove it afterwards.
    const bool has_services = !options.setup.services.empty();
    if (!has_services) options.setup.services = {"app: true"};
    scenarios::json::Value file = scenarios::json::parse(worker_file_text(options), "the options");
    if (!has_services)
        std::erase_if(file.children, [](const auto& member) { return member.key == "services"; });
    return file;
}

void add_compose_draft(const std::vector<std::string>& files, const compose::Path& first_dot_env,
                       InitWorkerOptions& options) {
    const compose::Project project = compose::read_project(files, shell_variables(), first_dot_env);
    TestOptions typed = options.test;
    read_env_file(typed, read_file);
    compose::SavedValues values(project.copies, typed.variables);
    save_assignments(typed, values);
    const scenarios::json::Value members = typed_members(typed);
    // The name of the env file depends on its text, which the first draft gives.
    options.variables_file =
        variables_file_for(options.file, draft_of(project, members, values, {}).variables);
    const compose::Draft draft = draft_of(project, members, values, options.variables_file);
    TestOptions drafted = tester::read_worker_file(draft.text, options.file);
    check_for_file(drafted, [&](const std::string& file) {
        return file == options.variables_file && !draft.variables.empty() ? draft.variables
                                                                          : read_file(file);
    });
    options.variables = draft.variables;
    options.draft = draft.text;
    options.notes = {fmt::format("drafted     from {}; read each CHECK comment before you run it",
                                 fmt::join(files, " and "))};
    if (!draft.lacking.empty())
        options.notes.push_back(fmt::format("lacking     {}", fmt::join(draft.lacking, ", ")));
}

/// Whether the file has a bare `services:` line, which no Procfile has. Pipes are skipped, because
/// they can be read only once.
bool is_compose_file(const std::string& file) {
    if (!compose::is_file(file)) return false;
    const std::vector<std::string> lines = compose::fields_of(read_file(file), "\r\n");
    return std::ranges::any_of(lines, [](std::string_view line) {
        if (line.starts_with("\xEF\xBB\xBF")) line.remove_prefix(3);
        return line.substr(0, line.find_last_not_of(' ') + 1) == "services:";
    });
}

void refuse_compose_as_procfile(const TestOptions& options) {
    if (const auto& file = options.setup.procfile; file && is_compose_file(*file))
        throw UsageError("--procfile: found a compose file; " + compose::advice_for(*file));
}

}  // namespace

bool draft_from_compose(const std::vector<std::string>& named, InitWorkerOptions& options) {
    refuse_compose_as_procfile(options.test);
    if (!named.empty()) {
        add_compose_draft(named, {}, options);
        return true;
    }
    const std::vector<std::string> found = compose::chosen_files(shell_variables());
    if (found.empty() || names_a_program(options.test)) return false;
    try {
        add_compose_draft(found, ".env", options);
    } catch (const std::invalid_argument& error) {
        options.notes = {fmt::format("note        nothing was drafted from {}: {}", found.front(),
                                     error.what())};
    }
    return options.draft.has_value();
}

void advise_on_compose(const std::vector<std::string>& named, const TestOptions& options) {
    if (!named.empty()) throw UsageError("--compose: " + compose::advice_for(named.front()));
    refuse_compose_as_procfile(options);
    if (names_a_program(options) || options.case_file) return;
    const std::string start = "test: a worker file or a command after -- is required";
    if (compose::is_file("worker.json"))
        throw UsageError(start + ", such as: redeliver test worker.json");
    if (compose::is_file("Procfile"))
        throw UsageError(start + "; draft a file from your Procfile with: redeliver init worker");
    if (const auto found = compose::default_files(); !found.empty())
        throw UsageError(fmt::format("{}; {}", start, compose::advice_for(found.front())));
}

}  // namespace redeliver::cli
