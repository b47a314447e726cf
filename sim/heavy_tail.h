#pragma once

#include <cstdint>

#include "sim/time.h"

namespace redeliver::sim {

/// Samples a log-normal duration with this median and 99th percentile, from 64 uniform random bits.
/// It uses only integer arithmetic. `median` must be positive, and `percentile_99` at least as
/// large.
///
/// The tail is almost complete: only one sample in 30 million is clipped. For example, with a
/// median of 8 s and a 99th percentile of 90 s, 0.46 % of the samples exceed two minutes.
Duration heavy_tail(Duration median, Duration percentile_99, std::uint64_t bits);

}  // namespace redeliver::sim
