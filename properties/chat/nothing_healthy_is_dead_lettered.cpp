#include "properties/chat/nothing_healthy_is_dead_lettered.h"

namespace redeliver::properties {

namespace {

constexpr PromiseCard nothing_healthy_is_dead_lettered_card = {
    .name = "nothing_healthy_is_dead_lettered",
    .sentence = "Nothing is dead-lettered that enough attempts would have dealt with.",
    .broken_by =
        "a dead letter for a healthy message, or for a flaky one that fails less often than the "
        "threshold; not for a run that never has a row"};

}  // namespace

NothingHealthyIsDeadLettered::NothingHealthyIsDeadLettered(const Terms& terms)
    : Fold(nothing_healthy_is_dead_lettered_card, terms) {}

void NothingHealthyIsDeadLettered::on(const sim::Step& step, const model::Submitted& submitted) {
    messages_.on(step, submitted);
}

void NothingHealthyIsDeadLettered::on(const sim::Step& step, const model::Delivered&) {
    if (is_healthy(step.subject)) matters();
}

void NothingHealthyIsDeadLettered::on(const sim::Step& step, const model::RunUnknown&) {
    rows_[step.subject].was_missed = true;
}

void NothingHealthyIsDeadLettered::on(const sim::Step& step, const model::Accepted&) {
    Row& row = rows_[step.subject];
    row.is_there = true;
    if (row.is_dead_lettered && is_healthy(step.subject))
        breach(step, step.subject, [] { return "was dead-lettered before it had a row"; });
}

void NothingHealthyIsDeadLettered::on(const sim::Step& step, const model::DeadLettered&) {
    if (!is_healthy(step.subject)) return;
    Row& row = rows_[step.subject];
    row.is_dead_lettered = true;
    if (row.is_there || !row.was_missed)
        breach(step, step.subject, [] { return "is healthy, but was dead-lettered"; });
}

}  // namespace redeliver::properties
