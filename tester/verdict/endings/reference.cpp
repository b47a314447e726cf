#include "tester/verdict/endings/reference.h"

#include <algorithm>
#include <deque>
#include <tuple>

#include <fmt/format.h>

#include "sim/ensure.h"
#include "tester/evidence/messages/request_history.h"
#include "tester/evidence/values/hashes.h"
#include "tester/evidence/values/job_libraries.h"
#include "tester/verdict/endings/column_roles.h"

namespace redeliver::tester {
namespace {

/// The same row in several trials.
using Samples = std::vector<const Change*>;

int likeness_of(const Change& one, const Change& other) {
    int score = 0;
    for (const auto& [column, cell] : one.cells) {
        const auto found = other.cells.find(column);
        if (found == other.cells.end()) continue;
        const std::string& value = found->second.value;
        const bool is_serial = cell.is_new_key && number_in(value);
        score += cell.value == value && !is_serial     ? 3
                 : masked(cell.value) == masked(value) ? 2
                                                       : 1;
    }
    return score;
}

/// Adds each change of one more trial to the row that is most like it, or as a new row.
void align(std::vector<Samples>& rows, Samples changes) {
    // Among thousands of rows, only those nearby are candidates.
    constexpr std::size_t most_pairs = 50'000;
    const std::size_t reach = most_pairs / (changes.size() + 1) + 1;
    std::vector<std::tuple<int, std::size_t, std::size_t>> pairs;
    for (std::size_t row = 0; row < rows.size(); ++row)
        for (std::size_t i = row - std::min(row, reach); i < std::min(row + reach, changes.size());
             ++i)
            pairs.emplace_back(-likeness_of(*rows[row].front(), *changes[i]), row, i);
    std::ranges::sort(pairs);
    std::vector<bool> is_taken(rows.size());
    for (const auto& [score, row, i] : pairs)
        if (!is_taken[row] && changes[i] != nullptr) {
            is_taken[row] = true;
            rows[row].push_back(std::exchange(changes[i], nullptr));
        }
    for (const Change* const change : changes)
        if (change != nullptr) rows.push_back({change});
}

/// Whether the column has another value in each trial, too long to be anywhere else by accident.
bool is_random_token(const Samples& row, const std::string& column) {
    constexpr std::size_t shortest = 6;
    constexpr std::size_t longest = 500;
    std::set<std::string> values;
    for (const Change* const change : row)
        if (const Cell& cell = change->cells.at(column);
            cell.value.size() >= shortest && cell.value.size() <= longest && !time_of(cell) &&
            without_times(cell.value) == cell.value &&
            !(number_in(cell.value) && (cell.is_new_key || !cell.parents.empty())))
            values.insert(cell.value);
    return values.size() == row.size();
}

std::vector<Reference::Link> links_of(const std::vector<RowPattern>& patterns,
                                      const std::vector<Samples>& samples) {
    constexpr std::size_t most_sent = 50;
    std::vector<std::size_t> sent;
    for (std::size_t i = 0; i < patterns.size() && sent.size() < most_sent; ++i)
        if (patterns[i].kind != Write::Kind::row) sent.push_back(i);
    // Hashing every word of a mail is too slow to do for thousands of rows.
    int hashes_left = 100;
    std::vector<Reference::Link> links;
    const auto try_link = [&](std::size_t row, const std::string& column, bool is_hashed) {
        for (const std::size_t each : sent)
            for (const auto& cell : patterns[each].cells) {
                const Reference::Link link = {row, column, each, cell.first, is_hashed};
                const auto holds = [&](const Change* from, const Change* to) {
                    return link.holds(*from, *to);
                };
                if (std::ranges::equal(samples[row], samples[each], holds)) links.push_back(link);
            }
    };
    for (std::size_t row = 0; row < patterns.size() && !sent.empty(); ++row)
        for (const auto& [column, cell] : patterns[row].cells) {
            if (patterns[row].kind != Write::Kind::row || !is_random_token(samples[row], column))
                continue;
            try_link(row, column, false);
            if (may_be_hash(cell.example().value) && hashes_left-- > 0) try_link(row, column, true);
        }
    return links;
}

}  // namespace

bool Reference::Link::holds(const Change& stored, const Change& message) const {
    const std::string& value = stored.cells.at(row_column).value;
    const std::string& text = message.cells.at(sent_column).value;
    return is_hashed ? is_hash_of_a_word(value, text) : text.contains(value);
}

Reference::Reference(Evidence evidence)
    : evidence_(std::move(evidence)),
      roles_(column_roles(evidence_.baselines, evidence_.ignored)),
      background_(evidence_.idle, evidence_.baselines, roles_),
      details_(evidence_.ignored, background_.places()) {
    sim::ensure(evidence_.baselines.size() > 1, "only several baselines show what varies");
    roles_.has_fixed_clock = evidence_.has_fixed_clock;
    std::vector<const TrialWrites*> without_faults;
    for (const auto* const list : {&evidence_.baselines, &evidence_.idle})
        for (const TrialWrites& trial : *list) without_faults.push_back(&trial);
    recognise_libraries(without_faults, evidence_.commands, roles_);
    for (const TrialWrites& trial : evidence_.baselines) call_ids_.learn(trial.writes);
    using Target = std::pair<std::string, Operation>;
    std::deque<std::vector<Change>> trials;
    std::map<Target, std::vector<Samples>> rows;
    for (const auto* const list : {&evidence_.baselines, &evidence_.controls})
        for (const TrialWrites& trial : *list) {
            TrialWrites own = trial;
            TrialWrites without_library = trial;
            // The record of a failed job is kept for longer than that of a finished one.
            std::erase_if(without_library.expiries, [&](const KeyExpiry& key) {
                return library_of(roles_, key.place) != nullptr;
            });
            details_.learn(without_library, background_.subtract(own));
            std::map<Target, Samples> changes;
            for (const Change& change : trials.emplace_back(without_repeats(trial)))
                changes[{change.place, change.operation}].push_back(&change);
            for (const auto& [target, samples] : changes) align(rows[target], samples);
        }
    std::vector<Samples> regular;
    Samples irregular;
    for (const auto& [target, list] : rows)
        for (const Samples& samples : list)
            if (samples.size() == trials.size())
                required_.emplace_back(regular.emplace_back(samples));
            else
                irregular.insert(irregular.end(), samples.begin(), samples.end());
    links_ = links_of(required_, regular);
    optional_ = patterns_by_shape(irregular);
}

std::vector<Change> Reference::changes_of(TrialWrites trial) const {
    const std::vector<bool> counts = background_.subtract(trial);
    return net_changes(trial, counts, roles_);
}

/// One handler may mean to add two equal rows. Two deliveries or processes do not, and nobody wants
/// the same mail twice. With the copy left out here, the baseline itself differs from the
/// reference.
std::vector<Change> Reference::without_repeats(const TrialWrites& trial) {
    if (!evidence_.doubts_repeats) return changes_of(trial);
    // Different requests may well add equal rows.
    std::map<std::pair<std::size_t, std::string>, std::string> first_writers;
    std::vector<Change> kept;
    for (Change& change : changes_of(trial)) {
        const Write& write = trial.writes[change.writes.front()];
        const std::string& writer = write.writer;
        if (const std::string content =
                change.operation == Operation::insert ? content_of(change) : "";
            !content.empty() && change.kind != Write::Kind::line) {
            const auto [first, is_new] =
                first_writers.emplace(std::pair(write.call, content), writer);
            const bool is_known = !writer.empty() && !first->second.empty();
            if (!is_new &&
                (change.kind == Write::Kind::mail || (is_known && first->second != writer)))
                continue;
            if (!is_new && !is_known) doubtful_.insert(change.place);
        }
        kept.push_back(std::move(change));
    }
    return kept;
}

std::set<std::string> Reference::unstable() const {
    std::set<std::string> names;
    for (const RowPattern& row : optional_) names.insert(row.place);
    for (const RowPattern& row : required_) {
        for (const std::string& column : row.irregular)
            names.insert(fmt::format("{}.{}", row.place, column));
        for (const auto& [column, cell] : row.cells)
            if (cell.is_unstable()) names.insert(fmt::format("{}.{}", row.place, column));
    }
    return names;
}

}  // namespace redeliver::tester
