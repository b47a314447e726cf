#include "tester/trial/state/query_results.h"

#include <algorithm>
#include <array>
#include <utility>

#include "tester/evidence/messages/statements.h"

namespace redeliver::tester {

void QueryResults::note(const Gate::Connection& connection) {
    const model::Request& request = connection.request;
    const bool is_uncommitted =
        request.access == model::Access::reads ||
        (request.continues_transaction && request.access == model::Access::writes);
    is_outdated_ |= !is_uncommitted && !context_.servers.is_broker(*connection.server);
}

bool QueryResults::may_reuse() {
    // Something else may write to the database.
    constexpr int most_reuses = 20;
    const Setup& setup = context_.setup;
    const bool sees_all_writes = setup.effects && is_query(*setup.effects) && setup.postgres &&
                                 setup.relays.empty() && !setup.is_producer && !setup.within &&
                                 context_.calibration.has_baseline && context_.pool.has_clock() &&
                                 context_.pool.other_servers().empty();
    // The statement of a worker that has gone may still commit.
    const bool has_orphans =
        std::ranges::any_of(context_.servers.all(), &model::Server::has_orphaned_requests);
    const bool was_outdated = std::exchange(is_outdated_, has_orphans);
    const bool is_good = sees_all_writes && !was_outdated && reuses_ < most_reuses;
    reuses_ = is_good ? reuses_ + 1 : 0;
    return is_good;
}

bool QueryResults::forget() {
    is_outdated_ = true;
    return reuses_ > 0;
}

}  // namespace redeliver::tester
