#include "tester/evidence/values/matching.h"

namespace redeliver::tester {

std::vector<std::optional<std::size_t>> largest_matching(
    std::size_t patterns, std::size_t items,
    const std::function<bool(std::size_t pattern, std::size_t item)>& fits) {
    std::vector<std::optional<std::size_t>> owners(items);
    std::size_t free_items = items;
    std::size_t next = 0;
    // Both lists are mostly in the same order, so the search starts behind the last pair.
    const auto take_free = [&](std::size_t pattern) {
        for (std::size_t i = 0; i < items; ++i)
            if (const std::size_t item = (next + i) % items; !owners[item] && fits(pattern, item)) {
                owners[item] = pattern;
                next = item + 1;
                --free_items;
                return true;
            }
        return false;
    };
    // A wide pattern may have taken the only item that a narrow one fits.
    constexpr int deepest = 100;
    std::vector<bool> is_visited(items);
    const std::function<bool(std::size_t, int)> place = [&](std::size_t pattern, int depth) {
        if (take_free(pattern)) return true;
        for (std::size_t item = 0; item < items && depth < deepest; ++item) {
            const std::optional<std::size_t> owner = owners[item];
            if (is_visited[item] || !owner || !fits(pattern, item)) continue;
            is_visited[item] = true;
            if (!place(*owner, depth + 1)) continue;
            owners[item] = pattern;
            return true;
        }
        return false;
    };
    for (std::size_t pattern = 0; pattern < patterns && free_items > 0; ++pattern)
        if (place(pattern, 0)) is_visited.assign(items, false);
    return owners;
}

}  // namespace redeliver::tester
