#include "cli/workers/test_arguments.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <stdexcept>
#include <utility>

#include "cli/io/errors.h"
#include "cli/io/files.h"
#include "cli/io/output_secrets.h"
#include "cli/syntax/help.h"
#include "cli/workers/compose_draft.h"
#include "tester/evidence/fault.h"
#include "tester/setup/application.h"
#include "tester/setup/case.h"
#include "tester/setup/compose/files.h"
#include "tester/setup/given_secrets.h"
#include "tester/setup/worker_file.h"

namespace redeliver::cli {
namespace {

/// The headings of the help. Each key is the first flag of its group in tester::option_table().
const std::map<std::string_view, const char*> option_groups = {
    {"--workers", "Workers and messages"}, {"--broker", "The broker"},
    {"--postgres", "Other servers"},       {"--isolate", "The workers' network"},
    {"--procfile", "Applications"},        {"--effects", "Effects"},
    {"--restart", "Restarts and time"},    {"--only", "Faults"},
    {"--jobs", "The run and its results"}};

bool is_json_file(const std::string& path) {
    return path.ends_with(".json") || path.ends_with(".JSON");
}

}  // namespace

TestArguments::TestArguments(Syntax command) {
    using Type = tester::OptionField::Type;
    command.option("file", "FILE", files_,
                   "a file with these options, as 'redeliver init worker' writes it");
    std::map<std::string_view, Option> added;
    const char* group = option_groups.at("--workers");
    for (const tester::OptionInfo& row : tester::option_table()) {
        if (row.flag.empty()) continue;
        if (option_groups.contains(row.flag)) group = option_groups.at(row.flag);
        Slot& slot = slots_[row.flag];
        const bool repeats = row.field.type == Type::texts || row.field.type == Type::one_or_more ||
                             row.field.type == Type::faults;
        const std::string flag(row.flag);
        const std::string value(row.placeholder);
        const std::string help = fmt::format("{}{}", row.help, repeats ? " (repeatable)" : "");
        const Option option =
            row.field.type == Type::flag ? command.flag(flag.c_str(), slot.is_given, help.c_str())
            : repeats ? command.option(flag.c_str(), value.c_str(), slot.texts, help.c_str())
                      : command.option(flag.c_str(), value.c_str(), slot.text, help.c_str());
        option.in_group(group);
        for (const std::string_view other : row.excludes) option.excludes(added.at(other));
        if (!row.needs.empty()) option.needs(added.at(row.needs));
        added.emplace(row.flag, option);
    }
    for (const tester::OptionInfo& row : tester::option_table())
        if (row.scope == tester::OptionInfo::Scope::campaign)
            added.at("--case").excludes(added.at(row.flag));
    command
        .option("--compose", "FILE", compose_files_,
                "only for 'redeliver init worker': draft the services and servers from this "
                "compose file (repeatable)")
        .in_group(option_groups.at("--procfile"));
    command.teach(help::after_test);
}

void TestArguments::take_command(std::vector<std::string>& words) {
    const auto dashes = std::ranges::find(words, "--");
    if (dashes != words.end()) worker_.assign(dashes + 1, words.end());
    words.erase(dashes, words.end());
    // The number after --first is optional, even if a file name follows. Insert the default.
    const auto first = std::ranges::find(words, "--first");
    if (first == words.end()) return;
    const auto next = first + 1;
    if (next == words.end() || next->starts_with("--") || is_json_file(*next))
        words.insert(next, "1");
}

TestOptions TestArguments::options() const try {
    if (slots_.at("--schema").is_given) return {.prints_schema = true};
    TestOptions options;
    if (!files_.empty()) {
        // Reports print fault names with spaces, so users may type `--only killed before`. The
        // second word is then parsed as a file. Suggest the spelling with hyphens.
        for (const char* const flag : {"--only", "--with", "--without"})
            for (const std::string& start : slots_.at(flag).texts)
                if (const std::string name = fmt::format("{} {}", start, fmt::join(files_, " "));
                    std::ranges::count(tester::fault_names(), name) > 0)
                    throw UsageError(fmt::format("{}: found '{}' in several words; write {}", flag,
                                                 name, tester::replaced(name, " ", "-")));
        if (const auto advice = tester::compose::advice_if_compose(files_.front()))
            throw UsageError("test: " + *advice);
        // The user has probably forgotten the `--` before the worker's command.
        if (files_.size() > 1 || !is_json_file(files_.front()))
            throw UsageError(
                fmt::format("test: found '{}', expected a file that ends in .json, or a command "
                            "after --, such as: redeliver test -- python3 worker.py",
                            files_.front()));
        options = tester::read_worker_file(read_file(files_.front()), files_.front());
        options.worker_file = files_.front();
        if (!typed().contains("--ignore")) options.ignore_file = files_.front();
    }
    if (const auto& file = slots_.at("--case").text) {
        options.replayed = tester::read_case(read_file(*file), *file);
        tester::Setup of_file = std::exchange(options.setup, options.replayed->setup);
        read_procfile(of_file, read_file);
        take_commands_from(std::move(of_file), options.setup);
    }
    add_typed(options);
    advise_on_compose(compose_files_, options);
    prepare_for_run(options, read_file, typed().contains("--patience"));
    output_secrets() = tester::given_secrets(options);
    return options;
} catch (const std::invalid_argument& error) {
    throw UsageError(error.what());
}

InitWorkerOptions TestArguments::init_options() const try {
    if (files_.size() > 1)
        throw UsageError(fmt::format("init worker: found '{}', expected one file", files_[1]));
    InitWorkerOptions options;
    if (!files_.empty()) options.file = files_.front();
    add_typed(options.test);
    if (options.test.case_file || options.test.is_json || options.test.prints_schema)
        throw UsageError("init worker: --schema, --case and --json work only with redeliver test");
    if (options.test.shard)
        throw UsageError(
            "init worker: all shards share the file, so pass --shard to redeliver test");
    tester::Setup& setup = options.test.setup;
    if (worker_.empty() && !setup.procfile && setup.services.empty() && compose_files_.empty() &&
        std::filesystem::exists("Procfile"))
        setup.procfile = "Procfile";
    if (!draft_from_compose(compose_files_, options)) check_for_file(options.test, read_file);
    return options;
} catch (const std::invalid_argument& error) {
    throw UsageError(error.what());
}

tester::TypedOptions TestArguments::typed() const {
    tester::TypedOptions all;
    for (const auto& [flag, slot] : slots_) {
        if (slot.is_given || slot.text) all[flag] = {slot.text.value_or("")};
        if (!slot.texts.empty()) all[flag] = slot.texts;
    }
    return all;
}

void TestArguments::add_typed(TestOptions& options) const {
    if (!worker_.empty()) options.command = worker_;
    apply_typed(typed(), options);
}

}  // namespace redeliver::cli
