#include "properties/chat/exactly_one_reply.h"

#include <fmt/format.h>

namespace redeliver::properties {

namespace {

constexpr PromiseCard exactly_one_reply_card = {
    .name = "exactly_one_reply",
    .sentence = "Every accepted run gets exactly one reply, or fails with a reason and gets none.",
    .about = PromiseCard::About::the_end,
    .broken_by =
        "a second reply row when it is committed; at the end no reply, failed without a reason, or "
        "failed and replied"};

}  // namespace

ExactlyOneReply::ExactlyOneReply(const Terms& terms) : Fold(exactly_one_reply_card, terms) {}

void ExactlyOneReply::on(const sim::Step& step, const model::Accepted&) {
    matters();
    Run& run = runs_[step.subject];
    run.is_accepted = true;
    judge_count(step, run);
}

void ExactlyOneReply::on(const sim::Step& step, const model::StatusChanged& changed) {
    Run& run = runs_[step.subject];
    run.has_failed = changed.to == model::Status::failed;
    run.has_reason = changed.reason != sim::Name::none;
}

void ExactlyOneReply::on(const sim::Step& step, const model::ReplyStored&) {
    Run& run = runs_[step.subject];
    ++run.replies;
    judge_count(step, run);
}

void ExactlyOneReply::on(const sim::Step& step, const model::DatabaseForgot& forgot) {
    Run& run = runs_[step.subject];
    if (forgot.what == model::DatabaseForgot::What::reply) {
        if (run.replies > 0) --run.replies;
    } else {
        run.has_failed = forgot.now == model::Status::failed;
    }
}

void ExactlyOneReply::judge_count(const sim::Step& step, const Run& run) {
    if (!run.is_accepted || run.replies < 2) return;
    breach(step, step.subject, [&] { return fmt::format("has {} replies", run.replies); });
}

void ExactlyOneReply::settle() {
    runs_.for_each_if(
        [](const Run& run) {
            const bool is_right =
                run.has_failed ? run.replies == 0 && run.has_reason : run.replies > 0;
            return run.is_accepted && !is_right;
        },
        [this](sim::Subject subject, const Run& run) {
            if (!run.has_failed) return owed(subject, "has no reply");
            if (run.replies > 0) owed(subject, "has failed and has a reply");
            if (!run.has_reason) owed(subject, "has failed without a reason");
        });
}

}  // namespace redeliver::properties
