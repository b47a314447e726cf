#include "sim/recorder.h"

#define XXH_INLINE_ALL
#include <xxhash.h>

#include <bit>

namespace redeliver::sim {

void Recorder::add_sink(StepSink& sink, KindMask kinds) {
    const std::array halves = {static_cast<std::uint64_t>(kinds),
                               static_cast<std::uint64_t>(kinds >> 64)};
    Subscription* fresh =
        by_sink_
            .emplace_back(std::popcount(halves[0]) + std::popcount(halves[1]), Subscription{&sink})
            .data();
    for (std::size_t half = 0; half < halves.size(); ++half) {
        for (std::uint64_t left = halves[half]; left != 0; left &= left - 1) {
            Subscription** end =
                &by_kind_[half * 64 + static_cast<std::size_t>(std::countr_zero(left))];
            while (*end != nullptr) end = &(*end)->next;
            *end = fresh++;
        }
    }
}

[[gnu::flatten]] StepNumber Recorder::append(Step& step) {
    const StepNumber number = step.number = ++last_;
    ensure(step.number != no_step, "a trial has fewer than 2^32 steps");
    LastStep& previous = subjects_.last_step(step.subject);
    step.previous = step.subject == Subject::none ? no_step : previous.number;
    previous.at = step.at;
    previous.number = number;
    fingerprint_ = XXH3_64bits_withSeed(&step, sizeof step, fingerprint_);
    for (const Subscription* each = by_kind_[step.kind]; each != nullptr; each = each->next)
        each->sink->observe(step);
    return number;
}

}  // namespace redeliver::sim
