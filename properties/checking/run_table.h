#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <vector>

#include "model/subjects.h"
#include "sim/ensure.h"
#include "sim/names.h"

namespace redeliver::properties {

/// Something per run, in dense rows: an access costs an index and no search, and going through all
/// of them is in the order of their numbers, so that nothing depends on a hash.
///
/// `clear` keeps the memory, so that the next trial allocates nothing.
template <class T>
class RunTable {
public:
    /// The run's own value, a fresh one at first use.
    T& operator[](sim::Subject run) {
        sim::ensure(model::is_run(run), "a biography is about a run");
        const std::uint32_t series = sim::series_of(run) - sim::first_free_series;
        std::vector<T>& row = rows_[series];
        const std::uint32_t number = sim::number_of(run);
        if (number >= row.size()) [[unlikely]]
            lengthen(series, number);
        return row[number];
    }

    /// The run's value, or nullptr when neither it nor a later one has been used.
    const T* find(sim::Subject run) const {
        if (!model::is_run(run)) return nullptr;
        const std::vector<T>& row = rows_[sim::series_of(run) - sim::first_free_series];
        const std::uint32_t number = sim::number_of(run);
        return number < row.size() ? &row[number] : nullptr;
    }

    /// No message has more ids with a value than this.
    std::uint32_t handlings() const { return used_; }

    /// The largest number that a run with a value has in any series, and maybe a larger one.
    std::uint32_t last_number() const {
        std::size_t most = 0;
        for (std::uint32_t series = 0; series < used_; ++series)
            most = std::max(most, rows_[series].size());
        return static_cast<std::uint32_t>(most);
    }

    /// Visits (run, value) for every row, also those that were only skipped over.
    template <class Visit>
    void for_each(Visit visit) const {
        for (std::uint32_t series = 0; series < used_; ++series)
            for (std::uint32_t number = 0; number < rows_[series].size(); ++number)
                visit(sim::subject_of(sim::first_free_series + series, number),
                      rows_[series][number]);
    }

    void clear() {
        for (std::uint32_t series = 0; series < used_; ++series) rows_[series].clear();
        used_ = 0;
    }

private:
    [[gnu::noinline]] void lengthen(std::uint32_t series, std::uint32_t number) {
        used_ = std::max(used_, series + 1);
        while (rows_[series].size() <= number) rows_[series].emplace_back();
    }

    std::array<std::vector<T>, model::ids_per_intention> rows_;
    std::uint32_t used_ = 0;  // Series with rows.
};

}  // namespace redeliver::properties
