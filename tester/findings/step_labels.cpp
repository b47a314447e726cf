#include "tester/findings/step_labels.h"

#include <algorithm>
#include <array>
#include <cctype>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/ascii.h"
#include "tester/evidence/messages/request_history.h"
#include "tester/evidence/messages/statements.h"
#include "tester/findings/executed_steps.h"

namespace redeliver::tester {

std::string sql_of(const Event& event) {
    if (event.server != "PostgreSQL" && event.server != "MySQL") return {};
    // `BEGIN 'update orders set paid = $1' with true`
    const std::string_view line = event.request;
    const std::size_t quote = line.find('\'');
    if (quote == std::string_view::npos) return {};
    const std::size_t end = std::min(line.find("' with "), line.rfind('\''));
    return std::string(line.substr(quote + 1, std::max(end, quote + 1) - quote - 1));
}

std::vector<std::string> columns_of(const Event& event) {
    constexpr std::size_t most_in_cut_text = 3;
    const std::string sql = sql_of(event);
    std::vector<std::string> columns = statement_columns(sql);
    if (sql.ends_with("...")) columns.resize(std::min(columns.size(), most_in_cut_text));
    return columns;
}

std::string statement_at_fault(const Record& record) {
    constexpr std::size_t most_words = 16;
    constexpr std::array<std::string_view, 4> values = {"BEGIN", "TRUE", "FALSE", "NULL"};
    const auto fault = std::ranges::find_if(
        record.events, [](const Event& each) { return each.fault.has_value(); });
    if (fault == record.events.end()) return {};
    std::vector<std::string> words;
    for (const std::string& word : words_outside_texts(sql_of(*fault)))
        if (words.size() < most_words && !word.empty() &&
            std::isalpha(static_cast<unsigned char>(word.front())) != 0 &&
            !std::ranges::contains(values, sim::upper_case(word)))
            words.push_back(masked(sim::lower_case(word)));
    return fmt::format("{}", fmt::join(words, " "));
}

void StepLabels::add(const Record& record) {
    std::set<std::uint32_t> messages;
    for (const Step& step : record.steps) messages.insert(step.message);
    for (const std::uint32_t message : messages)
        for (const auto& [event, step] : executed_steps(record, message))
            if (std::string sql = sql_of(*event); !sql.empty()) {
                const Columns columns = columns_of(*event);
                variants_[step.name()].insert(columns);
                statements_.emplace(step, Statement{std::move(sql), columns});
            }
}

StepLabels labels_of(const Record& baseline, const Record& trial) {
    StepLabels labels;
    labels.add(baseline);
    labels.add(trial);
    return labels;
}

std::string StepLabels::suffix(const std::string& name, const Columns& columns) const {
    constexpr std::size_t most_columns = 3;
    const auto variants = variants_.find(name);
    if (variants == variants_.end() || variants->second.size() < 2 || columns.empty()) return {};
    Columns own = columns;
    std::erase_if(own, [&](const std::string& column) {
        return std::ranges::all_of(variants->second, [&](const Columns& other) {
            return std::ranges::count(other, column) > 0;
        });
    });
    if (own.empty()) own = columns;
    own.resize(std::min(own.size(), most_columns));
    return fmt::format(" ({})", fmt::join(own, ", "));
}

std::string StepLabels::of(const Step& step) const {
    const auto found = statements_.find(step);
    return found == statements_.end() ? step.command
                                      : step.command + suffix(step.name(), found->second.columns);
}

std::string StepLabels::of(const Event& event) const {
    // The text of a fault is `killed before: UPDATE letters`.
    const std::size_t start = event.fault ? event.what.find(": ") + 2 : 0;
    if (event.connection == 0 || start >= event.what.size()) return event.what;
    return event.what.substr(0, start) + of(event.what.substr(start), event);
}

std::string StepLabels::of(const std::string& command, const Event& event) const {
    const Step step = {.command = command, .service = event.service};
    return command + suffix(step.name(), columns_of(event));
}

std::uint32_t StepLabels::occurrence_of(const Step& step) const {
    std::uint32_t count = 1;
    for (Step earlier = step; --earlier.occurrence > 0;)
        if (!statements_.contains(earlier) || of(earlier) == of(step)) ++count;
    return count;
}

std::string StepLabels::sql(const Step& step) const {
    const auto found = statements_.find(step);
    return found == statements_.end() ? "" : found->second.sql;
}

}  // namespace redeliver::tester
