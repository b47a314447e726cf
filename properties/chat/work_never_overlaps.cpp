#include "properties/chat/work_never_overlaps.h"

namespace redeliver::properties {

namespace {

constexpr PromiseCard work_never_overlaps_card = {
    .name = "work_never_overlaps",
    .sentence = "Nobody begins work on a run while somebody else is still at work on it.",
    .broken_by =
        "a beginning before the last one has ended, by its end or by a crash; whoever is paused is "
        "still at work"};

}  // namespace

WorkNeverOverlaps::WorkNeverOverlaps(const Terms& terms) : Fold(work_never_overlaps_card, terms) {}

void WorkNeverOverlaps::on(const sim::Step& step, const sim::Crashed&) { ++lives_[step.actor]; }

void WorkNeverOverlaps::on(const sim::Step& step, const model::WorkStarted& started) {
    matters();
    Run& run = runs_[step.subject];
    if (run.is_worked_on && run.life == lives_[run.worker])
        breach(step, step.subject,
               [] { return "was begun again while somebody was still at work on it"; });
    run = {.is_worked_on = true,
           .execution = started.execution,
           .worker = step.actor,
           .life = lives_[step.actor]};
}

void WorkNeverOverlaps::on(const sim::Step& step, const model::WorkFinished& finished) {
    Run& run = runs_[step.subject];
    if (run.execution == finished.execution) run.is_worked_on = false;
}

void WorkNeverOverlaps::clear() {
    runs_.clear();
    lives_.clear();
}

}  // namespace redeliver::properties
