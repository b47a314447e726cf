#pragma once

#include <functional>
#include <mutex>

#include "tester/campaign/state/data_shapes.h"
#include "tester/campaign/state/wait_history.h"
#include "tester/verdict/verdicts.h"

namespace redeliver::tester {

/// The evidence on workers or on one operation of an application, to which all jobs add their
/// trials. So a late control can change an early verdict.
class SharedEvidence {
public:
    explicit SharedEvidence(Setup setup) : setup_(std::move(setup)) {}

    /// Only these two do not lock. The baselines write the facts before any other job runs.
    const Evidence& unlocked() const { return evidence_; }
    ApplicationFacts& facts() { return evidence_.facts; }

    std::shared_ptr<const Evidence> copy() const;
    const Observation& add(Observation trial);
    /// Of the trials that no verdict has asked for. Null if it has not run.
    const Observation* find(Purpose purpose, std::uint32_t index = 0) const;
    /// The keys in the baselines of one order must come from one job's sequences. So one job calls
    /// `run`, unless the order is known. Any other that needs the order calls `wait` meanwhile.
    void add_order_once(const Calls& calls, const DataShapes& shapes,
                        const std::function<std::vector<Observation>()>& run,
                        const std::function<void()>& wait);
    /// Whether a baseline that `add_order_once` has added leaves this shape in the data.
    bool has_order_shape(const std::string& shape) const;
    /// Drops the trials if another job has added its own first.
    void add_late_baselines(std::vector<Observation> trials);
    void add_own_failure(std::string text);
    /// See `Store::untested`. Each job has its own stores.
    void add_untested(std::set<std::string> texts);
    std::set<std::string> untested() const;

    /// Calls `question` with the `Verdicts`, while no job can add a trial.
    auto ask(const auto& question) const {
        const std::scoped_lock lock(mutex_);
        return question(verdicts_);
    }
    Record assessed(const TrialPlan& plan, const Record& record) const;
    bool ends_like_baseline(const Record& record) const;
    /// Null until the baselines are added.
    References::Pointer reference() const;
    /// A provisional reference, from two baselines that are not added yet.
    Reference reference_of(const Record& first, const Record& second) const;

    WaitHistory& waits() { return waits_; }

private:
    mutable std::mutex mutex_;
    Setup setup_;
    Evidence evidence_;
    Verdicts verdicts_{evidence_, setup_};
    std::set<Calls> orders_under_way_;
    std::set<std::string> order_shapes_;
    std::set<std::string> untested_;
    WaitHistory waits_;
};

}  // namespace redeliver::tester
