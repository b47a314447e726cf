#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "tester/evidence/record.h"

/// What one service does for one message or request, and where in that a fault has come.
namespace redeliver::tester {

struct CourseStep {
    Step step = {};
    /// `UPDATE orders (status)`, `SET paid:{}`, `COMMIT (orders, outbox)`
    std::string name = {};
    /// The table, key or topic that it names. It may be empty.
    std::string target = {};
    std::string server = {};
    /// How many effects come before it.
    std::uint32_t position = 0;
    bool is_effect = false;
    bool reads = false;

    /// Whether it works on this place of a comparison.
    bool touches(std::string_view place) const;
};

/// A step that outlives its process: a commit, a publish, a call, a fetch or an acknowledgement.
struct Effect {
    /// Unique in its course: `send mail`, `the 2nd send mail`, `the last send mail`.
    std::string name = {};
    /// Indexes into `Course::steps`: the statements of a transaction, and last the step itself.
    std::vector<std::uint32_t> steps = {};
    /// It is no part of the reply to a request.
    bool is_job = false;
};

struct Course {
    /// The same for the same course in every trial and shard.
    std::string key = {};
    /// With flows: `POST /orders`.
    std::string operation = {};
    std::string service = {};
    std::uint32_t request = 0;
    /// The courses of an operation are numbered as they begin.
    std::uint32_t number = 0;
    /// Only for a branch, which has the steps that follow this error.
    std::optional<PlannedFault> error = {};
    std::vector<CourseStep> steps = {};
    std::vector<Effect> effects = {};

    /// The names of what comes just before and just after a position.
    std::string name_before(std::uint32_t position) const;
    std::string name_after(std::uint32_t position) const;
};

inline constexpr std::string_view start_name = "the start";
inline constexpr std::string_view error_name = "the error";
inline constexpr std::string_view end_name = "the end";

/// The faults of one family do the same to a process, so their damage has the same shapes.
enum class FaultFamily : std::uint8_t { stop, lost_reply, error, overlap, pause, other };
FaultFamily family_of(const PlannedFault& planned);

/// Where the last fault of a trial has come.
struct FaultSite {
    FaultFamily family = FaultFamily::other;
    /// Null if that was at no step of a course, or if the fault has no family.
    std::shared_ptr<const Course> course = {};
    /// How many effects were done.
    std::uint32_t position = 0;
    /// The index of the fault's step in the course, or of the nearest one before it.
    std::uint32_t step = 0;
    /// The indexes of the effects that were done although `position` says that they were still due,
    /// or the reverse. Concurrent code need not keep the order of the baseline.
    std::set<std::uint32_t> out_of_order = {};
    friend auto operator<=>(const FaultSite&, const FaultSite&) = default;
};

/// The steps of an application's trial that its stores have seen write.
std::set<Step> writing_steps_of(const Record& record);
/// For a step that is not among those.
bool is_effect_by_role(const StepTraits& traits, bool knows_writes);

}  // namespace redeliver::tester
