#include "tester/verdict/endings/details.h"

#include <algorithm>
#include <array>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/ascii.h"
#include "tester/evidence/excuses/rules.h"
#include "tester/evidence/messages/request_history.h"
#include "tester/evidence/record.h"
#include "tester/evidence/values/values.h"

namespace redeliver::tester {
namespace {

constexpr std::uint32_t first_client_error = 400;
constexpr std::uint32_t first_server_error = 500;
constexpr std::string_view id_property = "@message-id";

using TableColumn = std::pair<std::string, std::string>;
using IdsByColumn = std::map<TableColumn, std::set<std::string_view>>;

bool ignores_cell(const IgnoreList& ignored, const std::string& table, const std::string& column) {
    return is_ignored(ignored, table) || is_ignored(ignored, fmt::format("{}.{}", table, column));
}

std::string lasting_value(const std::string& value, const TrialWrites& trial) {
    return without_times(without_key(without_key(value, trial.key), trial.other_key));
}

/// A job that a sweeper takes over has lost the context of its request, and that is no bug. Such a
/// difference is still a note.
bool is_for_tracing(const std::string& name) {
    std::string letters = sim::lower_case(name);
    std::erase_if(letters, [](char c) { return c == '-' || c == '_'; });
    return std::ranges::any_of(std::array{"trace", "spanid", "baggage", "correlation", "requestid",
                                          "telemetry", "xb3", "datadog", "newrelic"},
                               [&](const char* word) { return letters.contains(word); });
}

bool is_for_transport(std::string_view header) {
    constexpr std::array<std::string_view, 9> names = {
        "accept",     "accept-encoding",   "connection", "expect",    "http2-settings",
        "keep-alive", "transfer-encoding", "upgrade",    "user-agent"};
    return std::ranges::count(names, header) > 0;
}

/// The numbers in their keys, and their random ids.
IdsByColumn ids_of_new_rows(const TrialWrites& trial) {
    IdsByColumn ids;
    for (const Write& write : trial.writes) {
        if (write.kind != Write::Kind::row || write.before) continue;
        for (const auto& [column, value] : write.after.value()) {
            const bool is_key =
                std::ranges::count(write.key, column) > 0 || declared(write, column).is_generated;
            if (!is_key && !is_random_id(value)) continue;
            for (const std::string_view word : words_in(value))
                if (word != trial.key && word != trial.other_key &&
                    (number_in(word) || is_random_id(word)))
                    ids[{write.place, column}].insert(word);
        }
    }
    // An upsert may give a new row another id.
    for (const Write& write : trial.writes)
        for (auto& [source, values] : ids)
            if (write.place == source.first && write.after && write.after->contains(source.second))
                values.insert(write.after->at(source.second));
    return ids;
}

std::set<TableColumn> columns_with(const IdsByColumn& ids, std::string_view id) {
    std::set<TableColumn> columns;
    for (const auto& [column, values] : ids)
        if (values.contains(id)) columns.insert(column);
    return columns;
}

/// The word at that position, if the answer's cell has the form of the example. Otherwise empty.
std::string_view word_like(const Answer& answer, const std::string& column,
                           const std::string& example, std::size_t position) {
    const auto cell = answer.cells.find(column);
    if (cell == answer.cells.end()) return {};
    const std::vector<std::string_view> words = words_in(cell->second);
    const bool is_like = masked(cell->second) == masked(example) ||
                         (is_random_id(cell->second) && is_random_id(example));
    return is_like && position < words.size() ? words[position] : std::string_view();
}

IdsByColumn ids_of_messages(const TrialWrites& trial, const std::vector<bool>& counts) {
    IdsByColumn ids;
    std::set<std::string> consumed;
    for (std::size_t i = 0; i < counts.size(); ++i) {
        const Write& write = trial.writes[i];
        if (!counts[i] || write.kind != Write::Kind::message) continue;
        if (!write.after) {
            consumed.insert(write.place);
            continue;
        }
        for (const auto& [column, value] : *write.after)
            if (is_random_id(value)) ids[{write.place, column}].insert(value);
        if (const auto id = write.headers.find("message-id"); id != write.headers.end())
            ids[{write.place, std::string(id_property)}].insert(id->second);
    }
    std::erase_if(ids, [&](const auto& each) { return consumed.contains(each.first.first); });
    return ids;
}

}  // namespace

bool add_detail(Comparison& result, const IgnoreList& ignored, const DetailDifference& difference) {
    const auto& [name, column, found, wanted, sentence, kind] = difference;
    if (ignores_cell(ignored, name, column)) {
        excuse(result, Rule::ignored, name);
        return false;
    }
    auto table = std::ranges::find(result.differences, name, &TableDifference::table);
    if (table == result.differences.end())
        table =
            result.differences.insert(table, {.table = name, .kind = kind, .sentence = sentence});
    const RowDifference row = {.how = RowDifference::How::different,
                               .table = name,
                               .cells = {{column, found}},
                               .baseline = {{column, wanted}}};
    if (std::ranges::count(table->details, row) > 0) return false;
    table->details.push_back(row);
    return true;
}

void Details::CommonCells::add(const Row& sample, const TrialWrites& trial) {
    if (!std::exchange(has_sample, true))
        for (const auto& [column, value] : sample) cells[column] = lasting_value(value, trial);
    std::erase_if(cells, [&](const auto& each) { return !sample.contains(each.first); });
    for (auto& [column, value] : cells)
        if (value != lasting_value(sample.at(column), trial)) value.reset();
}

void Details::learn(const TrialWrites& trial, const std::vector<bool>& counts) {
    for (const Answer& answer : trial.answers) learn_answer(answer, trial);
    for (std::size_t i = 0; i < counts.size(); ++i)
        if (const Write& write = trial.writes[i]; counts[i] && write.kind == Write::Kind::call)
            headers_[write.place].add(write.headers, trial);
    for (const auto& [source, ids] : ids_of_messages(trial, counts))
        message_ids_[source] = std::max(message_ids_[source], ids.size());
    for (const KeyExpiry& key : trial.expiries) {
        auto& shortest = lifetimes_.emplace(key.place, key.lifetime).first->second;
        shortest = std::min(shortest, key.lifetime);
    }
}

void Details::learn_answer(const Answer& answer, const TrialWrites& trial) {
    Answers& known = answers_[answer.request];
    known.statuses.insert(answer.status);
    if (answer.status >= first_client_error) return;
    const IdsByColumn stored = ids_of_new_rows(trial);
    if (!known.common.has_sample)
        for (const auto& [column, value] : answer.cells) {
            const std::vector<std::string_view> words = words_in(value);
            for (std::size_t i = 0; i < words.size() && !is_for_tracing(column); ++i)
                if (const auto sources = columns_with(stored, words[i]); !sources.empty())
                    known.ids.push_back({column, i, value, sources});
        }
    known.common.add(answer.cells, trial);
    for (AnswerId& id : known.ids) {
        const std::string_view word = word_like(answer, id.column, id.example, id.word);
        // The second request of a serial order may answer without any id.
        if (word.empty()) continue;
        const std::set<Source> sources = columns_with(stored, word);
        std::erase_if(id.sources, [&](const Source& each) { return !sources.contains(each); });
        id.varies |= word != words_in(id.example).at(id.word);
    }
}

void Details::compare(const TrialWrites& trial, const std::vector<bool>& counts,
                      Comparison& result) const {
    for (const Answer& answer : trial.answers) compare_answer(answer, trial, result);
    for (std::size_t i = 0; i < counts.size(); ++i)
        if (counts[i]) compare_headers(trial.writes[i], trial, result);
    compare_message_ids(trial, counts, result);
    for (const KeyExpiry& key : trial.expiries) compare_expiry(key, result);
}

void Details::compare_answer(const Answer& answer, const TrialWrites& trial,
                             Comparison& result) const {
    if (!answers_.contains(answer.request) || answer.status >= first_server_error) return;
    const Answers& known = answers_.at(answer.request);
    const std::string table =
        table_of(Detail::answer, fmt::format("request {}", answer.request + 1));
    std::vector<std::string> others;
    if (!known.statuses.contains(answer.status))
        others.push_back(fmt::format("status {} in place of {}", answer.status,
                                     fmt::join(known.statuses, " or ")));
    constexpr std::size_t most_names = 3;
    for (const auto& [column, value] : known.common.cells) {
        if (answer.status >= first_client_error || others.size() == most_names) break;
        const auto found = answer.cells.find(column);
        if (found == answer.cells.end() || (value && lasting_value(found->second, trial) != *value))
            others.push_back("another " + (column == "value" ? "body" : column));
    }
    const IdsByColumn stored = known.ids.empty() ? IdsByColumn() : ids_of_new_rows(trial);
    for (const AnswerId& id : known.ids) {
        // Without any new row there, the comparison of the rows says more.
        const auto has_rows = [&](const Source& each) { return stored.contains(each); };
        if (answer.status >= first_client_error || !id.varies ||
            std::ranges::none_of(id.sources, has_rows))
            continue;
        const std::string_view word = word_like(answer, id.column, id.example, id.word);
        if (word.empty() && others.empty() && known.common.cells.contains(id.column))
            others.push_back("another " + id.column);
        if (word.empty() ||
            std::ranges::find_first_of(id.sources, columns_with(stored, word)) != id.sources.end())
            continue;
        const std::string& place = id.sources.begin()->first;
        add_detail(result, ignored_,
                   {table, id.column, "<another id>", fmt::format("<new {}>", place),
                    fmt::format("the answer has an id that no new row of {} has", place)});
    }
    if (!others.empty() && !is_ignored(ignored_, table))
        excuse(result, Rule::other_answer,
               fmt::format("the {} has {}", table, fmt::join(others, ", ")));
}

void Details::compare_headers(const Write& call, const TrialWrites& trial,
                              Comparison& result) const {
    if (!headers_.contains(call.place) || is_ignored(ignored_, call.place)) return;
    const std::string table = table_of(Detail::headers, call.place);
    for (const auto& [name, value] : headers_.at(call.place).cells) {
        // The first follows from the body, and the second has the port of one job's stub.
        if (name == "content-length" || name == "host") continue;
        const auto found = call.headers.find(name);
        const bool is_lost = found == call.headers.end();
        if (is_lost && !is_for_tracing(name) && !is_for_transport(name))
            add_detail(result, ignored_,
                       {table, name, "<none>", "<has it>",
                        fmt::format("a call of {} lacks the header {}", call.place, name)});
        else if (is_lost || (value && lasting_value(found->second, trial) != *value))
            excuse(result, ignores_cell(ignored_, table, name) ? Rule::ignored : Rule::other_header,
                   fmt::format("the header {} of {}", name, call.place));
    }
}

void Details::compare_message_ids(const TrialWrites& trial, const std::vector<bool>& counts,
                                  Comparison& result) const {
    const IdsByColumn sent = ids_of_messages(trial, counts);
    std::set<std::string> with_id_in_body;
    for (const auto& [source, ids] : sent)
        if (source.second != id_property && !is_for_tracing(source.second))
            with_id_in_body.insert(source.first);
    for (const auto& [source, ids] : sent) {
        const auto& [place, column] = source;
        if (!message_ids_.contains(source) || ids.size() <= message_ids_.at(source)) continue;
        // Another kind of message has its own id for a good reason.
        if (std::ranges::count(result.differences, place, &TableDifference::table) > 0 ||
            ignores_cell(ignored_, place, column))
            continue;
        if (is_for_tracing(column) || (column == id_property && with_id_in_body.contains(place)))
            excuse(result, Rule::other_message_id, fmt::format("{}.{}", place, column));
        else
            add_detail(result, ignored_,
                       {table_of(Detail::message_ids, place), column, "<another id>", "<the same>",
                        fmt::format("{} gets a copy of a message with another {}", place, column),
                        TableDifference::Kind::repeated});
    }
}

void Details::compare_expiry(const KeyExpiry& key, Comparison& result) const {
    if (key.lifetime || !lifetimes_.contains(key.place)) return;
    const std::optional<std::chrono::milliseconds> usual = lifetimes_.at(key.place);
    if (!usual || background_.contains(key.place)) return;
    // Users ignore a rate limit because of its count. Without its expiry it locks them out for
    // ever.
    if (is_ignored(ignored_, key.place) && !key.is_counter) return;
    const std::string wanted = time_text(*usual);
    if (!add_detail(result, ignored_,
                    {table_of(Detail::expiry, key.place), "ttl", "<none>", wanted,
                     fmt::format("{} has no expiry where the baseline has {}", key.place, wanted)}))
        return;
    // A failed request has left the key behind, even if its value is not compared.
    if (std::ranges::count(result.changes, key.place, &ChangedRow::table) == 0)
        result.changes.push_back({.table = key.place, .cells = {{"ttl", "<none>"}}});
}

}  // namespace redeliver::tester
