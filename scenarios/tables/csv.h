#pragma once

#include <cstdint>
#include <limits>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace redeliver::scenarios::tables {

/// A parsed CSV file, as exported from a spreadsheet or a database.
class Csv {
public:
    struct Row {
        std::uint32_t line = 1;
        std::span<const std::string_view> cells;  ///< Without surrounding whitespace and quotes.
    };
    /// The first value of a column must be within this many rows, which allows for titles and
    /// headings.
    static constexpr std::size_t most_headings = 10;
    static constexpr std::size_t any_number =
        std::numeric_limits<std::size_t>::max() - most_headings;

    /// Parses `text`, whose cells may be separated by semicolons, tabs or commas. Accepts a
    /// byte-order mark, UTF-16, and a first line such as `sep=;`. Throws BadInput if the table is
    /// empty, or if a comma could be either a separator or a decimal comma. Also throws, without
    /// parsing the rest, once there are more than `most_rows` plus `most_headings` rows.
    Csv(std::string text, const std::string& file, std::size_t most_rows = any_number);
    Csv(const Csv&) = delete;
    Csv& operator=(const Csv&) = delete;

    /// The number of rows, not counting empty ones.
    std::size_t size() const { return rows_.size(); }
    Row row(std::size_t number) const {
        const std::size_t end =
            number + 1 < rows_.size() ? rows_[number + 1].first_cell : cells_.size();
        const Beginning& row = rows_[number];
        return {row.line, std::span(cells_).subspan(row.first_cell, end - row.first_cell)};
    }

private:
    struct Beginning {
        std::uint32_t line;
        std::uint32_t first_cell;
    };

    void read_rows(std::string_view text, std::uint32_t line, char separator);
    void refuse_unclear_commas(std::string_view text, std::uint32_t line);

    std::string file_;
    std::size_t most_rows_;
    std::string text_;  ///< The buffer that `cells_` points into.
    std::vector<std::string_view> cells_;
    std::vector<Beginning> rows_;
};

}  // namespace redeliver::scenarios::tables
