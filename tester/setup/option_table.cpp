#include "tester/setup/option_table.h"

#include <algorithm>
#include <utility>

#include "sim/ensure.h"
#include "tester/setup/option_fields.h"
#include "tester/world/servers/database_address.h"

namespace redeliver::tester {
namespace {

using option_fields::field;

OptionField one_of(std::optional<std::string> Setup::*member, std::vector<std::string_view> words) {
    OptionField text = field(member, OptionField::Type::text);
    text.words = std::move(words);
    return text;
}

OptionField no_isolation() {
    return {.type = OptionField::Type::flag,
            .set = [](Options& options, const OptionField::Value* value) {
                if (value) options.setup.is_isolated = false;
            }};
}

OptionField shard_field() {
    return {.set = [](Options& options, const OptionField::Value* value) {
        if (value) options.shard = read_shard(value->text);
    }};
}

/// Files have a list only if there are several.
OptionField request_field() {
    return {.type = OptionField::Type::one_or_more,
            .set =
                [](Options& options, const OptionField::Value* value) {
                    options.setup.requests.clear();
                    if (value) option_fields::decode(*value, options.setup.requests);
                },
            .get =
                [](const Options& options) {
                    const std::vector<std::string>& requests = options.setup.requests;
                    return requests.size() == 1 ? option_fields::encode(requests.front())
                                                : option_fields::encode(requests);
                }};
}

OptionField database_url(std::optional<std::string> Setup::*member) {
    OptionField url = field(member, OptionField::Type::text);
    url.get = [member](const Options& options) {
        const std::optional<std::string>& text = options.setup.*member;
        return text ? option_fields::encode(without_password(*text)) : std::nullopt;
    };
    return url;
}

}  // namespace

const std::vector<OptionInfo>& option_table() {
    using Type = OptionField::Type;
    using Scope = OptionInfo::Scope;
    static const std::vector<OptionInfo> table = {
        {"", "", "command",
         "the worker's program and its arguments; {name} becomes worker-1, worker-2 and "
         "so on, {host} and {port} the broker's address, and {service} the URL of the "
         "HTTP stub",
         R"(["python3", "worker.py"])", field(&Options::command, Type::texts), Scope::other},
        {"--workers", "N", "workers", "number of worker processes (default 2)", "2",
         field(&Setup::workers, Type::number, 1, most_workers)},
        {"--messages", "N", "messages", "number of messages in a trial (default 3)", "3",
         field(&Setup::messages, Type::number, 1, most_messages)},
        {"--message", "FIELDS", "message",
         "the fields of a message (default 'order=o-{n}'); {n} is its unique number; {k}"
         " is shared by all messages of a trial, and requires them to be processed in "
         "order",
         R"("order=o-{n}")", field(&Setup::message, Type::message)},
        {"--key", "WORD", "key",
         "the word of --message that its effects show (default: the first word with {n} that they "
         "show)",
         R"("o-{n}")", field(&Setup::key, Type::text)},
        {"--input", "'NAME FIELDS'", "inputs",
         "another topic, queue or stream that the workers read, and the fields of its messages",
         R"(["refunds refund=r-{n}"])", field(&Setup::inputs, Type::texts)},
        {"--poison", "FIELDS", "poison",
         "one more message, which comes first, always fails, and must leave a dead letter",
         R"("order=p-{n} cents=none")", field(&Setup::poison, Type::message)},
        {"--broker", "NAME", "broker",
         "redis, kafka, rabbitmq or sqs (default: the one of the first three where the "
         "workers wait for messages)",
         R"("kafka")", one_of(&Setup::broker, {"redis", "kafka", "rabbitmq", "sqs"})},
        {"--topic", "NAME[:N]", "topics",
         "a Kafka topic with N partitions (default 1); messages go to the first",
         R"(["orders:3", "orders.dlq"])", field(&Setup::topics, Type::texts)},
        {"--queue", "NAME[:ATTRIBUTES]", "queues",
         "a queue of RabbitMQ or SQS, as in orders:VisibilityTimeout=60; messages go to "
         "the first",
         R"(["orders:VisibilityTimeout=60"])", field(&Setup::queues, Type::texts)},
        {"--definitions", "FILE", "definitions",
         "RabbitMQ's definitions file, with exchanges, queues and policies",
         R"("definitions.json")", field(&Setup::definitions, Type::text)},
        {"--stream", "NAME", "stream",
         "the stream for the messages (default: the first one that the workers read)",
         R"("orders")", field(&Setup::stream, Type::text)},
        {"--redis", "real", "redis",
         "start redis-server or valkey-server in place of the built-in Redis, for Lua, "
         "blocking list commands or pub/sub",
         R"("real")", one_of(&Setup::redis, {"real"})},
        {"--publish", "COMMAND", "publish",
         "a shell command that enqueues messages with your queue library; {keys} becomes"
         " their keys, such as o-1 o-2 o-3",
         R"("node publish.js {keys}")", field(&Setup::publish, Type::text)},
        {"--producer", "", "producer",
         "the program only produces, like an outbox relay: --publish gives it work, and "
         "each message must reach the broker",
         "true", field(&Setup::is_producer, Type::flag)},
        {"--postgres", "URL", "postgres",
         "the workers' PostgreSQL database on this machine, of which they get a private copy; "
         "statements become steps, and workers reach the copy through DATABASE_URL, PGHOST and "
         "PGPORT, or {database}; a "
         "file needs the password in PGPASSWORD",
         R"("postgres://user@localhost/database")", database_url(&Setup::postgres)},
        {"--smtp", "", "smtp",
         "record mail as an effect; workers reach the mail server through SMTP_HOST and SMTP_PORT",
         "true", field(&Setup::has_smtp, Type::flag)},
        {"--relay", "PORT", "relays",
         "inject faults into the requests to the server at this port of 127.0.0.1, which gets real "
         "writes",
         R"(["9000"])", field(&Setup::relays, Type::texts)},
        {"--isolate", "", "isolate", "run in the sandbox, which is the default", "true",
         field(&Setup::is_isolated, Type::flag)},
        {"--no-isolation",
         "",
         "",
         "unsafe: turn the sandbox off, so that programs can change your real files and servers; "
         "only for a throwaway container",
         "",
         no_isolation(),
         Scope::setup,
         {"--isolate"}},
        {"--allow-port", "PORT", "allow_ports",
         "let programs reach the real server at this port of 127.0.0.1, which gets real writes",
         R"(["8080"])", field(&Setup::allowed_ports, Type::texts)},
        {"--host", "NAME:PORT[=SERVER]", "hosts",
         "answer for this host in the workers' network; name the server or service unless the "
         "port identifies it; adds to the hosts of a file",
         R"(["kafka:9092", "api.payments.test:443"])", field(&Setup::hosts, Type::texts)},
        {"--tls", "", "tls",
         "accept TLS, with a new CA that the workers trust; applications and --host imply it",
         "true", field(&Setup::has_tls, Type::flag)},
        {"--no-tls",
         "",
         "no_tls",
         "offer no TLS, for a client that fails the handshake with redeliver",
         "true",
         field(&Setup::refuses_tls, Type::flag),
         Scope::setup,
         {"--tls"}},
        {"--ca-file", "FILE", "ca_files",
         "a CA file that the workers' settings name; they find the run's CA in it, and the file "
         "stays as it is",
         R"(["certs/ca.pem"])", field(&Setup::ca_files, Type::texts)},
        {"--procfile", "FILE", "procfile",
         "test an application with the services in this file, and compare its data after each "
         "trial with the baseline's",
         R"("Procfile")", field(&Setup::procfile, Type::text)},
        {"--service", "'NAME: COMMAND'", "services",
         "a service of the application, as in a Procfile", R"(["api: python3 api.py"])",
         field(&Setup::services, Type::texts)},
        {"--replicas", "NAME=N", "replicas", "number of processes of a service, by default 1",
         R"(["billing=2"])", field(&Setup::replicas, Type::texts)},
        {"--flow", "COMMAND", "flows",
         "a shell command that uses the application over HTTP, such as a script or a test suite; "
         "each of its requests that writes is tested in turn; {key} becomes a word that is new in "
         "each run",
         R"(["checkout: sh checkout.sh {key}"])", field(&Setup::flows, Type::texts)},
        {"--operation", "NAME", "operations",
         "test only this operation of the flows; * stands for any text", R"(["POST /orders*"])",
         field(&Options::operations, Type::texts), Scope::campaign},
        {"--request", "COMMAND", "request",
         "a shell command that gives the application its work, and fails if that is refused; {key} "
         "becomes a word that is new in each trial; several run in their order",
         R"("curl -sf -d @order.json localhost:5000/orders")", request_field()},
        {"--scheduled",
         "",
         "scheduled",
         "test the application's scheduled runs, and send no request or message",
         "true",
         field(&Setup::is_scheduled, Type::flag),
         Scope::setup,
         {"--request", "--flow"}},
        {"--webhooks", "", "webhooks",
         "the sender may repeat and reorder the requests: adds the faults request-repeated and "
         "swapped",
         "true", field(&Options::has_webhooks, Type::flag), Scope::campaign},
        {"--prepare", "COMMAND", "prepare",
         "a shell command that runs before each request, such as a login; it gets no faults, and "
         "its writes are not compared",
         R"("curl -sf -c cookies -d user=ann localhost:5000/login")",
         field(&Setup::prepare, Type::text)},
        {"--set-up", "COMMAND", "set_up",
         "a shell command that runs once before the services, to create the data that they need",
         R"("python3 manage.py migrate")", field(&Setup::set_up, Type::text)},
        {"--env-file", "FILE", "env_file",
         "variables for the programs under test, unless they are set already (default: .env beside "
         "the "
         "Procfile)",
         R"(".env.test")", field(&Setup::env_file, Type::text)},
        {"--allow-path", "PATH", "allow_paths",
         "let programs use this real file, folder or Unix socket, which gets real writes",
         R"(["/var/cache/models"])", field(&Setup::allowed_paths, Type::texts)},
        {"--mysql", "URL", "mysql",
         "the application's MySQL or MariaDB database, of which it gets a private copy; as with "
         "--postgres, the word empty gives it a new one",
         R"("mysql://user@localhost/database")", database_url(&Setup::mysql)},
        {"--mongodb", "URL", "mongodb", "the same for MongoDB", R"("mongodb://localhost/database")",
         database_url(&Setup::mongodb)},
        {"--sqlite", "FILE", "sqlite", "the same for SQLite, whose statements get no faults",
         R"("db.sqlite3")", field(&Setup::sqlite, Type::text)},
        {"--ignore", "TABLE[.COLUMN]", "ignore",
         "leave this out when the data is compared; * stands for any text; HOST:PORT or a path "
         "dismisses a refusal of the sandbox",
         R"(["metrics.*"])", field(&Setup::ignored, Type::texts)},
        {"--compare-file", "PATH", "compare_files",
         "also compare the lines of this file, or of the files in this folder; * stands for any "
         "text",
         R"(["payouts.csv"])", field(&Setup::compared_files, Type::texts)},
        {"--check", "QUERY", "checks",
         "a query that must return no row, or a shell command that must succeed, at the end of "
         "each trial",
         R"(["select * from accounts where balance < 0"])", field(&Setup::checks, Type::texts)},
        {"--effects", "COMMAND", "effects",
         "a shell command that prints one line with the message's key for each effect; "
         "with --postgres it can be a query (default: effects are HTTP calls and data in"
         " the broker)",
         R"("cat done.txt")", field(&Setup::effects, Type::text)},
        {"--effects-in",
         "KEY",
         "effects_in",
         "the one place that shows effects: a Redis key (paid, paid:{}) or an HTTP call "
         "('POST /charges')",
         R"("paid:{}")",
         field(&Setup::effects_in, Type::text),
         Scope::setup,
         {"--effects"}},
        {"--effects-output",
         "REGEX",
         "effects_output",
         "count each line that a worker prints, if it matches and has a message's key",
         R"("^charged ")",
         field(&Setup::effects_output, Type::text),
         Scope::setup,
         {"--effects", "--effects-in"}},
        {"--answer", "TEXT", "answer",
         "the body of the HTTP stub's responses (default: JSON with id and status)",
         R"("{\"id\": \"ch_1\", \"paid\": true}")", field(&Setup::answer, Type::text)},
        {"--answers", "FILE", "answers",
         "a file with the HTTP stub's status and body for each host, method and path",
         R"("answers.json")", field(&Setup::answers, Type::text)},
        {"--restart", "", "restarts", "restart a worker that exits, as a supervisor would", "true",
         field(&Setup::is_supervised, Type::flag)},
        {"--patience", "SECONDS", "patience_s",
         "how long a trial waits for a busy worker, on the workers' clock (default 10, or 90 with"
         " --publish)",
         "10", field(&Setup::patience, Type::number, 1, most_patience)},
        {"--start-timeout", "SECONDS", "start_timeout_s",
         "how long a worker may take to start (default 60)", "60",
         field(&Setup::start_timeout, Type::number, 1, most_patience)},
        {"--real-time", "", "real_time",
         "leave the workers' clocks alone, and wait for their timers", "true",
         field(&Setup::is_real_time, Type::flag)},
        {"--horizon", "TIME", "horizon_s",
         "how much time is skipped before a message counts as lost or stuck (default 2h,"
         " or 15m on Kafka and RabbitMQ)",
         "7200", field(&Setup::horizon, Type::time, 1, most_horizon)},
        {"--within", "TIME", "within_s",
         "report a message as LATE if its effect takes longer, under any fault", "300",
         field(&Setup::within, Type::time, 1, most_horizon)},
        {"--only", "KIND", "only", "inject only this kind of fault",
         R"(["killed before", "answer lost"])", field(&Options::only, Type::faults),
         Scope::campaign},
        {"--with", "KIND", "with", "also inject this kind of fault", R"(["empty restart"])",
         field(&Options::with, Type::faults), Scope::campaign},
        {"--without", "KIND", "without", "leave out this kind of fault", R"(["published twice"])",
         field(&Options::without, Type::faults), Scope::campaign},
        {"--at-start", "", "at_start", "also inject faults while workers start", "true",
         field(&Options::has_starts, Type::flag), Scope::campaign},
        {"--faults", "N", "faults", "faults in one trial: 1, or 2 to try every pair as well", "2",
         field(&Options::faults_at_a_time, Type::number, 1, 2), Scope::campaign},
        {"--random", "N", "random", "also run N random trials with up to 3 faults each", "100",
         field(&Options::random, Type::number, 1, 1'000'000), Scope::campaign},
        {"--seed",
         "SEED",
         "seed",
         "the seed for --random (default 1)",
         "1",
         field(&Options::seed, Type::number, 0, UINT64_MAX),
         Scope::other,
         {},
         "--random"},
        {"--all-steps", "", "all_steps",
         "in an application, try every kind of fault at every step, and not a sample around its "
         "effects",
         "true", field(&Options::has_all_steps, Type::flag), Scope::campaign},
        {"--exhaustive", "", "exhaustive",
         "share no work between trials: run every kill, start new workers and a new --publish "
         "process for each trial, and never shorten the horizon; implies --all-steps",
         "true", field(&Options::is_exhaustive, Type::flag), Scope::campaign},
        {"--jobs", "N", "jobs",
         "trials to run side by side (default: one for each core, up to 8 if trials must wait, or "
         "1 with --postgres or --effects)",
         "4", field(&Options::jobs, Type::number, 1, 64), Scope::other},
        {"--seconds", "N", "seconds", "stop after this long, and report what was found", "600",
         field(&Options::seconds, Type::number, 1, 1'000'000), Scope::campaign},
        {"--first", "[N]", "first", "stop at the first finding, or at N different ones", "1",
         field(&Options::enough_findings, Type::count, 1, 100), Scope::campaign},
        {"--shard", "I/N", "",
         "try only part I of N of the faults, and write the result into --out; see 'merge'", "",
         shard_field(), Scope::campaign},
        {"--accept", "FILE", "accept",
         "violations, endings and answers to accept; a missing file is written, and a worker file "
         "may list "
         "the lines itself (default for an application: redeliver-accept.txt, if it exists)",
         R"(["TWICE  killed before  XACK"])", field(&Options::accepted, Type::accepted),
         Scope::campaign},
        {"--out", "DIR", "out",
         "folder for cases, pages, logs, junit.xml and the files for GitHub Actions "
         "(default out)",
         R"("out")", field(&Options::folder, Type::text), Scope::other},
        {"--json", "", "", "print one JSON document", "", field(&Options::is_json, Type::flag),
         Scope::campaign},
        {"--verbose", "", "",
         "print all rows of the baseline, all steps, and the gaps that all programs have", "",
         field(&Options::is_verbose, Type::flag), Scope::other},
        {"--case", "FILE", "", "replay the trial of this case; other options override it", "",
         field(&Options::case_file, Type::text), Scope::other},
        {"--schema", "", "", "print the JSON schema of worker files, and test nothing", "",
         field(&Options::prints_schema, Type::flag), Scope::other},
    };
    return table;
}

const OptionInfo& option_with(std::string_view flag) {
    const auto found = std::ranges::find(option_table(), flag, &OptionInfo::flag);
    sim::ensure(found != option_table().end(), "the table has every flag that is named");
    return *found;
}

}  // namespace redeliver::tester
