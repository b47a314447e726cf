#pragma once

#include <array>
#include <cstdint>
#include <vector>

#include "sim/choices.h"
#include "sim/happenings.h"
#include "sim/step.h"
#include "sim/subject_table.h"

namespace redeliver::sim {

/// Whether the payloads of a kind hold no instants, durations or entry ids, so that two trials
/// which differ only in time agree on them.
template <Payload P>
inline constexpr bool is_timeless = requires {
    typename P::Timeless;
}
|| std::is_empty_v<P>;

/// Which kinds of step a sink wants to see: one bit per kind.
using KindMask = Wide;
inline constexpr KindMask every_kind = ~KindMask{0};
template <Payload... P>
inline constexpr KindMask kinds_of = ((KindMask{1} << P::kind) | ... | 0);

constexpr bool contains(KindMask kinds, StepKind kind) {
    const auto half = static_cast<std::uint64_t>(kind < 64 ? kinds : kinds >> 64);
    return ((half >> (kind & 63u)) & 1) != 0;
}

/// Numbers the steps of a trial, hashes them and hands them on.
///
/// `fingerprint` covers every field of every step, `behaviour` only their order and what they say
/// apart from time; both are kept whatever the sinks are, so that all recording levels agree.
class Recorder {
public:
    explicit Recorder(SubjectTable& subjects) : subjects_(subjects) {}

    /// Completes the step's number and `previous`, records it, and says its number.
    template <Payload P>
    StepNumber record(Step& step, const P& what) {
        step.carry(what);
        timeless_bytes_ = is_timeless<P> ? sizeof(P) : 0;
        if constexpr (!contains(fault_marks, P::kind)) add_to_behaviour<P>(step);
        return append(step);
    }

    /// The same for a step that carries its payload already; it is no part of `behaviour`.
    StepNumber append(Step& step);

    /// Mixes something that is no step, such as a new name, into the fingerprint.
    void include(std::uint64_t value) { fingerprint_ = mix(fingerprint_, value); }

    /// Sinks see steps in the order in which they were added.
    void add_sink(StepSink& sink, KindMask kinds = every_kind);

    std::uint64_t fingerprint() const { return fingerprint_; }
    std::uint64_t behaviour() const { return behaviour_; }
    StepNumber last() const { return last_; }
    LastStep last_about(Subject subject) const { return subjects_.last_step(subject); }
    /// How much of the last step's payload says nothing about time.
    std::size_t timeless_bytes() const { return timeless_bytes_; }

private:
    /// Steps that mark a fault rather than tell what it did.
    static constexpr KindMask fault_marks = kinds_of<FaultFired, Healed>;

    /// Of one sink to one kind.
    struct Subscription {
        StepSink* sink = nullptr;
        Subscription* next = nullptr;
    };

    template <Payload P>
    void add_to_behaviour(const Step& step) {
        const auto who = (std::uint64_t{static_cast<std::uint32_t>(step.subject)} << 32) |
                         (std::uint64_t{static_cast<std::uint16_t>(step.actor)} << 16) | P::kind;
        behaviour_ = mix(behaviour_, who);
        if constexpr (is_timeless<P>) {
            for (std::size_t at = 0; at < sizeof(P); at += sizeof(std::uint64_t)) {
                std::uint64_t word;  // Whatever a payload does not fill is zero.
                std::memcpy(&word, step.payload + at, sizeof word);
                behaviour_ = mix(behaviour_, word);
            }
        }
    }

    SubjectTable& subjects_;
    std::array<Subscription*, kind_limit> by_kind_{};
    std::vector<std::vector<Subscription>> by_sink_;
    std::uint64_t fingerprint_ = 0;
    std::uint64_t behaviour_ = 0;
    StepNumber last_ = no_step;
    std::size_t timeless_bytes_ = 0;
};

}  // namespace redeliver::sim
