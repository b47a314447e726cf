#pragma once

#include <cstddef>
#include <cstdint>
#include <unordered_map>

#include "explore/trial/story_names.h"

namespace redeliver::explore {

/// Counts the distinct behaviour hashes (TrialResult::behaviour) of many trials, in bounded memory.
///
/// Up to `limit` of them are counted exactly. Beyond that, only those whose hash is a multiple of
/// `weight()` are kept (Wegman's adaptive sampling). What is kept does not depend on the order of
/// the trials, so the counts of threads and shards add up to that of one loop.
class Behaviours {
public:
    /// With this limit, the standard error of an estimated count is at most 0.1 %.
    static constexpr std::size_t usual_limit = std::size_t{1} << 21;

    explicit Behaviours(std::size_t limit = usual_limit) : limit_(limit) {}

    void add(std::uint64_t behaviour, std::uint64_t trial);
    void add(const Behaviours& others);
    /// Reduces the sample to about one behaviour in `weight`, which must be a power of two.
    void thin_to(std::uint64_t weight);

    /// How many behaviours each kept one stands for. It is 1 while the count is exact.
    std::uint64_t weight() const { return weight_; }
    std::uint64_t count() const { return first_trials_.size() * weight_; }
    /// The first trial that showed each kept behaviour.
    const std::unordered_map<std::uint64_t, std::uint64_t>& first_trials() const {
        return first_trials_;
    }

private:
    bool keeps(std::uint64_t behaviour) const;

    std::size_t limit_;
    std::uint64_t weight_ = 1;
    std::unordered_map<std::uint64_t, std::uint64_t> first_trials_;
};

}  // namespace redeliver::explore
