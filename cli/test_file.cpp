#include "cli/test_file.h"

#include <fmt/format.h>

#include <array>
#include <limits>
#include <stdexcept>
#include <string_view>
#include <utility>

#include "cli/files.h"
#include "cli/numbers.h"
#include "explore/processes/message.h"
#include "scenarios/format/reader.h"
#include "scenarios/json/nearest.h"
#include "scenarios/json/parse.h"

namespace redeliver::cli {
namespace {

using scenarios::json::Reader;
using scenarios::json::Value;

/// A file without a version is of version 1. Version 2 adds `effects_output`, `start_timeout_s` and
/// `{n:WIDTH}`. Version 3 adds `with`, `without`, `jobs`, `horizon_s` and `real_time`, and has
/// outages and duplicates among its usual faults. Version 4 adds `broker` and `topics`,
/// and version 5 `producer`, `queues`, `definitions`, `isolate` and `allow_ports`.
constexpr std::uint32_t worker_file_version = 5;
constexpr std::uint32_t first_version_with_outages = 3;

struct MemberInfo {
    std::string_view key;
    /// The lines of its comment.
    std::string_view says;
    /// Shown as a comment if the member is not set.
    std::string_view example;
};

constexpr std::array members_of_a_test = {
    MemberInfo{"worker_file", "The version of this format.", "5"},
    MemberInfo{"command",
               "The worker's program and arguments. {name} becomes worker-1, worker-2 and so on. "
               "{host} and\n"
               "{port} are the broker's, which is also in REDIS_URL. {service} is the URL of the "
               "HTTP stub.",
               R"(["python3", "worker.py"])"},
    MemberInfo{"message",
               "The fields of a message. {n} is its unique number. Use {k}, as in account=a-{k}, "
               "to require\n"
               "that messages are processed in the order they were published.",
               R"("order=o-{n}")"},
    MemberInfo{
        "broker",
        "redis, kafka, rabbitmq or sqs. By default, the one where the workers wait, but never sqs.",
        R"("kafka")"},
    MemberInfo{"topics",
               "Kafka topics, each with its number of partitions. Messages go to the first.",
               R"(["orders:3", "orders.dlq"])"},
    MemberInfo{"queues", "Queues of RabbitMQ or SQS. Messages go to the first.",
               R"(["orders:VisibilityTimeout=60"])"},
    MemberInfo{"definitions", "RabbitMQ's definitions file.", R"("definitions.json")"},
    MemberInfo{"isolate", "Give each worker a network of its own, as SQS always does.", "true"},
    MemberInfo{"allow_ports", "The ports of 127.0.0.1 that isolated workers can reach.",
               R"(["8080"])"},
    MemberInfo{"redis",
               "Use a real server in place of the built-in Redis, for Lua, blocking list commands "
               "or pub/sub.",
               R"("real")"},
    MemberInfo{"publish",
               "A shell command that enqueues messages with your queue library. {keys} becomes "
               "their keys.",
               R"("node publish.js {keys}")"},
    MemberInfo{"producer",
               "The worker only produces, like an outbox relay. Each message that `publish` gives "
               "it must\n"
               "reach the broker.",
               "true"},
    MemberInfo{
        "postgres",
        "The workers' PostgreSQL on this machine. Its statements become steps. Workers find it in\n"
        "DATABASE_URL. Put the password in PGPASSWORD.",
        R"("postgres://user@localhost/database")"},
    MemberInfo{"effects",
               "A shell command that prints one line with the message's key for each effect. With "
               "postgres it\n"
               "can be a query. By default, effects are HTTP calls and data in the broker.",
               R"("cat done.txt")"},
    MemberInfo{
        "effects_in",
        "Or the one place that shows effects: a Redis key, or a call such as 'POST /charges'.",
        R"("paid:{}")"},
    MemberInfo{"effects_output",
               "Or a regular expression: each matching line that a worker prints is an effect.",
               R"("^charged ")"},
    MemberInfo{"answer", "The body of the HTTP stub's responses.",
               R"("{\"id\": \"ch_1\", \"paid\": true}")"},
    MemberInfo{
        "poison",
        "One more message, which comes first and always fails. The workers must set it aside.",
        R"("order=p-{n} cents=none")"},
    MemberInfo{"stream",
               "The stream for the messages. By default, the first one that the workers read.",
               R"("orders")"},
    MemberInfo{"accept", "Violations to accept: a list of lines, or the name of a file with them.",
               R"(["TWICE  killed before  XACK"])"},
    MemberInfo{"workers", "The number of worker processes.", "2"},
    MemberInfo{"messages", "The number of messages in a trial.", "3"},
    MemberInfo{"restarts", "Restart a worker that exits, as a supervisor would.", "true"},
    MemberInfo{"patience_s", "How many seconds a trial waits without progress.", "10"},
    MemberInfo{"start_timeout_s", "How many seconds a worker may take to start.", "60"},
    MemberInfo{"horizon_s",
               "How many seconds are skipped before a message counts as lost or stuck.", "7200"},
    MemberInfo{"real_time", "Leave the workers' clocks alone, and wait for their timers.", "true"},
    MemberInfo{"jobs", "The number of trials that run side by side.", "4"},
    MemberInfo{"with", "Also inject these kinds of fault.", R"(["empty restart"])"},
    MemberInfo{"without", "Leave out these kinds of fault.", R"(["published twice"])"},
    MemberInfo{"only", "Inject only these kinds of fault.", R"(["killed before", "answer lost"])"},
    MemberInfo{"at_start", "Also inject faults while workers start.", "true"},
    MemberInfo{"faults", "Faults in one trial: 1, or 2 to try every pair as well.", "2"},
    MemberInfo{"random", "Also run this many random trials with up to three faults each.", "100"},
    MemberInfo{"seed", "The seed of the random trials.", "1"},
    MemberInfo{"seconds", "Stop after this long, and report what was found.", "600"},
    MemberInfo{"first", "Stop at this many different findings.", "1"},
    MemberInfo{"out", "The folder for cases, pages and logs.", R"("out")"},
};

Value list_of(const std::vector<std::string>& texts) {
    Value list = scenarios::json::list_value();
    for (const std::string& each : texts)
        list.children.push_back(scenarios::json::text_value(each));
    return list;
}

Value document_of(const TestOptions& options) {
    using scenarios::json::number_value;
    using scenarios::json::text_value;
    Value document = scenarios::json::object_value();
    processes::put(document, "worker_file", number_value(worker_file_version));
    processes::put(document, "command", list_of(options.command));
    processes::write_setup(options.setup, document);
    const auto put_faults = [&](const char* key, const std::vector<processes::Fault>& faults) {
        Value names = scenarios::json::list_value();
        for (const processes::Fault fault : faults)
            names.children.push_back(text_value(std::string(info_of(fault).name)));
        processes::put(document, key, std::move(names));
    };
    put_faults("only", options.only);
    put_faults("with", options.with);
    put_faults("without", options.without);
    if (options.jobs) processes::put(document, "jobs", number_value(*options.jobs));
    if (options.accepted) processes::put(document, "accept", text_value(*options.accepted));
    if (options.has_starts)
        processes::put(document, "at_start", {.kind = Value::Kind::boolean, .text = "true"});
    processes::put(document, "faults", number_value(options.faults_at_a_time));
    processes::put(document, "random", number_value(options.random));
    processes::put(document, "seed", number_value(options.seed));
    if (options.seconds) processes::put(document, "seconds", number_value(*options.seconds));
    if (options.enough_findings > 0)
        processes::put(document, "first", number_value(options.enough_findings));
    processes::put(document, "out", text_value(options.folder));
    return document;
}

/// However long it is, so that it is easy to edit.
std::string on_one_line(const Value& value) {
    if (value.kind != Value::Kind::list) {
        std::string text = print(value);
        text.pop_back();
        return text;
    }
    std::string line;
    for (const Value& item : value.children) line += (line.empty() ? "" : ", ") + on_one_line(item);
    return fmt::format("[{}]", line);
}

void check_message(const Reader& in, std::string_view key, const std::string& text) {
    // It is checked when that file has been read.
    if (processes::names_a_file(text)) return;
    try {
        const processes::MessageTemplate message(text);
    } catch (const std::invalid_argument& error) {
        throw scenarios::BadInput(in.place(key), error.what());
    }
}

void read_accepted(Reader& in, TestOptions& options) {
    const Value* const accept = in.take("accept");
    if (!accept) return;
    if (accept->kind == Value::Kind::text) {
        options.accepted = accept->text;
        return;
    }
    const std::vector<std::string> lines = in.text_list("accept");
    scenarios::Place place = in.place("accept");
    for (std::size_t i = 0; i < lines.size(); ++i) {
        place.line = accept->children[i].line;
        options.known.read(lines[i], place);
    }
}

std::vector<processes::Fault> read_kinds_of_fault(Reader& in, std::string_view key) {
    std::vector<processes::Fault> faults;
    for (const std::string& name : in.text_list(key)) {
        const std::vector<processes::Fault> named = processes::faults_named(name);
        if (named.empty())
            throw scenarios::BadInput(
                in.place(key),
                fmt::format("found '{}'{}", name,
                            scenarios::json::advice(name, processes::fault_names())));
        faults.insert(faults.end(), named.begin(), named.end());
    }
    return faults;
}

std::optional<std::uint32_t> read_optional(Reader& in, std::string_view key,
                                           scenarios::json::NumberRange range) {
    if (in.take(key) == nullptr) return {};
    std::uint32_t number = 0;
    in.number(key, number, range);
    return number;
}

}  // namespace

TestOptions read_test_file(const std::string& file) {
    const Value document = scenarios::json::parse(read_file(file), file);
    Reader in(file, document);
    TestOptions options;
    std::uint32_t version = 1;
    in.number("worker_file", version, {1, worker_file_version});
    if (version < first_version_with_outages)
        options.old_file =
            fmt::format("{} has no \"worker_file\": {}", file, first_version_with_outages);
    in.require({"command"});
    options.command = in.text_list("command");
    if (const Value* const command = in.take("command");
        command != nullptr && (options.command.empty() || options.command.front().empty()))
        in.reject("command", fmt::format("found {}, allowed is a program and its arguments",
                                         describe(*command)));
    options.setup = processes::read_setup(in);
    if (document.find("message")) check_message(in, "message", options.setup.message);
    if (options.setup.poison) check_message(in, "poison", *options.setup.poison);
    if (options.setup.effects && options.setup.effects_in)
        in.reject("effects_in", "found together with 'effects', expected only one of them");
    if (options.setup.effects_output && (options.setup.effects || options.setup.effects_in))
        in.reject("effects_output",
                  "found together with 'effects' or 'effects_in', expected only one of them");
    read_accepted(in, options);
    options.only = read_kinds_of_fault(in, "only");
    options.with = read_kinds_of_fault(in, "with");
    options.without = read_kinds_of_fault(in, "without");
    options.jobs = read_optional(in, "jobs", {1, most_test_jobs});
    in.boolean("at_start", options.has_starts);
    in.number("faults", options.faults_at_a_time, {1, most_faults_at_a_time});
    in.number("random", options.random, {1, most_random});
    in.number("seed", options.seed, {0, std::numeric_limits<std::uint32_t>::max()});
    options.seconds = read_optional(in, "seconds", {second_bounds.least, second_bounds.most});
    if (const Value* const first = in.take("first");
        first != nullptr && first->kind == Value::Kind::boolean)
        options.enough_findings = first->text == "true" ? 1 : 0;
    else
        in.number("first", options.enough_findings, {1, most_findings});
    options.folder = in.text("out").value_or(options.folder);
    in.finish();
    return options;
}

std::string test_file_text(const TestOptions& options) {
    const Value usual = document_of({});
    const Value document = document_of(options);
    std::string text =
        "// Options for `redeliver test`. Members that are commented out are examples.\n{\n";
    for (const MemberInfo& info : members_of_a_test) {
        text += text.ends_with("{\n") ? "  // " : "\n  // ";
        for (const char each : info.says) text += each == '\n' ? "\n  // " : std::string(1, each);
        const Value* const value = document.find(info.key);
        const Value* const usual_value = usual.find(info.key);
        const bool is_set = value && !(usual_value && print(*value) == print(*usual_value));
        // Every test needs these.
        const bool is_shown =
            is_set || info.key == "worker_file" || info.key == "command" || info.key == "message";
        text += fmt::format("\n  {}\"{}\": {},\n", is_shown ? "" : "// ", info.key,
                            is_set ? on_one_line(*value) : std::string(info.example));
    }
    return text + "}\n";
}

}  // namespace redeliver::cli
