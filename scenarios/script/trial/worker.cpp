#include "scenarios/script/trial/worker.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <utility>

#include "scenarios/json/printable.h"

namespace redeliver::script {

namespace {

/// As in Node.js, no timer is shorter. So a loop that waits always lets the clock move on.
constexpr Duration shortest_wait = std::chrono::milliseconds{1};
/// Limits Run::polls, for a script that formats values into its SQL.
constexpr std::size_t most_polls = 100;
constexpr std::uint32_t most_idle_calls = 3;

/// Whether the call may have had an effect that no promise has been told of yet.
bool may_have_changed(Verb verb, const Reply& reply) {
    if (const auto* const result = std::get_if<SqlResult>(&reply))
        return result->command != "SELECT" && result->answer.affected > 0;
    return verb == Verb::publish || verb == Verb::http || std::holds_alternative<Failure>(reply);
}

}  // namespace

Worker::Worker(Script& of, std::size_t handler_index)
    : script(of),
      index(handler_index),
      handler(of.design.servers.handlers[handler_index]),
      interpreter(Interpreter::fresh(*of.design.program)) {}

void Worker::execute(const std::shared_ptr<Run>& run, const char* entry, std::string_view first,
                     std::string_view second) {
    run->number = script.next_run();
    runs_.emplace(run->number, run);
    contexts_ = {{run, run->message}};
    script.lines.enter(0);
    interpreter->call(
        *this, entry,
        {std::to_string(run->number), script.design.handlers[index].body, first, second});
    std::vector<Task> tasks = take_tasks();
    // This thread carries out a call itself only if the function cannot end before that call does.
    while (tasks.size() == 1 && tasks.front().context.run == run && !run->is_over &&
           run->open_calls == 1 && run->open_timers == 0)
        tasks = complete(std::move(tasks.front()));
    start_threads(std::move(tasks));
    // Waiting for other calls too would hide that a real consumer takes its next message meanwhile.
    while (!run->is_over || (run->consumer != nullptr && queues_.is_answering(*run)))
        run->changed.wait();
    runs_.erase(run->number);
    sql_.end_transactions(*run);
}

void Worker::start_threads(std::vector<Task> tasks) {
    for (Task& each : tasks)
        System::spawn([self = shared_from_this(), first = std::make_shared<Task>(std::move(each))] {
            for (std::optional<Task> task = std::move(*first); task;) {
                std::vector<Task> next = self->complete(*std::exchange(task, {}));
                if (next.empty()) break;
                task = std::move(next.front());
                next.erase(next.begin());
                self->start_threads(std::move(next));
            }
        });
}

std::vector<Task> Worker::complete(Task task) {
    script.lines.enter(task.call.site);
    const sim::Instant began = script.world().now();
    const std::uint64_t changes = script.checks.changes();
    const Reply reply = perform(task);
    if (task.named != MessageId::none) {
        std::uint32_t& idle = idle_calls_[{task.call.site, task.named}];
        idle = script.checks.changes() != changes || may_have_changed(task.call.verb, reply)
                   ? 0
                   : idle + 1;
    }
    // A server that is down refuses at once, and a script may try again without a pause.
    if (std::holds_alternative<Failure>(reply) && script.world().now() == began)
        System::sleep_for(shortest_wait);
    script.lines.enter(0);
    Run& run = *task.context.run;
    --(task.call.verb == Verb::timer ? run.open_timers : run.open_calls);
    contexts_.clear();
    contexts_.push_back(task.context);
    interpreter->settle(*this, task.call, reply);
    if (run.is_over) run.changed.wake_all();
    return take_tasks();
}

std::vector<Task> Worker::take_tasks() {
    std::vector<Task> tasks = std::exchange(tasks_, {});
    contexts_.clear();
    for (const Task& note : std::exchange(notes_, {})) {
        script.lines.enter(note.call.site);
        script.checks.add_note(note.context.about, note.call.text(1));
        script.lines.enter(0);
    }
    if (!crash_.empty()) throw std::runtime_error(crash_);
    return tasks;
}

Reply Worker::perform(Task& task) {
    switch (task.call.verb) {
    case Verb::query: return sql_.query(task);
    case Verb::redis:
    case Verb::redis_batch:
    case Verb::atomic: return redis_.send(task);
    case Verb::publish: return queues_.publish(task);
    case Verb::http: return script.services.call(*this, task);
    case Verb::work: return work(task);
    case Verb::sleep:
        System::sleep_for(std::max(duration_in(task.call, 0), shortest_wait));
        return {};
    case Verb::timer:
        if (const auto timer = timers_.find(task.call.text(0)); timer != timers_.end())
            std::shared_ptr(timer->second)
                ->wait_until(script.world().now() +
                             std::max(duration_in(task.call, 1), shortest_wait));
        timers_.erase(task.call.text(0));
        return {};
    default: return queues_.answer(task);
    }
}

Reply Worker::work(Task& task) {
    const MessageId message = message_named_by(task.call, task.context);
    start_handling(task.context, message);
    return with_faults(task, message, model::work_operation, [&] -> Reply {
        if (script.work_or_fail(message,
                                sim::fixed(std::max(duration_in(task.call, 1), Duration{1}))))
            return {};
        return Failure{.message = fmt::format("the work on {} failed", script.name_of(message)),
                       .code = "BAD_MESSAGE"};
    });
}

// ------------------------------------------------------------------ whose a call is

MessageId Worker::message_named_by(const Call& call, const Context& context) const {
    if (const MessageId named = script.message_in({call.arguments.data(), 1}, context.about);
        named != MessageId::none)
        return named;
    // A body may have an id of its own, which then hides the message's.
    if (call.verb != Verb::about && context.about != MessageId::none && !context.is_stale)
        return context.about;
    script.design.program->refuse(
        call,
        fmt::format("found {}, which is no message that has been sent; pass the id of one, or "
                    "record the effect in a table or a service",
                    call.arguments.front() ? '"' + scenarios::printable(call.text(0), 60) + '"'
                                           : "undefined"));
}

void Worker::start_handling(Context& context, MessageId message) {
    // No broker counts the attempts of a loop.
    if (context.run->message == MessageId::none && (context.about != message || context.is_stale))
        script.system_context().retry_loops().count_delivery(message, script.world().now());
    context.about = message;
    context.is_stale = false;
}

Whose Worker::whose(Task& task, std::size_t first, std::uint64_t kind) {
    Context& context = task.context;
    Run& run = *context.run;
    if (run.message != MessageId::none && !run.is_over) return {context.about, context.about};
    const bool is_poll = kind != 0 && std::ranges::contains(run.polls, kind);
    if (context.about == MessageId::none && kind != 0 && !is_poll && run.polls.size() < most_polls)
        run.polls.push_back(kind);
    context.is_stale |= is_poll || run.is_over;
    const MessageId named =
        script.message_in(std::span(task.call.arguments).subspan(first), context.about);
    if (named == MessageId::none)
        return {context.is_stale ? MessageId::none : context.about, context.about};
    // A poll that keeps naming a message must not keep the trial going for ever.
    if (context.about == MessageId::none || context.is_stale)
        script.system_context().retry_loops().count_delivery(named, script.world().now());
    // A loop that keeps meeting a message, and changes nothing for it, is only polling.
    task.named = named;
    return {idle_calls_[{task.call.site, named}] < most_idle_calls ? named : MessageId::none,
            named};
}

void Worker::note_effect(const Task& task, const std::string& effect, MessageId owner) const {
    if (script.observer != nullptr) script.observer->note_maker(effect, index);
    if (owner == MessageId::none && script.design.counts(effect))
        script.design.program->refuse(task.call,
                                      fmt::format("a promise counts {}, but this call belongs to "
                                                  "no message; call about(id) before it",
                                                  effect));
}

// ------------------------------------------------------------------ what the interpreter asks

void Worker::cover(SiteIndex site) {
    if (const auto point = script.design.points[site])
        script.system_context().covered()[*point] = 1;
}

void Worker::begin(Call call) {
    cover(call.site);
    Context context = contexts_[interpreter->tag()];
    if (call.verb == Verb::ack || call.verb == Verb::nack || call.verb == Verb::extend) {
        const auto holder = runs_.find(std::stoull(call.text(0)));
        queues_.note_answer(call, holder == runs_.end() ? nullptr : holder->second.get());
        if (holder != runs_.end()) context.run = holder->second;
    }
    if (call.verb == Verb::timer) timers_[call.text(0)] = std::make_shared<own::WaitingLine>();
    ++(call.verb == Verb::timer ? context.run->open_timers : context.run->open_calls);
    tasks_.push_back({std::move(call), std::move(context)});
}

Reply Worker::answer(const Call& call) {
    cover(call.site);
    switch (call.verb) {
    case Verb::visit: return {};
    case Verb::about: {
        Context context = contexts_[interpreter->tag()];
        start_handling(context, message_named_by(call, context));
        contexts_.push_back(std::move(context));
        interpreter->set_tag(static_cast<std::uint32_t>(contexts_.size() - 1));
        return {};
    }
    case Verb::note: {
        const Context& context = contexts_[interpreter->tag()];
        const Task& note =
            notes_.emplace_back(call, Context{context.run, message_named_by(call, context)});
        note_effect(note, call.text(1), note.context.about);
        // A note in every round must not keep the trial going for ever.
        if (context.run->message == MessageId::none && context.about == MessageId::none)
            script.system_context().retry_loops().count_delivery(note.context.about,
                                                                 script.world().now());
        return {};
    }
    case Verb::cancel:
        if (const auto timer = timers_.extract(call.text(0))) timer.mapped()->wake_all();
        return {};
    case Verb::release: sql_.release(call.text(0)); return {};
    case Verb::finish: {
        Run& run = *runs_.at(std::stoull(call.text(0)));
        run.is_over = true;
        run.failure = call.text(1);
        run.changed.wake_all();
        return {};
    }
    case Verb::crash:
        if (crash_.empty())
            crash_ = fmt::format(
                "{} ({})", scenarios::printable(call.text(0), 300),
                script.design.program->place(static_cast<std::uint32_t>(std::stoul(call.text(1)))));
        return {};
    default: return script.answer_anywhere(call);
    }
}

}  // namespace redeliver::script
