#include "properties/chat/replies_keep_session_order.h"

#include <fmt/format.h>

namespace redeliver::properties {

namespace {

constexpr PromiseCard replies_keep_session_order_card = {
    .name = "replies_keep_session_order",
    .sentence = "The replies of a session come in the order in which its runs were accepted.",
    .broken_by =
        "a reply that comes after the reply to a later run of its session; a missing one breaks "
        "nothing"};

}  // namespace

RepliesKeepSessionOrder::RepliesKeepSessionOrder(const Terms& terms)
    : Fold(replies_keep_session_order_card, terms) {}

void RepliesKeepSessionOrder::on(const sim::Step& step, const model::Accepted& accepted) {
    order_.accept(step.subject, accepted.session);
}

void RepliesKeepSessionOrder::on(const sim::Step& step, const model::ReplyStored&) {
    const sim::Subject overtaker = order_.reply(step.subject);
    if (order_.has_compared()) matters(order_.has_overlapped());
    if (overtaker == sim::Subject::none) return;
    breach(step, step.subject, [&] {
        return fmt::format("was answered after {}, which came later", run_text(overtaker));
    });
}

void RepliesKeepSessionOrder::on(const sim::Step& step, const model::DatabaseForgot& forgot) {
    order_.forget(step.subject, forgot.what);
}

}  // namespace redeliver::properties
