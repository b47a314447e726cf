#pragma once

#include <array>
#include <bit>
#include <cstddef>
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

    /// What whoever reports a step knows of it besides its payload.
    struct Header {
        Instant at{};
        StepNumber cause = no_step;
        Subject subject = Subject::none;
        Actor actor = {};
    };
    /// Says the number of the step.
    template <Payload P>
    [[gnu::always_inline]] StepNumber record(const Header& header, const P& what) {
        Step step;
        step.at = header.at;
        const auto actor = std::bit_cast<std::uint64_t>(header.actor);
        put_word(step, offsetof(Step, actor), actor | pair<std::uint32_t>(0, P::kind));
        if constexpr (!std::is_empty_v<P>) std::memcpy(step.payload, &what, sizeof(P));
        constexpr std::size_t timeless = is_timeless<P> ? sizeof(P) : 0;
        timeless_bytes_ = timeless;
        if constexpr (!contains(fault_marks, P::kind)) {
            const auto who = pair<std::uint32_t>(P::kind, actor);
            std::uint64_t behaviour = mix(behaviour_, pair<std::uint64_t>(who, header.subject));
            for (std::size_t at = 0; at < timeless; at += sizeof(std::uint64_t))
                behaviour = mix(behaviour, word_of(step, offsetof(Step, payload) + at));
            behaviour_ = behaviour;
        }
        complete(step, header.cause, header.subject);
        return step.number;
    }

    /// The same for a step that carries its payload already; it is no part of `behaviour`.
    void append(Step step) { complete(step, step.cause, step.subject); }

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

    // A step is hashed as words, and a processor is slow to read as one word what it has just
    // written as several fields. So fields are paired before they are written.
    template <class Word>
    static constexpr Word pair(auto low, auto high) {
        static_assert(std::endian::native == std::endian::little);
        return static_cast<Word>(low) | static_cast<Word>(high) << (sizeof(Word) * 4);
    }
    static void put_word(Step& step, std::size_t offset, std::uint64_t word) {
        std::memcpy(reinterpret_cast<std::byte*>(&step) + offset, &word, sizeof word);
    }
    [[gnu::noinline]] void complete(Step& step, StepNumber cause, Subject subject);
    void complete(Step& step, StepNumber cause, Subject subject, LastStep& last);
    [[gnu::noinline]] void look_up_and_complete(Step& step, StepNumber cause, Subject subject);
    [[gnu::noinline]] static void show(const Subscription* first, const Step& step);

    SubjectTable& subjects_;
    std::array<Subscription*, kind_limit> by_kind_{};
    std::vector<std::vector<Subscription>> by_sink_;
    std::uint64_t fingerprint_ = 0;
    std::uint64_t behaviour_ = 0;
    StepNumber last_ = no_step;
    std::size_t timeless_bytes_ = 0;
};

}  // namespace redeliver::sim
