#include "tester/trial/kill_states.h"

#include <algorithm>

#include "tester/world/sandbox/open_files.h"
#include "tester/world/servers/relay.h"

namespace redeliver::tester {

KillStates::KillStates(const TrialContext& context, const TrialPlan& plan)
    : context_(context),
      is_needed_((!plan.fault || kills(plan.fault->fault)) && !plan.is_probe && !plan.confirms &&
                 !context.setup.effects_output) {}

std::uint32_t KillStates::before(ConnectionId id, const Worker& worker) {
    if (!is_needed_ || !worker.clock || !context_.shared_time.stands()) return 0;
    Stretch& stretch = stretches_[worker.client];
    const std::uint64_t files = worker.clock->file_changes();
    if (std::exchange(stretch.files_checked_at, files) != files)
        stretch.has_open_file = can_write_a_file(worker.child->processes());
    context_.pool.find_other_servers(false);
    const auto is_under_way = [&](ConnectionId other) {
        return other != id && context_.gate.at(other).state != Gate::Connection::State::reading;
    };
    if (stretch.has_open_file || !context_.pool.other_servers().empty() ||
        std::ranges::any_of(context_.gate.connections_of(worker.client), is_under_way))
        return stretch.number = 0;

    std::uint64_t changes = files + worker.clock->program_starts();
    for (const model::Server* const server : context_.servers.all())
        if (server->leads_to_service()) changes += relayed_bytes(*server);
    const Moment now = context_.shared_time.now() + context_.shared_time.ahead();
    if (std::exchange(stretch.unseen_changes, changes) != changes || stretch.number == 0 ||
        now - stretch.began > timing::same_moment) {
        stretch.number = ++last_number_;
        stretch.began = now;
    }
    return stretch.number;
}

std::uint32_t KillStates::after(ConnectionId id, const Worker& worker, bool is_step,
                                bool leaves_trace) {
    if (!is_needed_) return 0;
    const Gate::Connection& connection = context_.gate.at(id);
    Stretch& own = stretches_[worker.client];
    if (leaves_trace) own.number = 0;
    if (connection.request.role == model::Request::Role::ordinary) {
        if (!context_.servers.is_broker(*connection.server)) own.servers.insert(connection.server);
        for (const Worker& other : context_.pool.workers()) {
            if (&other == &worker || !other.child) continue;
            // Such a broker would have given this worker the other's messages at once.
            const bool could_take_over = is_step && other.service == worker.service &&
                                         (other.style.pushes || context_.message.is_ordered());
            Stretch& theirs = stretches_[other.client];
            if (could_take_over || theirs.servers.contains(connection.server)) theirs.number = 0;
        }
    }
    // A worker that gets no reply may have run ahead already.
    return is_step && !connection.request.is_unanswered ? before(id, worker) : 0;
}

}  // namespace redeliver::tester
