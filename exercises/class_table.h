#pragma once

#include <span>
#include <string>
#include <vector>

#include "exercises/marks.h"
#include "reports/text/look.h"

/// The results of a class. It has at least one student, and all have marks for the same exercises.
namespace redeliver::exercises {

struct Student {
    std::string folder;
    std::vector<Marks> marks = {};
};

/// Why the student lost points, as a list with one item for each reason. The grader's notes follow.
std::string reason_lines(const Student& student, const reports::Look& look);

/// A table of points, with a row for each student. After the total comes a column for each
/// exercise, or for each of its requirements (`Part`) if there is only one exercise.
std::string class_table(std::span<const Student> students, const reports::Look& look);

/// A row for each student: the points for every part, the total, the maximum and the reasons.
std::string class_csv(std::span<const Student> students);

}  // namespace redeliver::exercises
