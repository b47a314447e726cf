#include "properties/checking/run_places.h"

#include <algorithm>
#include <cstring>

#include "model/subjects.h"
#include "sim/ensure.h"

namespace redeliver::properties {

std::size_t RunPlaces::add_part(std::span<const std::byte> fresh, std::size_t alignment) {
    sim::ensure(rows_.size() == 0, "tables about runs are made before there is any run");
    const auto round_up = [](std::size_t bytes, std::size_t unit) {
        return (bytes + unit - 1) / unit * unit;
    };
    const std::size_t offset = round_up(bytes_taken_, alignment);
    bytes_taken_ = offset + fresh.size();
    fresh_.resize(round_up(bytes_taken_, std::max(alignment, alignof(std::uint64_t))));
    std::ranges::copy(fresh, &fresh_[offset]);
    room_.resize(fresh_.size());
    rows_ = sim::PackedRows(fresh_.size(), &aged_);
    return offset;
}

std::byte* RunPlaces::look_up(sim::Subject run) {
    const std::uint32_t place = all_.find(run);
    if (place == sim::SubjectPlaces::nowhere) return add_row(run);
    last_run_ = static_cast<std::uint64_t>(run);
    return last_row_ = static_cast<std::byte*>(rows_[place]);
}

const std::byte* RunPlaces::search(sim::Subject run) const {
    const std::uint32_t place = all_.find(run);
    if (place == sim::SubjectPlaces::nowhere) return nullptr;
    last_run_ = static_cast<std::uint64_t>(run);
    return last_row_ = static_cast<std::byte*>(rows_[place]);
}

std::byte* RunPlaces::add_row(sim::Subject run) {
    sim::ensure(model::is_run(run), "a biography is about a run");
    sim::ensure(all_[run] == rows_.size(), "every run with a place has a row");
    last_run_ = static_cast<std::uint64_t>(run);
    last_row_ = static_cast<std::byte*>(rows_.grow());
    return static_cast<std::byte*>(std::memcpy(last_row_, fresh_.data(), fresh_.size()));
}

sim::Subject RunPlaces::run_at(std::uint32_t place) const {
    for (std::uint32_t series = 0; series < all_.end_of_series(); ++series) {
        const auto places = all_.by_number(series);
        if (const auto found = std::ranges::find(places, place); found != places.end())
            return sim::subject_of(series, static_cast<std::uint32_t>(found - places.begin()));
    }
    return sim::Subject::none;
}

void RunPlaces::pack_aged() {
    for (; !aged_.empty(); aged_.pop_back()) aged_.back()->pack_old();
    last_run_ = no_run;
}

void RunPlaces::clear() {
    aged_.clear();
    all_.clear();
    rows_.clear();
    last_run_ = no_run;
}

}  // namespace redeliver::properties
