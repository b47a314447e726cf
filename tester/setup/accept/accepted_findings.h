#pragma once

#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "scenarios/json/bad_input.h"
#include "tester/evidence/promise.h"
#include "tester/setup/accept/fault_pattern.h"

namespace redeliver::tester {

/// Damage in an application under certain faults, as an accept file has it:
///
///     finding  LOST
///       operation  POST /newsletters
///       damage  missing in mail
///       damage  different in letters.sent
///       fault  failed  send mail in worker
///
/// Threads decide which rows a bug hits, so it names places and no rows.
struct AcceptedFinding {
    Promise promise = Promise::none_lost;
    /// Empty if the test has only one.
    std::string operation = {};
    std::set<std::string> damage = {};
    /// New rows in places where the baseline has none, such as a refund. A trial must have them
    /// all, because its damage may be much worse without them.
    std::set<std::string> companions = {};
    std::set<FaultPattern> faults = {};
    /// Where a file has it.
    scenarios::Place place = {};

    /// All breaches of a finding must have the same `companions_in`.
    void add(const Breach& breach, const TrialPlan& plan);
    std::string text() const;
};

std::set<std::string> companions_in(const Breach& breach);

/// Threads can bring a known bug into any trial, whatever its fault is.
enum class Likeness : std::uint8_t {
    none,
    /// The operation has accepted findings with all of its damage, but under other faults.
    same_damage,
    /// It adds only wrong values, in tables where the operation has accepted wrong values.
    other_values
};

class AcceptedFindings {
public:
    /// Returns false if the line is no part of a finding. Throws scenarios::BadInput.
    bool read(std::string_view line, const scenarios::Place& place);
    /// Call it at the end of a file. Throws scenarios::BadInput if the last finding has no fault.
    void check_last() const;
    void add(AcceptedFinding finding) { all_.push_back(std::move(finding)); }

    /// Whether the findings with this operation, fault and step have all of the trial's damage.
    bool has(const Breach& breach, const TrialPlan& plan) const;
    /// How close a violation comes that `has` denies.
    Likeness likeness_of(const Breach& breach, const TrialPlan& plan) const;
    std::size_t size() const { return all_.size(); }
    /// Names the findings that have none of these trials.
    std::set<std::string> unmatched(const std::vector<std::pair<Breach, TrialPlan>>& seen) const;
    std::string text() const;

private:
    /// Without a plan, the findings under all faults count.
    bool covers(const Breach& breach, const TrialPlan* plan) const;

    std::vector<AcceptedFinding> all_;
};

}  // namespace redeliver::tester
