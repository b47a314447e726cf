#pragma once

#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "tester/setup/setup.h"
#include "tester/verdict/endings/serial_orders.h"
#include "tester/verdict/evidence.h"
#include "tester/verdict/schedules/schedule_check.h"

namespace redeliver::tester {

/// The right endings, according to the trials without faults. Each answer is a function of the
/// evidence and the setup. It is only kept so that it need not be computed again.
class References {
public:
    using Pointer = std::shared_ptr<const Reference>;

    References(const Evidence& evidence, const Setup& setup) : evidence_(evidence), setup_(setup) {}

    /// Null before the baselines, and if the user names the effects.
    Pointer baseline() const;
    /// The same from the three baselines of an order alone. The baseline's own order may be empty.
    Pointer without_controls(const Calls& calls) const;
    /// For trials that await later timers. Null if one of its baselines is missing or has failed.
    Pointer late() const;
    /// Its list is empty if no work recurs, or nothing has watched for it.
    KnownSchedule schedule() const;

    /// Nothing if its baselines have not run, or are undecided.
    std::optional<SerialOrder> order(const Calls& calls) const;
    /// Those that are right for the calls of a trial, as far as they are known.
    std::vector<SerialOrder> orders_for(const ApplicationResult& result) const;
    /// Whether `baseline` alone says which ending is right.
    bool has_baseline_order(const ApplicationResult& result) const;
    /// In the order of their index.
    std::vector<const Observation*> baselines_of(const Calls& calls) const;

    /// Whether a trial without faults shows more of what varies than the baselines do. One that has
    /// lost or repeated a write does not count.
    bool widens(const Observation& control) const;
    /// Changes whenever new evidence changes a reference.
    std::size_t revision() const;

private:
    Calls or_baseline(const Calls& calls) const;
    std::optional<SerialOrder> first_order(const Calls& calls) const;
    std::optional<SerialOrder> learn_order(const Calls& calls) const;
    std::vector<const Observation*> controls() const;

    const Evidence& evidence_;
    const Setup& setup_;
    mutable std::map<Calls, SerialOrder> first_orders_;
    mutable std::map<Calls, Pointer> widened_;
    mutable std::map<TrialId, bool> widens_;
    mutable Pointer late_;
    mutable std::optional<AllSeries> recurring_;
};

}  // namespace redeliver::tester
