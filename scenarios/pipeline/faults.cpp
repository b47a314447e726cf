#include "scenarios/pipeline/faults.h"

#include <array>

namespace redeliver::pipeline {

namespace {

using model::InjectionPoint;
using With = sim::Fail::With;
using Repeat = sim::Fail::Repeat;

bool is_request(const InjectionPoint& at) {
    return at.what == InjectionPoint::What::handler_request;
}
/// An error is injected only before a step, because it means that the step had no effect. A missing
/// answer can also be injected after the step has taken effect.
bool is_before(const InjectionPoint& at) { return at.point == sim::Point::before_send; }

constexpr model::VariantInfo error_answer = {
    .variant = model::FaultVariant{256},
    .victim = model::Victim::handler_step,
    .name = "error_answer",
    .heading = "error",
    .says = "the service, the broker or the database answers with an error",
    .applies = [](const InjectionPoint& at) { return is_request(at) && is_before(at); }};
constexpr model::VariantInfo failed_work = {
    .variant = model::FaultVariant{257},
    .victim = model::Victim::handler_step,
    .name = "failed_work",
    .heading = "error",
    .says = "the work fails once",
    .applies = [](const InjectionPoint& at) { return !is_request(at) && is_before(at); }};
constexpr model::VariantInfo error_each_try = {
    .variant = model::FaultVariant{258},
    .victim = model::Victim::handler_step,
    .name = "error_each_try",
    .heading = "error: tries",
    .says = "the step fails until its tries are used up",
    .applies = [](const InjectionPoint& at) { return at.has_tries && is_before(at); }};
constexpr model::VariantInfo no_answer_each_try = {
    .variant = model::FaultVariant{259},
    .victim = model::Victim::handler_step,
    .name = "no_answer_each_try",
    .heading = "no answer: tries",
    .says = "the step gets no answer until its tries are used up",
    .applies = [](const InjectionPoint& at) { return at.has_tries && is_request(at); }};
constexpr model::VariantInfo error_each_attempt = {
    .variant = model::FaultVariant{260},
    .victim = model::Victim::handler_step,
    .name = "error_each_attempt",
    .heading = "error: attempts",
    .says = "the step fails until the message's attempts are used up",
    .applies = [](const InjectionPoint& at) { return is_before(at); }};
constexpr model::VariantInfo no_answer_each_attempt = {
    .variant = model::FaultVariant{261},
    .victim = model::Victim::handler_step,
    .name = "no_answer_each_attempt",
    .heading = "no answer: attempts",
    .says = "the step gets no answer until the message's attempts are used up",
    .applies = [](const InjectionPoint& at) { return is_request(at); }};

constexpr auto past_timer = std::to_array<model::VariantInfo>({
    {.variant = model::FaultVariant{262},
     .victim = model::Victim::handler_step,
     .name = "pause_past_timer",
     .heading = ">timer",
     .says = "the process pauses until the design's longest older_than or delay is over",
     .applies = is_before},
    // Pausing a handler is not enough if another process takes its message over. Only a pause of
    // the broker then delays the message for long enough.
    {.variant = model::FaultVariant{263},
     .victim = model::Victim::server,
     .name = "pause_broker_past_timer",
     .heading = ">timer",
     .says = "a pipeline's broker pauses until the design's longest older_than or delay is over",
     .applies =
         [](const InjectionPoint& at) {
             return at.server == model::Role::broker && at.point == sim::Point::before_apply;
         }},
});

/// This fault needs a second one that fails the request, so it applies at no point by itself. See
/// give_ups_at in explore/search/assumptions.h.
constexpr model::VariantInfo user_gives_up = {
    .variant = model::FaultVariant{264},
    .victim = model::Victim::handler_step,
    .name = "user_gives_up",
    .heading = "gives up",
    .says =
        "a crash, a lost message or an error fails a user's request, and the user does not retry",
    .applies = [](const InjectionPoint&) { return false; }};

/// Describes a fault that makes a step fail. These faults are never placed at random, because a
/// story gets random failures from `fails` and `workload.flaky`.
template <With with, Repeat repeat>
constexpr model::FaultInfo step_failure(const model::VariantInfo& variant) {
    return {.kind = static_cast<model::FaultKind>(variant.variant),
            .whom = model::Whom::worker,
            .name = variant.name,
            .sentence = variant.says,
            .written_as = "fail",
            .effect = [](const model::Measures&, const model::Others&) -> sim::What {
                return sim::Fail{with, repeat};
            },
            .variants = {&variant, 1},
            .placement = model::Placement::never};
}

constexpr std::array<model::Phase, 2> during_a_call = {sim::Point::before_apply,
                                                       sim::Point::after_apply};

constexpr auto faults = std::to_array<model::FaultInfo>({
    {.kind = model::FaultKind{41},
     .whom = model::Whom::service,
     .name = "crash_service",
     .sentence = "a service dies during a call, and starts again with its idempotency keys",
     .parameters = "restart_after: 0 to faults.longest",
     .written_as = "crash",
     .story = "flaky-service",
     .phases = during_a_call,
     .effect = [](const model::Measures& measures, const model::Others&) -> sim::What {
         return sim::Crash{.restart_after = measures.lasts};
     },
     .placement = model::Placement::while_serving},
    {.kind = model::FaultKind{31},
     .whom = model::Whom::service,
     .name = "slow_service",
     .sentence = "a service takes 2 to 100 times as long for each call",
     .parameters = "percent: 200 to 10000; lasts: 0 to faults.longest",
     .written_as = "slow",
     .story = "flaky-service",
     .phases = during_a_call,
     .effect = [](const model::Measures& measures, const model::Others&) -> sim::What {
         return sim::Slow{measures.amount, measures.lasts};
     },
     .draw =
         [](model::Measures& measures, const model::Draws& draws, const model::FaultLimits&) {
             measures.amount =
                 100 * (2 + static_cast<std::uint32_t>(draws.below(sim::Label{"percent"}, 99)));
         },
     .placement = model::Placement::while_serving},
    step_failure<With::error, Repeat::never>(error_answer),
    step_failure<With::error, Repeat::never>(failed_work),
    step_failure<With::error, Repeat::each_try>(error_each_try),
    step_failure<With::no_answer, Repeat::each_try>(no_answer_each_try),
    step_failure<With::error, Repeat::each_attempt>(error_each_attempt),
    step_failure<With::no_answer, Repeat::each_attempt>(no_answer_each_attempt),
    step_failure<With::error, Repeat::never>(user_gives_up),
    {.kind = model::FaultKind{262},
     .name = "pause_past_timer",
     .sentence = "a message is held up until the design's own timers have fired",
     .written_as = "pause",
     .effect = [](const model::Measures& measures, const model::Others&) -> sim::What {
         return sim::Pause{measures.lasts};
     },
     .variants = past_timer,
     .placement = model::Placement::never},
});

}  // namespace

std::span<const model::FaultInfo> pipeline_faults() { return faults; }

}  // namespace redeliver::pipeline
