#include "properties/chat/no_run_lost.h"

namespace redeliver::properties {

namespace {

constexpr PromiseCard no_run_lost_card = {
    .name = "no_run_lost",
    .sentence = "No run is lost: every accepted run ends done or failed.",
    .about = PromiseCard::About::the_end,
    .broken_by = "at the end, a run that is neither, also when a loss took its row away"};

}  // namespace

NoRunLost::NoRunLost(const Terms& terms) : Fold(no_run_lost_card, terms) {}

void NoRunLost::on(const sim::Step& step, const model::Accepted&) {
    matters();
    runs_[step.subject] = {.is_accepted = true, .status = model::Status::pending};
}

void NoRunLost::on(const sim::Step& step, const model::StatusChanged& changed) {
    runs_[step.subject].status = changed.to;
}

void NoRunLost::on(const sim::Step& step, const model::ReplyStored&) {
    runs_[step.subject].has_reply = true;
}

void NoRunLost::on(const sim::Step& step, const model::DatabaseForgot& forgot) {
    if (forgot.what == model::DatabaseForgot::What::reply) {
        runs_[step.subject].has_reply = false;
    } else {
        runs_[step.subject].status = forgot.now;
    }
}

void NoRunLost::settle() {
    using model::Status;
    const auto is_open = [](const Run& run) {
        return run.is_accepted && run.status != Status::done && run.status != Status::failed;
    };
    runs_.for_each_if(is_open, [this](sim::Subject subject, const Run& run) {
        switch (run.status) {
        case Status::none: return owed(subject, "was accepted, but its row is gone");
        case Status::pending:
            return owed(subject, run.has_reply ? "has a reply, but is still marked as pending"
                                               : "was never answered");
        case Status::running: return owed(subject, "is still running");
        case Status::done:
        case Status::failed: return;
        }
    });
}

}  // namespace redeliver::properties
