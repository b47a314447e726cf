#include "properties/delivery/lag.h"

#include <algorithm>

namespace redeliver::properties {

void LagCurve::set(sim::Instant now, std::uint64_t lag) {
    const sim::Duration since_start = now.time_since_epoch();
    if (since_start >= length()) {
        while (static_cast<std::size_t>(since_start / width_) >= most_buckets) double_width();
        peaks_.resize(static_cast<std::size_t>(since_start / width_) + 1, last_);
    }
    peaks_.back() = std::max(peaks_.back(), lag);
    last_ = lag;
}

void LagCurve::double_width() {
    const std::size_t count = peaks_.size();
    for (std::size_t at = 0; at < count; at += 2)
        peaks_[at / 2] = std::max(peaks_[at], peaks_[std::min(at + 1, count - 1)]);
    peaks_.resize((count + 1) / 2);
    width_ *= 2;
}

void LagCurve::add(LagCurve other) {
    while (width_ < other.width_) double_width();
    while (other.width_ < width_) other.double_width();
    const std::size_t count = std::max(peaks_.size(), other.peaks_.size());
    peaks_.resize(count, last_);
    other.peaks_.resize(count, other.last_);
    for (std::size_t at = 0; at < count; ++at) peaks_[at] = std::max(peaks_[at], other.peaks_[at]);
    last_ = std::max(last_, other.last_);
}

std::uint64_t LagCurve::peak_between(sim::Duration from, sim::Duration to) const {
    std::uint64_t peak = to > length() ? last_ : 0;
    for (std::int64_t at = from / width_; width_ * at < std::min(to, length()); ++at)
        peak = std::max(peak, peaks_[static_cast<std::size_t>(at)]);
    return peak;
}

void LagMeter::set(sim::Instant now, std::uint64_t lag) {
    if (lag == curve_.last()) return;
    curve_.set(now, lag);
    last_change_ = now;
}

std::optional<sim::Duration> LagMeter::drain_time() const {
    if (!last_new_ || lag() > 0) return {};
    // The difference can be negative: if a stream trims the last message at once, the lag does not
    // change at that time.
    return std::max(last_change_ - *last_new_, sim::Duration{0});
}

}  // namespace redeliver::properties
