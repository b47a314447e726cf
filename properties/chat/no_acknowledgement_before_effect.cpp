#include "properties/chat/no_acknowledgement_before_effect.h"

namespace redeliver::properties {

namespace {

constexpr PromiseCard no_acknowledgement_before_effect_card = {
    .name = "no_acknowledgement_before_effect",
    .sentence = "Nothing is acknowledged before its effect is durable.",
    .broken_by =
        "an XACK while there is no reply, no final status and no dead letter; or a database loss "
        "that leaves nothing of an acknowledged run"};

bool is_terminal(model::Status status) {
    return status == model::Status::done || status == model::Status::failed;
}

}  // namespace

NoAcknowledgementBeforeEffect::NoAcknowledgementBeforeEffect(const Terms& terms)
    : Fold(no_acknowledgement_before_effect_card, terms) {}

void NoAcknowledgementBeforeEffect::on(const sim::Step& step, const model::StatusChanged& changed) {
    if (model::is_run(step.subject)) runs_[step.subject].is_terminal = is_terminal(changed.to);
}

void NoAcknowledgementBeforeEffect::on(const sim::Step& step, const model::ReplyStored&) {
    if (model::is_run(step.subject)) ++runs_[step.subject].replies;
}

void NoAcknowledgementBeforeEffect::on(const sim::Step& step, const model::DeadLettered&) {
    if (model::is_run(step.subject)) runs_[step.subject].is_dead_lettered = true;
}

void NoAcknowledgementBeforeEffect::on(const sim::Step& step, const model::Acknowledged&) {
    if (!model::is_run(step.subject)) return;  // An entry without a run id needs no effect.
    matters();
    Run& run = runs_[step.subject];
    if (run.has_effect()) {
        run.is_acknowledged = true;
        return;
    }
    breach(step, step.subject, [] { return "was acknowledged before anything had come of it"; });
}

void NoAcknowledgementBeforeEffect::on(const sim::Step& step, const model::DatabaseForgot& forgot) {
    if (!model::is_run(step.subject)) return;
    Run& run = runs_[step.subject];
    if (forgot.what == model::DatabaseForgot::What::reply) {
        if (run.replies > 0) --run.replies;
    } else {
        run.is_terminal = is_terminal(forgot.now);
    }
    if (!run.is_acknowledged || run.has_effect()) return;
    run.is_acknowledged = false;  // Report this violation only once.
    breach(step, step.subject,
           [] { return "was acknowledged before what had come of it was durable"; });
}

void NoAcknowledgementBeforeEffect::on(const sim::Step& step, const model::BrokerForgot& forgot) {
    if (!model::is_run(step.subject)) return;
    using What = model::BrokerForgot::What;
    Run& run = runs_[step.subject];
    if (forgot.what == What::acknowledgement) run.is_acknowledged = false;
    if (forgot.what == What::dead_letter) run.is_dead_lettered = false;
}

}  // namespace redeliver::properties
