#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tester/evidence/record.h"
#include "tester/trial/decide/snapshot.h"
#include "tester/trial/state/trial_context.h"

namespace redeliver::tester {

/// A step that waits to be let through.
struct Turn {
    ConnectionId connection{};
    Worker* worker = nullptr;
    std::string name;
};

/// What the parts of one trial share. Everything else belongs to one of them.
struct TrialState : TrialContext {
    TrialPlan plan;
    /// With no messages, the trial only waits until the workers have started.
    std::uint32_t message_count = 0;
    /// The planned faults that have not fired yet.
    std::vector<PlannedFault> ahead = {};

    Record record = {};
    Progress progress = {};
    ActiveFaults faults = {};
    Memory memory = {};
    std::vector<Turn> turns = {};
    std::uint64_t turn_count = 0;
    /// For `Step::request`.
    std::uint32_t last_request = 0;
    /// With a running clock: messages for which the workers have been woken, because they are old.
    std::set<std::uint32_t> sought = {};
    /// The number of the last request on each connection that a `RequeueLoop` has slowed down.
    std::map<ConnectionId, std::uint64_t> slowed_requests = {};
    /// What the servers' clocks showed when the trial began, and how far they have gone since.
    sim::WallTime server_start = {};
    sim::Duration server_time{0};

    std::string waiting_for = {};
    /// How long the next poll may wait. 0 if more may be there at once.
    std::chrono::microseconds poll_timeout{0};
    bool is_over = false;
    /// Redeliver's own handling of time has spoilt the trial. Another one will go better.
    bool must_be_repeated = false;
    /// The workers are in a state that could affect the next trial.
    bool has_marked_workers = false;

    /// The workers' time, in which a wait is as long on a busy machine as on an idle one. Use
    /// `real_now` only for what does not follow that clock.
    Moment now() const { return shared_time.now(); }
    bool is_start_up() const { return message_count == 0; }
    bool is_baseline() const {
        return !plan.fault && plan.clock == Clock::stands && !plan.only_waits;
    }
    const model::DeliveryStyle& entry_style() const { return servers.style_of(servers.entry()); }
    model::Server& broker_of(const Worker& worker) const { return servers.at(worker.broker); }
    Elapsed quiet() const { return now() - progress.moved; }
    /// Since the trial began, with the time that was skipped.
    std::chrono::microseconds time() const;
    Milliseconds clock_time() const { return progress.clock_time(now(), pool.has_clock()); }

    /// Where a broker tracks each delivery, its clock stands still while anybody works. A library
    /// keeps its own leases, and needs a clock that runs.
    bool do_server_clocks_run() const;
    void pass_server_time(sim::Duration time);

    /// Before the trial: resets what the servers, the workers and the counters keep for one trial.
    void forget_last_trial();
    /// When the trial is over: puts its times on the workers' clock into the record, and passes on
    /// what saves later trials time.
    void finish();
    /// When the trial is over: whether a worker may still be busy with a message that was left.
    bool may_workers_be_busy() const;

    void give_up(std::string why);
    void repeat(std::string why);
    /// The worker has seen an error. It may back off, and the trial is not over before it is back.
    void disturb(Worker& worker);
    /// Takes a planned fault out of `ahead`.
    void mark_fired(std::vector<PlannedFault>::iterator fault);

    /// How long one of a worker's `waiting` reads blocks. Since the last poll, a jump may have
    /// ended the read or closed its connection.
    std::optional<Milliseconds> timeout_of(ConnectionId id);
    bool is_slowed(ConnectionId id);
    enum class Reads : std::uint8_t { with_timeout, all };
    /// Ends blocking reads as if their time were over.
    void wake(Worker& worker, Reads which);
};

}  // namespace redeliver::tester
