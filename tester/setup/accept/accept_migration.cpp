#include "tester/setup/accept/accept_migration.h"

#include <algorithm>
#include <optional>

#include <fmt/format.h>

#include "sim/ascii.h"
#include "tester/evidence/promise.h"
#include "tester/evidence/values/job_libraries.h"
#include "tester/evidence/values/values.h"
#include "tester/setup/accept/accept_line.h"
#include "tester/setup/accept/accepted_endings.h"
#include "tester/setup/accept/fault_pattern.h"
#include "tester/setup/accept/renamed_steps.h"
#include "tester/setup/accept/step_pattern.h"

namespace redeliver::tester {
namespace {

std::optional<int> version_on(std::string_view line) {
    constexpr std::string_view word = "version";
    const std::string_view content = without_comment(line);
    if (!is_same_text(content.substr(0, word.size()), word)) return {};
    for (int version = 1; version <= accept_file_version; ++version)
        if (std::to_string(version) == sim::trimmed(content.substr(word.size()))) return version;
    return {};
}

/// `billing` in `XACK in billing`, with the word before it.
std::string_view service_in(std::string_view step) {
    const std::size_t at = step.rfind(" in ");
    const bool is_name =
        at != std::string_view::npos && step.find_first_of(" )", at + 4) == std::string_view::npos;
    return is_name ? step.substr(at) : "";
}

/// Each function takes a line without its margin and its comment, and may throw
/// scenarios::BadInput.
class LineMigration {
public:
    explicit LineMigration(int version) : version_(version) {}

    std::string migrated(std::string_view line) const {
        if (version_on(line)) return fmt::format("version {}", accept_file_version);
        std::string_view rest = line;
        if (take_words(rest, "ending"))
            return fmt::format("{}{}", line, is_before(8) ? any_details_words : "");
        if (take_words(rest, "fault")) return start_of(line, rest) + faults(rest);
        if (const std::optional<RowDifference> row = row_of_ending(line, {}))
            return ending_row(line, *row);
        const Promise promise = take_name(rest, every_promise(), &PromiseInfo::breach, {}).promise;
        const std::string label = start_of(line, rest);
        const std::string_view name = sim::trimmed(label);
        return fmt::format("{}{}{}{}", name, later_labels(promise), label.substr(name.size()),
                           faults(rest));
    }

private:
    bool is_before(int version) const { return version_ < version; }

    /// What has been taken from `line` to leave `rest`.
    static std::string start_of(std::string_view line, std::string_view rest) {
        return std::string(line.substr(0, line.size() - rest.size()));
    }

    /// Two kinds of damage have got labels of their own.
    std::string later_labels(Promise promise) const {
        std::string labels;
        if (is_before(7) && is_about_data(promise) && promise != Promise::none_twice &&
            !is_before(5))
            labels += fmt::format(" or STUCK {}", in_table_words);
        if (is_before(12) && promise == Promise::none_half_done)
            labels += fmt::format(" or TWICE {}", failed_request_words);
        return labels;
    }

    std::string faults(std::string_view text) const {
        if (is_same_text(text, FaultPattern::no_fault) || is_same_text(text, poison_words))
            return std::string(text);
        constexpr std::string_view next_mark = ", then ";
        if (const auto mark = std::ranges::search(text, next_mark, is_same_letter); !mark.empty())
            return faults({text.begin(), mark.begin()}) + std::string(next_mark) +
                   faults({mark.end(), text.end()});
        std::string_view step = text;
        take_name(step, every_fault(), &Fault::name, {});
        if (step.starts_with('(')) step = sim::trimmed(step.substr(step.find(')') + 1));
        const std::string_view service = service_in(step);
        const std::string_view name = step.substr(0, step.size() - service.size());
        const RenamedStep renamed = renamed_step(name, {.may_lack_host = is_before(13),
                                                        .may_lack_table = is_before(12),
                                                        .may_have_other_queue = is_before(8)});
        const bool is_literal = is_before(13) && !renamed.is_pattern;
        return fmt::format("{}{}{}", start_of(text, step),
                           is_literal ? pattern_of_step(renamed.text) : renamed.text, service);
    }

    std::string ending_row(std::string_view line, RowDifference row) const {
        // Before version 9, the storage of a job library was compared.
        const bool is_optional =
            is_before(9) && std::ranges::any_of(every_job_library(), [&](const JobLibrary& each) {
                return is_ignored(each.storage, row.table);
            });
        // Before version 8, a foreign key was a number unless it had the name of its table.
        bool has_numbers = false;
        for (auto& [column, value] : row.cells) {
            if (!is_before(8) || !(number_in(value) || value.starts_with('~'))) continue;
            value += or_new_row_words;
            has_numbers = true;
        }
        return fmt::format("{}{}", is_optional ? optional_word : "",
                           has_numbers ? ending_row_text(row) : std::string(line));
    }

    int version_;
};

}  // namespace

std::vector<std::string> migrated_accept_lines(std::vector<std::string> lines) {
    // Version 1 had no such line. Its names differ from today's by their shape alone.
    const auto first = std::ranges::find_if(
        lines, [](const std::string& line) { return version_on(line).has_value(); });
    std::optional<int> version = first == lines.end() ? std::nullopt : version_on(*first);
    for (std::string& line : lines) {
        // Files that were joined have a version each.
        if (const std::optional<int> stated = version_on(line)) version = stated;
        if (version == accept_file_version) continue;
        const LineMigration migration(version.value_or(accept_file_version));
        // A # in the cells of an ending is no comment.
        const std::string_view whole = sim::trimmed(line);
        const std::string_view content = whole.contains('"') ? whole : without_comment(whole);
        if (content.empty() || content.starts_with('#')) continue;
        try {
            line.replace(line.find(content), content.size(), migration.migrated(content));
        } catch (const scenarios::BadInput&) {
            // Answers and most lines of a finding have never changed.
            continue;
        }
    }
    return lines;
}

std::string migrated_accept_file(std::string_view text) {
    const std::string_view mark = text.starts_with(byte_order_mark) ? byte_order_mark : "";
    text.remove_prefix(mark.size());
    std::vector<std::string> lines;
    std::vector<std::string_view> ends;
    while (!text.empty()) {
        const std::size_t size = std::min(text.find_first_of("\r\n"), text.size());
        lines.emplace_back(text.substr(0, size));
        text.remove_prefix(size + ends.emplace_back(text.substr(size, 1)).size());
    }
    lines = migrated_accept_lines(std::move(lines));
    std::string migrated(mark);
    for (std::size_t i = 0; i < lines.size(); ++i) migrated.append(lines[i]).append(ends[i]);
    return migrated;
}

}  // namespace redeliver::tester
