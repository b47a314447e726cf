#pragma once

#include <string>
#include <vector>

#include "tester/evidence/values/changes.h"
#include "tester/evidence/values/values.h"
#include "tester/verdict/endings/text_pattern.h"

namespace redeliver::tester {

/// The values that one cell may have, as exactly as the samples agree on it.
class CellPattern {
public:
    /// A single sample cannot show what varies, so its numbers and ids match any.
    explicit CellPattern(const std::vector<const Cell*>& samples);

    bool matches(const Cell& cell) const;
    /// `paid`, `Order *`, `~999`, `old-999`, `<time>`, `<time+30d>` or `<new orders>`
    std::string text() const;
    /// The same for a cell that does not match, without what would differ in the next trial.
    std::string text_of(const Cell& cell) const;

    /// For a reader: what a cell that had this value should have now, such as `9001`, `about 40` or
    /// `a time such as 2027-01-04`.
    std::string expected_after(const std::string& old) const;
    bool is_id_or_time() const;

    bool is_exact() const { return form_ == Form::value; }
    /// Whether its samples differ in a way that leaves the value unchecked, and are no ids or
    /// times.
    bool is_unstable() const { return is_unstable_; }
    const Cell& example() const { return example_; }

private:
    enum class Form : std::uint8_t { value, parent, time, deadline, increment, size, text };

    bool fits(const Cell& cell) const;
    bool learn_parents(const std::vector<const Cell*>& samples);
    bool learn_time(const std::vector<const Cell*>& samples);
    bool learn_number(const std::vector<const Cell*>& samples);
    void learn_text(const std::vector<const Cell*>& samples);

    Cell example_;
    Form form_ = Form::value;
    /// The limits of a number or of its change, or of a deadline's distance from the request.
    Number low_ = 0;
    Number high_ = 0;
    bool is_relative_ = false;
    bool follows_machine_ = false;
    bool is_constant_ = false;
    TextPattern words_;
    bool may_be_empty_ = false;
    int most_additions_ = 0;
    int fewest_additions_ = 0;
    bool is_unstable_ = false;
    bool has_duration_ = false;
    /// All samples are stamps of the time of their write.
    bool is_stamp_ = false;
};

/// The new number less the old one. Nothing for a time, or the key of another row.
std::optional<Number> increment_of(const Cell& cell);
/// A cell without a pattern, with marks in place of its times and ids.
std::string general_text(const Cell& cell);

}  // namespace redeliver::tester
