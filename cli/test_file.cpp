#include "cli/test_file.h"

#include <fmt/format.h>

#include <array>
#include <limits>
#include <stdexcept>
#include <string_view>
#include <utility>

#include "cli/files.h"
#include "cli/numbers.h"
#include "explore/processes/members.h"
#include "explore/processes/message.h"
#include "scenarios/json/nearest.h"
#include "scenarios/json/parse.h"

namespace redeliver::cli {
namespace {

using processes::Members;
using scenarios::json::Value;

/// A member of the file, for whoever reads it for the first time.
struct MemberInfo {
    std::string_view key;
    /// Lines of a comment.
    std::string_view says;
    /// Where it is not set.
    std::string_view example;
};

constexpr std::array members_of_a_test = {
    MemberInfo{"command",
               "One worker: its program and arguments, a text each. {name} stands for worker-1, "
               "worker-2\nand so on, {host} and {port} for those of the broker, which are in "
               "REDIS_URL, too; {service} for\na service to call, such as http://127.0.0.1:1234.",
               R"(["python3", "worker.py"])"},
    MemberInfo{
        "message",
        "What is in a message. {n} is a number that no other message has. Whoever writes {k}, "
        "as in\naccount=a-{k}, gives all of them one account, and wants them to take effect "
        "in order.",
        R"("order=o-{n}")"},
    MemberInfo{"redis",
               "A redis-server instead of the broker within, for workers that need Lua or whatever "
               "else that lacks.",
               R"("real")"},
    MemberInfo{
        "publish",
        "A shell command that puts messages into the queue of a library that keeps one in Redis; "
        "{keys}\nstands for their keys, such as o-1 o-2.",
        R"("node publish.js {keys}")"},
    MemberInfo{
        "postgres",
        "The workers' own PostgreSQL on this machine, whose steps are hit too. They find it in "
        "DATABASE_URL.\nA password is taken from PGPASSWORD.",
        R"("postgres://user@localhost/database")"},
    MemberInfo{"effects",
               "A shell command that prints a line with the message's key, such as o-1, for each "
               "effect; with\npostgres also a query, such as select order_id from payments. "
               "Without it, effects are calls of {service}, or looked for in the broker.",
               R"("cat done.txt")"},
    MemberInfo{"effects_in",
               "Which of several places shows them: keys in the broker, or a call such as 'POST "
               "/charges'.",
               R"("paid:{}")"},
    MemberInfo{"answer", "What {service} says to each call.",
               R"("{\"id\": \"ch_1\", \"paid\": true}")"},
    MemberInfo{"poison",
               "One more message, which comes first, and whose work always fails: it has to be set "
               "aside.",
               R"("order=p-{n} cents=none")"},
    MemberInfo{"stream", "Where the messages go, if not to the stream that the workers read.",
               R"("orders")"},
    MemberInfo{"accept",
               "What is known to break, and accepted: such lines, or the name of a file with them.",
               R"(["TWICE  killed before  XACK"])"},
    MemberInfo{"workers", "How many at a time.", "2"},
    MemberInfo{"messages", "How many in a trial.", "3"},
    MemberInfo{"restarts", "Whether somebody starts workers again that end by themselves.", "true"},
    MemberInfo{"patience_s", "Seconds that a worker may be silent before a trial is given up.",
               "10"},
    MemberInfo{"only", "The kinds of fault; without it, the usual ones.",
               R"(["killed before", "answer lost"])"},
    MemberInfo{"at_start", "Strike workers while they start, too, such as at XGROUP CREATE.",
               "true"},
    MemberInfo{"faults", "How many at a time: 1, or 2 to try every pair as well.", "2"},
    MemberInfo{"random", "Try so many drawn trials as well, with up to three faults each.", "100"},
    MemberInfo{"seed", "What they are drawn by.", "1"},
    MemberInfo{"seconds", "Begin nothing new after so long.", "600"},
    MemberInfo{"first", "Stop at so many different findings.", "1"},
    MemberInfo{"out", "The folder for cases and pages.", R"("out")"},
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
    processes::put(document, "command", list_of(options.command));
    processes::write_setup(options.setup, document);
    Value faults = scenarios::json::list_value();
    for (const processes::Fault fault : options.faults)
        faults.children.push_back(text_value(std::string(info_of(fault).name)));
    processes::put(document, "only", std::move(faults));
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

/// However long it is: whoever changes it wants to see it whole.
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

void check_message(const Members& members, std::string_view key, const std::string& text) {
    try {
        const processes::MessageTemplate message(text);
    } catch (const std::invalid_argument& error) {
        throw scenarios::BadInput(members.place(key), error.what());
    }
}

void read_accepted(Members& members, TestOptions& options) {
    const Value* const accept = members.optional("accept");
    if (!accept) return;
    if (accept->kind == Value::Kind::text) {
        options.accepted = accept->text;
        return;
    }
    const std::vector<std::string> lines = members.texts("accept");
    scenarios::Place place = members.place("accept");
    for (std::size_t i = 0; i < lines.size(); ++i) {
        place.line = accept->children[i].line;
        options.known.read(lines[i], place);
    }
}

void read_kinds_of_fault(Members& members, TestOptions& options) {
    std::vector<std::string_view> names;
    for (const processes::FaultInfo& info : processes::every_fault()) names.push_back(info.name);
    for (const std::string& name : members.texts("only")) {
        const auto fault = processes::fault_named(name);
        if (!fault)
            throw scenarios::BadInput(
                members.place("only"),
                fmt::format("found '{}'{}", name, scenarios::json::advice(name, names)));
        options.faults.push_back(*fault);
    }
}

}  // namespace

TestOptions read_test_file(const std::string& file) {
    const Value document = scenarios::json::parse(read_file(file), file);
    Members members(document, file, "");
    TestOptions options;
    members.required("command");
    options.command = members.texts("command");
    if (options.command.empty() || options.command.front().empty())
        members.refuse("command", "a program and its arguments");
    options.setup = processes::read_setup(members);
    if (document.find("message")) check_message(members, "message", options.setup.message);
    if (options.setup.poison) check_message(members, "poison", *options.setup.poison);
    if (options.setup.effects && options.setup.effects_in)
        throw scenarios::BadInput(members.place("effects_in"),
                                  "found beside 'effects', allowed is one of them");
    read_accepted(members, options);
    read_kinds_of_fault(members, options);
    options.has_starts = members.boolean("at_start");
    options.faults_at_a_time =
        members.number("faults", 1, most_faults_at_a_time, options.faults_at_a_time);
    options.random = members.number("random", 1, most_random, options.random);
    options.seed = members.number("seed", 0, std::numeric_limits<std::uint32_t>::max(), 1);
    if (members.optional("seconds"))
        options.seconds = members.number("seconds", static_cast<std::uint32_t>(second_bounds.least),
                                         static_cast<std::uint32_t>(second_bounds.most));
    const Value* const first = document.find("first");
    options.enough_findings = first != nullptr && first->kind == Value::Kind::boolean
                                  ? std::uint32_t{members.boolean("first")}
                                  : members.number("first", 1, most_findings, 0);
    options.folder = members.optional_text("out").value_or(options.folder);
    members.finish();
    return options;
}

std::string test_file_text(const TestOptions& options) {
    const Value usual = document_of({});
    const Value document = document_of(options);
    std::string text =
        "// What `redeliver test` does with this file. Members behind // are examples.\n{\n";
    for (const MemberInfo& info : members_of_a_test) {
        text += text.ends_with("{\n") ? "  // " : "\n  // ";
        for (const char each : info.says) text += each == '\n' ? "\n  // " : std::string(1, each);
        const Value* const value = document.find(info.key);
        const Value* const usual_value = usual.find(info.key);
        const bool is_set = value && !(usual_value && print(*value) == print(*usual_value));
        // Nobody gets along without the first two.
        const bool is_shown = is_set || info.key == "command" || info.key == "message";
        text += fmt::format("\n  {}\"{}\": {},\n", is_shown ? "" : "// ", info.key,
                            is_set ? on_one_line(*value) : std::string(info.example));
    }
    return text + "}\n";
}

}  // namespace redeliver::cli
