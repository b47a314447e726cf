// Parses CSV as in RFC 4180, and the variants that spreadsheets write.

#include "scenarios/tables/csv.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "scenarios/json/bad_input.h"

namespace redeliver::scenarios::tables {

namespace {

constexpr std::string_view utf8_mark = "\xef\xbb\xbf";
constexpr char no_separator = '\0';

/// Converts UTF-16, which Windows calls "Unicode", to UTF-8. Returns nullopt if the text has no
/// UTF-16 byte-order mark. Surrogate pairs are not combined, because non-ASCII text matters only in
/// column names.
std::optional<std::string> from_utf16(std::string_view text) {
    const bool is_little = text.starts_with("\xff\xfe");
    if (!is_little && !text.starts_with("\xfe\xff")) return {};
    std::string result;
    for (std::size_t at = 2; at + 1 < text.size(); at += 2) {
        const auto low = static_cast<unsigned char>(text[is_little ? at : at + 1]);
        const auto high = static_cast<unsigned char>(text[is_little ? at + 1 : at]);
        const unsigned letter = high * 256u + low;
        if (letter < 0x80) {
            result += static_cast<char>(letter);
        } else if (letter < 0x800) {
            result += static_cast<char>(0xc0 | (letter >> 6));
            result += static_cast<char>(0x80 | (letter & 0x3f));
        } else {
            result += static_cast<char>(0xe0 | (letter >> 12));
            result += static_cast<char>(0x80 | ((letter >> 6) & 0x3f));
            result += static_cast<char>(0x80 | (letter & 0x3f));
        }
    }
    return result;
}

bool is_blank(char each) { return each == ' ' || each == '\t' || each == '\r' || each == '\n'; }

std::string_view trimmed(std::string_view cell) {
    while (!cell.empty() && is_blank(cell.front())) cell.remove_prefix(1);
    while (!cell.empty() && is_blank(cell.back())) cell.remove_suffix(1);
    return cell;
}

bool is_digits(std::string_view text) {
    return !text.empty() &&
           std::ranges::all_of(text, [](char each) { return each >= '0' && each <= '9'; });
}

/// Whether the row looks like `0,25`, which could be two cells or one number with a decimal comma.
bool has_ambiguous_comma(const Csv::Row& row) {
    return row.cells.size() == 2 && is_digits(row.cells[0]) && is_digits(row.cells[1]);
}

bool may_be_one_number(const Csv::Row& row) {
    return has_ambiguous_comma(row) || (row.cells.size() == 1 && is_digits(row.cells[0]));
}

/// Guesses the separator: a semicolon or a tab if it occurs in at least half of the first lines, or
/// else a comma. One occurrence is not enough, because it may be part of a cell's text.
char separator_in(std::string_view text) {
    std::string_view beginning = text.substr(0, 1u << 14);
    std::size_t lines = 0;
    std::size_t with_semicolon = 0;
    std::size_t with_tab = 0;
    while (!beginning.empty()) {
        const std::size_t end = std::min(beginning.find('\n'), beginning.size() - 1);
        const std::string_view line = trimmed(beginning.substr(0, end + 1));
        beginning.remove_prefix(end + 1);
        lines += line.empty() ? 0 : 1;
        with_semicolon += line.contains(';') ? 1 : 0;
        with_tab += line.contains('\t') ? 1 : 0;
    }
    if (2 * with_semicolon >= lines && with_semicolon > 0) return ';';
    return 2 * with_tab >= lines && with_tab > 0 ? '\t' : ',';
}

/// Finds the closing quote of the cell whose text starts at `begin`. A doubled quote is an escaped
/// quote. Returns npos if the cell is not closed.
std::size_t end_of_quote(std::string_view text, std::size_t begin) {
    std::size_t end = text.find('"', begin);
    while (end != std::string_view::npos && text.substr(end + 1, 1) == "\"")
        end = text.find('"', end + 2);
    return end;
}

}  // namespace

Csv::Csv(std::string text, const std::string& file, std::size_t most_rows)
    : file_(file), most_rows_(most_rows), text_(std::move(text)) {
    using namespace std::string_view_literals;
    if (text_.starts_with("PK\x03\x04"sv) || text_.starts_with("\x1f\x8b"sv))
        throw BadInput(
            {.file = file},
            "found a workbook or a compressed file, wanted is a table as plain text: save "
            "it as CSV");
    if (auto converted = from_utf16(text_)) text_ = *std::move(converted);
    // Classic Mac OS ended lines with a lone CR, and some programs still do.
    if (!text_.contains('\n')) std::ranges::replace(text_, '\r', '\n');
    std::string_view whole = text_;
    if (whole.starts_with(utf8_mark)) whole.remove_prefix(utf8_mark.size());
    char separator = separator_in(whole);
    std::uint32_t line = 1;
    if (whole.starts_with("sep=") && whole.size() > 4) {
        separator = whole[4];
        whole.remove_prefix(std::min(whole.find('\n'), whole.size() - 1) + 1);
        ++line;
    }
    read_rows(whole, line, separator);
    if (rows_.empty()) throw BadInput({.file = file}, "found nothing, the table is empty");
    if (separator == ',') refuse_unclear_commas(whole, line);
}

void Csv::refuse_unclear_commas(std::string_view text, std::uint32_t line) {
    std::size_t first = 0;
    while (first < size() && !may_be_one_number(row(first))) ++first;
    std::optional<std::uint32_t> unclear;
    for (std::size_t each = first; each < size(); ++each) {
        if (!may_be_one_number(row(each))) return;
        if (!unclear && has_ambiguous_comma(row(each))) unclear = row(each).line;
    }
    if (!unclear) return;
    if (first == 0)
        throw BadInput({.file = file_, .line = *unclear},
                       "found two numbers with a comma between them, which may be one with a "
                       "decimal comma; save the table with semicolons, or with a heading");
    if (row(first - 1).cells.size() > 1) return;
    // The heading has only one cell, so the commas are decimal commas.
    read_rows(text, line, no_separator);
}

void Csv::read_rows(std::string_view text, std::uint32_t line, char separator) {
    rows_.clear();
    cells_.clear();
    std::size_t at = 0;
    while (at < text.size()) {
        const Beginning row{line, static_cast<std::uint32_t>(cells_.size())};
        bool is_row_over = false;
        bool is_empty = true;
        while (!is_row_over) {
            std::size_t begin = at;
            std::size_t end = std::string_view::npos;
            while (at < text.size() && text[at] == ' ') ++at;
            if (at < text.size() && text[at] == '"') {  // A quoted cell may contain line breaks.
                begin = at + 1;
                end = end_of_quote(text, begin);
                if (end == std::string_view::npos)
                    throw BadInput({.file = file_, .line = line},
                                   "found a quotation mark that nothing closes");
                line += static_cast<std::uint32_t>(
                    std::ranges::count(text.substr(begin, end - begin), '\n'));
                at = end;
            }
            while (at < text.size() && text[at] != separator && text[at] != '\n') ++at;
            cells_.push_back(trimmed(text.substr(begin, std::min(end, at) - begin)));
            is_empty = is_empty && cells_.back().empty();
            is_row_over = at >= text.size() || text[at] == '\n';
            ++at;
        }
        ++line;
        if (is_empty) {
            cells_.resize(row.first_cell);
            continue;
        }
        if (rows_.size() == most_rows_ + most_headings)
            throw BadInput(
                {.file = file_, .line = row.line},
                fmt::format("found more than {} rows, and no more are allowed", most_rows_));
        rows_.push_back(row);
    }
}

}  // namespace redeliver::scenarios::tables
