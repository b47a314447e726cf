#include "cli/test_arguments.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>

#include "cli/errors.h"
#include "cli/files.h"
#include "cli/help.h"
#include "cli/numbers.h"
#include "cli/test_file.h"
#include "cli/worker_effects.h"
#include "scenarios/json/nearest.h"

namespace redeliver::cli {
namespace {

using processes::Fault;

/// What happens to any worker one day. The others are for whoever asks for them: that a broker
/// forgets is more than most workers can make good.
const std::vector<Fault> usual_faults = {
    Fault::answer_lost,  Fault::request_lost, Fault::paused, Fault::killed_before,
    Fault::killed_after, Fault::terminated,   Fault::failed};

Fault fault_called(const std::string& name) {
    if (const auto fault = processes::fault_named(name)) return *fault;
    std::vector<std::string_view> names;
    for (const processes::FaultInfo& info : processes::every_fault()) names.push_back(info.name);
    throw UsageError(
        fmt::format("--only: found '{}'{}", name, scenarios::json::advice(name, names)));
}

std::uint32_t small_number(const char* option, const std::optional<std::string>& text,
                           std::uint32_t usual, std::uint32_t most) {
    if (!text) return usual;
    return static_cast<std::uint32_t>(parse_number(option, *text, {.least = 1, .most = most}));
}

/// Whether everything can be had that is wanted of the broker.
void check_broker(TestOptions& options) {
    processes::Setup& setup = options.setup;
    if (setup.redis && *setup.redis != "real")
        throw UsageError(fmt::format("--redis: found '{}', allowed is real", *setup.redis));
    if (setup.publish && setup.publish->find("{keys}") == std::string::npos)
        throw UsageError(
            fmt::format("--publish: found '{}', wanted is a command with {{keys}}, "
                        "such as 'node publish.js {{keys}}'",
                        *setup.publish));
    // No other broker has queues that need it.
    if (setup.publish) setup.redis = "real";
    if (!setup.publish) return;
    if (setup.poison)
        throw UsageError(
            "--publish: found --poison, which is for messages of a stream: what a message looks "
            "like only that command knows");
    if (options.has_starts)
        throw UsageError(
            "--publish: found --at-start, which is for messages of a stream: when workers of a "
            "library have started only that library knows");
    if (std::ranges::count(options.faults, Fault::slow) > 0)
        throw UsageError(
            "--publish: found the fault 'slow', which is for messages of a stream: how long a "
            "library waits for a worker only that library knows");
}

}  // namespace

TestArguments::TestArguments(Syntax command) {
    command.option("file", "FILE", files_,
                   "what else would be typed here, as 'redeliver init worker' writes it");
    command.option("--workers", "N", workers_, "how many processes at a time (default 2)");
    command.option("--messages", "N", messages_, "how many messages in a trial (default 3)");
    command.option(
        "--message", "FIELDS", message_,
        "what is in them; {n} is a number of its own for each, {k} one that all share, as "
        "those of one account: then they must take effect in order (default "
        "'order=o-{n}')");
    command.option("--poison", "FIELDS", poison_,
                   "one more message, which comes first, and whose work always fails");
    command.option("--stream", "NAME", stream_,
                   "where they go (default: the stream that the workers read)");
    command.option("--redis", "real", redis_,
                   "a redis-server instead of the broker within, for workers that need Lua or "
                   "whatever else that lacks");
    command.option("--publish", "COMMAND", publish_,
                   "a shell command that puts messages into the queue of such a library; {keys} "
                   "stands for their keys, such as o-1 o-2 o-3");
    command.option(
        "--postgres", "URL", postgres_,
        "the workers' own PostgreSQL on this machine, whose steps are hit too; they find it "
        "in DATABASE_URL, PGHOST and PGPORT, and as {database}");
    const Option effects =
        command.option("--effects", "COMMAND", effects_,
                       "a shell command that prints a line with the message's key for each effect, "
                       "or with --postgres a query for them");
    command
        .option("--effects-in", "KEY", effects_in_,
                "the stream, list, set or counters (paid:{}) in the broker that show the effects, "
                "or the call ('POST /charges')")
        .excludes(effects);
    command.option("--answer", "TEXT", answer_,
                   "what {service} says to each call (default: a JSON object with id and status)");
    const Option only =
        command.option("--only", "KIND", only_, "only this kind of fault; see below (repeatable)");
    const Option at_start = command.flag(
        "--at-start", at_start_, "strike workers while they start, too, such as at XGROUP CREATE");
    const Option faults = command.option("--faults", "N", faults_,
                                         "how many at a time: 1, or 2 to try every pair as well");
    const Option random = command.option(
        "--random", "N", random_, "try so many drawn trials as well, with up to 3 faults each");
    command.option("--seed", "SEED", seed_, "of those (default 1)").needs(random);
    command.flag("--restart", restart_, "start workers again that end by themselves");
    command.option("--patience", "SECONDS", patience_,
                   "how long a worker may be silent before a trial is given up (default 10)");
    const Option seconds =
        command.option("--seconds", "N", seconds_, "begin nothing new after so long");
    const Option first = command.option("--first", "[N]", first_,
                                        "stop at the first finding, or at N different ones");
    const Option accept = command.option(
        "--accept", "FILE", accept_, "what is known to break; written where it is not there yet");
    const Option out =
        command.option("--out", "DIR", out_, "folder for cases and pages (default out)");
    const Option json = command.flag("--json", json_, "as one JSON document");
    const Option one =
        command.option("--case", "FILE", case_,
                       "only the trial of this case; what is typed goes before what it says");
    for (const Option& of_many :
         {only, at_start, faults, random, seconds, first, accept, out, json})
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
    if (next == words.end() || next->starts_with("--") || next->ends_with(".json"))
        words.insert(next, "1");
}

TestOptions TestArguments::options() const {
    TestOptions options;
    if (!files_.empty()) {
        // Two words, or a program: somebody has forgotten the dashes.
        if (files_.size() > 1 || !files_.front().ends_with(".json"))
            throw UsageError(
                fmt::format("test: found '{}', allowed is a file that ends in .json, or a command "
                            "behind --, such as: redeliver test -- python3 worker.py",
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
            "test: a command behind -- is required, such as: redeliver test -- python3 worker.py");
    if (options.faults.empty()) {
        options.faults = usual_faults;
        const bool has_names = std::ranges::any_of(options.command, [](const std::string& word) {
            return word.find("{name}") != std::string::npos;
        });
        if (has_names) options.faults.push_back(Fault::renamed);
    }
    check_broker(options);
    // Time cannot be made to pass for a library, which takes a minute with usual settings to notice
    // that a worker is gone.
    constexpr std::chrono::seconds patience_with_libraries{90};
    if (options.setup.publish && !patience_ &&
        options.setup.patience == processes::Setup().patience)
        options.setup.patience = patience_with_libraries;
    return options;
}

InitWorkerOptions TestArguments::init_options() const {
    if (files_.size() > 1)
        throw UsageError(fmt::format("init worker: found '{}', allowed is one file", files_[1]));
    if (case_ || json_)
        throw UsageError("init worker: --case and --json are for redeliver test alone");
    InitWorkerOptions options;
    if (!files_.empty()) options.file = files_.front();
    add_typed(options.test);
    if (options.test.setup.postgres) read_database(*options.test.setup.postgres);
    return options;
}

/// What is typed goes before what a file says.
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
    put(setup.stream, stream_);
    put(setup.redis, redis_);
    put(setup.publish, publish_);
    put(setup.postgres, postgres_);
    put(setup.answer, answer_);
    if (effects_ || effects_in_) {
        setup.effects = effects_;
        setup.effects_in = effects_in_;
    }
    setup.is_supervised = setup.is_supervised || restart_;
    setup.patience = std::chrono::seconds{
        small_number("--patience", patience_, static_cast<std::uint32_t>(setup.patience.count()),
                     processes::most_patience)};
    if (!only_.empty()) options.faults.clear();
    for (const std::string& each : only_) options.faults.push_back(fault_called(each));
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
    if (options.folder.empty()) throw UsageError("--out: found '', allowed is a folder");
    if (json_) options.format = Format::json;
}

}  // namespace redeliver::cli
