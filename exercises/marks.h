#pragma once

#include <string>
#include <vector>

#include "exercises/answer.h"

namespace redeliver::exercises {

/// What one student earned in one exercise.
struct Marks {
    const Exercise* exercise = nullptr;
    std::vector<std::uint64_t> points = {};  ///< One entry for each of `exercise->parts`.
    std::vector<std::string> reasons = {};   ///< Why points were lost.
    std::vector<std::string> notes = {};     ///< Remarks that cost no points.

    std::uint64_t total() const;
};

Marks no_points(const Exercise& exercise, const std::string& reason);

/// Runs the checks of the exercise. An answer that cannot be used gets no points, with the reason.
Marks grade_answer(const Exercise& exercise, const Answer& answer, const Conditions& conditions);

}  // namespace redeliver::exercises
