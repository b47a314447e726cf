#include "scenarios/chat/deduplication.h"

namespace redeliver::scenarios {

using model::Status;

bool Deduplication::store(const DatabaseClient::Message& reply) {
    const auto mark_done = [&] { return succeeded(change_to_done(reply.run)); };
    switch (policy().mark_done) {
    case MarkDone::with_reply: return store_with_status(reply);
    case MarkDone::before_reply: return mark_done() && store_alone(reply);
    case MarkDone::after_reply: return store_alone(reply) && mark_done();
    }
    return false;
}

bool Deduplication::store_with_status(const DatabaseClient::Message& reply) {
    if (!succeeded(database().begin(reply.run))) return false;
    const Gate gate = pass_gate(reply.run);
    if (gate != Gate::open) {
        give_up(reply.run);
        return gate == Gate::passed_by_another;
    }
    // The UPDATE comes first because it locks the run's row, so two workers cannot store at once.
    const auto updated = change_to_done(reply.run);
    if (!updated.arrived()) return false;
    if (!updated->ok()) return give_up(reply.run);
    if (updated->affected == 0 && checks_affected_rows()) {
        database().rollback(reply.run);
        return is_settled(reply.run);
    }
    return insert(reply) ? commit(reply.run) : give_up(reply.run);
}

bool Deduplication::store_replies(std::span<const DatabaseClient::Message> replies) {
    const sim::Subject about = replies.front().run;
    if (!succeeded(database().begin(about))) return false;
    for (const DatabaseClient::Message& reply : replies)
        if (!store_next(reply)) return give_up(about);
    return commit(about);
}

bool Deduplication::store_next(const DatabaseClient::Message& reply) {
    const auto updated = change_to_done(reply.run);
    if (!succeeded(updated)) return false;
    // If no row matched, another worker has finished the run, so skip the reply.
    return updated->affected == 0 || insert(reply);
}

/// Stores the reply in its own transaction, without changing the run's status.
bool Deduplication::store_alone(const DatabaseClient::Message& reply) {
    if (!has_gate()) return insert(reply);
    if (!succeeded(database().begin(reply.run))) return false;
    const Gate gate = pass_gate(reply.run);
    if (gate != Gate::open) {
        give_up(reply.run);
        return gate == Gate::passed_by_another;
    }
    return insert(reply) ? commit(reply.run) : give_up(reply.run);
}

bool Deduplication::insert(const DatabaseClient::Message& reply) {
    return succeeded(database().insert_reply(reply, DatabaseClient::OnConflict::fail));
}

Deduplication::Changed Deduplication::change_to_done(sim::Subject run) {
    return database().set_status(run, Status::done, {}, policy().status_changes);
}

bool Deduplication::commit(sim::Subject run) { return succeeded(database().commit(run)); }

bool Deduplication::give_up(sim::Subject run) {
    if (database().is_in_transaction()) database().rollback(run);
    return false;
}

Turn Deduplication::look_again(sim::Subject run, Turn::Whose if_unsettled) {
    const auto row = database().find_run(run);
    if (!row.arrived() || !row.value()) return {Turn::Whose::unclear};
    const Status status = row.value()->status;
    if (status != Status::done && status != Status::failed) return {if_unsettled};
    hands_.self.record(run, model::ShortCircuited{.status = status});
    return {Turn::Whose::nobodys, status};
}

void Deduplication::kept_out(sim::Subject run, model::KeptOut::By by) {
    hands_.self.record(run, model::KeptOut{.by = by});
}

}  // namespace redeliver::scenarios
