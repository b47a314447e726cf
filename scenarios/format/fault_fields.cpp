#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "scenarios/format/reader.h"
#include "scenarios/format/scenario_fields.h"
#include "scenarios/format/word_field.h"
#include "scenarios/json/nearest.h"
#include "scenarios/json/printable.h"

namespace redeliver::scenarios::json {

namespace {

constexpr NumberRange intensities = {0, max_intensity};

// ------------------------------------------------------------------ what a fault does

constexpr std::array<std::string_view, 13> what_keys = {
    "crash",    "pause",     "drop",    "reset",       "slow",  "partition", "clock_step",
    "failover", "half_open", "latency", "clock_drift", "order", "fail"};
static_assert(std::variant_size_v<sim::What> == what_keys.size());

void fields_of(Fields& in, sim::Crash& crash, const FaultTargetNames&) {
    in.word("of", crash.of);
    in.duration("restart_after", crash.restart_after);
}
void fields_of(Fields& in, sim::Pause& pause, const FaultTargetNames&) {
    in.duration("lasts", pause.lasts);
    in.require({"lasts"});
}
void fields_of(Fields&, sim::Drop&, const FaultTargetNames&) {}
void fields_of(Fields&, sim::Reset&, const FaultTargetNames&) {}
void fields_of(Fields& in, sim::Slow& slow, const FaultTargetNames&) {
    in.number("percent", slow.percent, {1, 100'000});
    in.duration("lasts", slow.lasts);
    in.require({"lasts"});
}
void fields_of(Fields& in, sim::Partition& partition, const FaultTargetNames& names) {
    in.one_of("to", partition.to, names.far_ends());
    in.duration("lasts", partition.lasts);
    in.word("ways", partition.ways);
    in.require({"to", "lasts"});
}
void fields_of(Fields& in, sim::ClockStep& step, const FaultTargetNames&) {
    in.duration("by", step.by, {.least = -max_duration});
    in.require({"by"});
}
void fields_of(Fields& in, sim::Failover& failover, const FaultTargetNames&) {
    in.duration("lag", failover.lag);
    in.require({"lag"});
}

void fields_of(Fields&, sim::HalfOpen&, const FaultTargetNames&) {}
void fields_of(Fields& in, sim::Latency& latency, const FaultTargetNames&) {
    in.duration("by", latency.by);
    in.duration("lasts", latency.lasts);
    in.require({"by", "lasts"});
}
void fields_of(Fields& in, sim::ClockDrift& drift, const FaultTargetNames&) {
    in.duration("gains", drift.gains, {.least = -sim::max_drift, .most = sim::max_drift});
    in.duration("lasts", drift.lasts);
    in.require({"gains", "lasts"});
}
void fields_of(Fields& in, sim::Order& order, const FaultTargetNames&) {
    in.prose("words", order.words, max_order);
    in.duration("lasts", order.lasts);
    in.require({"words"});
}
void fields_of(Fields& in, sim::Fail& fail, const FaultTargetNames&) {
    in.word("with", fail.with);
    in.word("repeat", fail.repeat);
}

/// Switches `what` to the alternative with index `which`. Keeps its value if it already holds that
/// alternative.
template <std::size_t... number>
void make_alternative(sim::What& what, std::size_t which, std::index_sequence<number...>) {
    const auto make = [&]<std::size_t each>(std::integral_constant<std::size_t, each>) {
        if (each == which && what.index() != each) what.emplace<each>();
    };
    (make(std::integral_constant<std::size_t, number>{}), ...);
}

void what_fields(Fields& in, sim::What& what, const FaultTargetNames& names) {
    // The last key, `fail`, is only valid in a system that has handler steps (a pipeline).
    const bool has_handlers =
        std::holds_alternative<sim::Fail>(what) || !names.handler_steps().empty();
    const std::size_t which = in.alternative(
        Words(what_keys).first(what_keys.size() - (has_handlers ? 0 : 1)), what.index());
    make_alternative(what, which, std::make_index_sequence<what_keys.size()>{});
    std::visit(
        [&](auto& one) {
            in.object(what_keys[which], [&](Fields& inner) { fields_of(inner, one, names); });
        },
        what);
}

// ------------------------------------------------------------------ when a fault fires

constexpr std::array<std::string_view, 4> when_keys = {"at", "operation", "before", "after"};

void instant_fields(Fields& in, sim::AtInstant& instant) {
    sim::Duration at = instant.at.time_since_epoch();
    in.duration("at", at);
    instant.at = sim::at(at);
    in.require({"target"});
}

void reject_unknown_subject(Fields& in, const std::string& subject, const FaultTargetNames& names) {
    if (names.is_subject(subject)) return;
    std::vector<std::string_view> words{names.nodes().words().begin(), names.nodes().words().end()};
    in.reject("subject",
              fmt::format("found \"{}\", which is neither a run from run-1 to run-{} nor a node{}",
                          printable(subject, 60), names.last_message(), advice(subject, words)));
}

bool is_work_point(sim::Point point) { return point >= sim::Point::start; }

void step_fields(Fields& in, sim::AtStep& step, const FaultTargetNames& names) {
    if (!names.handler_steps().empty()) {
        std::string word = step.operation;
        if (auto* const reader = dynamic_cast<Reader*>(&in))
            word = reader->text("operation").value_or("");
        const auto found = std::ranges::find(names.handler_steps(), word, &HandlerStep::step);
        if (found != names.handler_steps().end() && !names.operations().contains(word))
            in.reject("operation",
                      fmt::format(R"(found a handler's step; write "before": "{}", "in": "{}")",
                                  word, found->handler));
    }
    in.one_of("operation", step.operation, names.operations());
    const bool is_work = step.operation == "work";
    in.prose("subject", step.subject, max_name);
    if (!step.subject.empty()) reject_unknown_subject(in, step.subject, names);
    in.number("occurrence", step.occurrence, {1, max_messages});
    if (is_work && !is_work_point(step.point)) step.point = sim::Point::start;
    in.word("point", step.point);
    if (is_work != is_work_point(step.point))
        in.reject("point", fmt::format("found \"{}\"; work has the points start, middle and end, "
                                       "other operations before_send, before_apply, after_apply "
                                       "and after_reply",
                                       words_of(step.point)[static_cast<std::size_t>(step.point)]));
    if (in.has("node", step.node.empty() ? Fields::Presence::absent : Fields::Presence::present) ==
        Fields::Presence::present)
        in.one_of("node", step.node, names.nodes());
    in.require({"subject"});
}

/// Reads or writes a fault's position at a step of a pipeline's handler, such as `"before": "ack",
/// "in": "billing"`.
void handler_step_fields(Fields& in, std::string_view key, sim::AtStep& step,
                         const FaultTargetNames& names) {
    HandlerStep chosen = handler_step_in(step.operation);
    const auto words_for = [&](std::string HandlerStep::*member) {
        std::vector<std::string> words;
        for (const HandlerStep& each : names.handler_steps())
            if ((chosen.handler.empty() || each.handler == chosen.handler) &&
                std::ranges::count(words, each.*member) == 0)
                words.push_back(each.*member);
        return words;
    };
    in.one_of("in", chosen.handler, {"handler", words_for(&HandlerStep::handler)});
    in.one_of(key, chosen.step, {"step", words_for(&HandlerStep::step)});
    in.require({"in"});
    step.operation = operation_of(chosen);
    step.point = key == "before" ? sim::Point::before_send : sim::Point::after_apply;
    if (step.subject.empty()) step.subject = "message-1";
    in.prose("subject", step.subject, max_name);
    if (!sim::number_in({.prefix = "message-"}, step.subject))
        in.reject("subject", fmt::format(R"(found "{}", allowed is a message, such as "message-1")",
                                         printable(step.subject, 60)));
    in.number("occurrence", step.occurrence, {1, max_messages});
}

void when_fields(Fields& in, sim::When& when, const FaultTargetNames& names) {
    std::size_t current = when.index();
    if (const auto* const step = std::get_if<sim::AtStep>(&when);
        step != nullptr && step->operation.starts_with(handler_step_prefix))
        current = step->point == sim::Point::before_send ? 2 : 3;
    const bool has_handlers = current > 1 || !names.handler_steps().empty();
    const std::size_t which = in.alternative(Words(when_keys).first(has_handlers ? 4 : 2), current);
    if (which == 0) {
        if (when.index() != 0) when = sim::AtInstant{};
        instant_fields(in, std::get<sim::AtInstant>(when));
    } else {
        if (when.index() != 1) when = sim::AtStep{};
        if (which > 1)
            return handler_step_fields(in, when_keys[which], std::get<sim::AtStep>(when), names);
        step_fields(in, std::get<sim::AtStep>(when), names);
    }
}

// ------------------------------------------------------------------ whole faults

void reject_misunderstood(Fields& in, const std::string& target, const sim::Order& order,
                          const FaultTargetNames& names) {
    if (target.empty()) in.reject("order", "an order names the \"target\" that is told");
    const model::OrderInfo* const orders = names.orders_of(target);
    if (orders == nullptr)
        return in.reject("order", fmt::format("\"{}\" takes no orders: redis, postgres, users and "
                                              "workers do",
                                              printable(target, 60)));
    if (!orders->understands(order.words))
        in.reject("order", fmt::format("found \"{}\", which {} does not understand; allowed: {}",
                                       printable(order.words, 60), target, orders->allowed));
    const bool lasts = orders->lasts(order.words);
    if (lasts != (order.lasts > sim::Duration::zero()))
        in.reject("order",
                  lasts ? fmt::format("\"{}\" needs \"lasts\", how long", order.words)
                        : fmt::format("\"{}\" is done at once: without \"lasts\"", order.words));
}

void reject_impossible_failure(Fields& in, const sim::Fault& fault, const FaultTargetNames& names) {
    const auto* const fail = std::get_if<sim::Fail>(&fault.what);
    if (fail == nullptr) return;
    const auto* const step = std::get_if<sim::AtStep>(&fault.when);
    if (step == nullptr || !step->operation.starts_with(handler_step_prefix))
        return in.reject("fail", R"(found no step; name one with "before" or "after", and "in")");
    if (!fault.target.empty())
        in.reject("target", R"(found a target, but "fail" applies to the step itself; remove it)");
    for (const HandlerStep& each : names.handler_steps()) {
        if (step->operation != operation_of(each)) continue;
        if (!each.can_fail)
            in.reject("fail", fmt::format("found a failure of '{}'; allowed are work, statements, "
                                          "begin, commit, marks, call and publish",
                                          each.step));
        if (each.step == "work" && fail->with == sim::Fail::With::no_answer)
            in.reject("fail",
                      R"(found "no_answer", but work sends no request; allowed is "error")");
    }
}

void reject_impossible(Fields& in, const sim::Fault& fault, const FaultTargetNames& names) {
    reject_impossible_failure(in, fault, names);
    const auto* const step = std::get_if<sim::AtStep>(&fault.when);
    if (std::holds_alternative<sim::Drop>(fault.what) &&
        (step == nullptr || step->operation == "work"))
        in.reject("drop",
                  "a message is dropped at a step of a request, not at an instant or in "
                  "the middle of work");
    for (const HandlerStep& each : names.handler_steps())
        if (step != nullptr && step->operation == operation_of(each) && !each.sends_request &&
            std::holds_alternative<sim::Drop>(fault.what))
            in.reject("drop", fmt::format("found a drop at '{}'; allowed are statements, commit, "
                                          "marks, call, publish and ack",
                                          each.step));
    if (const auto* const partition = std::get_if<sim::Partition>(&fault.what);
        partition != nullptr && partition->to == fault.target)
        in.reject("partition", "a partition lies between two different nodes");
    if (const auto* const order = std::get_if<sim::Order>(&fault.what))
        reject_misunderstood(in, fault.target, *order, names);
    if (std::holds_alternative<sim::Failover>(fault.what) && names.servers().words().empty())
        in.reject("failover", "only a server fails over, and this system has none");
    if (std::holds_alternative<sim::Failover>(fault.what) &&
        !names.servers().contains(fault.target))
        in.reject("failover",
                  fmt::format("only a server fails over: \"target\" is \"{}\" or \"{}\"",
                              names.servers().words().front(), names.servers().words().back()));
}

void fault_fields(Fields& in, sim::Fault& fault, const FaultTargetNames& names) {
    when_fields(in, fault.when, names);
    if (in.has("target",
               fault.target.empty() ? Fields::Presence::absent : Fields::Presence::present) ==
        Fields::Presence::present)
        in.one_of("target", fault.target, names.targets());
    what_fields(in, fault.what, names);
    reject_impossible(in, fault, names);
}

void random_fields(Fields& in, std::map<FaultKind, Intensity>& random) {
    for (const FaultInfo& info : fault_kinds()) {
        const FaultKind kind = info.kind;
        const auto current =
            random.contains(kind) ? Fields::Presence::present : Fields::Presence::absent;
        if (in.has(info.name, current) == Fields::Presence::absent) continue;
        Intensity& intensity = random[kind];
        in.span(info.name, intensity.least, intensity.most, intensities);
    }
}

}  // namespace

void fault_plan_fields(Fields& in, std::string_view key, sim::FaultPlan& plan,
                       const FaultTargetNames& names) {
    in.objects(key, plan, max_faults,
               [&](Fields& inner, sim::Fault& fault) { fault_fields(inner, fault, names); });
}

void faults_fields(Fields& in, Faults& faults, FaultTargetNames& names) {
    const auto has_absent =
        faults.absent.empty() ? Fields::Presence::absent : Fields::Presence::present;
    if (in.has("absent", has_absent) == Fields::Presence::present)
        in.texts("absent", faults.absent, max_name);
    names.add_absent(faults.absent);
    for (const auto& [key, time] :
         {std::pair{"until", &faults.until}, {"start_until", &faults.start_until}}) {
        const auto current = *time ? Fields::Presence::present : Fields::Presence::absent;
        if (in.has(key, current) == Fields::Presence::absent) continue;
        Duration until = time->value_or(Duration::zero());
        in.duration(key, until);
        *time = until;
    }
    in.object("random", [&](Fields& inner) { random_fields(inner, faults.random); });
    fault_plan_fields(in, "pinned", faults.pinned, names);
    in.duration("longest", faults.longest, {.least = std::chrono::milliseconds{1}});
    in.duration("replica_lag", faults.replica_lag);
}

}  // namespace redeliver::scenarios::json
