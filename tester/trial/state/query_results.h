#pragma once

#include "tester/trial/state/trial_context.h"

namespace redeliver::tester {

/// Knows when the query of --effects would print the same again. Each run of it starts psql, which
/// takes longer than all steps of most trials. This only shortens waits: the last count of a trial
/// always runs the query.
class QueryResults {
public:
    explicit QueryResults(const TrialContext& context) : context_(context) {}

    /// A server has executed the connection's request.
    void note(const Gate::Connection& connection);
    /// Whether the last result is still good. If not, the caller runs the query.
    bool may_reuse();
    /// The next count runs the query. Returns whether the last one has not.
    bool forget();

private:
    const TrialContext& context_;
    bool is_outdated_ = true;
    int reuses_ = 0;
};

}  // namespace redeliver::tester
