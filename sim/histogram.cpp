#include "sim/histogram.h"

#include <algorithm>
#include <map>
#include <memory>
#include <mutex>

#include "sim/choices.h"
#include "sim/ensure.h"

namespace redeliver::sim {

Histogram::Histogram(std::vector<Bucket> buckets) : buckets_(std::move(buckets)) {
    std::uint64_t sum = 0;
    for (const Bucket& bucket : buckets_) sums_.push_back(sum += bucket.count);
    ensure(sum > 0, "a histogram holds something");
}

const Histogram* Histogram::of(std::vector<Bucket> buckets) {
    static std::mutex mutex;
    static std::map<std::vector<Bucket>, std::unique_ptr<const Histogram>> known;
    const std::lock_guard lock(mutex);
    std::unique_ptr<const Histogram>& histogram = known[buckets];
    if (!histogram) histogram = std::make_unique<const Histogram>(std::move(buckets));
    return histogram.get();
}

Duration Histogram::sample(std::uint64_t bits) const {
    // `chosen` is a 64.64 fixed-point index into all measurements. Its integer part selects the
    // bucket, and its offset within that bucket's count gives the position in the bucket's range.
    const Wide chosen = static_cast<Wide>(bits) * sums_.back();
    const auto which = static_cast<std::uint64_t>(chosen >> 64);
    const auto at =
        static_cast<std::size_t>(std::ranges::upper_bound(sums_, which) - sums_.begin());
    const Bucket& bucket = buckets_[at];
    const std::uint64_t before = sums_[at] - bucket.count;
    const auto place = static_cast<std::uint64_t>(
        ((static_cast<Wide>(which - before) << 64) + static_cast<std::uint64_t>(chosen)) /
        bucket.count);
    const auto width = static_cast<std::uint64_t>((bucket.to - bucket.from).count());
    return bucket.from + Duration{static_cast<std::int64_t>(below(width + 1, place))};
}

}  // namespace redeliver::sim
