#include "properties/chat/poison_work_is_bounded.h"

#include <fmt/format.h>

namespace redeliver::properties {

namespace {

constexpr PromiseCard poison_work_is_bounded_card = {
    .name = "poison_work_is_bounded",
    .sentence =
        "A poison message is worked on at most as often as the threshold says, and once more for "
        "each crash.",
    .broken_by = "one more execution, counted over all entries of the message"};

}  // namespace

PoisonWorkIsBounded::PoisonWorkIsBounded(const Terms& terms)
    : Fold(poison_work_is_bounded_card, terms) {}

void PoisonWorkIsBounded::on(const sim::Step& step, const model::Submitted& submitted) {
    if (submitted.content == model::Content::poison && model::is_run(step.subject))
        executions_.emplace(model::intention_of(step.subject), 0);
}

void PoisonWorkIsBounded::on(const sim::Step& step, const model::WorkStarted&) {
    if (!model::is_run(step.subject)) return;
    const auto poison = executions_.find(model::intention_of(step.subject));
    if (poison == executions_.end()) return;
    matters();
    const std::uint32_t executions = ++poison->second;
    const std::uint32_t limit = terms().poison_threshold + crashes_;
    if (executions <= limit) return;
    breach(step, step.subject, [&] {
        return fmt::format("is poison, and was worked on {} times; the limit is {}", executions,
                           limit);
    });
}

void PoisonWorkIsBounded::clear() {
    executions_.clear();
    crashes_ = 0;
}

}  // namespace redeliver::properties
