#include "sim/recorder.h"

#include <bit>

namespace redeliver::sim {

namespace {

/// XXH3_64bits_withSeed of its 64 bytes, with the library's secret. Spelled out, because the
/// library's products take GCC half as many instructions again; a test compares the two.
std::uint64_t hash(const Step& step, std::uint64_t seed) {
    const auto part = [&](std::size_t offset, std::uint64_t low, std::uint64_t high) {
        return folded_product(word_of(step, offset) ^ (low + seed),
                              word_of(step, offset + 8) ^ (high - seed));
    };
    std::uint64_t sum = sizeof step * 0x9e37'79b1'85eb'ca87;
    sum += part(0, 0xbe4b'a423'396c'feb8, 0x1cad'21f7'2c81'017c);
    sum += part(16, 0x78e5'c0cc'4ee6'79cb, 0x2172'ffcc'7dd0'5a82);
    sum += part(32, 0x8e24'43f7'7446'08b8, 0x4c26'3a81'e690'35e0);
    sum += part(48, 0xdb97'9083'e96d'd4de, 0x1f67'b3b7'a4a4'4072);
    sum = (sum ^ sum >> 37) * 0x1656'6791'9e37'79f9;
    return sum ^ sum >> 32;
}

}  // namespace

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

// What is rare comes in tail calls, so that the usual step saves no registers.
[[gnu::flatten]] void Recorder::complete(Step& step, StepNumber cause, Subject subject) {
    if (!subjects_.is_recent(subject) || last_ + 1 == no_step) [[unlikely]]
        return look_up_and_complete(step, cause, subject);
    complete(step, cause, subject, subjects_.last_step(subject));
}

void Recorder::look_up_and_complete(Step& step, StepNumber cause, Subject subject) {
    ensure(last_ + 1 != no_step, "a trial has fewer than 2^32 steps");
    complete(step, cause, subject, subjects_.last_step(subject));
}

inline void Recorder::complete(Step& step, StepNumber cause, Subject subject, LastStep& last) {
    const StepNumber previous = subject == Subject::none ? no_step : last.number;
    last.at = step.at;
    last.number = ++last_;
    put_word(step, offsetof(Step, number), pair<std::uint64_t>(last_, cause));
    put_word(step, offsetof(Step, previous), pair<std::uint64_t>(previous, subject));
    fingerprint_ = hash(step, fingerprint_);
    const Subscription* const first = by_kind_[step.kind];
    if (first == nullptr) return;
    first->next == nullptr ? first->sink->observe(step) : show(first, step);
}

void Recorder::show(const Subscription* first, const Step& step) {
    do {
        first->sink->observe(step);
        first = first->next;
    } while (first != nullptr);
}

}  // namespace redeliver::sim
