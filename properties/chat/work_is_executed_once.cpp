#include "properties/chat/work_is_executed_once.h"

#include <fmt/format.h>

namespace redeliver::properties {

namespace {

constexpr PromiseCard work_is_executed_once_card = {
    .name = "work_is_executed_once",
    .sentence = "The work on every run is begun once and never again.",
    .broken_by =
        "a second beginning. At-least-once delivery cannot promise this: it is a cost, and the "
        "evidence counts the excess"};

}  // namespace

WorkIsExecutedOnce::WorkIsExecutedOnce(const Terms& terms)
    : Fold(work_is_executed_once_card, terms) {}

void WorkIsExecutedOnce::on(const sim::Step& step, const model::WorkStarted&) {
    matters();
    if (++runs_[step.subject].executions == 1) return;
    ++too_many_;
    breach(step, step.subject, [] { return "was worked on a second time"; });
}

void WorkIsExecutedOnce::settle() {
    amend([this] { return fmt::format("; {} too many in all", too_many_); });
}

void WorkIsExecutedOnce::clear() {
    runs_.clear();
    too_many_ = 0;
}

}  // namespace redeliver::properties
