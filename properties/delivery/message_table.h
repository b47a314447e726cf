#pragma once

#include <array>
#include <cstdint>
#include <vector>

#include "sim/names.h"

namespace redeliver::properties {

/// A value for each message, found by its number without a search. A reference to a value is valid
/// until the next use of `operator[]`.
template <class T>
class MessageTable {
public:
    T& operator[](sim::Subject message) {
        std::vector<T>& values = by_series_[sim::series_of(message)];
        const std::size_t number = sim::number_of(message);
        if (number >= values.size()) values.resize(number + 1);
        return values[number];
    }

    /// Returns a copy of the message's value, or `T{}` if it was never set.
    T get(sim::Subject message) const {
        const std::vector<T>& values = by_series_[sim::series_of(message)];
        const std::size_t number = sim::number_of(message);
        return number < values.size() ? values[number] : T{};
    }

    /// Calls `visit(message, value)`, also for default values between those that were set.
    template <class Visit>
    void for_each(Visit visit) const {
        for (std::uint32_t series = 0; series < by_series_.size(); ++series)
            for (std::uint32_t number = 0; number < by_series_[series].size(); ++number)
                visit(sim::subject_of(series, number), by_series_[series][number]);
    }

private:
    std::array<std::vector<T>, sim::max_series + 1> by_series_;
};

}  // namespace redeliver::properties
