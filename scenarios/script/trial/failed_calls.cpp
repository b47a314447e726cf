#include "scenarios/script/trial/failed_calls.h"

#include <fmt/format.h>

#include <ranges>

namespace redeliver::script {

namespace {

struct CallFails {
    static constexpr std::string_view timeline_words = "gets an error";
    static constexpr std::string_view sentence = "{who} gets an error for {message}";
};
struct CallGetsNoAnswer {
    static constexpr std::string_view timeline_words = "gets no answer";
    static constexpr std::string_view sentence = "{who} gets no answer for {message}";
};

scenarios::HandlerStep step_at(const pipeline::Handler& handler, std::uint32_t line) {
    return {handler.name, fmt::format("line {}", line), true, true};
}

}  // namespace

std::vector<scenarios::HandlerStep> steps_to_pin(const Design& design) {
    std::set<std::uint32_t> lines;
    for (const Site& site : design.program->sites | std::views::drop(1)) lines.insert(site.line);
    std::vector<scenarios::HandlerStep> all;
    for (const pipeline::Handler& handler : design.servers.handlers)
        for (const std::uint32_t line : lines) all.push_back(step_at(handler, line));
    all.push_back(scenarios::handler_step_in(scenarios::retry_of_users));
    all.back().can_fail = true;
    return all;
}

void FailedCalls::find() {
    for (const sim::Fault& fault : context_.plan().faults)
        if (const auto* const when = std::get_if<sim::AtStep>(&fault.when);
            when != nullptr && when->operation.starts_with(scenarios::handler_step_prefix))
            pinned_[when->operation] = context_.world().operation(when->operation);
}

std::optional<Failure> FailedCalls::before(Execution& execution) {
    model::Recording* const recording = context_.annotated();
    if (execution.message == MessageId::none || execution.line == 0 ||
        (pinned_.empty() && recording == nullptr))
        return {};
    sim::World& world = context_.world();
    const std::string operation =
        operation_of(step_at(design_.servers.handlers[execution.handler], execution.line));
    if (recording != nullptr) {
        const std::uint32_t occurrence = ++occurrences_[{operation, execution.message}];
        if (execution.can_fail)
            recording->executions.push_back(
                {operation, world.operations()[execution.request], execution.message, occurrence,
                 sim::Process::current()->node(), world.recorder().last() + 1});
    }
    if (const auto found = pinned_.find(operation); found != pinned_.end()) {
        execution.address = {found->second, execution.message,
                             world.count(execution.message, found->second)};
        if (execution.request != model::work_operation)
            world.injector().redirect_drops(*execution.address, execution.request);
    }
    return fire(execution, sim::Point::before_send);
}

bool FailedCalls::fails_again(Repeated& repeated, const Execution& execution) const {
    // The script's own retries are not declared, so a failure lasts for more than most allow.
    constexpr std::uint32_t most_tries = 10;
    constexpr std::uint32_t without_a_limit = 3;
    const pipeline::Design& servers = design_.servers;
    const pipeline::Handler& handler = servers.handlers[execution.handler];
    std::uint32_t attempts = handler.trigger == pipeline::Trigger::queue
                                 ? attempt_limit(servers, servers.queues[handler.queue])
                             : handler.trigger == pipeline::Trigger::request ? servers.user_tries
                                                                             : 0;
    if (attempts == 0)
        attempts = handler.trigger == pipeline::Trigger::request ? without_a_limit : most_tries;
    if (repeated.fault.repeat == sim::Fail::Repeat::each_try) attempts = 1;
    if (!repeated.failures.contains(execution.run) && repeated.failures.size() >= attempts)
        return false;
    return repeated.failures[execution.run]++ < most_tries;
}

std::optional<Failure> FailedCalls::fire(const Execution& execution, sim::Point point) {
    if (!execution.address) return {};
    const std::uint32_t fired =
        context_.world()
            .injector()
            .inject_in_process(*sim::Process::current(), *execution.address, point)
            .failed_by;
    if (!execution.can_fail) return {};
    std::optional<sim::Fail::With> with;
    if (fired != sim::no_fault) {
        const auto& fault = std::get<sim::Fail>(context_.plan().faults[fired].what);
        if (fault.repeat == sim::Fail::Repeat::never) {
            with = fault.with;
        } else {
            context_.count_as_poison(execution.message);
            repeated_.push_back({fault, point, execution});
        }
    }
    for (Repeated& each : repeated_)
        if (!with && each.point == point && each.first.message == execution.message &&
            each.first.line == execution.line && each.first.request == execution.request &&
            fails_again(each, execution))
            with = each.fault.with;
    if (!with) return {};
    if (with == sim::Fail::With::error) {
        context_.system().record(execution.message, CallFails{});
        return Failure{.message = "the call failed"};
    }
    context_.system().record(execution.message, CallGetsNoAnswer{});
    return failure_of(sim::Fate::lost, "the server");
}

}  // namespace redeliver::script
