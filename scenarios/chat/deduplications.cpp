// The deduplication strategies, both correct ones and common bugs. Each is self-contained, as you
// would write it in a real worker.

#include <optional>

#include "scenarios/chat/deduplication.h"

namespace redeliver::scenarios {

namespace {

using By = model::KeptOut::By;
using Whose = Turn::Whose;

/// The database has a unique key for replies: INSERT … ON CONFLICT DO NOTHING.
class UniqueReply final : public Deduplication {
    using Deduplication::Deduplication;

    bool insert(const DatabaseClient::Message& reply) override {
        return succeeded(database().insert_reply(reply, DatabaseClient::OnConflict::do_nothing));
    }
};

/// Checks for an existing reply, and inserts one if there is none. This is a race: another worker
/// can insert between the two statements.
class CheckThenInsert final : public Deduplication {
    using Deduplication::Deduplication;

    bool insert(const DatabaseClient::Message& reply) override {
        const auto exists = database().has_reply(reply.run);
        if (!exists.arrived()) return false;
        return exists.value() || Deduplication::insert(reply);
    }
};

/// Marks the run in Redis with SET NX PX before the work. This is a deliberate bug: if the worker
/// then crashes, the run is marked as done but was never processed.
class SetnxBeforeWork final : public Deduplication {
    using Deduplication::Deduplication;

    Turn take_turn(sim::Subject run, Delivery) override {
        const auto is_first = broker().mark(run, policy().mark_expiry);
        if (!is_first.arrived()) return {Whose::unclear};
        // An existing key is taken to mean "done", even if the worker that set it has crashed.
        return {is_first.value() ? Whose::mine : Whose::nobodys};
    }
};

/// Inserts a marker row into the table `processed_messages`, in the same transaction as the reply.
class ProcessedMessages : public Deduplication {
    using Deduplication::Deduplication;

protected:
    bool has_gate() const override { return true; }
    Gate pass_gate(sim::Subject run) override { return insert_mark(run); }

    // If another open transaction has inserted the same marker, this INSERT waits for it to end.
    // The other marker is then either committed with its reply, or rolled back with it.
    Gate insert_mark(sim::Subject run) {
        const auto marked = database().insert_mark(run);
        if (!succeeded(marked)) return Gate::shut;
        if (marked->affected > 0) return Gate::open;
        kept_out(run, By::mark);
        return Gate::passed_by_another;
    }
};

/// Like ProcessedMessages, but commits the marker before the reply. A crash between the two leaves
/// the message marked as processed and never answered.
class ProcessedBefore final : public ProcessedMessages {
    using ProcessedMessages::ProcessedMessages;

    bool has_gate() const override { return false; }
    Gate pass_gate(sim::Subject) override { return Gate::open; }
    bool store_reply(const DatabaseClient::Message& reply) override {
        const Gate gate = insert_mark(reply.run);
        return gate == Gate::open ? store(reply) : gate == Gate::passed_by_another;
    }
};

/// Like ProcessedMessages, but inserts the marker after the reply is committed. After a crash
/// between the two, the next worker can store the reply again.
class ProcessedAfter final : public Deduplication {
    using Deduplication::Deduplication;

    bool store_reply(const DatabaseClient::Message& reply) override {
        const auto is_marked = database().has_mark(reply.run);
        if (!is_marked.arrived()) return false;
        if (is_marked.value()) {
            kept_out(reply.run, By::mark);
            return true;
        }
        return store(reply) && succeeded(database().insert_mark(reply.run));
    }
};

/// Moves the status from `pending` to `running` to `done`. Each UPDATE must match a row.
///
/// A worker that crashes leaves the run `running`, which looks the same as a run in progress. So a
/// worker may take over a `running` run if its entry is redelivered, for example by a claim after
/// the idle threshold. If the first worker was only slow, both do the work, but only the first
/// UPDATE to `done` matches.
class StateMachine : public Deduplication {
    using Deduplication::Deduplication;

public:
    Turn take_turn(sim::Subject run, Delivery delivery) override {
        using From = DatabaseClient::RunningFrom;
        const auto started = database().start_running(
            run, consumer(), delivery == Delivery::again ? from_again() : From::pending);
        if (!succeeded(started)) return {Whose::unclear};
        if (started->affected > 0 || !checks_affected_rows()) return {Whose::mine};
        kept_out(run, By::status);
        return refused(run);
    }

protected:
    virtual DatabaseClient::RunningFrom from_again() const {
        return DatabaseClient::RunningFrom::pending_or_running;
    }
    virtual Turn refused(sim::Subject run) { return look_again(run, Whose::unclear); }

private:
    Changed change_to_done(sim::Subject run) override { return database().finish_running(run); }
    bool is_settled(sim::Subject run) override {
        kept_out(run, By::status);
        return look_again(run, Whose::unclear).whose == Whose::nobodys;
    }
};

/// Like StateMachine, but never checks whether an UPDATE matched a row. This is a deliberate bug.
class StateMachineUnchecked final : public StateMachine {
    using StateMachine::StateMachine;

    bool checks_affected_rows() const override { return false; }
};

/// Like StateMachine, but acknowledges a `running` run without processing it. If the run's worker
/// has crashed, the run stays `running` forever.
class StateMachineStuck final : public StateMachine {
    using StateMachine::StateMachine;

    DatabaseClient::RunningFrom from_again() const override {
        return DatabaseClient::RunningFrom::pending;
    }
    Turn refused(sim::Subject) override { return {Whose::nobodys}; }
};

/// Takes a lease before the work, and assumes that it does not expire during the work.
///
/// A lease prevents concurrent work, but not repeated work. So the worker reads the run's status
/// after it has taken the lease, to see whether an earlier holder has finished the run.
class LeaseWithoutFencing : public Deduplication {
    using Deduplication::Deduplication;

public:
    Turn take_turn(sim::Subject run, Delivery) override {
        const auto token = obtain(run);
        token_ = token.value_or(0);
        return look_again(run, token ? Whose::mine : Whose::unclear);
    }

protected:
    std::int64_t token() const { return token_; }

private:
    /// Takes the lease if it is free, or has expired by the database's clock. Returns its fencing
    /// token, or nothing if the lease could not be taken.
    std::optional<std::int64_t> obtain(sim::Subject run) {
        const auto inserted = database().insert_lease(run, consumer(), policy().lease_time);
        if (!succeeded(inserted)) return {};
        if (inserted->affected > 0) return 1;
        const auto taken = database().take_over_lease(run, consumer(), policy().lease_time);
        if (!succeeded(taken)) return {};
        if (taken->affected == 0) {
            kept_out(run, By::lease);
            return {};
        }
        const auto now = database().lease_token(run, consumer());
        return now.arrived() ? now.value() : std::nullopt;
    }

    std::int64_t token_ = 0;  // Fencing token of the most recently taken lease.
};

/// A lease with fencing: the transaction that stores the reply checks the token. If another worker
/// has taken over the lease, this worker stores nothing and leaves the entry to the new holder.
class Lease final : public LeaseWithoutFencing {
    using LeaseWithoutFencing::LeaseWithoutFencing;

    bool has_gate() const override { return true; }
    Gate pass_gate(sim::Subject run) override {
        const auto kept = database().keep_lease(run, consumer(), token());
        if (!succeeded(kept)) return Gate::shut;
        if (kept->affected > 0) return Gate::open;
        kept_out(run, By::fence);
        return Gate::shut;
    }
};

/// A deliberate bug: the transaction that stores the reply renews the lease without checking who
/// holds it. It takes the lease back from a worker that has taken over, so both workers can store a
/// reply.
class LeaseRenewedBlindly final : public LeaseWithoutFencing {
    using LeaseWithoutFencing::LeaseWithoutFencing;

    bool has_gate() const override { return true; }
    Gate pass_gate(sim::Subject run) override {
        const auto renewed = database().renew_lease(run, consumer(), policy().lease_time);
        return succeeded(renewed) && renewed->affected > 0 ? Gate::open : Gate::shut;
    }
};

}  // namespace

std::unique_ptr<Deduplication> make_deduplication(const Deduplication::Dependencies& hands) {
    switch (hands.policy.deduplicate) {
    case Deduplicate::unique_reply: return std::make_unique<UniqueReply>(hands);
    case Deduplicate::setnx_before_work: return std::make_unique<SetnxBeforeWork>(hands);
    case Deduplicate::check_then_insert: return std::make_unique<CheckThenInsert>(hands);
    case Deduplicate::none: return std::make_unique<Deduplication>(hands);
    case Deduplicate::processed_messages: return std::make_unique<ProcessedMessages>(hands);
    case Deduplicate::processed_before: return std::make_unique<ProcessedBefore>(hands);
    case Deduplicate::processed_after: return std::make_unique<ProcessedAfter>(hands);
    case Deduplicate::state_machine: return std::make_unique<StateMachine>(hands);
    case Deduplicate::state_machine_unchecked:
        return std::make_unique<StateMachineUnchecked>(hands);
    case Deduplicate::state_machine_stuck: return std::make_unique<StateMachineStuck>(hands);
    case Deduplicate::lease: return std::make_unique<Lease>(hands);
    case Deduplicate::lease_without_fencing: return std::make_unique<LeaseWithoutFencing>(hands);
    case Deduplicate::lease_renewed_blindly: return std::make_unique<LeaseRenewedBlindly>(hands);
    }
    return std::make_unique<Deduplication>(hands);
}

}  // namespace redeliver::scenarios
