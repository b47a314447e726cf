#include "explore/search/journal.h"

#include <bit>

namespace redeliver::explore {

std::uint64_t JournalEntry::pass(std::uint64_t number) {
    if (!is_read_) return numbers_.emplace_back(number);
    if (next_ == numbers_.size()) throw BadJournalEntry();
    return numbers_[next_++];
}

void JournalEntry::sum(std::uint64_t& count) {
    const std::uint64_t passed = pass(count);
    if (is_read_) count += passed;
}

void JournalEntry::least(std::optional<std::uint64_t>& number) {
    if (pass(number ? 1 : 0) == 0) return;
    const std::uint64_t passed = pass(number.value_or(0));
    if (!number || passed < *number) number = passed;
}

void JournalEntry::sum(Behaviours& behaviours) {
    const std::uint64_t weight = pass(behaviours.weight());
    const std::uint64_t kept = pass(behaviours.first_trials().size());
    if (!is_read_) {
        for (const auto& [behaviour, trial] : behaviours.first_trials())
            numbers_.insert(numbers_.end(), {behaviour, trial});
        return;
    }
    if (!std::has_single_bit(weight)) throw BadJournalEntry();
    behaviours.thin_to(weight);
    for (std::uint64_t index = 0; index < kept; ++index) {
        const std::uint64_t behaviour = pass(0);
        behaviours.add(behaviour, pass(0));
    }
}

}  // namespace redeliver::explore
