#include "properties/chat/no_run_lost.h"

namespace redeliver::properties {

namespace {

constexpr PromiseCard no_run_lost_card = {
    .name = "no_run_lost",
    .sentence = "No run is lost: every accepted run ends done with a reply, or failed.",
    .about = PromiseCard::About::the_end,
    .broken_by = "at the end, a run that is neither, also when a loss took its row away"};

}  // namespace

NoRunLost::NoRunLost(const Terms& terms) : Fold(no_run_lost_card, terms) {}

void NoRunLost::on(const sim::Step& step, const model::Accepted&) {
    matters();
    Run& run = runs_[step.subject];
    run.is_accepted = true;
    run.status = model::Status::pending;
}

void NoRunLost::on(const sim::Step&, const model::Answered& answered) {
    if (answered.answer == model::Answer::rejected || !model::is_run(answered.run)) return;
    matters();
    runs_[answered.run].was_told = true;
}

void NoRunLost::on(const sim::Step& step, const model::StatusChanged& changed) {
    runs_[step.subject].status = changed.to;
}

void NoRunLost::on(const sim::Step& step, const model::ReplyStored&) {
    ++runs_[step.subject].replies;
}

void NoRunLost::on(const sim::Step& step, const model::DatabaseForgot& forgot) {
    if (forgot.what == model::DatabaseForgot::What::reply) {
        if (Run& run = runs_[step.subject]; run.replies > 0) --run.replies;
    } else {
        runs_[step.subject].status = forgot.now;
    }
}

void NoRunLost::settle() {
    using model::Status;
    const auto is_open = [](const Run& run) {
        if (!run.is_accepted) return run.was_told && run.replies == 0;
        return run.status != Status::failed && (run.status != Status::done || run.replies == 0);
    };
    runs_.for_each_if(is_open, [this](sim::Subject subject, const Run& run) {
        switch (run.status) {
        case Status::none:
            return owed(subject, run.is_accepted ? "was accepted, but its row is gone"
                                                 : "was told to a user, but never got a row");
        case Status::pending:
            return owed(subject, run.replies > 0 ? "has a reply, but is still marked as pending"
                                                 : "was never answered");
        case Status::running: return owed(subject, "is still running");
        case Status::done: return owed(subject, "is marked as done, but has no reply");
        case Status::failed: return;
        }
    });
}

}  // namespace redeliver::properties
