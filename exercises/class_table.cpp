#include "exercises/class_table.h"

#include <fmt/format.h>

#include "reports/text/columns.h"
#include "reports/text/csv_row.h"
#include "reports/text/paragraph.h"

namespace redeliver::exercises {

namespace {

/// One student's score in one column of the table.
struct Score {
    std::string heading;
    std::uint64_t points = 0;
    std::uint64_t maximum = 0;
};

Score total_of(const Student& student) {
    Score total{.heading = "total"};
    for (const Marks& marks : student.marks) {
        total.points += marks.total();
        total.maximum += marks.exercise->points();
    }
    return total;
}

std::vector<Score> part_scores(const Marks& marks) {
    std::vector<Score> scores;
    scores.reserve(marks.exercise->parts.size());
    for (const Part& part : marks.exercise->parts)
        scores.push_back({part.name, marks.points[scores.size()], part.points});
    return scores;
}

std::vector<Score> table_scores(const Student& student) {
    std::vector<Score> scores = {total_of(student)};
    if (student.marks.size() == 1) {
        for (const Score& score : part_scores(student.marks.front())) scores.push_back(score);
        return scores;
    }
    for (const Marks& marks : student.marks)
        scores.push_back({marks.exercise->name, marks.total(), marks.exercise->points()});
    return scores;
}

std::vector<std::string> reasons_of(const Student& student) {
    std::vector<std::string> reasons;
    for (const Marks& marks : student.marks)
        for (const std::string& reason : marks.reasons)
            reasons.push_back(fmt::format("{}: {}", marks.exercise->name, reason));
    return reasons;
}

}  // namespace

std::string reason_lines(const Student& student, const reports::Look& look) {
    std::string lines;
    for (const std::string& reason : reasons_of(student))
        lines += reports::paragraph("-", "-", 2, student.folder + ", " + reason, look);
    for (const Marks& marks : student.marks)
        for (const std::string& note : marks.notes)
            lines += reports::paragraph(
                "-", "-", 2,
                fmt::format("{}, {}: note: {}", student.folder, marks.exercise->name, note), look);
    return lines;
}

std::string class_table(std::span<const Student> students, const reports::Look& look) {
    using reports::Tone;
    std::vector<reports::Column> columns = {{.gap = 0}};
    std::vector<reports::Cell> headings = {{"student", Tone::strong}};
    for (const Score& score : table_scores(students.front())) {
        columns.push_back({.align = reports::Align::right});
        headings.push_back({score.heading, Tone::strong});
    }
    reports::Columns table(columns);
    table.add(headings);
    for (const Student& student : students) {
        std::vector<reports::Cell> cells = {{student.folder}};
        for (const Score& score : table_scores(student))
            cells.push_back({fmt::format("{}/{}", score.points, score.maximum),
                             score.points == score.maximum ? Tone::good : Tone::plain});
        table.add(cells);
    }
    // A narrow terminal must not cut off points.
    return table.render({.colour = look.colour, .charset = look.charset});
}

std::string class_csv(std::span<const Student> students) {
    std::vector<std::string> headings = {"student"};
    for (const Marks& marks : students.front().marks)
        for (const Part& part : marks.exercise->parts)
            headings.push_back(marks.exercise->name + ": " + part.name);
    headings.insert(headings.end(), {"total", "maximum", "reasons"});
    std::string csv = reports::csv_row(headings);
    for (const Student& student : students) {
        std::vector<std::string> cells = {student.folder};
        for (const Marks& marks : student.marks)
            for (const std::uint64_t points : marks.points) cells.push_back(std::to_string(points));
        std::string reasons;
        for (const std::string& reason : reasons_of(student))
            reasons += (reasons.empty() ? "" : " | ") + reason;
        const Score total = total_of(student);
        cells.insert(cells.end(),
                     {std::to_string(total.points), std::to_string(total.maximum), reasons});
        csv += reports::csv_row(cells);
    }
    return csv;
}

}  // namespace redeliver::exercises
