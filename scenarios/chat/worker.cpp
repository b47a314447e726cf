#include "scenarios/chat/worker.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>

#include "scenarios/chat/entry_handler.h"
#include "scenarios/chat/handlers.h"

namespace redeliver::scenarios {

namespace {

/// Returns the worker's consumer name. With a stable name, a restarted worker finds the pending
/// entries of its previous process. With a random name, it does not. Even a stable name changes
/// when a `deploy` fault replaces the worker.
std::string consumer_name(const sim::Process& self, const Stage& stage) {
    const auto node = static_cast<std::size_t>(self.node());
    const std::uint32_t deployments = node < stage.deployments.size() ? stage.deployments[node] : 0;
    if (stage.system().worker.consumer_names == ConsumerNames::stable)
        return deployments == 0 ? std::string{self.name()}
                                : fmt::format("{}-v{}", self.name(), deployments + 1);
    const sim::World& world = self.world();
    const std::uint64_t bits = world.choices().bits(
        sim::Label{"consumer name"}, world.node(self.node()).key, self.incarnation());
    return fmt::format("{}-{:04x}", self.name(), bits >> 48);
}

/// Returns the min-idle-time to send with XAUTOCLAIM. Two of the units simulate a mix-up of seconds
/// and milliseconds.
sim::Duration as_sent(sim::Duration threshold, ThresholdUnit unit) {
    switch (unit) {
    case ThresholdUnit::milliseconds: return threshold;
    case ThresholdUnit::sent_as_seconds: return threshold / 1'000;
    case ThresholdUnit::read_as_seconds: return threshold * 1'000;
    }
    return threshold;
}

}  // namespace

WorkerLoop::WorkerLoop(sim::Process& self, Stage& stage, const std::string& consumer,
                       BrokerClient& broker, EntryTaker& taker)
    : self_(self),
      policy_(stage.system().worker),
      consumer_(consumer),
      broker_(broker),
      taker_(taker) {}

void WorkerLoop::poll() {
    while (self_.goes_on()) {
        if (!taker_.wait_for_room(self_)) return;
        decide(self_, sim::Subject::none, Policy::claim, policy_.claim);
        switch (policy_.claim) {
        case ClaimPolicy::abandoned_first:
            if (!look_for_abandoned()) read_and_handle(policy_.block);
            break;
        case ClaimPolicy::fresh_first:
            if (!read_and_handle({}) && !look_for_abandoned()) read_and_handle(policy_.block);
            break;
        case ClaimPolicy::never: read_and_handle(policy_.block); break;
        }
    }
}

void WorkerLoop::run() {
    while (!broker_.create_group().arrived()) self_.sleep_for(100ms);
    take_up();
    poll();
}

/// Recovers pending entries at startup, as the policy `on_start` specifies.
void WorkerLoop::take_up() {
    switch (policy_.on_start) {
    case OnStart::nothing: return;
    case OnStart::own_history:
    case OnStart::own_history_once: return read_own_history();
    case OnStart::abandoned:
    case OnStart::abandoned_once: return claim_abandoned();
    }
}

void WorkerLoop::read_own_history() {
    BrokerClient::EntryId after;
    while (taker_.wait_for_room(self_)) {
        const auto batch = broker_.read_own(consumer_, after, count());
        if (!batch.arrived()) {
            self_.sleep_for(100ms);
            continue;
        }
        if (batch->entries.empty()) return;
        after = batch->entries.back().id;
        taker_.take(batch->entries, Delivery::again);
        if (policy_.on_start == OnStart::own_history_once) return;
    }
}

void WorkerLoop::claim_abandoned() {
    BrokerClient::EntryId from;
    while (taker_.wait_for_room(self_)) {
        const auto claim = claim_from(from);
        if (!claim.arrived()) {
            self_.sleep_for(100ms);
            continue;
        }
        taker_.take(claim->entries, Delivery::again);
        from = claim->cursor;
        if (from == BrokerClient::EntryId{} || policy_.on_start == OnStart::abandoned_once) return;
    }
}

inline BrokerClient::Outcome<BrokerClient::Claim> WorkerLoop::claim_from(
    BrokerClient::EntryId cursor) {
    const ThresholdUnit unit = policy_.threshold_unit;
    if (unit != ThresholdUnit::milliseconds)
        decide(self_, sim::Subject::none, Policy::threshold_unit, unit);
    return broker_.claim(consumer_, as_sent(policy_.idle_threshold, unit), cursor, count());
}

/// Claims abandoned entries, and returns whether it got any. A worker that processes entries itself
/// sends one XAUTOCLAIM per call. With concurrent handlers, the loop comes here after every entry,
/// which would be too often. So it scans the whole pending list, and then does not scan again for
/// the duration of one blocking read.
inline bool WorkerLoop::look_for_abandoned() {
    return policy_.concurrency == 1 ? claim_and_handle() : look_through_pending();
}

bool WorkerLoop::look_through_pending() {
    if (self_.now() < next_look_) return false;
    bool has_claimed = false;
    while (taker_.room() > 0 && self_.goes_on()) {
        const BrokerClient::EntryId from = claim_cursor_;
        has_claimed |= claim_and_handle();
        if (claim_cursor_ == BrokerClient::EntryId{}) {
            next_look_ = self_.now() + policy_.block;
            break;
        }
        if (claim_cursor_ == from) break;  // The cursor did not move, so XAUTOCLAIM got no reply.
    }
    return has_claimed;
}

bool WorkerLoop::claim_and_handle() {
    const auto claim = claim_from(claim_cursor_);
    // If only the reply was lost, the claim has still made this worker the owner of the entries.
    if (!claim.arrived()) return false;
    claim_cursor_ = claim->cursor;
    create_group_again(claim->refusal);
    if (claim->entries.empty()) return false;
    taker_.take(claim->entries, Delivery::again);
    return true;
}

bool WorkerLoop::read_and_handle(std::optional<sim::Duration> block) {
    if (!self_.goes_on()) return false;
    const auto batch = broker_.read_new(consumer_, count(), block);
    if (!batch.arrived()) {
        if (self_.goes_on()) self_.sleep_for(100ms);
        return false;
    }
    create_group_again(batch->refusal);
    if (batch->entries.empty()) return false;
    taker_.take(batch->entries, Delivery::first);
    return true;
}

/// The COUNT of XREADGROUP and XAUTOCLAIM. With concurrent handlers, it is capped at the number of
/// free handlers.
std::uint32_t WorkerLoop::count() const {
    return policy_.concurrency == 1 ? policy_.batch : std::min(policy_.batch, taker_.room());
}

void WorkerLoop::create_group_again(std::optional<model::redis::Refusal> refusal) {
    // A broker that lost its data has lost the group as well.
    if (!refusal) return;
    self_.sleep_for(100ms);
    broker_.create_group();
}

namespace {

/// The loop of one concurrent handler. Each handler has its own connection to the broker.
void run_handler(sim::Process& self, Stage& stage, WorkerMemory& memory, Handlers& handlers) {
    BrokerClient broker(self, stage.broker, stage.system().worker.timeout);
    EntryHandler handler(self, stage, broker, memory);
    while (const auto task = handlers.receive(self)) {
        handler.handle(task->entry, task->delivery);
        handlers.finished();
    }
}

void remember_who_it_is(WorkerMemory& memory, const sim::Process& self, const Stage& stage) {
    memory.consumer = consumer_name(self, stage);
    const std::uint32_t pool = stage.system().worker.pool;
    if (pool > 0) memory.pool.emplace(self.world(), self.node(), stage.database.node(), pool);
}

// Not inlined: a simulated crash unwinds the stack, and frames with less to clean up unwind faster.
[[gnu::noinline]] void run_with_handlers(sim::Process& self, Stage& stage) {
    const Worker& policy = stage.system().worker;
    // Shared ownership, because the handlers can outlive this process.
    const auto memory = std::make_shared<WorkerMemory>();
    remember_who_it_is(*memory, self, stage);
    const auto handlers = std::make_shared<Handlers>(self.world(), policy.concurrency);
    for (std::uint32_t handler = 0; handler < policy.concurrency; ++handler)
        self.spawn([&stage, memory, handlers](sim::Process& own) {
            run_handler(own, stage, *memory, *handlers);
        });
    BrokerClient broker(self, stage.broker, policy.timeout);
    WorkerLoop(self, stage, memory->consumer, broker, *handlers).run();
}

}  // namespace

void run_worker(sim::Process& self, Stage& stage) {
    const Worker& policy = stage.system().worker;
    if (policy.concurrency > 1) return run_with_handlers(self, stage);
    WorkerMemory memory;
    remember_who_it_is(memory, self, stage);
    BrokerClient broker(self, stage.broker, policy.timeout);
    EntryHandler handler(self, stage, broker, memory);
    WorkerLoop(self, stage, memory.consumer, broker, handler).run();
}

}  // namespace redeliver::scenarios
