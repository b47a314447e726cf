#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "sim/time.h"

/// Lag is the number of messages that are published and not yet acknowledged or dropped.
namespace redeliver::properties {

/// Lag over time, in bounded memory: the highest lag in each of at most 256 equal buckets. Their
/// width starts at a millisecond and doubles as the trial grows.
class LagCurve {
public:
    static constexpr std::size_t most_buckets = 256;

    /// Sets the lag from `now` on. Times must not decrease from one call to the next.
    void set(sim::Instant now, std::uint64_t lag);
    /// Merges `other` into this curve, keeping the higher lag at each time. The order in which
    /// curves are merged does not matter.
    void add(LagCurve other);

    sim::Duration bucket_width() const { return width_; }
    /// The highest lag in each bucket, from the start of the trial to the last change of the lag.
    std::span<const std::uint64_t> peaks() const { return peaks_; }
    /// The time that the buckets cover.
    sim::Duration length() const { return width_ * static_cast<std::int64_t>(peaks_.size()); }
    /// The lag after the last bucket.
    std::uint64_t last() const { return last_; }
    /// The highest lag in the buckets that overlap [from, to), counted from the start of the trial.
    std::uint64_t peak_between(sim::Duration from, sim::Duration to) const;

private:
    void double_width();

    sim::Duration width_ = std::chrono::milliseconds{1};
    std::vector<std::uint64_t> peaks_;
    std::uint64_t last_ = 0;
};

/// Follows the lag of one trial.
class LagMeter {
public:
    /// Call it when a message is published for the first time. A retry or a duplicate adds to the
    /// lag, but is not new load.
    void on_new_message(sim::Instant now) { last_new_ = now; }
    void set(sim::Instant now, std::uint64_t lag);

    std::uint64_t lag() const { return curve_.last(); }
    const LagCurve& curve() const { return curve_; }
    bool has_messages() const { return last_new_.has_value(); }
    /// The time from the last new message until the lag fell to 0 for good. Returns nothing if the
    /// lag is still above 0, or if no message was published.
    std::optional<sim::Duration> drain_time() const;

private:
    LagCurve curve_;
    std::optional<sim::Instant> last_new_;
    sim::Instant last_change_{};
};

}  // namespace redeliver::properties
