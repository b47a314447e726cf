#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tester/evidence/course.h"

/// Reads the effects of a service from the steps of a trial.
namespace redeliver::tester {

/// One course for each service and request. `points` has the steps that come in every trial, and
/// what is known about them.
std::vector<Course> courses_in(const Record& baseline, const Record& points, std::uint32_t message);

/// What the service does after the trial's error, until it takes other work. Nothing unless that
/// has an effect that the usual course lacks.
std::optional<Course> branch_in(const Record& trial, const PlannedFault& error, const Course& usual,
                                const std::set<std::string>& usual_steps);

}  // namespace redeliver::tester
