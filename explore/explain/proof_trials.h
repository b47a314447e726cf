#pragma once

#include <set>
#include <string>
#include <vector>

#include "explore/search/strategy.h"
#include "explore/trial/trial.h"
#include "explore/trial/trial_budget.h"

/// The trials with a single fault that a change must survive to be called a fix.
namespace redeliver::scenarios {

/// Faults that differ only in their time, their length and the number of their node.
struct FaultClass {
    std::size_t effect = 0;  ///< Its index in sim::What.
    std::string detail = {};
    Role target = Role::nobody;  ///< Nobody stands for any node but a server.
    auto operator<=>(const FaultClass&) const = default;
};

FaultClass class_of(const sim::Fault& fault, const std::vector<Member>& members);
/// `billing` for `billing-2`.
std::string group_of(std::string_view node);

/// A story with a few messages, and every fault to try in it.
class ProofTrials {
public:
    struct Entry {
        sim::Fault fault;
        FaultClass kind;
        std::string performer;  ///< The group of the node at whose step it fires.
        Duration fires_by{};
    };

    /// The faults are crashes, lost requests, lost replies, long pauses, failed steps, and the
    /// kinds that the story and the case have. Those of the case come first. `setting` may be
    /// empty. Throws BadInput.
    ProofTrials(TrialRunner& runner, const Scenario& story, const Case& broken,
                const std::string& setting);

    const std::vector<Entry>& entries() const { return entries_; }
    /// The result stays valid until the next call.
    const Case& with(const Entry& entry);
    /// See overlaps_of.
    const std::vector<Attempt>& overlaps() const { return overlaps_; }
    Case with(const Attempt& overlap) const;
    std::uint64_t events_without_faults() const { return events_; }

private:
    Case trial_;
    std::vector<Entry> entries_;
    std::vector<Attempt> overlaps_;
    std::uint64_t events_ = 0;
};

}  // namespace redeliver::scenarios
