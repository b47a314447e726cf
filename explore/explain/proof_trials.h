#pragma once

#include <set>
#include <string>
#include <vector>

#include "explore/search/strategy.h"
#include "explore/trial/trial.h"
#include "explore/trial/trial_budget.h"

/// The trials with a single fault that a change must survive to be called a fix.
namespace redeliver::explore {

/// A class of faults that have the same effect on the same kind of target, such as all crashes of a
/// database. Their time and length do not matter.
struct FaultClass {
    std::size_t effect = 0;  ///< The index of the fault's alternative in sim::What.
    std::string detail = {};
    Role target = Role::nobody;  ///< Role::nobody stands for any node that is not a server.
    auto operator<=>(const FaultClass&) const = default;
};

FaultClass class_of(const sim::Fault& fault, const std::vector<Member>& members);
/// The name of a node without its number: `billing` for `billing-2`.
std::string group_of(std::string_view node);

/// A story with a few messages, and every fault to try in it.
class ProofTrials {
public:
    struct Entry {
        sim::Fault fault;
        FaultClass kind;
        std::string performer;  ///< The node whose step triggers the fault, without its number.
        Duration fires_by{};
        /// The user of the fault's message gives up after it.
        std::optional<sim::Fault> giving_up = {};
    };

    /// Lists the faults to try: crashes, lost requests, lost replies, long pauses, failed steps,
    /// and the kinds that the story and the case use. The case's kinds come first. `setting` is the
    /// change under test, or empty for the unchanged story. Throws BadInput.
    ProofTrials(TrialRunner& runner, const Scenario& story, const Case& broken,
                const std::string& setting);
    /// The same trials with as many workers as there are messages, and at least three. Returns
    /// nothing if the story has as many already, or if `setting` chooses the number of workers.
    static std::optional<ProofTrials> with_many_workers(TrialRunner& runner, const Scenario& story,
                                                        const Case& broken,
                                                        const std::string& setting);
    /// The number of workers that `with_many_workers` uses.
    std::uint32_t many_workers() const;

    const std::vector<Entry>& entries() const { return entries_; }
    /// The trial with this entry's fault. The reference is valid until the next call.
    const Case& with(const Entry& entry);
    /// Trials in which two messages of a session run concurrently. See overlaps_of.
    const std::vector<Attempt>& overlaps() const { return overlaps_; }
    Case with(const Attempt& overlap) const;
    std::uint64_t events_without_faults() const { return events_; }

private:
    ProofTrials(TrialRunner& runner, const Scenario& story, const Case& broken, Scenario changed);

    Case trial_;
    std::vector<Entry> entries_;
    std::vector<Attempt> overlaps_;
    std::uint64_t events_ = 0;
};

}  // namespace redeliver::explore
