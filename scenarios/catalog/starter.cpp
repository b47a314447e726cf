#include "scenarios/catalog/starter.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <string_view>
#include <vector>

#include "scenarios/catalog/settings.h"
#include "scenarios/format/scenario_fields.h"
#include "scenarios/format/writer.h"
#include "scenarios/json/pointer.h"
#include "sim/ensure.h"

namespace redeliver::scenarios {

namespace {

constexpr std::size_t line_width = 100;

/// A setting's path, and a description of what it corresponds to in the user's own code.
struct InCode {
    std::string_view path;
    std::string_view stands_for;
};

constexpr std::array in_code = {
    InCode{"users.count", "People, or services, that send messages at the same time."},
    InCode{"users.attempts", "How often your client tries before it shows an error."},
    InCode{"users.timeout", "The timeout of your client's request."},
    InCode{"users.retry_after", "What your client waits before it tries again."},
    InCode{"users.retry_key", "Whether a retry has the same Idempotency-Key as the first attempt."},
    InCode{"gateway.count", "Instances of the service that takes messages: INSERT, then XADD."},
    InCode{"gateway.publish",
           "Whether your INSERT or your XADD comes first, or an outbox is used."},
    InCode{"gateway.trim", "MAXLEN of your XADD: none, exact, or approximate (~)."},
    InCode{"gateway.max_length", "The number after MAXLEN."},
    InCode{"worker.count", "Workers in the consumer group: processes, or pods."},
    InCode{"worker.concurrency",
           "Messages that one of them deals with at a time: threads, or asyncio tasks."},
    InCode{"worker.work_time",
           "How long the work takes: {\"median\": \"8s\", \"p99\": \"90s\"}, or "
           "{\"csv\": \"calls.csv\"} of your log."},
    InCode{"worker.acknowledge", "Where your XACK stands."},
    InCode{"worker.claim", "Whether XAUTOCLAIM comes before XREADGROUP in your loop."},
    InCode{"worker.idle_threshold", "min-idle-time of your XAUTOCLAIM."},
    InCode{"worker.batch", "COUNT of your XREADGROUP and XAUTOCLAIM."},
    InCode{"worker.block", "BLOCK of your XREADGROUP."},
    InCode{"worker.deduplicate", "What your worker does so that no message has two answers."},
    InCode{"worker.on_failure", "What your except or catch does."},
    InCode{"worker.poison_threshold", "Deliveries after which you set a message aside."},
    InCode{"worker.timeout", "socket_timeout of your Redis client, and that of the database."},
    InCode{"republisher.republish",
           "A cron job that publishes again what was left behind. Keep this line: with the "
           "default, by_age, it also adds copies of a poison message."},
    InCode{"republisher.age", "How old a row is before that job takes it."},
    InCode{"republisher.interval", "How often it runs."},
    InCode{"broker.appendfsync", "appendfsync in redis.conf."},
    InCode{"database.unique_reply", "UNIQUE on the table of answers."},
    InCode{"database.unique_idempotency_key", "UNIQUE on the idempotency key of a message."},
    InCode{"database.replication",
           "synchronous_standby_names in postgresql.conf: set or not. Keep this line: with the "
           "default, asynchronous, a failover loses messages."},
    InCode{"workload.runs", "Messages of one trial."},
    InCode{"workload.sessions", "Conversations, or customers, that they belong to."},
    InCode{"workload.span", "The time in which they come. For a rate or a curve: \"arrivals\"."},
    InCode{"workload.poison", "Messages on which the work always fails."},
    InCode{"workload.duplicates", "Messages that are sent twice, as by a double click."},
    InCode{"faults.random",
           "How many of each kind a trial has, such as {\"crash_worker\": [1, 2], \"deploy\": "
           "[0, 1]}. All kinds: redeliver list --faults"},
    InCode{"expect.holds",
           "What you promise. All promises: redeliver list --promises. Without any: one answer, "
           "none lost, no message taken twice."},
    InCode{"seeds", "Trials of one `redeliver run`."}};

/// Formats `text` as indented `//` comment lines, wrapped at `line_width`.
std::string comment(std::string_view text, std::size_t indent) {
    std::string lines;
    std::string line;
    const std::string margin = std::string(indent, ' ') + "//";
    while (!text.empty()) {
        const std::size_t end = std::min(text.find(' '), text.size());
        if (margin.size() + line.size() + 1 + end > line_width) {
            lines += margin + line + "\n";
            line.clear();
        }
        line += " " + std::string(text.substr(0, end));
        text.remove_prefix(std::min(end + 1, text.size()));
    }
    return lines + margin + line + "\n";
}

/// Prints a JSON value on a single line, however long.
std::string in_a_line(const json::Value& value) {
    const std::string text = json::print(value);
    std::string line;
    for (const char each : text) {
        const bool follows_blank = line.empty() || std::string_view{" {["}.find(line.back()) < 3;
        if (each != '\n' && !(each == ' ' && follows_blank)) line += each;
    }
    return line;
}

/// Writes settings as commented JSON, each nested in the object that its path names.
class StarterWriter {
public:
    explicit StarterWriter(const Scenario& usual) {
        Scenario copy = usual;
        json::Writer writer;
        json::scenario_fields(writer, copy);
        usual_ = writer.take();
    }

    /// Writes one setting. Pass an empty `allowed` if `stands_for` already gives the allowed
    /// values.
    void add(const std::string& path, std::string_view stands_for, std::string_view allowed) {
        const json::Value* found = find("/" + replaced(path));
        std::vector<std::string> keys = keys_of(path);
        if (found == nullptr) {
            found = find("/system/" + replaced(path));
            keys.insert(keys.begin(), "system");
        }
        sim::ensure(found != nullptr, "what can be set has a value");
        open(keys);
        const std::size_t indent = 2 * keys.size();
        text_ += comment(allowed.empty() ? std::string(stands_for)
                                         : fmt::format("{} Allowed: {}.", stands_for, allowed),
                         indent);
        text_ += fmt::format("{}\"{}\": {},\n", std::string(indent, ' '), keys.back(),
                             in_a_line(*found));
    }

    std::string finish() {
        open({""});
        return std::move(text_);
    }

private:
    static std::string replaced(std::string path) {
        std::ranges::replace(path, '.', '/');
        return path;
    }

    static std::vector<std::string> keys_of(std::string_view path) {
        std::vector<std::string> keys(1);
        for (const char each : path)
            if (each == '.') {
                keys.emplace_back();
            } else {
                keys.back() += each;
            }
        return keys;
    }

    const json::Value* find(const std::string& pointer) const {
        return json::resolve(usual_, pointer);
    }

    /// Closes the open JSON objects that do not contain the value at `keys`, and opens those that
    /// do.
    void open(const std::vector<std::string>& keys) {
        std::size_t common = 0;
        while (common < open_.size() && common + 1 < keys.size() && open_[common] == keys[common])
            ++common;
        while (open_.size() > common) {
            text_ += std::string(2 * open_.size(), ' ') + "},\n";
            open_.pop_back();
        }
        while (open_.size() + 1 < keys.size()) {
            open_.push_back(keys[open_.size()]);
            text_ +=
                fmt::format("{}\"{}\": {{\n", std::string(2 * open_.size(), ' '), open_.back());
        }
    }

    json::Value usual_;
    std::string text_;
    std::vector<std::string> open_;
};

/// The workload settings of a redeliver::System that takes its messages from the story.
constexpr std::array workload_in_code = {
    InCode{"workload.runs", "Messages in one trial."},
    InCode{"workload.sessions", "How many different keys they have."},
    InCode{"workload.span",
           "The time in which they arrive. For a rate, replace \"runs\" and \"span\" with "
           "\"arrivals\": {\"rate\": \"100/s\", \"lasts\": \"10s\"}."},
    InCode{"workload.poison", "Messages that can never be processed."},
    InCode{"workload.flaky", "Messages that fail at first, and then succeed."},
    InCode{"workload.duplicates", "Messages that are submitted twice."}};

std::string setting_lines(const Setting& setting) {
    std::string says = meaning_of(setting);
    says += fmt::format("{}Allowed: {}.", says.empty() ? "" : " ", setting.allowed);
    // `mistakes` holds the values that are never suggested as a fix. Some settings, such as
    // `broker`, list all their values there only for that purpose. Do not call those values unsafe.
    if (!setting.mistakes.empty() && setting.mistakes.size() != setting.words.size())
        says += fmt::format(" Known to be unsafe: {}.", fmt::join(setting.mistakes, ", "));
    const bool is_number = setting.words.empty() && setting.allowed.starts_with("a number");
    return comment(says, 4) +
           fmt::format("    {}: {},\n", in_a_line(json::text_value(setting.path)),
                       is_number ? setting.usual : in_a_line(json::text_value(setting.usual)));
}

std::string promises_comment(const Scenario& usual) {
    std::vector<std::string_view> others;
    for (const properties::PromiseInfo& promise : system_of(usual).promises())
        if (std::ranges::count(usual.expect.holds, promise.name) == 0)
            others.push_back(promise.name);
    if (others.empty()) return "The promises that must hold; without this line, all of them.";
    return fmt::format("The promises that must hold; without this line, these. You can add: {}.",
                       fmt::join(others, ", "));
}

std::string chat_members() {
    // These values are safer than the defaults. The defaults cannot change, because saved stories
    // depend on them, so only new stories start with these.
    Scenario safe;
    safe.system.republisher.republish = Republish::by_age_when_idle;
    safe.system.database.replication = Replication::synchronous;
    StarterWriter writer(safe);
    for (const InCode& each : in_code) {
        const Setting* const setting = find_setting(safe, each.path);
        writer.add(std::string(each.path), each.stands_for,
                   setting == nullptr ? std::string_view{} : setting->allowed);
    }
    return writer.finish();
}

std::string declared_members(const SystemKind& system) {
    const Scenario usual = system.story().value_or(Scenario());
    std::string text = fmt::format("  \"system\": {{\n    \"kind\": \"{}\",\n", system.name());
    for (const Setting& setting : system.settings(usual)) text += setting_lines(setting);
    text += "  },\n";
    StarterWriter writer(usual);
    Scenario with_all = usual;
    with_all.workload.poison = with_all.workload.flaky = 1;
    const std::vector<std::string> ignored = system.ignored_keys(with_all);
    for (const InCode& each : workload_in_code)
        if (usual.workload.runs > 0 && std::ranges::count(ignored, each.path) == 0)
            writer.add(std::string(each.path), each.stands_for, "");
    writer.add(
        "faults.random",
        fmt::format("How many of each kind a trial has; without this line nothing goes wrong. All "
                    "kinds: {} list {} --faults",
                    system.program(), system.name()),
        "");
    writer.add("expect.holds", promises_comment(usual), "");
    return text + writer.finish();
}

}  // namespace

std::string starter_story(const std::string& name, const SystemKind& system) {
    if (!system.starter().empty())
        return fmt::format("{{\n  \"name\": \"{}\",\n{}}}\n", name, system.starter());
    const std::string head = comment(
        "A story for redeliver. Each setting has its default, unless its comment says otherwise, "
        "so you need to keep only those lines and what you change. "
        "docs/reference/settings.md has the settings that are not here.",
        0);
    return fmt::format(
        "{}{{\n  \"name\": \"{}\",\n  \"story\": \"Our system as it is.\",\n{}}}\n", head, name,
        &system == built_in_systems().front() ? chat_members() : declared_members(system));
}

}  // namespace redeliver::scenarios
