#include "explore/search/behaviours.h"

#include <algorithm>

#include "sim/choices.h"

namespace redeliver::explore {

void Behaviours::add(std::uint64_t behaviour, std::uint64_t trial) {
    if (!keeps(behaviour)) return;
    std::uint64_t& first = first_trials_.try_emplace(behaviour, trial).first->second;
    first = std::min(first, trial);
    while (first_trials_.size() > limit_) thin_to(2 * weight_);
}

void Behaviours::add(const Behaviours& others) {
    thin_to(others.weight_);
    for (const auto& [behaviour, trial] : others.first_trials_) add(behaviour, trial);
}

void Behaviours::thin_to(std::uint64_t weight) {
    if (weight <= weight_) return;
    weight_ = weight;
    std::erase_if(first_trials_, [this](const auto& each) { return !keeps(each.first); });
}

bool Behaviours::keeps(std::uint64_t behaviour) const {
    return (sim::mix(1, behaviour) & (weight_ - 1)) == 0;
}

}  // namespace redeliver::explore
