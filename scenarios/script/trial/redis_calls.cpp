#include "scenarios/script/trial/redis_calls.h"

#include <fmt/format.h>

#include <algorithm>

#include "model/redis/resp/command_table.h"
#include "scenarios/script/trial/redis_commands.h"
#include "scenarios/script/trial/worker.h"
#include "sim/ascii.h"

namespace redeliver::script {

namespace {

using namespace std::chrono_literals;
namespace redis = model::redis;

/// How long a client waits for a reply before it takes the connection to be lost.
constexpr Duration reply_timeout = 1s;
/// `BLOCK 0` waits for ever. A read that does is sent again after this time.
constexpr redis::Milliseconds longest_block = 10s;
// ioredis's maxRetriesPerRequest and retryStrategy.
constexpr int most_retries = 20;
Duration delay_before(int retry) { return std::min<Duration>(retry * 50ms, 2s); }

std::optional<redis::Milliseconds>* block_of(redis::Command& command) {
    if (auto* const read = std::get_if<redis::Xread>(&command)) return &read->block;
    auto* const read = std::get_if<redis::Xreadgroup>(&command);
    return read == nullptr ? nullptr : &read->block;
}

void tell_promises(Script& script, MessageId subject) {
    script.checks.note_change("redis",
                              {script.world().recorder().last(), script.world().now(), subject});
}

/// Runs one command or a pipeline on the server. The reply is a text that holds RESP2.
model::Script commands_script(Script& script, const Call& call, std::vector<RedisWords> words,
                              const Whose& whose) {
    std::vector<redis::Command> commands;
    commands.reserve(words.size());
    for (const RedisWords& each : words)
        commands.push_back(command_of(script, each, whose.owner, call));
    return [&script, words = std::move(words), commands = std::move(commands),
            subject = whose.subject, is_batch = call.verb == Verb::redis_batch](
               model::ScriptContext& server) -> redis::Reply {
        std::string bytes = is_batch ? fmt::format("*{}\r\n", commands.size()) : "";
        bool has_changed = false;
        for (std::size_t each = 0; each < commands.size(); ++each) {
            const redis::Reply reply = run_on_server(server, commands[each]);
            const std::string own = resp_of(reply);
            bytes += own;
            // The commands between MULTI and EXEC have their replies in that of EXEC.
            if (const auto* const all =
                    words[each].front() == "exec" ? std::get_if<redis::Array>(&reply) : nullptr)
                for (std::size_t queued = 1; queued < each; ++queued)
                    has_changed |= record_change(script, server, words[queued], commands[queued],
                                                 resp_of(all->elements.at(queued - 1)));
            else if (!std::holds_alternative<redis::Queued>(reply))
                has_changed |= record_change(script, server, words[each], commands[each], own);
        }
        if (has_changed) tell_promises(script, subject);
        return redis::Text{std::move(bytes)};
    };
}

/// Serves the function of `redis.atomic`, on the server.
class AtomicHost final : public Host {
public:
    AtomicHost(Script& script, model::ScriptContext& server, const Whose& whose)
        : script_(script), server_(server), whose_(whose) {}

    Reply answer(const Call& call) override {
        if (call.verb != Verb::redis) return script_.answer_anywhere(call);
        const RedisWords words = commands_in(call).front();
        const redis::Command command = command_of(script_, words, whose_.owner, call);
        script_.note_times(call, call.arguments,
                           whose_.subject != MessageId::none
                               ? whose_.subject
                               : script_.message_in(call.arguments, {}));
        std::string reply = resp_of(run_on_server(server_, command));
        has_changed |= record_change(script_, server_, words, command, reply);
        if (reply.starts_with('-')) return Failure{.message = shown(reply)};
        return RespBytes{std::move(reply)};
    }
    void begin(Call) override {
        throw std::logic_error(
            "found a call inside redis.atomic; use only the commands of its argument, as in r => "
            "r.get(key)");
    }

    bool has_changed = false;

private:
    Script& script_;
    model::ScriptContext& server_;
    Whose whose_;
};

/// Remembers the messages of the entries in a reply, for a later XACK.
void note_entries(Script& script, const std::string& stream, const redis::Reply& reply) {
    const auto note = [&](const std::string& key, const std::vector<redis::Entry>& entries) {
        for (const redis::Entry& entry : entries)
            script.entries[{key, redis::to_string(entry.id)}] =
                MessageId{static_cast<std::uint32_t>(entry.label)};
    };
    if (const auto* const read = std::get_if<redis::ReadReply>(&reply))
        for (const auto& [key, entries] : read->streams) note(key, entries);
    if (const auto* const claimed = std::get_if<redis::Autoclaimed>(&reply))
        note(stream, claimed->claimed);
    if (const auto* const listed = std::get_if<redis::Entries>(&reply))
        note(stream, listed->entries);
}

/// Describes, for explanations, a request that has changed nothing and so has no step of its own.
void remark_on_read(Script& script, const Call& call, MessageId subject, sim::StepNumber sent,
                    const std::string& reply) {
    model::Recording& recording = *script.system_context().annotated();
    const sim::StepNumber step = script.world().cause();
    const std::vector<RedisWords> commands = commands_in(call);
    if (commands.empty()) return;
    const std::string key =
        call.verb == Verb::redis && commands.front().size() > 1 ? commands.front()[1] : "";
    const auto is_own_write = [&](const auto& each) {
        return each.second > sent &&
               recording.find(each.second)->actor == sim::Process::current()->node();
    };
    model::Recording::Remark& remark = recording.remarks[step];
    // The model's own words take the key of any SET NX to be a mark that a message is done.
    if (operation_of(commands.front()) == "SET NX") {
        remark.finding = shown(reply);
        remark.sentence = fmt::format("{} gets the reply {} to {}", sim::Process::current()->name(),
                                      remark.finding, text_of(commands.front()));
    }
    if (std::ranges::any_of(script.key_writes, is_own_write)) return;
    remark.sentence = fmt::format("{} runs {}, and gets {}", sim::Process::current()->name(),
                                  call.verb == Verb::redis    ? text_of(commands.front())
                                  : call.verb == Verb::atomic ? "redis.atomic"
                                                              : "several commands",
                                  shown(reply));
    if (const auto write = script.key_writes.find(key); write != script.key_writes.end())
        remark.depends_on = write->second;
    if (subject != MessageId::none) return;
    remark.access = model::Recording::Remark::Access::poll;
    const std::optional<std::string> text = reply;
    if (const MessageId found = script.message_in({&text, 1}, {}); found != MessageId::none)
        remark.found = {found};
}

}  // namespace

std::vector<std::string> redis_operations_in(const Program& program) {
    std::vector<std::string> all = {"EVAL", "pipeline"};
    for (const redis::resp::CommandEntry* const command : redis::resp::every_command())
        if (program.mentions(command->name)) all.push_back(sim::upper_case(command->name));
    return all;
}

RedisCalls::Request RedisCalls::request_for(Task& task) {
    Script& script = worker_.script;
    const Call& call = task.call;
    if (call.verb == Verb::atomic) {
        const Whose whose = worker_.whose(task, 1, call.site);
        return {script.world().operation("EVAL"), whose.subject,
                [&script, whose, interpreter = worker_.interpreter,
                 id = call.text(0)](model::ScriptContext& server) -> redis::Reply {
                    AtomicHost host(script, server, whose);
                    const std::string result = interpreter->call(host, "atomic", {id});
                    if (host.has_changed) tell_promises(script, whose.subject);
                    return redis::Text{result.empty()
                                           ? "$-1\r\n"
                                           : fmt::format("${}\r\n{}\r\n", result.size(), result)};
                }};
    }
    std::vector<RedisWords> commands = commands_in(call);
    const bool is_single = call.verb == Verb::redis;
    const std::string name = is_single ? operation_of(commands.front())
                             : !commands.empty() && commands.front().front() == "multi"
                                 ? "EXEC"
                                 : "pipeline";
    // A read of a stream brings new messages, so the loop is done with the last one.
    if ((name.starts_with("XREAD") || name == "XAUTOCLAIM") &&
        task.context.run->message == MessageId::none)
        task.context.about = MessageId::none;
    Whose whose =
        worker_.whose(task, 0, is_single ? sim::text_hash(name + call.text(1)) : call.site);
    for (const RedisWords& words : commands)
        if (const auto entry = words.front() == "xack" && words.size() > 3
                                   ? script.entries.find({words[1], words[3]})
                                   : script.entries.end();
            entry != script.entries.end())
            whose = {entry->second, whose.owner == MessageId::none ? entry->second : whose.owner};
    script.note_times(call, call.arguments, whose.subject);
    if (!std::ranges::contains(script.world().operations(), name))
        throw std::logic_error(fmt::format(
            "found the command {}, which the script computes; write out its name", name));
    Request request{script.world().operation(name), whose.subject};
    if (is_single && name.starts_with('X')) {
        request.command = command_of(script, commands.front(), whose.owner, call);
        request.stream = call.text(1);
    } else {
        request.script = commands_script(script, call, std::move(commands), whose);
    }
    return request;
}

sim::Outcome<redis::Reply> RedisCalls::exchange(const Request& request) {
    Redis& server = *worker_.script.redis;
    sim::Process& self = *sim::Process::current();
    if (!connection_)
        connection_ = self.world().network().connect(self.node(), server.service().node());
    std::optional<redis::Command> command = request.command;
    std::optional<redis::Milliseconds>* const block = command ? block_of(*command) : nullptr;
    const bool waits_for_ever = block != nullptr && *block == 0ms;
    if (waits_for_ever) *block = longest_block;
    const Duration timeout = reply_timeout + (block == nullptr ? 0ms : block->value_or(0ms));
    sim::Fate worst = sim::Fate::refused;
    for (int retry = 1; true; ++retry) {
        auto outcome =
            sim::request(self, server.service().exchanges(),
                         {.connection = *connection_,
                          .operation = request.operation,
                          .subject = request.subject,
                          .timeout = timeout},
                         [&](model::RedisRequest& slot) {
                             slot.commands.clear();
                             if (command) slot.commands.push_back(*command);
                             server.scripted().attach_script(slot, request.subject, request.script);
                         });
        if (outcome.arrived() &&
            !(waits_for_ever && std::holds_alternative<redis::NilArray>(outcome.value())))
            return outcome;
        if (outcome.arrived()) {
            retry = 0;
            continue;
        }
        if (outcome.lost()) worst = sim::Fate::lost;
        if (retry > most_retries) return sim::Outcome<redis::Reply>(worst);
        System::sleep_for(delay_before(retry));
    }
}

Reply RedisCalls::wait_for_reply(const Call& call, const Request& request) {
    Script& script = worker_.script;
    const sim::StepNumber sent = script.world().recorder().last();
    const auto outcome = exchange(request);
    if (!outcome.arrived()) return failure_of(outcome.fate(), "Redis after 20 retries");
    std::string bytes =
        request.command ? resp_of(outcome.value()) : std::get<redis::Text>(outcome.value()).value;
    if (request.command) note_entries(script, request.stream, outcome.value());
    // The model describes the commands of streams, but only for the messages that they touch.
    if (script.system_context().annotated() != nullptr &&
        (!request.command || commands_in(call).front().front() == "xgroup"))
        remark_on_read(script, call, request.subject, sent, bytes);
    if (bytes.starts_with('-')) return Failure{.message = bytes.substr(1, bytes.size() - 3)};
    return RespBytes{std::move(bytes)};
}

Reply RedisCalls::send(Task& task) {
    Script& script = worker_.script;
    const Request request =
        script.design.program->refusing(task.call, [&] { return request_for(task); });
    if (script.observer != nullptr && request.subject != MessageId::none && !request.command)
        script.observer->note_shared(script.world().operations()[request.operation]);
    for (const std::uint64_t turn = begun_++; ended_ != turn;) turn_ended_.wait();
    Reply reply = worker_.with_faults(task, request.subject, request.operation,
                                      [&] { return wait_for_reply(task.call, request); });
    ++ended_;
    turn_ended_.wake_all();
    return reply;
}

}  // namespace redeliver::script
