#include "model/database/statements/scan.h"

#include <algorithm>
#include <array>

#include "model/database/rows/hashing.h"

namespace redeliver::model::database {

namespace {

enum class Sorted : std::uint8_t { no, yes };

class Search {
public:
    Search(const Scan& scan, std::vector<Candidate>& found) : scan_(scan), found_(found) {}

    // Other rows may have the same hash, but only one the key, which the filter asks for.
    void look_up(const QueryPlan::Lookup& lookup) {
        std::uint32_t hash = 0;
        for (std::size_t place = 0; place < lookup.columns; ++place)
            hash = index_hash(scan_.filter.conditions()[lookup.conditions[place]].value.constant,
                              hash);
        HashIndex::Probe probe = scan_.relation.probe(lookup.key, hash);
        for (RowId row = probe.next(); row != no_row; row = probe.next()) {
            consider(row);
            if (!found_.empty()) return;
        }
    }

    Sorted run() {
        for (const OrderedIndex& plain : scan_.relation.indexes())
            if (serves(plain)) return walk(plain);
        for (RowId row = 0; row < scan_.relation.places(); ++row)
            if (scan_.relation.row(row).birth != 0) consider(row);
        return Sorted::no;
    }

private:
    bool fixes(std::uint64_t columns) const {
        return (scan_.filter.fixed_columns() & columns) == columns;
    }

    const SortedEntries* entries_in(const OrderedIndex& plain) const {
        std::array<Value, max_key_columns> values;
        std::array<const Value*, max_key_columns> wanted{};
        for (std::size_t place = 0; place < plain.matched_columns().size(); ++place) {
            values[place] = scan_.filter.fixed_value(plain.matched_columns()[place]);
            wanted[place] = &values[place];
        }
        scan_.relation.complete_indexes();
        return plain.find(wanted.data());
    }

    bool serves(const OrderedIndex& plain) const {
        if (scan_.relation.places() < plain.least_rows()) return false;
        std::uint64_t matched = plain.columns();
        if (plain.sorted_column()) matched &= ~(std::uint64_t{1} << index(*plain.sorted_column()));
        if (!fixes(matched)) return false;
        return matched != 0 || scan_.filter.range(*plain.sorted_column()).bounded;
    }

    bool gives_the_order(const OrderedIndex& plain) const {
        return scan_.order.size() == 1 && plain.sorted_column() == scan_.order[0].column &&
               scan_.order[0].direction == Order::Direction::ascending;
    }

    Sorted walk(const OrderedIndex& plain) {
        const bool in_order = gives_the_order(plain);
        const SortedEntries* const entries = entries_in(plain);
        if (entries == nullptr) return Sorted::yes;
        Filter::Range range{.least = std::numeric_limits<std::int64_t>::min(),
                            .greatest = std::numeric_limits<std::int64_t>::max(),
                            .bounded = false};
        if (plain.sorted_column()) range = scan_.filter.range(*plain.sorted_column());
        auto place = entries->seek({.number = range.least});
        while (const SortedEntry* const entry = entries->next(place)) {
            if (range.bounded && (entry->null || entry->number > range.greatest)) break;
            if (in_order && found_.size() == scan_.limit) break;
            consider_entry(plain, *entry);
        }
        return in_order ? Sorted::yes : Sorted::no;
    }

    // A row in change has an entry for what it was and one for what it will be.
    void consider_entry(const OrderedIndex& plain, const SortedEntry& entry) {
        const Value* const seen = scan_.relation.visible(entry.row, scan_.viewer);
        if (seen == nullptr) return;
        const SortedEntry current = plain.entry_of(seen, entry.birth, entry.row);
        if (current.null == entry.null && current.number == entry.number) consider(entry.row);
    }

    void consider(RowId row_id) {
        const Relation::Row& row = scan_.relation.row(row_id);
        const Value* const seen = scan_.relation.visible(row, scan_.viewer);
        if (seen == nullptr || !scan_.filter.matches(seen)) return;
        if (scan_.held_by_others == Scan::HeldByOthers::left_out && row.holder != nobody &&
            row.holder != scan_.viewer)
            return;
        found_.push_back({.row = row_id,
                          .birth = row.birth,
                          .stamp = scan_.relation.visible_stamp(row, scan_.viewer),
                          .seen = seen});
    }

    const Scan& scan_;
    std::vector<Candidate>& found_;
};

bool comes_first(const Candidate& left, const Candidate& right, std::span<const Order> order) {
    for (const Order& by : order) {
        const auto compared =
            in_sort_order(left.seen[index(by.column)], right.seen[index(by.column)]);
        if (compared == 0) continue;
        return (by.direction == Order::Direction::ascending) == (compared < 0);
    }
    return order.empty() ? left.stamp < right.stamp : left.birth < right.birth;
}

[[gnu::noinline]] void collect_without_key(const Scan& scan, std::vector<Candidate>& found) {
    const Sorted sorted = Search(scan, found).run();
    const std::size_t kept = std::min(scan.limit, found.size());
    if (sorted == Sorted::no) {
        const auto before = [&scan](const Candidate& left, const Candidate& right) {
            return comes_first(left, right, scan.order);
        };
        std::partial_sort(found.begin(), found.begin() + static_cast<std::ptrdiff_t>(kept),
                          found.end(), before);
    }
    found.resize(kept);
}

}  // namespace

[[gnu::flatten]] void collect(const Scan& scan, std::vector<Candidate>& found) {
    found.clear();
    if (!scan.plan.lookup) return collect_without_key(scan, found);
    if (scan.limit > 0) Search(scan, found).look_up(*scan.plan.lookup);
}

}  // namespace redeliver::model::database
