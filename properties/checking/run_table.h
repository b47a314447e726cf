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

/// Something per run: an access costs no search, and going through all of them is in an order that
/// depends on no hash.
template <class T>
class RunTable {
    static_assert(std::is_trivially_copyable_v<T> && alignof(T) <= alignof(std::uint64_t));

public:
    /// Tables of one trial that share their places are packed. All are made before the first run,
    /// and are cleared when the owner of the places clears those.
    explicit RunTable(RunPlaces* shared = nullptr)
        : own_(shared == nullptr ? std::make_unique<RunPlaces>() : nullptr),
          places_(shared == nullptr ? own_.get() : shared) {
        // Padding is packed like all else, and that of a static is zero.
        static constexpr T fresh{};
        offset_ = places_->add_part(std::as_bytes(std::span(&fresh, 1)), alignof(T));
    }

    /// The run's own value, a fresh one at first use.
    T& operator[](sim::Subject run) { return *reinterpret_cast<T*>((*places_)[run] + offset_); }

    /// The run's value; nullptr or a fresh one when it has not been used.
    const T* find(sim::Subject run) const {
        const std::byte* const row = places_->find(run);
        return row == nullptr ? nullptr : &value_at(row + offset_);
    }
    /// False where its value is sure to be a fresh one.
    bool may_have(sim::Subject run) const {
        return places_->all().find(run) != sim::SubjectPlaces::nowhere;
    }
    /// For whoever asks about every run once: it leaves packed what is packed.
    T copy_of(sim::Subject run) const { return value_at(places_->peek(run, part())); }

    /// No message has more ids with a value than this.
    std::uint32_t handlings() const {
        return std::max(places_->all().end_of_series(), sim::first_free_series) -
               sim::first_free_series;
    }

    /// The largest number that a run with a value has in any series, and maybe a larger one.
    std::uint32_t last_number() const {
        std::size_t most = 0;
        for (std::uint32_t series = 0; series < places_->all().end_of_series(); ++series)
            most = std::max(most, places_->all().by_number(series).size());
        return static_cast<std::uint32_t>(most);
    }

    /// Visits every run that may have a value, in the order of their numbers.
    template <class Visit>
    void for_each_run(Visit visit) const {
        for_each_place([&](sim::Subject run, std::uint32_t) { visit(run); });
    }
    /// Visits (run, a copy of its value) for them, a fresh one where it was only skipped over.
    template <class Visit>
    void for_each(Visit visit) const {
        for_each_place([&](sim::Subject run, std::uint32_t place) { visit(run, copy_at(place)); });
    }
    /// The same for the few values that are wanted, as a fresh one is not.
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
    /// Visits (place, value) in the order of first use, which is the quickest.
    template <class Visit>
    void for_each_value(Visit visit) const {
        places_->rows().peek_all(part(), [&](std::size_t place, const std::byte* row) {
            visit(static_cast<std::uint32_t>(place), value_at(row + offset_));
        });
    }
    /// In time proportional to the number of runs.
    sim::Subject run_at(std::uint32_t place) const { return places_->run_at(place); }

    /// Nothing where the places are shared.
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
