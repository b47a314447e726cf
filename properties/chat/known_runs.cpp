#include "properties/chat/known_runs.h"

namespace redeliver::properties {

namespace {

constexpr PromiseCard answered_card = {
    .name = "answered_runs_exist",
    .sentence = "Every run id that a user is told belongs to an accepted run.",
    .broken_by = "an answer with an id that has no row, or loses it"};

constexpr PromiseCard published_card = {
    .name = "published_runs_exist",
    .sentence = "A worker never meets a run id that has no row.",
    .broken_by = "a worker that finds no row for the id it was given"};

}  // namespace

AnsweredRunsExist::AnsweredRunsExist(const Terms& terms) : Fold(answered_card, terms) {}

void AnsweredRunsExist::on(const sim::Step& step, const model::Accepted&) {
    runs_[step.subject].is_accepted = true;
}

void AnsweredRunsExist::on(const sim::Step& step, const model::Answered& answered) {
    if (answered.answer == model::Answer::rejected) return;
    matters();
    if (!model::is_run(answered.run))
        return breach(step, step.subject, [] { return "was taken, but the user was told no id"; });
    Run& run = runs_[answered.run];
    run.was_told = true;
    if (run.is_accepted) return;
    breach(step, answered.run, [] { return "has no row, but was told to a user"; });
}

void AnsweredRunsExist::on(const sim::Step& step, const model::DatabaseForgot& forgot) {
    if (forgot.what != model::DatabaseForgot::What::run) return;
    Run& run = runs_[step.subject];
    run.is_accepted = false;
    if (run.was_told)
        breach(step, step.subject, [] { return "was told to a user, and then its row was lost"; });
}

PublishedRunsExist::PublishedRunsExist(const Terms& terms) : Fold(published_card, terms) {}

void PublishedRunsExist::on(const sim::Step&, const model::Delivered&) { matters(); }

void PublishedRunsExist::on(const sim::Step& step, const model::RunUnknown&) {
    breach(step, step.subject, [] { return "was given to a worker, but has no row"; });
}

}  // namespace redeliver::properties
