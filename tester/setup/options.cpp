#include "tester/setup/options.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <stdexcept>

#include <fmt/format.h>

#include "tester/evidence/excuses/questions.h"

#include "tester/durations.h"
#include "tester/evidence/messages/message_template.h"
#include "tester/evidence/messages/statements.h"
#include "tester/setup/application.h"
#include "tester/setup/built_in.h"
#include "tester/setup/fault_choice.h"
#include "tester/setup/given_secrets.h"
#include "tester/setup/hosts.h"
#include "tester/world/servers/database_address.h"

namespace redeliver::tester {
namespace {

void check_publishing(Options& options) {
    Setup& setup = options.setup;
    if (setup.redis && *setup.redis != "real")
        throw std::invalid_argument(
            fmt::format("--redis: found '{}', expected real", *setup.redis));
    if (setup.is_producer && !setup.publish)
        throw std::invalid_argument(
            "--producer needs --publish with a command that gives the program its work, such as "
            "'./insert-orders {keys}'");
    if (!setup.publish) return;
    if (!setup.publish->contains("{keys}"))
        throw std::invalid_argument(
            fmt::format("--publish: found '{}', expected a command with {{keys}}, such as 'node "
                        "publish.js {{keys}}'",
                        *setup.publish));
    // Queue libraries need commands that the built-in Redis does not have.
    if (setup.is_redis() && !setup.is_producer) setup.redis = "real";
    const auto refuse = [](std::string_view what, std::string_view why) {
        throw std::invalid_argument(
            fmt::format("--publish cannot be combined with {}: {}", what, why));
    };
    if (setup.poison) refuse("--poison", "only your command decides what a message holds");
    if (options.has_starts)
        refuse("--at-start", "redeliver cannot tell where a library's start-up ends");
    if (!setup.has_groups() &&
        std::ranges::count(choose_faults(options, topology_of(options)).faults, Fault{"slow"}) > 0)
        refuse("the fault 'slow'", "redeliver cannot tell how long a library waits for a worker");
}

/// The bytes become part of the message, so that a case replays without the file.
void read_message_files(Setup& setup) {
    if (setup.broker == "redis") return;
    const auto read = [&](const char* option, std::string& message) {
        if (!names_a_file(message)) return;
        try {
            message = with_file_content(message, [](const std::string& path) {
                constexpr std::uintmax_t most = std::uintmax_t{256} << 10U;
                std::error_code error;
                const std::uintmax_t size = std::filesystem::file_size(path, error);
                std::ifstream file(path, std::ios::binary);
                if (error || !file || size > most)
                    throw std::invalid_argument(fmt::format(
                        "found '@file={}', expected a readable file of at most 256 KiB", path));
                return std::string(std::istreambuf_iterator<char>(file), {});
            });
        } catch (const std::invalid_argument& error) {
            throw std::invalid_argument(fmt::format("{}: {}", option, error.what()));
        }
        if (!setup.broker) setup.broker = "kafka";
    };
    read("--message", setup.message);
    if (setup.poison) read("--poison", *setup.poison);
    for (std::string& input : setup.inputs) {
        const std::size_t fields = input.find(' ') + 1;
        std::string message = input.substr(fields);
        read("--input", message);
        input.replace(fields, std::string::npos, message);
    }
}

void check_inputs(const Setup& setup) {
    constexpr std::size_t most_inputs = 20;
    if (setup.inputs.empty()) return;
    if (setup.inputs.size() > most_inputs)
        throw std::invalid_argument(
            fmt::format("found {} inputs, expected at most {}", setup.inputs.size(), most_inputs));
    if (setup.publish)
        throw std::invalid_argument(
            "it cannot be combined with --publish, whose command decides where messages go");
    if (setup.topics.empty() && setup.queues.empty() && !setup.stream)
        throw std::invalid_argument(
            "also name the place for --message, with --topic, --queue or --stream");
    bool is_ordered = MessageTemplate(setup.message).is_ordered();
    for (const std::string& input : setup.inputs) is_ordered |= input_template(input).is_ordered();
    if (is_ordered)
        throw std::invalid_argument(
            "{k} cannot be used with it, because no broker keeps an order across inputs");
}

void check_setup(const Setup& setup) {
    const auto check = [](const char* option, const auto& read) {
        try {
            read();
        } catch (const std::invalid_argument& error) {
            throw std::invalid_argument(fmt::format("{}: {}", option, error.what()));
        }
    };
    check("--message", [&] { return MessageTemplate(setup.message); });
    check("--key", [&] { return MessageTemplate(setup.message, setup.key); });
    check("--input", [&] { check_inputs(setup); });
    if (setup.poison) check("--poison", [&] { return MessageTemplate(*setup.poison); });
    if (setup.postgres) {
        if (setup.postgres != "empty")
            check("--postgres", [&] { return DatabaseAddress(*setup.postgres); });
        // They may name another server, and the workers and psql would inherit them. An empty value
        // would not do, because lib/pq panics if they are set at all.
        ::unsetenv("PGSERVICE");
        ::unsetenv("PGHOSTADDR");
    } else if (setup.effects && is_query(*setup.effects)) {
        throw std::invalid_argument(
            "--effects: a query also needs the database, as in --postgres "
            "postgres://user@localhost/database");
    }
}

void check_servers_and_faults(Options& options, const ReadFile& read_file) {
    const Setup& setup = options.setup;
    if (setup.definitions && setup.broker.value_or("rabbitmq") == "rabbitmq")
        options.definitions_text = read_file(*setup.definitions);
    check_network(options, read_file);
    check_application(options);
    check_servers(options);
    if (choose_faults(options, topology_of(options)).faults.empty())
        throw std::invalid_argument(
            "--without: found every kind of fault, expected at least one to be left");
    if (options.folder.empty()) throw std::invalid_argument("--out: found '', expected a folder");
}

void check_sharding(const Options& options) {
    if (options.random > 0)
        throw std::invalid_argument(
            "--shard cannot be combined with --random, whose trials depend on all earlier ones: "
            "run --random as a job of its own");
    // Each shard would write only its own violations, and the next shard might read them.
    if (options.accepted && !std::filesystem::exists(*options.accepted))
        throw std::invalid_argument(fmt::format(
            "--accept: {} is missing, and a shard cannot write it: run once without --shard",
            *options.accepted));
}

void read_accept_files(Options& options, const ReadFile& read_file) {
    if (options.accepted) options.known = {};
    const std::string file = options.accepted.value_or(default_accept_file);
    if (!std::filesystem::exists(file)) return;
    const std::string text = with_secrets_of(options, read_file(file));
    const KnownBreaches known(text, file);
    if (options.accepted) {
        options.known = known;
    } else if (options.setup.is_application()) {
        options.known.read_all(text, file);
    } else {
        add_answers_about_workers(known, options.known);
    }
}

}  // namespace

void check_for_file(Options& options, const ReadFile& read_file) {
    const Setup typed = options.setup;
    read_procfile(options.setup, read_file);
    read_env_file(options, read_file);
    check_servers_and_faults(options, read_file);
    if (typed.is_application()) {
        // A run finds out what these imply, and on another machine the answer may differ.
        options.setup.redis = typed.redis;
        options.setup.messages = typed.messages;
        options.setup.has_smtp = typed.has_smtp;
    }
    Setup with_files = options.setup;
    read_message_files(with_files);
    check_setup(with_files);
}

void prepare_for_run(Options& options, const ReadFile& read_file, bool has_typed_patience) {
    const bool has_services = options.setup.procfile || !options.setup.services.empty();
    if (options.command.empty() ? !has_services : options.command.front().empty())
        throw std::invalid_argument(
            "test: a command after -- is required, such as: redeliver test -- python3 worker.py");
    if (options.shard) check_sharding(options);
    read_procfile(options.setup, read_file);
    read_env_file(options, read_file);
    restore_secrets(options);
    read_accept_files(options, read_file);
    for (const auto& [claim, is_true] : options.known.answers())
        options.setup.claims[claim] = is_true;
    check_servers_and_faults(options, read_file);
    Setup& setup = options.setup;
    read_message_files(setup);
    check_publishing(options);
    check_setup(setup);
    if (setup.publish && setup.is_redis() && !setup.is_producer && !has_typed_patience &&
        setup.patience == Setup().patience)
        setup.patience = timing::library_patience;
}

}  // namespace redeliver::tester
