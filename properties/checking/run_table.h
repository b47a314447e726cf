#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>

#include "model/subjects.h"
#include "sim/ensure.h"
#include "sim/names.h"
#include "sim/packed_vector.h"
#include "sim/subject_places.h"

namespace redeliver::properties {

/// Where the runs of a trial lie in the tables about them. Everybody asks about the same run in
/// turn, so the last answer is kept.
class RunPlaces {
public:
    std::uint32_t operator[](sim::Subject run) {
        return static_cast<std::uint64_t>(run) == last_run_ ? last_place_ : look_up(run);
    }
    std::uint32_t find(sim::Subject run) const {
        return static_cast<std::uint64_t>(run) == last_run_ ? last_place_ : all_.find(run);
    }
    const sim::SubjectPlaces& all() const { return all_; }

    /// What tables of these runs have to pack; nowhere for null.
    static sim::PackedRows::Aged* aged_of(RunPlaces* places) {
        return places == nullptr ? nullptr : &places->aged_;
    }
    /// Between two steps, when nobody holds a reference into any of them.
    void pack_old() {
        for (; !aged_.empty(); aged_.pop_back()) aged_.back()->pack_old();
    }

    void clear() {
        aged_.clear();
        all_.clear();
        last_run_ = no_run;
    }

private:
    static constexpr std::uint64_t no_run = ~std::uint64_t{0};

    [[gnu::noinline]] std::uint32_t look_up(sim::Subject run) {
        sim::ensure(model::is_run(run), "a biography is about a run");
        last_run_ = static_cast<std::uint64_t>(run);
        return last_place_ = all_[run];
    }

    std::uint64_t last_run_ = no_run;
    std::uint32_t last_place_ = 0;
    sim::SubjectPlaces all_;
    sim::PackedRows::Aged aged_;
};

/// Something per run: an access costs no search, and going through all of them is in the order of
/// their numbers, so that nothing depends on a hash.
template <class T>
class RunTable {
public:
    /// Tables of one trial that share their places are packed. They stay where they are, and the
    /// owner of the places clears these with them.
    explicit RunTable(RunPlaces* shared = nullptr)
        : own_(shared == nullptr ? std::make_unique<RunPlaces>() : nullptr),
          places_(shared == nullptr ? own_.get() : shared),
          rows_(RunPlaces::aged_of(shared)) {}

    /// The run's own value, a fresh one at first use.
    T& operator[](sim::Subject run) {
        const std::uint32_t place = (*places_)[run];
        return place < rows_.size() ? rows_[place] : lengthen(place);
    }

    /// The run's value; nullptr or a fresh one when it has not been used.
    const T* find(sim::Subject run) const {
        const std::uint32_t place = places_->find(run);
        return place < rows_.size() ? &rows_[place] : nullptr;
    }
    /// For whoever asks about every run once: it leaves packed what is packed.
    T copy_of(sim::Subject run) const { return copy_at(places_->find(run)); }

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

    /// Visits every run that may have a value.
    template <class Visit>
    void for_each_run(Visit visit) const {
        for_each_place([&](sim::Subject run, std::uint32_t) { visit(run); });
    }
    /// Visits (run, a copy of its value) for them, a fresh one where it was only skipped over.
    template <class Visit>
    void for_each(Visit visit) const {
        for_each_place([&](sim::Subject run, std::uint32_t place) { visit(run, copy_at(place)); });
    }

    void clear() {
        rows_.clear();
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
    T copy_at(std::uint32_t place) const {
        return place < rows_.size() ? rows_.copy_of(place) : T{};
    }
    [[gnu::noinline]] T& lengthen(std::uint32_t place) {
        while (rows_.size() <= place) rows_.template grow<8>();
        return rows_[place];
    }

    std::unique_ptr<RunPlaces> own_;
    RunPlaces* places_;
    sim::PackedVector<T> rows_;
};

}  // namespace redeliver::properties
