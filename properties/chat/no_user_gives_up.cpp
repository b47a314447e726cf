#include "properties/chat/no_user_gives_up.h"

#include <fmt/format.h>

namespace redeliver::properties {

namespace {

constexpr PromiseCard no_user_gives_up_card = {
    .name = "no_user_gives_up",
    .sentence = "No user gives up: each is told in the end that the message was accepted.",
    .broken_by = "a user whose last attempt failed"};

}  // namespace

NoUserGivesUp::NoUserGivesUp(const Terms& terms) : Fold(no_user_gives_up_card, terms) {}

void NoUserGivesUp::on(const sim::Step&, const model::Submitted&) { matters(); }

void NoUserGivesUp::on(const sim::Step& step, const model::GaveUp& gave_up) {
    breach(step, step.subject, [&] {
        return fmt::format("was given up by its user after {} attempts", gave_up.attempts);
    });
}

}  // namespace redeliver::properties
