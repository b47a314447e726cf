#include "tester/world/stores/change_log.h"

#include <utility>

#include "tester/world/stores/row_pairs.h"

namespace redeliver::tester {

void add_to(RowBalance& balance, const std::string& row, std::int64_t copies) {
    const auto entry = balance.try_emplace(row).first;
    entry->second += copies;
    if (entry->second == 0) balance.erase(entry);
}

void add_to(RowBalance& balance, const RowChange& change) {
    if (change.before) add_to(balance, *change.before, -1);
    if (change.after) add_to(balance, *change.after, 1);
}

std::vector<RowChange> changes_of(const RowBalance& balance, const RowChange& blank,
                                  const RowDecoder& old_row, const RowDecoder& new_row) {
    std::vector<const std::string*> encoded_removed;
    std::vector<const std::string*> encoded_added;
    std::vector<Row> removed;
    std::vector<Row> added;
    for (const auto& [row, copies] : balance) {
        for (std::int64_t i = 0; i > copies; --i)
            removed.push_back(old_row(*encoded_removed.emplace_back(&row)));
        for (std::int64_t i = 0; i < copies; ++i)
            added.push_back(new_row(*encoded_added.emplace_back(&row)));
    }
    std::vector<RowChange> changes;
    for (const RowPair& pair : pair_rows(removed, added, blank.write.key)) {
        RowChange& change = changes.emplace_back(blank);
        if (pair.removed) {
            change.before = *encoded_removed[*pair.removed];
            change.write.before = std::move(removed[*pair.removed]);
        }
        if (pair.added) {
            change.after = *encoded_added[*pair.added];
            change.write.after = std::move(added[*pair.added]);
        }
    }
    return changes;
}

}  // namespace redeliver::tester
