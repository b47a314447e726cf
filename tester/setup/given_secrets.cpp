#include "tester/setup/given_secrets.h"

#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <map>

#include <fmt/format.h>
#include <boost/interprocess/file_mapping.hpp>
#include <boost/interprocess/mapped_region.hpp>

namespace redeliver::tester {
namespace {

using ValuesByName = std::map<std::string, std::string>;

/// Every word that redeliver prints by itself is in its own file.
std::string_view program_text() {
    namespace ipc = boost::interprocess;
    static const ipc::mapped_region program(ipc::file_mapping("/proc/self/exe", ipc::read_only),
                                            ipc::read_only);
    return {static_cast<const char*>(program.get_address()), program.get_size()};
}

/// What the programs under test find in their environment, apart from redeliver's own variables.
ValuesByName variables_of(const Options& options) {
    ValuesByName variables;
    add_unset_variables(options.variables, variables);
    for (const char* const* each = environ; *each != nullptr; ++each) {
        const std::string_view variable = *each;
        if (const std::size_t equals = variable.find('='); equals != std::string_view::npos)
            variables.emplace(variable.substr(0, equals), variable.substr(equals + 1));
    }
    return variables;
}

/// A stand-in for a secret, as in CI, need not look like one. So any variable can fill a mark.
ValuesByName values_for_marks(const Options& options) {
    ValuesByName values = given_secrets(options).by_name();
    for (const auto& [name, value] : variables_of(options))
        values.emplace(variable_name(name), value);
    return values;
}

void add_commands(const Options& options, Secrets& secrets) {
    // A word of the worker's command is whole, even with blanks. Its option is the word before it.
    std::string line;
    for (const std::string& word : options.command) {
        line += " " + word;
        if (const std::size_t equals = word.find('='); equals != std::string::npos &&
                                                       word.find_first_of(" -") > equals &&
                                                       secret_names_in(word).empty())
            secrets.add_variable(word.substr(0, equals), word.substr(equals + 1));
    }
    secrets.add_command(line);
    Setup setup = options.setup;
    for (const std::string* const command : commands_of(setup)) secrets.add_command(*command);
}

}  // namespace

Secrets given_secrets(const Options& options) {
    std::error_code error;
    Secrets secrets(
        program_text(),
        fmt::format("{} {} {}", std::filesystem::absolute(options.folder, error).string(),
                    options.accepted.value_or(""), options.worker_file.value_or("")));
    for (const auto& [name, value] : variables_of(options)) secrets.add_variable(name, value);
    add_commands(options, secrets);
    const Setup& setup = options.setup;
    for (const std::optional<std::string>& url : {setup.postgres, setup.mysql, setup.mongodb})
        if (url) secrets.add_command(*url);
    return secrets;
}

Secrets secrets_in_commands(const Options& options) {
    Secrets secrets(program_text());
    add_commands(options, secrets);
    return secrets;
}

std::vector<std::string*> all_commands_of(Options& options) {
    std::vector<std::string*> all = commands_of(options.setup);
    for (std::string& word : options.command) all.push_back(&word);
    return all;
}

std::vector<std::string*> commands_of(Setup& setup) {
    std::vector<std::string*> all = {&setup.message};
    for (std::vector<std::string>* const list :
         {&setup.services, &setup.requests, &setup.checks, &setup.flows, &setup.inputs})
        for (std::string& each : *list) all.push_back(&each);
    for (std::optional<std::string>* const each :
         {&setup.set_up, &setup.prepare, &setup.publish, &setup.effects, &setup.answer,
          &setup.poison, &setup.effects_in})
        if (each->has_value()) all.push_back(&each->value());
    return all;
}

void take_commands_from(Setup file, Setup& setup) {
    const std::vector<std::string*> plain = commands_of(file);
    for (std::string* const command : commands_of(setup)) {
        const auto original = std::ranges::find_if(
            plain, [&](const std::string* each) { return may_be_masked_as(*each, *command); });
        if (original != plain.end()) *command = **original;
    }
}

void restore_secrets(Options& options) {
    if (!options.replayed && missing_secrets(options).empty()) return;
    const ValuesByName values = values_for_marks(options);
    for (std::string* const command : all_commands_of(options))
        *command = with_secrets(*command, values);
    if (!options.replayed) return;
    Case& replayed = *options.replayed;
    const auto restore = [&](std::string& text) { text = with_secrets(text, values); };
    restore(replayed.statement);
    if (replayed.fault) restore(replayed.fault->at.command);
    for (PlannedFault& each : replayed.then) restore(each.at.command);
    for (FlowRequest& request : options.setup.operation.requests) restore(request.name);
    for (const auto& [claim, is_true] : replayed.setup.claims)
        options.setup.claims.emplace(with_secrets(claim, values), is_true);
}

std::set<std::string> missing_secrets(const Options& options) {
    Options copy = {.command = options.command, .setup = options.setup};
    std::set<std::string> names;
    for (const std::string* const command : all_commands_of(copy))
        names.merge(secret_names_in(*command));
    return names;
}

std::string with_secrets_of(const Options& options, std::string accepted) {
    if (secret_names_in(accepted).empty()) return accepted;
    ValuesByName values = values_for_marks(options);
    // Such a value would end its cell or its line. In a cell, a mark matches any text.
    std::erase_if(values, [](const auto& each) {
        return each.second.empty() ||
               each.second.find_first_of(" \t\r\n\"\\#") != std::string::npos;
    });
    return with_secrets(std::move(accepted), values);
}

}  // namespace redeliver::tester
