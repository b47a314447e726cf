#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "tester/evidence/values/changes.h"
#include "tester/setup/setup.h"
#include "tester/verdict/amounts.h"
#include "tester/verdict/evidence.h"

namespace redeliver::tester {

/// The messages of a worker's trial.
struct Workload {
    /// Those that must take effect.
    std::set<std::uint32_t> expected = {};
    /// Those that redeliver has added to wake a worker or to probe it, and how many of them have
    /// taken effect.
    std::size_t extras = 0;
    std::size_t finished_extras = 0;
};
Workload workload_of(const TrialPlan& plan, const Record& record, const Setup& setup);

/// What a worker's messages leave in each place if they run one at a time, without faults. An
/// ordinary baseline cannot say that, because its workers may lose each other's updates.
class UsualAmounts {
public:
    /// The first planned trial of the evidence is the ordinary baseline. Without serial trials that
    /// have ended well, nothing is usual.
    UsualAmounts(const Evidence& evidence, const Setup& setup);

    struct Range {
        Number least = 0;
        Number most = 0;
    };
    Range range_of(const Measure& measure, const Workload& workload) const;

    /// Leaves out the queues, the storage of job libraries, and what the user ignores.
    Amounts amounts_of(const TrialWrites& trial, AmountScope scope) const;
    /// What the ordinary baseline has left.
    const Amounts& first() const { return first_; }
    bool is_left_out(const std::string& name) const;

    std::vector<Measure> measures() const;
    /// Whether a trial with less, or with more, has done something that its messages should not.
    bool shows_loss(const Measure& measure) const;
    bool shows_repeat(const Measure& measure) const;
    /// Whether it is the `total` of a number that all messages add to.
    bool is_shared_total(const Measure& measure) const;
    /// Whether the same messages always leave the same amount.
    bool is_exact(const Measure& measure) const;
    /// What the last message of a serial trial has added.
    Number last_step_of(const Measure& measure) const;
    /// How many messages a serial trial has.
    std::size_t messages() const { return messages_; }

private:
    struct Usual {
        /// For the first so many messages, from none to all.
        std::vector<Range> ranges;
        /// The ordinary baseline has shown that, as with one row for each batch.
        bool may_be_less = false;
        bool may_be_more = false;
    };

    void learn(const std::vector<const Observation*>& serial);
    void allow_for(const Observation& first);
    Range range_of(const Measure& measure, std::size_t messages) const;
    bool is_work(const Measure& measure) const;

    const Setup& setup_;
    IgnoreList left_out_;
    ColumnRoles roles_;
    std::size_t messages_ = 0;
    std::map<Measure, Usual> usual_;
    Amounts first_;
};

/// With a margin for the rounding of fractions.
bool is_less(Number one, Number other);

}  // namespace redeliver::tester
