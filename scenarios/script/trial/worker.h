#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "scenarios/script/engine/interpreter.h"
#include "scenarios/script/trial/queue_calls.h"
#include "scenarios/script/trial/redis_calls.h"
#include "scenarios/script/trial/script.h"
#include "scenarios/script/trial/sql_calls.h"
#include "scenarios/script/trial/task.h"

namespace redeliver::script {

/// The memory of one handler's process, from its start to its next crash: an interpreter, and its
/// clients. Each call that is under way has a simulated thread, so calls overlap as in Node.js.
class Worker final : private Host, public std::enable_shared_from_this<Worker> {
public:
    Worker(Script& of, std::size_t handler_index);

    /// Calls the handler's function through an entry point of prelude.js, and blocks until it has
    /// ended. Throws std::runtime_error if the script throws anything but a failed call.
    void execute(const std::shared_ptr<Run>& run, const char* entry, std::string_view first,
                 std::string_view second = {});

    // For the classes that carry out the calls.

    /// Decides from the call's arguments, starting at `first`, which messages a request belongs to.
    /// `kind` is a hash that is equal each time a loop sends the same poll, or 0 for no poll.
    Whose whose(Task& task, std::size_t first, std::uint64_t kind);
    /// Call this before a request that adds a row, a call or a note. Throws BadInput if a promise
    /// counts it, and it belongs to no message.
    void note_effect(const Task& task, const std::string& effect, MessageId owner) const;
    /// Returns what `request` returns, unless a fault fails the call before or after it.
    template <class Request>
    Reply with_faults(const Task& task, MessageId subject, sim::OperationKind operation,
                      const Request& request, bool can_fail = true) {
        if (script.observer != nullptr && subject != MessageId::none)
            script.observer->note_call(task.call.site, script.world().now().time_since_epoch());
        FailedCalls::Execution execution{
            index,     script.design.program->sites[task.call.site].line,
            subject,   task.context.run->number,
            operation, can_fail};
        if (auto failure = script.failed_calls.before(execution)) return *std::move(failure);
        Reply reply = request();
        if (auto failure = script.failed_calls.after(execution)) return *std::move(failure);
        return reply;
    }
    void cover(SiteIndex site);

    Script& script;
    const std::size_t index;
    const pipeline::Handler& handler;
    /// A request for `redis.atomic` shares it, because that may arrive after a crash.
    const std::shared_ptr<Interpreter> interpreter;
    std::map<const pipeline::Service*, std::vector<sim::ConnectionId>> idle_connections;

private:
    Reply answer(const Call& call) override;
    void begin(Call call) override;
    /// The message that `work`, `about` or `note` names.
    MessageId message_named_by(const Call& call, const Context& context) const;
    void start_handling(Context& context, MessageId message);

    /// Does what the interpreter has asked for, and returns the calls that take time.
    std::vector<Task> take_tasks();
    /// Carries out the call, lets the script go on, and returns the calls that it makes next.
    std::vector<Task> complete(Task task);
    void start_threads(std::vector<Task> tasks);
    Reply perform(Task& task);
    Reply work(Task& task);

    SqlCalls sql_{*this};
    RedisCalls redis_{*this};
    QueueCalls queues_{*this};
    /// The runs whose function has not ended, or whose message can still be acknowledged.
    std::map<std::uint64_t, std::shared_ptr<Run>> runs_;
    /// How often in a row each call of a loop has named a message without changing anything.
    std::map<std::pair<SiteIndex, MessageId>, std::uint32_t> idle_calls_;
    /// The timers that are waiting or about to. A cancelled one is removed.
    std::map<std::string, std::shared_ptr<own::WaitingLine>> timers_;

    // What the current entry into the interpreter has produced.
    std::vector<Context> contexts_;  // By Interpreter::tag.
    std::vector<Task> tasks_;
    std::vector<Task> notes_;
    std::string crash_;
};

// These two start the processes of a handler: `make_api` for `onRequest`, and `run_process`, on the
// process's own node, for the others.
std::unique_ptr<pipeline::Endpoint> make_api(Script& script, std::size_t handler,
                                             std::uint32_t number);
void run_process(Script& script, std::size_t handler);

}  // namespace redeliver::script
