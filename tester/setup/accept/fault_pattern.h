#pragma once

#include <compare>
#include <string>
#include <string_view>
#include <vector>

#include "scenarios/json/bad_input.h"
#include "tester/evidence/plan.h"

namespace redeliver::tester {

/// The faults of a trial as an accept file names them:
///
///     killed before  XACK
///     answer lost  XACK, then paused  POST /charges
///     request retried (answer lost)  COMMIT in web
///
/// A pattern matches a step of that name for any message, and also a trial with further faults. So
/// `no fault` matches every trial. The name may be a pattern itself: see step_pattern.h.
class FaultPattern {
public:
    static constexpr std::string_view no_fault = "no fault";

    /// Whether a pattern says which fault makes a request fail, or which request overlaps it.
    enum class Variants : std::uint8_t { any, exact };

    FaultPattern() = default;
    FaultPattern(const TrialPlan& plan, Variants variants);
    /// Throws scenarios::BadInput.
    FaultPattern(std::string_view text, const scenarios::Place& place);

    bool matches(const TrialPlan& plan) const;
    bool empty() const { return parts_.empty(); }
    std::string text() const;
    friend auto operator<=>(const FaultPattern&, const FaultPattern&) = default;

private:
    struct Part {
        Fault fault = Fault::killed_before;
        std::string step = {};
        /// Empty for any.
        std::string variant = {};

        bool matches(const PlannedFault& planned) const;
        friend auto operator<=>(const Part&, const Part&) = default;
    };

    std::vector<Part> parts_;
};

}  // namespace redeliver::tester
