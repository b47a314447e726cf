#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <type_traits>
#include <vector>

#include "model/subjects.h"
#include "properties/checking/run_places.h"
#include "sim/names.h"

namespace redeliver::properties {

/// A table with one value per run (a chat message, such as `run-6`). Access takes constant time,
/// and the order of iteration is deterministic, because it depends on no hash.
template <class T>
class RunTable {
    static_assert(std::is_trivially_copyable_v<T> && alignof(T) <= alignof(std::uint64_t));

public:
    /// Tables of one trial can share a RunPlaces, which packs their old rows to save memory. Create
    /// all such tables before the first run is added. Clearing the RunPlaces clears all of them.
    explicit RunTable(RunPlaces* shared = nullptr)
        : own_(shared == nullptr ? std::make_unique<RunPlaces>() : nullptr),
          places_(shared == nullptr ? own_.get() : shared) {
        // Padding bytes are packed too, so take them from a static object, where they are zero.
        static constexpr T fresh{};
        offset_ = places_->add_part(std::as_bytes(std::span(&fresh, 1)), alignof(T));
    }

    /// Returns the run's value, which is `T{}` on first use.
    T& operator[](sim::Subject run) { return *reinterpret_cast<T*>((*places_)[run] + offset_); }

    /// Returns the run's value. For a run that this table has not used, returns nullptr or `T{}`.
    const T* find(sim::Subject run) const {
        const std::byte* const row = places_->find(run);
        return row == nullptr ? nullptr : &value_at(row + offset_);
    }
    /// Returns false only if the run has no row, so that its value is certainly `T{}`.
    bool may_have(sim::Subject run) const {
        return places_->all().find(run) != sim::SubjectPlaces::nowhere;
    }
    /// Returns a copy of the run's value, and leaves its row packed. Use it to scan all runs.
    T copy_of(sim::Subject run) const { return value_at(places_->peek(run, part())); }

    /// An upper bound on the number of run ids that one message has here, such as `run-6`,
    /// `run-6b`.
    std::uint32_t handlings() const {
        return std::max(places_->all().end_of_series(), sim::first_free_series) -
               sim::first_free_series;
    }

    /// An upper bound on the message numbers of the runs that have a value.
    std::uint32_t last_number() const {
        std::size_t most = 0;
        for (std::uint32_t series = 0; series < places_->all().end_of_series(); ++series)
            most = std::max(most, places_->all().by_number(series).size());
        return static_cast<std::uint32_t>(most);
    }

    /// Visits every run that may have a value: first `run-1`, `run-2` and so on, and then the ids
    /// that retries added, such as `run-6b`.
    template <class Visit>
    void for_each_run(Visit visit) const {
        for_each_place([&](sim::Subject run, std::uint32_t) { visit(run); });
    }
    /// Calls `visit(run, copy of its value)` for every run. Gaps in the numbers are visited as
    /// `T{}`.
    template <class Visit>
    void for_each(Visit visit) const {
        for_each_place([&](sim::Subject run, std::uint32_t place) { visit(run, copy_at(place)); });
    }
    /// Like `for_each`, but only for values that satisfy `is_wanted`, which must be false for
    /// `T{}`. Fast when few values match.
    template <class Wanted, class Visit>
    void for_each_if(Wanted is_wanted, Visit visit) const {
        std::vector<std::uint32_t> wanted;
        for_each_value([&](std::uint32_t place, const T& value) {
            if (is_wanted(value)) wanted.push_back(place);
        });
        if (wanted.empty()) return;
        for_each_place([&](sim::Subject run, std::uint32_t place) {
            if (std::ranges::binary_search(wanted, place)) visit(run, copy_at(place));
        });
    }
    /// Calls `visit(row index, value)` in the order of first use. This is the fastest way to
    /// iterate.
    template <class Visit>
    void for_each_value(Visit visit) const {
        places_->rows().peek_all(part(), [&](std::size_t place, const std::byte* row) {
            visit(static_cast<std::uint32_t>(place), value_at(row + offset_));
        });
    }
    /// Returns the run whose row has this index. Takes time proportional to the number of runs.
    sim::Subject run_at(std::uint32_t place) const { return places_->run_at(place); }

    /// Removes all values. Does nothing if the RunPlaces is shared, because its owner clears it.
    void clear() {
        if (own_) own_->clear();
    }

private:
    template <class Visit>
    void for_each_place(Visit visit) const {
        for (std::uint32_t series = sim::first_free_series; series < places_->all().end_of_series();
             ++series) {
            const auto places = places_->all().by_number(series);
            for (std::uint32_t number = 0; number < places.size(); ++number)
                visit(sim::subject_of(series, number), places[number]);
        }
    }
    RunPlaces::Part part() const { return {offset_, sizeof(T)}; }
    static const T& value_at(const std::byte* bytes) { return *reinterpret_cast<const T*>(bytes); }
    T copy_at(std::uint32_t place) const { return value_at(places_->peek_at(place, part())); }

    std::unique_ptr<RunPlaces> own_;
    RunPlaces* places_;
    std::size_t offset_ = 0;
};

}  // namespace redeliver::properties
