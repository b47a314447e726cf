#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <span>
#include <vector>

#include "sim/names.h"

namespace redeliver::sim {

/// Assigns each subject (usually a message) a dense index (its "place"), from 0, in order of first
/// use. A subject's own number says nothing about when it is used. In a table that is indexed by
/// place, finished subjects collect at the front, where they can be compressed (see PackedRows).
class SubjectPlaces {
public:
    static constexpr std::uint32_t nowhere = 0xffff'ffff;

    /// Returns the subject's place, and assigns the next free one at its first use.
    std::uint32_t operator[](Subject subject) {
        const std::uint32_t place = find(subject);
        return place != nowhere ? place : add(subject);
    }
    std::uint32_t find(Subject subject) const {
        const std::vector<std::uint32_t>& places = places_[series_of(subject)];
        return number_of(subject) < places.size() ? places[number_of(subject)] : nowhere;
    }
    /// The dense index of each subject in a series, such as `run-1`, `run-2`, by its number. A
    /// subject that was never used has `nowhere`. The span ends at the highest number in use.
    std::span<const std::uint32_t> by_number(std::uint32_t series) const {
        return {places_[series].data(), ends_[series]};
    }
    /// One more than the highest series in which a subject has a place.
    std::uint32_t end_of_series() const { return end_of_series_; }

    void clear() {
        for (std::uint32_t series = 0; series < end_of_series_; ++series) places_[series].clear();
        ends_ = {};
        size_ = end_of_series_ = 0;
    }

private:
    std::uint32_t add(Subject subject) {
        std::vector<std::uint32_t>& places = places_[series_of(subject)];
        if (places.size() <= number_of(subject)) lengthen(places, number_of(subject));
        std::uint32_t& end = ends_[series_of(subject)];
        end = std::max(end, number_of(subject) + 1);
        end_of_series_ = std::max(end_of_series_, series_of(subject) + 1);
        return places[number_of(subject)] = size_++;
    }
    [[gnu::noinline]] static void lengthen(std::vector<std::uint32_t>& places,
                                           std::uint32_t number) {
        places.resize(number + 16, nowhere);
    }

    std::array<std::vector<std::uint32_t>, max_series + 1> places_;
    std::array<std::uint32_t, max_series + 1> ends_{};
    std::uint32_t size_ = 0;
    std::uint32_t end_of_series_ = 0;
};

}  // namespace redeliver::sim
