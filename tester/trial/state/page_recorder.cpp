#include "tester/trial/state/page_recorder.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

namespace redeliver::tester {
namespace {

/// Keeps at most `most` items in their order: first those that are wanted, then the last ones.
/// Returns how many it removed.
template <class Item, class IsWanted>
std::size_t thin_out(std::vector<Item>& items, std::size_t most, const IsWanted& is_wanted) {
    if (items.size() <= most) return 0;
    std::vector<bool> is_kept(items.size());
    std::size_t room = most;
    for (const bool takes_any : {false, true})
        for (std::size_t i = items.size(); i-- > 0 && room > 0;)
            if (!is_kept[i] && (takes_any || is_wanted(items[i]))) {
                is_kept[i] = true;
                --room;
            }
    std::vector<Item> kept;
    for (std::size_t i = 0; i < items.size(); ++i)
        if (is_kept[i]) kept.push_back(std::move(items[i]));
    return std::exchange(items, std::move(kept)).size() - most;
}

void cut_to_length(std::string& text, std::size_t longest) {
    if (text.size() <= longest) return;
    text.replace(longest, std::string::npos, "...");
    // A record is kept for the whole run, and would hold the memory of the uncut text.
    text.shrink_to_fit();
}

}  // namespace

std::shared_ptr<const std::vector<model::Table>> PageRecorder::keep(
    std::vector<model::Table> tables, const std::vector<std::string>& keys) {
    using Cells = std::vector<std::string>;
    // Searching for the keys of hundreds of messages would take longer than the step itself.
    const auto last_key = keys.begin() + std::min<std::ptrdiff_t>(std::ssize(keys), 10);
    const auto has_key = [&](const std::string& text) {
        return std::any_of(keys.begin(), last_key,
                           [&](const std::string& key) { return text.contains(key); });
    };
    const auto row_has_key = [&](const Cells& row) { return std::ranges::any_of(row, has_key); };
    // The hashes of a library's old jobs must not crowd out its queues.
    const auto matters = [&](const model::Table& table) {
        const auto shows = [](const model::Column& each) {
            return each.shows == model::Column::Shows::message;
        };
        return std::ranges::any_of(table.columns, shows) || has_key(table.title) ||
               std::ranges::any_of(table.rows, row_has_key);
    };
    model::Table left_out{"left out of this page", {{"what"}, {"count"}}};
    if (const std::size_t count = thin_out(tables, most_tables, matters); count > 0)
        left_out.rows.push_back({"tables", std::to_string(count)});
    for (model::Table& table : tables) {
        if (const std::size_t count = thin_out(table.rows, most_rows, row_has_key); count > 0)
            left_out.rows.push_back(
                {fmt::format("rows of {}", table.title), std::to_string(count)});
        bytes_ += sizeof(table) + table.title.size();
        for (Cells& row : table.rows)
            for (std::string& cell : row) {
                cut_to_length(cell, longest_cell);
                constexpr std::size_t bytes_of_a_string = 32;
                bytes_ += bytes_of_a_string + cell.size();
            }
    }
    if (!left_out.rows.empty()) tables.push_back(std::move(left_out));
    return std::make_shared<const std::vector<model::Table>>(std::move(tables));
}

void PageRecorder::skip_output(const Record& record) {
    readings_.clear();
    for (const auto& log : record.logs) readings_.push_back({.offset = log->size()});
}

void PageRecorder::read_output(Record& record, std::chrono::microseconds at) {
    readings_.resize(record.logs.size());
    for (std::size_t i = 0; i < readings_.size(); ++i) {
        const WorkerLog& log = *record.logs[i];
        Reading& reading = readings_[i];
        if (reading.offset == log.size()) continue;
        const std::string bytes = log.since(reading.offset);
        std::string_view rest = bytes;
        // An incomplete line waits for its end, unless it is too long already.
        for (std::size_t end = 0;
             (end = rest.find('\n')) != std::string_view::npos || rest.size() > 4 * longest_line;) {
            const std::string_view line = rest.substr(0, std::min(end, 4 * longest_line));
            rest.remove_prefix(end == std::string_view::npos ? rest.size() : end + 1);
            std::string text = without_colours(line);
            if (text.empty()) continue;
            cut_to_length(text, longest_line);
            if (reading.kept < most_lines_in_a_row && record.output.size() < most_lines) {
                record.output.push_back({at, log.worker(), std::move(text)});
                ++reading.kept;
                continue;
            }
            reading.last.push_back({at, log.worker(), std::move(text)});
            if (reading.last.size() >
                (record.output.size() < most_lines ? last_lines_in_a_row : 0)) {
                reading.last.pop_front();
                ++reading.left_out;
            }
        }
        reading.offset = log.size() - rest.size();
    }
}

void PageRecorder::flush_output(Record& record, std::chrono::microseconds at) {
    read_output(record, at);
    const auto insert = [&](OutputLine line) {
        const auto place = std::ranges::upper_bound(record.output, line.at, {}, &OutputLine::at);
        record.output.insert(place, std::move(line));
    };
    for (std::size_t i = 0; i < readings_.size(); ++i) {
        Reading& reading = readings_[i];
        reading.kept = 0;
        if (const std::size_t count = std::exchange(reading.left_out, 0); count > 0)
            insert({reading.last.empty() ? at : reading.last.front().at, record.logs[i]->worker(),
                    fmt::format("[redeliver left out {} of the lines here]", count)});
        for (OutputLine& line : reading.last) insert(std::move(line));
        reading.last.clear();
    }
}

}  // namespace redeliver::tester
