#include "tester/world/stores/row_pairs.h"

#include <algorithm>
#include <map>

#include "tester/evidence/rows.h"

namespace redeliver::tester {
namespace {

struct Candidate {
    double likeness = 0;
    std::size_t removed = 0;
    std::size_t added = 0;
};

std::vector<Candidate> with_equal_keys(const std::vector<Row>& removed,
                                       const std::vector<Row>& added,
                                       const std::vector<std::string>& key) {
    std::map<Row, std::size_t> positions;
    for (std::size_t i = 0; i < added.size(); ++i) positions[key_cells(added[i], key)] = i;
    std::vector<Candidate> candidates;
    for (std::size_t i = 0; i < removed.size(); ++i)
        if (const auto found = positions.find(key_cells(removed[i], key)); found != positions.end())
            candidates.push_back({1, i, found->second});
    return candidates;
}

/// The most alike come first. An equal cell counts for more the fewer rows have it.
std::vector<Candidate> with_equal_cells(const std::vector<Row>& removed,
                                        const std::vector<Row>& added) {
    // The only row of a table, such as a counter, may change in every cell.
    if (removed.size() == 1 && added.size() == 1) return {{}};
    // A more common value identifies no row, and would make the search quadratic.
    constexpr std::size_t most_rows = 32;
    std::map<Row::value_type, std::vector<std::size_t>> positions;
    for (std::size_t i = 0; i < added.size(); ++i)
        for (const auto& cell : added[i]) positions[cell].push_back(i);
    std::vector<Candidate> candidates;
    for (std::size_t i = 0; i < removed.size(); ++i) {
        std::map<std::size_t, double> likeness;
        for (const auto& cell : removed[i])
            if (const auto& rows = positions[cell]; rows.size() <= most_rows)
                for (const std::size_t row : rows)
                    likeness[row] += 1 / static_cast<double>(rows.size());
        for (const auto& [row, sum] : likeness) candidates.push_back({sum, i, row});
    }
    std::ranges::stable_sort(candidates, std::greater(), &Candidate::likeness);
    return candidates;
}

}  // namespace

std::vector<RowPair> pair_rows(const std::vector<Row>& removed, const std::vector<Row>& added,
                               const std::vector<std::string>& key) {
    std::vector<RowPair> pairs(removed.size());
    for (std::size_t i = 0; i < removed.size(); ++i) pairs[i].removed = i;
    std::vector<bool> is_paired(added.size());
    for (const Candidate& each :
         key.empty() ? with_equal_cells(removed, added) : with_equal_keys(removed, added, key)) {
        if (pairs[each.removed].added || is_paired[each.added]) continue;
        pairs[each.removed].added = each.added;
        is_paired[each.added] = true;
    }
    for (std::size_t i = 0; i < added.size(); ++i)
        if (!is_paired[i]) pairs.push_back({.added = i});
    return pairs;
}

}  // namespace redeliver::tester
