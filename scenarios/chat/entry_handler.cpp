#include "scenarios/chat/entry_handler.h"

#include <algorithm>
#include <utility>

#include "model/operations.h"

namespace redeliver::scenarios {

namespace {

/// Returns a client that uses the worker's connection pool, or its own connection if there is no
/// pool.
DatabaseClient database_for(sim::Process& self, Stage& stage, WorkerMemory& memory) {
    const Worker& policy = stage.system().worker;
    if (!memory.pool) return DatabaseClient(self, stage.database, policy.timeout);
    return DatabaseClient(self, stage.database, policy.timeout,
                          {.pool = *memory.pool, .patience = policy.pool_timeout});
}

}  // namespace

EntryHandler::EntryHandler(sim::Process& self, Stage& stage, BrokerClient& broker,
                           WorkerMemory& memory)
    : self_(self),
      stage_(stage),
      policy_(stage.system().worker),
      memory_(memory),
      broker_(broker),
      database_(database_for(self, stage, memory)),
      deduplication_(make_deduplication({self, policy_, memory.consumer, broker_, database_})) {}

void EntryHandler::take(const std::vector<Entry>& entries, Delivery delivery) {
    if (entries.empty()) return;
    for (const Entry& entry : entries) handle(entry, delivery);
    if (!worked_.empty()) store_batch();
    acknowledge_batch(entries);
}

/// Sends the XACKs that are due at the end of a batch, under the policies `last_of_batch` and
/// `each_then_batch`.
void EntryHandler::acknowledge_batch(const std::vector<Entry>& entries) {
    if (const auto last = std::exchange(last_settled_, {})) acknowledge(*last->entry, last->run);
    if (policy_.acknowledge != AcknowledgePolicy::each_then_batch) return;
    std::vector<BrokerClient::EntryId> ids;
    ids.reserve(entries.size());
    for (const Entry& entry : entries) ids.push_back(entry.id);
    broker_.acknowledge_all(std::move(ids));
}

void EntryHandler::store_batch() {
    const std::vector<Worked> batch = std::exchange(worked_, {});
    std::vector<DatabaseClient::Message> replies;
    replies.reserve(batch.size());
    for (const Worked& each : batch) replies.push_back(each.reply);
    decide(self_, replies.front().run, Policy::lock_order, policy_.lock_order);
    if (policy_.lock_order == LockOrder::by_id)
        std::ranges::sort(replies, {}, &DatabaseClient::Message::run);
    const bool stored = deduplication_->store_replies(replies);
    if (!stored) decide(self_, replies.front().run, Policy::on_failure, policy_.on_failure);
    if (!stored && policy_.on_failure == OnFailure::leave_pending) return;
    if (!acknowledges_late()) return;
    for (const Worked& each : batch) settled(*each.entry, each.reply.run);
}

void EntryHandler::handle(const Entry& entry, Delivery delivery) {
    const auto run = sim::parse_subject(self_.world().series(), entry.body.is_absent()
                                                                    ? std::string_view{}
                                                                    : entry.body.value_of("runId"));
    if (!run) {
        // The entry was trimmed while it was pending, so its body is gone. Only remove it from the
        // pending list.
        broker_.acknowledge(sim::Subject::none, entry.id);
        return;
    }
    if (delivery == Delivery::again && isolates_killer(entry, *run)) return;
    decide(self_, *run, Policy::acknowledge, policy_.acknowledge);
    if (policy_.acknowledge == AcknowledgePolicy::before_work && !acknowledge(entry, *run)) return;
    handle_unlocked(entry, *run, delivery);
}

void EntryHandler::handle_unlocked(const Entry& entry, sim::Subject run, Delivery delivery) {
    const auto row = database_.find_run(run);
    if (!row.arrived()) return;  // The entry stays pending and can be redelivered.
    if (!row.value()) {
        self_.record(run, model::RunUnknown{});
        return after_failure(entry, run);
    }
    const model::Status status = row.value()->status;
    const bool is_terminal = status == model::Status::done || status == model::Status::failed;
    if (is_terminal && policy_.short_circuit == ShortCircuit::skip_done) {
        self_.record(run, model::ShortCircuited{.status = status});
        if (acknowledges_late()) let_go(entry, run, status);
        return;
    }
    decide(self_, run, Policy::deduplicate, policy_.deduplicate);
    const Turn turn = deduplication_->take_turn(run, delivery);
    if (turn.whose == Turn::Whose::unclear) return;
    if (turn.whose == Turn::Whose::nobodys) {
        if (acknowledges_late()) let_go(entry, run, turn.settled_as);
        return;
    }
    if (!does_work(run)) return after_failure(entry, run);
    const DatabaseClient::Message reply{run, row.value()->session, execution_};
    if (policy_.commit == CommitUnit::batch) {
        worked_.push_back({&entry, reply});
        return;
    }
    if (!deduplication_->store_reply(reply)) return;
    // A crash just before this acknowledgement causes a redelivery of a run that is already done.
    if (acknowledges_late()) settled(entry, run);
}

bool EntryHandler::acknowledges_late() const {
    return policy_.acknowledge != AcknowledgePolicy::before_work &&
           policy_.acknowledge != AcknowledgePolicy::never;
}

/// Acknowledges an entry that needs no redelivery. Under `last_of_batch`, only remembers it for the
/// end of the batch.
void EntryHandler::settled(const Entry& entry, sim::Subject run) {
    if (policy_.acknowledge == AcknowledgePolicy::last_of_batch)
        last_settled_ = Settled{&entry, run};
    else
        acknowledge(entry, run);
}

bool EntryHandler::acknowledge(const Entry& entry, sim::Subject run) {
    return broker_.acknowledge(run, entry.id).arrived();
}

bool EntryHandler::does_work(sim::Subject run) {
    const Message& message = stage_.message_of(run);
    sim::World& world = self_.world();
    const auto work = model::number(model::Operation::work);
    execution_ = world.performed(run, work) + 1;
    if (consumer_ == sim::Name::none) consumer_ = world.intern(memory_.consumer);
    self_.record(run, model::WorkStarted{.consumer = consumer_, .execution = execution_});
    const Duration lasts = message.work_time.value_or(policy_.work_time.sample(
        world.choices().bits(sim::Label{"work time"}, world.key_of(run), work, execution_)));
    const bool kills = message.content == model::Content::killer;
    self_.work(work, run, kills ? lasts / 2 : lasts);
    if (kills) self_.die({.of = sim::CrashOf::process, .restart_after = 1s});
    const bool fails = message.content == model::Content::poison ||
                       (message.content == model::Content::flaky && execution_ <= message.failures);
    self_.record(run, model::WorkFinished{.consumer = consumer_,
                                          .execution = execution_,
                                          .result = fails ? model::WorkResult::failed
                                                          : model::WorkResult::succeeded});
    return !fails;
}

bool EntryHandler::mark(sim::Subject run, model::Status status, std::string_view reason) {
    const auto marked = database_.set_status(run, status, reason, policy_.status_changes);
    return marked.arrived() && marked->ok();
}

}  // namespace redeliver::scenarios
