#include "cli/test_arguments.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "bridge/postgres/database_address.h"
#include "cli/errors.h"
#include "cli/files.h"
#include "cli/help.h"
#include "cli/numbers.h"
#include "cli/test_brokers.h"
#include "cli/test_faults.h"
#include "cli/test_file.h"
#include "explore/processes/message.h"
#include "explore/processes/statements.h"
#include "scenarios/json/nearest.h"
#include "scenarios/json/units.h"

namespace redeliver::cli {
namespace {

using processes::Fault;

void add_faults(const char* option, const std::vector<std::string>& names,
                std::vector<Fault>& faults) {
    for (const std::string& name : names) {
        const std::vector<Fault> named = processes::faults_named(name);
        if (named.empty())
            throw UsageError(fmt::format("{}: found '{}'{}", option, name,
                                         scenarios::json::advice(name, processes::fault_names())));
        for (const Fault fault : named)
            if (std::ranges::count(faults, fault) == 0) faults.push_back(fault);
    }
}

bool is_json_file(const std::string& path) {
    return path.ends_with(".json") || path.ends_with(".JSON");
}

std::chrono::seconds parse_horizon(const std::string& text) {
    const bool is_number = text.find_first_not_of("0123456789") == std::string::npos;
    const auto time = scenarios::json::parse_duration(is_number ? text + "s" : text);
    if (!time || *time < std::chrono::seconds{1} ||
        *time > std::chrono::seconds{processes::most_horizon})
        throw UsageError(fmt::format(
            "--horizon: found '{}', expected a time from 1s to 720h, such as 90m or 24h", text));
    return std::chrono::ceil<std::chrono::seconds>(*time);
}

std::uint32_t small_number(const char* option, const std::optional<std::string>& text,
                           std::uint32_t usual, std::uint32_t most) {
    if (!text) return usual;
    return static_cast<std::uint32_t>(parse_number(option, *text, {.least = 1, .most = most}));
}

void check_broker(TestOptions& options) {
    processes::Setup& setup = options.setup;
    if (setup.redis && *setup.redis != "real")
        throw UsageError(fmt::format("--redis: found '{}', expected real", *setup.redis));
    if (setup.is_producer && !setup.publish)
        throw UsageError(
            "--producer needs --publish with a command that gives the program its work, such as "
            "'./insert-orders {keys}'");
    if (!setup.publish) return;
    if (setup.publish->find("{keys}") == std::string::npos)
        throw UsageError(
            fmt::format("--publish: found '{}', expected a command with {{keys}}, such as 'node "
                        "publish.js {{keys}}'",
                        *setup.publish));
    // Queue libraries need commands that the built-in Redis does not have.
    if (setup.is_redis() && !setup.is_producer) setup.redis = "real";
    const auto refuse = [](std::string_view what, std::string_view why) {
        throw UsageError(fmt::format("--publish cannot be combined with {}: {}", what, why));
    };
    if (setup.poison) refuse("--poison", "only your command decides what a message holds");
    if (options.has_starts)
        refuse("--at-start", "redeliver cannot tell where a library's start-up ends");
    if (!setup.has_groups() && std::ranges::count(choose_faults(options).faults, Fault::slow) > 0)
        refuse("the fault 'slow'", "redeliver cannot tell how long a library waits for a worker");
}

/// The bytes become part of the message, so that a case replays without the file.
void read_message_files(processes::Setup& setup) {
    if (setup.broker == "redis") return;
    const auto read = [&](const char* option, std::string& message) {
        if (!processes::names_a_file(message)) return;
        try {
            message = processes::with_file_content(message, [](const std::string& path) {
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
            throw UsageError(fmt::format("{}: {}", option, error.what()));
        }
        if (!setup.broker) setup.broker = "kafka";
    };
    read("--message", setup.message);
    if (setup.poison) read("--poison", *setup.poison);
}

void check_setup(const processes::Setup& setup) {
    const auto check = [](const char* option, const auto& read) {
        try {
            read();
        } catch (const std::invalid_argument& error) {
            throw UsageError(fmt::format("{}: {}", option, error.what()));
        }
    };
    check("--message", [&] { return processes::MessageTemplate(setup.message); });
    if (setup.poison) check("--poison", [&] { return processes::MessageTemplate(*setup.poison); });
    if (setup.postgres) {
        check("--postgres", [&] { return bridge::DatabaseAddress(*setup.postgres); });
        // They may name another server, and the workers and psql would inherit them. An empty value
        // would not do, because lib/pq panics if they are set at all.
        ::unsetenv("PGSERVICE");
        ::unsetenv("PGHOSTADDR");
    } else if (setup.effects && processes::is_query(*setup.effects)) {
        throw UsageError(
            "--effects: a query also needs the database, as in --postgres "
            "postgres://user@localhost/database");
    }
}

}  // namespace

TestArguments::TestArguments(Syntax command) {
    command.option("file", "FILE", files_,
                   "a file with these options, as 'redeliver init worker' writes it");
    command.option("--workers", "N", workers_, "number of worker processes (default 2)");
    command.option("--messages", "N", messages_, "number of messages in a trial (default 3)");
    command.option(
        "--message", "FIELDS", message_,
        "the fields of a message (default 'order=o-{n}'); {n} is its unique number; {k} is "
        "shared by all messages of a trial, and requires them to be processed in order");
    command.option("--poison", "FIELDS", poison_,
                   "one more message, which comes first and always fails");
    command.option("--broker", "NAME", broker_,
                   "redis, kafka, rabbitmq or sqs (default: the one of the first three where the "
                   "workers wait for messages)");
    command.option(
        "--topic", "NAME[:N]", topics_,
        "a Kafka topic with N partitions (default 1); messages go to the first (repeatable)");
    command.option("--queue", "NAME[:ATTRIBUTES]", queues_,
                   "a queue of RabbitMQ or SQS, as in orders:VisibilityTimeout=60; messages go to "
                   "the first (repeatable)");
    command.option("--definitions", "FILE", definitions_,
                   "RabbitMQ's definitions file, with exchanges, queues and policies");
    const Option isolate = command.flag(
        "--isolate", isolate_, "give each worker a network of its own, as is the default with SQS");
    command
        .flag("--no-isolation", no_isolation_,
              "let an SQS worker use this machine's network, from which it could reach AWS")
        .excludes(isolate);
    command.option("--allow-port", "PORT", allowed_ports_,
                   "let isolated workers reach this port of 127.0.0.1 (repeatable)");
    command.option("--stream", "NAME", stream_,
                   "the stream for the messages (default: the first one that the workers read)");
    command.option("--redis", "real", redis_,
                   "start redis-server or valkey-server in place of the built-in Redis, for Lua, "
                   "blocking list commands or pub/sub");
    command.option("--publish", "COMMAND", publish_,
                   "a shell command that enqueues messages with your queue library; {keys} becomes "
                   "their keys, such as o-1 o-2 o-3");
    command.flag("--producer", producer_,
                 "the program only produces, like an outbox relay: --publish gives it work, and "
                 "each message must reach the broker");
    command.option(
        "--postgres", "URL", postgres_,
        "the workers' PostgreSQL on this machine; its statements become steps, and workers "
        "reach it through DATABASE_URL, PGHOST and PGPORT, or {database}");
    const Option effects = command.option(
        "--effects", "COMMAND", effects_,
        "a shell command that prints one line with the message's key for each effect; "
        "with --postgres it can be a query");
    const Option effects_in =
        command
            .option("--effects-in", "KEY", effects_in_,
                    "the one place that shows effects: a Redis key (paid, paid:{}) or an HTTP call "
                    "('POST /charges')")
            .excludes(effects);
    command
        .option("--effects-output", "REGEX", effects_output_,
                "count each line that a worker prints, if it matches and has a message's key")
        .excludes(effects)
        .excludes(effects_in);
    command.option("--answer", "TEXT", answer_,
                   "the body of the HTTP stub's responses (default: JSON with id and status)");
    const Option only = command.option("--only", "KIND", only_,
                                       "inject only this kind of fault; see below (repeatable)");
    const Option with =
        command.option("--with", "KIND", with_, "also inject this kind of fault (repeatable)");
    const Option without =
        command.option("--without", "KIND", without_, "leave out this kind of fault (repeatable)");
    const Option at_start =
        command.flag("--at-start", at_start_, "also inject faults while workers start");
    const Option faults = command.option("--faults", "N", faults_,
                                         "faults in one trial: 1, or 2 to try every pair as well");
    const Option random = command.option("--random", "N", random_,
                                         "also run N random trials with up to 3 faults each");
    command.option("--seed", "SEED", seed_, "the seed for --random (default 1)").needs(random);
    command.flag("--restart", restart_, "restart a worker that exits, as a supervisor would");
    command.option("--patience", "SECONDS", patience_,
                   "how long a trial waits for a busy worker, in real time (default 10, or 90 with "
                   "--publish)");
    command.option("--horizon", "TIME", horizon_,
                   "how much time is skipped before a message counts as lost or stuck (default 2h, "
                   "or 15m on Kafka and RabbitMQ)");
    command.flag("--real-time", real_time_,
                 "leave the workers' clocks alone, and wait for their timers");
    const Option jobs = command.option(
        "--jobs", "N", jobs_,
        "trials to run side by side (default: up to 8, or 1 with --postgres or --effects)");
    command.option("--start-timeout", "SECONDS", start_timeout_,
                   "how long a worker may take to start (default 60)");
    const Option seconds = command.option("--seconds", "N", seconds_,
                                          "stop after this long, and report what was found");
    const Option first = command.option("--first", "[N]", first_,
                                        "stop at the first finding, or at N different ones");
    const Option accept = command.option("--accept", "FILE", accept_,
                                         "violations to accept; a missing file is written");
    const Option out = command.option(
        "--out", "DIR", out_,
        "folder for cases, pages, logs, junit.xml and the files for GitHub Actions (default out)");
    const Option json = command.flag("--json", json_, "print one JSON document");
    const Option one = command.option("--case", "FILE", case_,
                                      "replay the trial of this case; other options override it");
    for (const Option& of_many :
         {only, with, without, jobs, at_start, faults, random, seconds, first, accept, out, json})
        one.excludes(of_many);
    command.teach(help::after_test);
}

void TestArguments::take_command(std::vector<std::string>& words) {
    const auto dashes = std::ranges::find(words, "--");
    if (dashes != words.end()) worker_.assign(dashes + 1, words.end());
    words.erase(dashes, words.end());
    // Its number can be left out, also before the name of a file.
    const auto first = std::ranges::find(words, "--first");
    if (first == words.end()) return;
    const auto next = first + 1;
    if (next == words.end() || next->starts_with("--") || is_json_file(*next))
        words.insert(next, "1");
}

TestOptions TestArguments::options() const {
    TestOptions options;
    if (!files_.empty()) {
        // The user has probably forgotten the dashes.
        if (files_.size() > 1 || !is_json_file(files_.front()))
            throw UsageError(
                fmt::format("test: found '{}', expected a file that ends in .json, or a command "
                            "after --, such as: redeliver test -- python3 worker.py",
                            files_.front()));
        options = read_test_file(files_.front());
    }
    if (case_) {
        options.replayed = processes::read_case(read_file(*case_), *case_);
        options.setup = options.replayed->setup;
    }
    add_typed(options);
    if (options.command.empty() || options.command.front().empty())
        throw UsageError(
            "test: a command after -- is required, such as: redeliver test -- python3 worker.py");
    if (options.accepted && std::filesystem::exists(*options.accepted)) {
        options.known = processes::KnownBreaches(read_file(*options.accepted), *options.accepted);
        if (!options.known.knows_new_kinds())
            options.old_file = fmt::format("{} has no line 'version 2'", *options.accepted);
    } else if (options.accepted) {
        options.known = {};
    }
    check_broker_and_topics(options.setup);
    read_message_files(options.setup);
    check_broker(options);
    check_setup(options.setup);
    // With default settings, a library's own timer takes a minute to notice a dead worker.
    constexpr std::chrono::seconds patience_with_libraries{90};
    if (options.setup.publish && options.setup.is_redis() && !options.setup.is_producer &&
        !patience_ && options.setup.patience == processes::Setup().patience)
        options.setup.patience = patience_with_libraries;
    return options;
}

InitWorkerOptions TestArguments::init_options() const {
    if (files_.size() > 1)
        throw UsageError(fmt::format("init worker: found '{}', expected one file", files_[1]));
    if (case_ || json_)
        throw UsageError("init worker: --case and --json work only with redeliver test");
    InitWorkerOptions options;
    if (!files_.empty()) options.file = files_.front();
    add_typed(options.test);
    check_broker_and_topics(options.test.setup);
    processes::Setup with_files = options.test.setup;
    read_message_files(with_files);
    check_setup(with_files);
    return options;
}

/// Options on the command line override those of a file.
void TestArguments::add_typed(TestOptions& options) const {
    const auto put = [](std::optional<std::string>& place, const std::optional<std::string>& text) {
        if (text) place = text;
    };
    if (!worker_.empty()) options.command = worker_;
    processes::Setup& setup = options.setup;
    setup.workers = small_number("--workers", workers_, setup.workers, processes::most_workers);
    setup.messages =
        small_number("--messages", messages_, setup.messages, processes::most_messages);
    setup.message = message_.value_or(setup.message);
    put(setup.poison, poison_);
    put(setup.broker, broker_);
    if (!topics_.empty()) setup.topics = topics_;
    if (!queues_.empty()) setup.queues = queues_;
    put(setup.definitions, definitions_);
    if (isolate_ || no_isolation_) setup.is_isolated = isolate_;
    if (!allowed_ports_.empty()) setup.allowed_ports = allowed_ports_;
    put(setup.stream, stream_);
    put(setup.redis, redis_);
    put(setup.publish, publish_);
    setup.is_producer = setup.is_producer || producer_;
    put(setup.postgres, postgres_);
    put(setup.answer, answer_);
    if (effects_ || effects_in_ || effects_output_) {
        setup.effects_output = effects_output_;
        setup.effects = effects_;
        setup.effects_in = effects_in_;
    }
    setup.is_supervised = setup.is_supervised || restart_;
    setup.patience = std::chrono::seconds{
        small_number("--patience", patience_, static_cast<std::uint32_t>(setup.patience.count()),
                     processes::most_patience)};
    if (start_timeout_)
        setup.start_timeout = std::chrono::seconds{
            small_number("--start-timeout", start_timeout_, 0, processes::most_patience)};
    if (horizon_) setup.horizon = parse_horizon(*horizon_);
    setup.is_real_time = setup.is_real_time || real_time_;
    if (jobs_) options.jobs = small_number("--jobs", jobs_, 0, most_test_jobs);
    if (!only_.empty()) options.only = options.with = options.without = {};
    add_faults("--only", only_, options.only);
    std::vector<Fault> with;
    add_faults("--with", with_, with);
    std::erase_if(options.without, [&](Fault each) { return std::ranges::count(with, each) > 0; });
    add_faults("--with", with_, options.with);
    add_faults("--without", without_, options.without);
    if (choose_faults(options).faults.empty())
        throw UsageError("--without: found every kind of fault, expected at least one to be left");
    options.has_starts = options.has_starts || at_start_;
    options.faults_at_a_time =
        small_number("--faults", faults_, options.faults_at_a_time, most_faults_at_a_time);
    options.random = small_number("--random", random_, options.random, most_random);
    if (seed_) options.seed = parse_number("--seed", *seed_, any_seed);
    if (seconds_) options.seconds = parse_number("--seconds", *seconds_, second_bounds);
    if (first_)
        options.enough_findings = static_cast<std::uint32_t>(
            parse_number("--first", *first_, {.least = 1, .most = most_findings}));
    put(options.accepted, accept_);
    options.folder = out_.value_or(options.folder);
    if (options.folder.empty()) throw UsageError("--out: found '', expected a folder");
    if (json_) options.format = Format::json;
}

}  // namespace redeliver::cli
