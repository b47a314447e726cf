#include "properties/chat/rare_paths.h"

#include <algorithm>
#include <initializer_list>
#include <utility>

#include "model/database/rows/results.h"
#include "model/operations.h"
#include "properties/chat/heeding.h"
#include "sim/ensure.h"

namespace redeliver::properties {

using model::Content;
using model::Operation;
using model::Status;
using sim::NodeId;
using sim::Step;
using sim::Subject;

namespace {

bool is_one_of(sim::OperationKind kind, std::initializer_list<Operation> operations) {
    return std::ranges::any_of(
        operations, [&](Operation operation) { return model::number(operation) == kind; });
}

bool writes_the_database(sim::OperationKind kind) {
    return is_one_of(kind,
                     {Operation::commit, Operation::insert_run, Operation::insert_reply,
                      Operation::mark_running, Operation::mark_done, Operation::mark_failed,
                      Operation::insert_outbox, Operation::delete_outbox, Operation::insert_mark,
                      Operation::insert_lease, Operation::take_over_lease});
}

}  // namespace

void RarePaths::start(const Servers& servers) {
    servers_ = servers;
    counts_ = {};
    runs_.clear();
    intentions_.clear();
    nodes_.clear();
    messages_.clear();
    order_.clear();
    streams_.clear();
}

RarePaths::Node& RarePaths::node(NodeId id) {
    sim::ensure(id != NodeId::none, "what happens to a node names it");
    return nodes_[id];
}

static_assert(RarePaths::kinds == JudgedKinds::heeded_by<RarePaths>);

void RarePaths::observe(const Step& step) { JudgedKinds::show(*this, step); }

// ------------------------------------------------------------------ the world

void RarePaths::on(const Step& step, const sim::Crashed& crashed) {
    if (crashed.of == sim::CrashOf::machine) reach(RarePath::machine_lost);
    Node& dead = node(step.actor);
    for (const Subject run : dead.working_on) {
        reach(RarePath::crash_during_work);
        if (messages_.content(run) == Content::killer) reach(RarePath::killer_struck);
        if (runs_[run].is_published && !streams_->is_pending(run))
            reach(RarePath::crash_during_acknowledged_work);
        sim::ensure(runs_[run].being_worked_on > 0, "a node works on what is being worked on");
        --runs_[run].being_worked_on;
    }
    for (const Subject run : dead.finished)
        if (streams_->is_pending(run)) reach(RarePath::crash_between_work_and_xack);
    dead.working_on.clear();
    dead.finished.clear();
    dead.crashed = step.number;
    dead.is_alive = false;
    dead.is_paused = false;
}

void RarePaths::on(const Step& step, const sim::Restarted&) {
    node(step.actor).is_alive = true;
    if (step.actor == servers_.broker) reach(RarePath::broker_restarted);
    if (step.actor == servers_.database) reach(RarePath::database_restarted);
}

void RarePaths::on(const Step& step, const sim::Paused&) {
    Node& paused = node(step.actor);
    paused.paused = step.number;
    paused.is_paused = true;
}

void RarePaths::on(const Step& step, const sim::Resumed&) { node(step.actor).is_paused = false; }

void RarePaths::on(const Step& step, const sim::Cut& cut) { interrupted(step, cut.operation); }

void RarePaths::on(const Step& step, const sim::Refused& refused) {
    interrupted(step, refused.operation);
}

void RarePaths::on(const Step& step, const sim::Lost& lost) {
    interrupted(step, lost.operation);
    if (lost.operation != model::number(Operation::submit) || !model::is_run(step.subject)) return;
    const Message& message = intentions_[model::intention_of(step.subject)];
    if (message.runs > 0 && !message.is_answered) reach(RarePath::answer_lost_to_user);
}

void RarePaths::on(const Step&, const sim::Dropped& dropped) {
    if (dropped.what == sim::Swallowed::request) return reach(RarePath::request_lost);
    reach(RarePath::reply_lost_after_apply);
    if (writes_the_database(dropped.operation)) reach(RarePath::commit_answer_lost);
}

void RarePaths::on(const Step&, const sim::ConnectionReset&) { reach(RarePath::connection_reset); }

void RarePaths::on(const Step&, const sim::Partitioned&) { reach(RarePath::partitioned); }

void RarePaths::on(const Step&, const sim::Slowed& slowed) {
    if (slowed.percent != 100) reach(RarePath::slowed);
}

void RarePaths::on(const Step&, const sim::ClockStepped&) { reach(RarePath::clock_stepped); }

void RarePaths::on(const Step&, const sim::FailedOver&) { reach(RarePath::failed_over); }

void RarePaths::on(const Step&, const sim::Disturbed& disturbed) {
    using What = sim::Disturbed::What;
    switch (disturbed.what) {
    case What::half_open: return reach(RarePath::half_open);
    case What::delayed: return reach(RarePath::delayed);
    case What::clock_drift: return reach(RarePath::clock_drifted);
    case What::ordered: return reach(RarePath::told);
    default: return;
    }
}

void RarePaths::interrupted(const Step& step, sim::OperationKind operation) {
    const bool inserts = is_one_of(operation, {Operation::insert_run, Operation::commit});
    const bool publishes = is_one_of(operation, {Operation::xadd, Operation::insert_outbox});
    if ((!inserts && !publishes) || !model::is_run(step.subject)) return;
    // Look the run up by its message: during the INSERT, the gateway may not know the run id yet.
    Message& message = intentions_[model::intention_of(step.subject)];
    if (message.last_run != Subject::none) {
        const Run& run = runs_[message.last_run];
        if (run.inserted_by == step.actor && !run.is_published)
            return reach(RarePath::insert_without_publish);
    }
    if (inserts && step.kind != sim::Refused::kind) message.insert_in_doubt = step.actor;
}

// ------------------------------------------------------------------ users and the database

void RarePaths::on(const Step& step, const model::Submitted& submitted) {
    if (!model::is_run(step.subject)) return;
    messages_.on(step, submitted);
    if (submitted.attempt > 1) reach(RarePath::retried_submission);
    // A new attempt begins, so forget any INSERT of an earlier attempt whose outcome was unknown.
    intentions_[model::intention_of(step.subject)].insert_in_doubt = NodeId::none;
}

void RarePaths::on(const Step& step, const model::Answered& answered) {
    if (!model::is_run(step.subject)) return;
    if (answered.answer == model::Answer::rejected) return reach(RarePath::submission_rejected);
    if (answered.answer == model::Answer::duplicate) reach(RarePath::answered_as_duplicate);
    intentions_[model::intention_of(step.subject)].is_answered = true;
}

void RarePaths::on(const Step& step, const model::GaveUp&) {
    if (model::is_run(step.subject)) reach(RarePath::user_gave_up);
}

void RarePaths::on(const Step& step, const model::Accepted& accepted) {
    if (!model::is_run(step.subject)) return;
    order_.accept(step.subject, accepted.session);
    Run& run = runs_[step.subject];
    run.inserted_by = step.actor;
    if (run.is_published) reach(RarePath::published_before_insert);
    Message& message = intentions_[accepted.intention];
    if (++message.runs > 1) reach(RarePath::second_run_for_one_message);
    message.last_run = step.subject;
    // The gateway crashed or stopped waiting before this commit took effect, so it will not publish
    // the run.
    if (std::exchange(message.insert_in_doubt, NodeId::none) == step.actor && !run.is_published)
        reach(RarePath::insert_without_publish);
}

void RarePaths::on(const Step& step, const model::SubmissionAbsorbed&) {
    if (model::is_run(step.subject)) reach(RarePath::submission_absorbed);
}

void RarePaths::on(const Step& step, const model::StatusChanged& changed) {
    if (!model::is_run(step.subject)) return;
    Run& run = runs_[step.subject];
    run.status = changed.to;
    if (run.status == Status::failed && run.replies > 0) reach(RarePath::failed_and_replied);
    if (run.status == Status::running && changed.from == Status::running)
        reach(RarePath::running_run_taken_over);
}

void RarePaths::on(const Step& step, const model::LeaseTaken& taken) {
    if (model::is_run(step.subject) && taken.token > 1) reach(RarePath::lease_taken_over);
}

void RarePaths::on(const Step& step, const model::ReplyStored&) {
    if (!model::is_run(step.subject)) return;
    if (order_.reply(step.subject) != Subject::none) reach(RarePath::order_broken);
    Run& run = runs_[step.subject];
    if (++run.replies > 1) reach(RarePath::second_reply_stored);
    if (run.status == Status::failed) reach(RarePath::failed_and_replied);
}

void RarePaths::on(const Step& step, const model::ReplyAbsorbed&) {
    if (model::is_run(step.subject)) reach(RarePath::reply_absorbed);
}

void RarePaths::on(const Step&, const model::RolledBack&) { reach(RarePath::rolled_back); }

void RarePaths::on(const Step& step, const model::StatementFailed& failed) {
    if (!model::is_run(step.subject)) return;
    using model::database::SqlState;
    const auto state = static_cast<SqlState>(failed.state);
    if (state == SqlState::deadlock_detected) reach(RarePath::deadlocked);
    if (state == SqlState::too_many_connections) reach(RarePath::too_many_connections);
    if (state == SqlState::lock_not_available) reach(RarePath::lock_waited_in_vain);
}

void RarePaths::on(const Step& step, const model::DatabaseForgot& forgot) {
    if (!model::is_run(step.subject)) return;
    order_.forget(step.subject, forgot.what);
    reach(RarePath::database_forgot);
    Run& run = runs_[step.subject];
    if (forgot.what == model::DatabaseForgot::What::reply) {
        if (run.replies > 0) --run.replies;
    } else {
        run.status = forgot.now;
    }
}

// ------------------------------------------------------------------ the broker

void RarePaths::on(const Step& step, const model::Added&) {
    streams_.observe(step);
    if (!model::is_run(step.subject)) return;
    Run& run = runs_[step.subject];
    if (run.is_published) reach(RarePath::entry_published_twice);
    if (run.inserted_by != NodeId::none && run.inserted_by != step.actor)
        reach(RarePath::republished);
    run.is_published = true;
}

void RarePaths::on(const Step& step, const model::Delivered&) { delivered(step); }

void RarePaths::on(const Step& step, const model::Reread&) {
    reach(RarePath::reread_own_entry);
    delivered(step);
}

void RarePaths::on(const Step& step, const model::Claimed& claim) {
    claimed(step, claim);  // Call this first: it needs the entry's owner from before the claim.
    delivered(step);
}

void RarePaths::on(const Step& step, const model::Acknowledged& acknowledged) {
    const Streams::Row* const row =
        streams_->pending_row(step.subject, acknowledged.entry, acknowledged.owner);
    if (row != nullptr && row->holder != NodeId::none && row->holder != step.actor)
        reach(RarePath::late_xack_cleared_anothers_row);
    streams_.observe(step);
    if (!model::is_run(step.subject)) return;
    Run& run = runs_[step.subject];
    if (run.is_poison && run.dead_letters == 0) reach(RarePath::acknowledged_without_dead_letter);
    if (run.finished_by == NodeId::none) return;
    std::erase(node(run.finished_by).finished, step.subject);
    run.finished_by = NodeId::none;
}

void RarePaths::on(const Step& step, const model::EntryRemoved& removed) {
    streams_.observe(step);
    if (removed.unread_by > 0) reach(RarePath::trimmed_unread);
    if (removed.pending_in > 0) reach(RarePath::trimmed_pending);
}

void RarePaths::on(const Step& step, const model::PendingDropped& dropped) {
    streams_.observe(step);
    using Cause = model::PendingDropped::Cause;
    if (dropped.cause == Cause::consumer_deleted) reach(RarePath::pending_dropped_with_consumer);
    if (dropped.cause == Cause::group_destroyed) reach(RarePath::pending_dropped_with_group);
}

void RarePaths::on(const Step& step, const model::DeadLettered&) {
    streams_.observe(step);
    reach(RarePath::dead_lettered);
    if (model::is_run(step.subject) && ++runs_[step.subject].dead_letters > 1)
        reach(RarePath::dead_lettered_twice);
}

void RarePaths::on(const Step& step, const model::BrokerForgot& forgot) {
    streams_.observe(step);
    using What = model::BrokerForgot::What;
    switch (forgot.what) {
    case What::entry: return reach(RarePath::broker_forgot_entry);
    case What::acknowledgement: return reach(RarePath::broker_forgot_acknowledgement);
    case What::delivery: return reach(RarePath::broker_forgot_delivery);
    case What::claim: return reach(RarePath::broker_forgot_claim);
    case What::dead_letter:
        if (model::is_run(step.subject) && runs_[step.subject].dead_letters > 0)
            --runs_[step.subject].dead_letters;
        return reach(RarePath::broker_forgot_dead_letter);
    case What::removal:
    case What::other: return;
    }
}

void RarePaths::delivered(const Step& step) {
    streams_.observe(step);
    if (model::is_run(step.subject) && runs_[step.subject].dead_letters > 0)
        reach(RarePath::redelivered_after_dead_letter);
}

void RarePaths::claimed(const Step& step, const model::Claimed& claimed) {
    const Streams::Row* const row =
        streams_->pending_row(step.subject, claimed.entry, claimed.from);
    if (row == nullptr || row->holder == NodeId::none) return;
    const Node& owner = node(row->holder);
    if (!owner.is_alive || owner.crashed > row->since)
        return reach(RarePath::claimed_from_a_dead_worker);
    if (row->holder == step.actor) return;  // The worker claimed its own entry.
    reach(RarePath::claimed_from_a_live_worker);
    if (owner.is_paused || owner.paused > row->since) reach(RarePath::paused_past_threshold);
    if (std::ranges::count(owner.working_on, step.subject) > 0) {
        reach(RarePath::claimed_while_worked_on);
    } else if (!owner.working_on.empty()) {
        reach(RarePath::claimed_before_its_work_began);
    }
}

// ------------------------------------------------------------------ workers

void RarePaths::on(const Step& step, const model::WorkStarted&) {
    if (!model::is_run(step.subject)) return;
    node(step.actor).working_on.push_back(step.subject);
    if (++runs_[step.subject].being_worked_on == 2) reach(RarePath::worked_on_by_two_at_once);
}

void RarePaths::on(const Step& step, const model::WorkFinished& finished) {
    if (!model::is_run(step.subject)) return;
    Node& worker = node(step.actor);
    const auto begun = std::ranges::find(worker.working_on, step.subject);
    if (begun == worker.working_on.end()) return;
    worker.working_on.erase(begun);
    Run& run = runs_[step.subject];
    sim::ensure(run.being_worked_on > 0, "what is finished was being worked on");
    --run.being_worked_on;
    if (finished.result == model::WorkResult::failed) {
        ++run.works_failed;
        if (messages_.content(step.subject) == Content::poison) reach(RarePath::poison_failed);
        return;
    }
    if (run.works_failed > 0 && messages_.content(step.subject) == Content::flaky)
        reach(RarePath::flaky_recovered);
    if (!streams_->is_pending(step.subject)) return;
    worker.finished.push_back(step.subject);
    run.finished_by = step.actor;
}

void RarePaths::on(const Step& step, const model::Judged& judged) {
    if (model::is_run(step.subject) && judged.as == model::Judged::As::poison)
        runs_[step.subject].is_poison = true;
}

void RarePaths::on(const Step& step, const model::ShortCircuited&) {
    if (model::is_run(step.subject)) reach(RarePath::short_circuited);
}

void RarePaths::on(const Step& step, const model::RunUnknown&) {
    if (model::is_run(step.subject)) reach(RarePath::run_unknown);
}

void RarePaths::on(const Step& step, const model::KeptOut& kept_out) {
    if (!model::is_run(step.subject)) return;
    using By = model::KeptOut::By;
    switch (kept_out.by) {
    case By::mark: return reach(RarePath::kept_out_by_mark);
    case By::status: return reach(RarePath::kept_out_by_status);
    case By::lease: return reach(RarePath::kept_out_by_lease);
    case By::fence: return reach(RarePath::kept_out_by_fence);
    }
}

}  // namespace redeliver::properties
