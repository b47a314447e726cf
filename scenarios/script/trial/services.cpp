#include "scenarios/script/trial/services.h"

#include <fmt/format.h>

#include "scenarios/json/printable.h"
#include "scenarios/pipeline/effects.h"
#include "scenarios/script/trial/script.h"
#include "scenarios/script/trial/worker.h"

namespace redeliver::script {

namespace {

using pipeline::Answer;
using pipeline::Endpoint;

struct ServiceFails {
    static constexpr std::string_view timeline_words = "fails the call";
    static constexpr std::string_view sentence =
        "{who} answers the call for {message} with an error";
};
struct ServiceKnowsKey {
    static constexpr std::string_view timeline_words = "knows the key";
    static constexpr std::string_view sentence =
        "{who} knows the idempotency key of {message}, and repeats its reply";
};

}  // namespace

Interpreter& Services::interpreter() {
    if (!interpreter_) interpreter_ = Interpreter::fresh(*script_.design.given);
    return *interpreter_;
}

Reply Services::answer(const Call& call) { return script_.answer_anywhere(call); }

void Services::begin(Call) {
    throw std::logic_error("found a call in a service; each service is atomic, so it cannot wait");
}

std::string Services::settings_read() { return interpreter().call(*this, "readSettings", {}); }

void Services::add_all() {
    const Design& design = script_.design;
    for (const pipeline::Service& service : design.servers.services) {
        const std::size_t index = running_.size();
        Running& running =
            running_.emplace_back(Running{{script_.world(), service.performance, service.name},
                                          script_.world().operation("call " + service.name)});
        if (script_.checks.has_code())
            running.state = interpreter().call(*this, "serviceState", {service.name});
        const Endpoint::Serve serve_one = [this, index,
                                           &running](const Endpoint::Inbox::Received& received) {
            running.endpoint->answer(received, serve(index, received.request));
        };
        running.endpoint = std::make_unique<Endpoint>(
            script_, service.name, scenarios::Role::service, pipeline::most_calls,
            [&running, serve_one] -> std::function<Endpoint::Serve()> {
                running.load.clear();
                return [serve_one] { return Endpoint::Serve(serve_one); };
            });
    }
}

Answer Services::serve(std::size_t index, const pipeline::Request& request) {
    const pipeline::Service& service = script_.design.servers.services[index];
    Running& running = running_[index];
    Exchange& exchange = exchanges_[request.child];
    sim::World& world = script_.world();
    const auto remark = [&](const auto& text) {
        if (model::Recording* const recording = script_.system_context().annotated()) {
            model::Recording::Remark& own = recording->remarks[world.recorder().last()];
            own.text = text();
            if (request.message == MessageId::none)
                own.sentence = service.name + (exchange.reply.starts_with('!')
                                                   ? " answers a call with an error"
                                                   : " carries out a call");
        }
    };
    const auto served = running.load.admit(sim::Process::current()->node());
    if (served) System::sleep_for(served->takes);
    const auto known = exchange.key && service.honours_keys ? running.keys.find(*exchange.key)
                                                            : running.keys.end();
    const BodyIndex& body = script_.design.services[index];
    if (!served || served->fails) {
        exchange.reply = served ? "!the call failed" : "!the service is overloaded";
    } else if (known != running.keys.end() &&
               (service.key_lifetime == Duration{} ||
                world.now() < known->second.since + service.key_lifetime)) {
        script_.record(request.message, ServiceKnowsKey{});
        exchange.reply = known->second.reply;
        return Answer::ok;
    } else if (body.empty()) {
        exchange.reply = "null";
    } else {
        exchange.reply = interpreter().call(*this, "serve", {body, exchange.request});
        if (script_.checks.has_code())
            running.state = interpreter().call(*this, "serviceState", {service.name});
    }
    constexpr std::size_t longest_shown = 120;
    const bool has_failed = exchange.reply.starts_with('!');
    if (has_failed) {
        script_.record(request.message, ServiceFails{});
        remark([&] {
            return " (" + scenarios::printable(exchange.reply.substr(1), longest_shown) + ")";
        });
    } else {
        script_.system_context().store(pipeline::effect_of(service.name), request.message, {},
                                       nullptr);
        remark([&] {
            const std::string key =
                !exchange.key ? "no idempotency key"
                : !service.honours_keys
                    ? "an idempotency key, which it does not support"
                    : fmt::format("the {} idempotency key {}",
                                  known == running.keys.end() ? "new" : "expired", *exchange.key);
            return scenarios::printable(
                fmt::format(", with {} and {}{}", exchange.request, key,
                            exchange.reply == "null" ? "" : ", and replies " + exchange.reply),
                2 * longest_shown);
        });
        if (exchange.key) running.keys[*exchange.key] = {world.now(), exchange.reply};
    }
    script_.checks.note_call(service.name, !has_failed,
                             {world.recorder().last(), world.now(), request.message});
    return has_failed ? Answer::failed : Answer::ok;
}

Reply Services::call(Worker& worker, Task& task) {
    const Design& design = script_.design;
    const Call& call = task.call;
    const pipeline::Service* const service = find_named(design.servers.services, call.text(0));
    if (service == nullptr)
        design.program->refuse(
            call,
            fmt::format(R"(found the service '{0}', which is not declared; add service("{0}"))",
                        scenarios::printable(call.text(0), 60)));
    Running& running = running_[static_cast<std::size_t>(service - design.servers.services.data())];
    const Whose whose = worker.whose(task, 1, 0);
    worker.note_effect(task, service->name, whose.owner);
    return worker.with_faults(task, whose.subject, running.operation, [&] -> Reply {
        std::vector<sim::ConnectionId>& idle = worker.idle_connections[service];
        if (idle.empty()) idle.push_back(running.endpoint->connect());
        const sim::ConnectionId connection = idle.back();
        idle.pop_back();
        const auto number = static_cast<std::uint32_t>(exchanges_.size());
        exchanges_.push_back({call.text(1), call.arguments[2]});
        const MessageId message = design.counts(service->name) ? whose.owner : whose.subject;
        const auto answer =
            running.endpoint->call(connection, running.operation, {message, 0, number},
                                   std::max(duration_in(call, 3), Duration{1}));
        idle.push_back(connection);
        if (!answer || answer == Answer::refused)
            return failure_of(answer ? sim::Fate::refused : sim::Fate::lost, service->name);
        const std::string& reply = exchanges_[number].reply;
        if (answer == Answer::ok) return JsonText{reply};
        return Failure{.message = reply.substr(1)};
    });
}

}  // namespace redeliver::script
