#pragma once

#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "sim/choices.h"
#include "sim/happenings.h"
#include "sim/kind_mask.h"
#include "sim/step.h"
#include "sim/step_hash.h"
#include "sim/subject_table.h"

namespace redeliver::sim {

/// Whether the payloads of a kind hold no instants, durations or entry ids, so that two trials
/// which differ only in time agree on them.
template <Payload P>
inline constexpr bool is_timeless = requires {
    typename P::Timeless;
}
|| std::is_empty_v<P>;

/// How a payload is handed over: in a register where it fits.
template <Payload P>
using Passed = std::conditional_t<sizeof(P) <= sizeof(std::uint64_t), P, const P&>;

/// Numbers the steps of a trial, hashes them and hands them on.
///
/// `fingerprint` covers every field of every step, `behaviour` only their order and what they say
/// apart from time; both are kept whatever the sinks are, so that all recording levels agree.
class Recorder {
public:
    explicit Recorder(SubjectTable& subjects) : subjects_(subjects) {}

    /// Says the number of the step. Each kind has a function of its own, which knows how much of
    /// the payload is zero, and makes a Step of its words only if somebody looks.
    template <Payload P>
    [[gnu::noinline, gnu::flatten]] StepNumber record(Instant at, StepNumber cause, Subject subject,
                                                      Actor actor, Passed<P> what) {
        if (!subjects_.is_recent(subject) || last_ >= last_allowed_) [[unlikely]]
            return prepare_and_record<P>(at, cause, subject, actor, what);
        StepWords words{};
        if constexpr (!std::is_empty_v<P>) std::memcpy(&words[payload_word], &what, sizeof(P));
        const auto life = std::bit_cast<std::uint64_t>(actor);
        constexpr std::size_t timeless = is_timeless<P> ? sizeof(P) : 0;
        if constexpr (!contains(fault_marks, P::kind)) {
            const auto who = pair<std::uint32_t>(P::kind, life);
            std::uint64_t behaviour = mix(behaviour_, pair<std::uint64_t>(who, subject));
#pragma GCC unroll 4
            for (std::size_t word = 0; word * sizeof words[0] < timeless; ++word)
                behaviour = mix(behaviour, words[payload_word + word]);
            behaviour_ = behaviour;
        }
        complete(words, at, cause, subject, life | pair<std::uint32_t>(0, P::kind));
        if (by_kind_[P::kind] == nullptr) return static_cast<StepNumber>(words[1]);
        timeless_bytes_ = timeless;
        return show(words, P::kind);
    }

    /// The same for a step that carries its payload already; it is no part of `behaviour`.
    void append(const Step& step);

    /// From now on nothing is recorded, and no step has a number.
    void fall_silent() { last_allowed_ = no_step; }

    /// Mixes something that is no step, such as a new name, into the fingerprint.
    void include(std::uint64_t value) { fingerprint_ = mix(fingerprint_, value); }

    /// Sinks see steps in the order in which they were added.
    void add_sink(StepSink& sink, KindMask kinds = every_kind);

    std::uint64_t fingerprint() const { return fingerprint_; }
    std::uint64_t behaviour() const { return behaviour_; }
    StepNumber last() const { return last_; }
    LastStep last_about(Subject subject) const { return subjects_.last_step(subject); }
    /// For sinks: how much of the payload that they are shown says nothing about time.
    std::size_t timeless_bytes() const { return timeless_bytes_; }

private:
    /// Steps that mark a fault rather than tell what it did.
    static constexpr KindMask fault_marks = kinds_of<FaultFired, Healed>;

    /// Of one sink to one kind.
    struct Subscription {
        StepSink* sink = nullptr;
        Subscription* next = nullptr;
    };

    static constexpr std::size_t payload_word = offsetof(Step, payload) / sizeof(std::uint64_t);

    /// Two fields as the word in which they lie.
    template <class Word>
    static constexpr Word pair(auto low, auto high) {
        static_assert(std::endian::native == std::endian::little);
        return static_cast<Word>(low) | static_cast<Word>(high) << (sizeof(Word) * 4);
    }

    /// Apart, so that the usual step calls nothing and saves no registers.
    template <Payload P>
    [[gnu::cold, gnu::noinline]] StepNumber prepare_and_record(Instant at, StepNumber cause,
                                                               Subject subject, Actor actor,
                                                               Passed<P> what) {
        return prepare(subject) ? record<P>(at, cause, subject, actor, what) : no_step;
    }
    /// Makes the subject a recent one; false when nothing is recorded.
    bool prepare(Subject subject);

    /// Fills in the header, and hashes all. `deed` is the actor with the kind.
    void complete(StepWords& words, Instant at, StepNumber cause, Subject subject,
                  std::uint64_t deed) {
        LastStep& last = subjects_.last_step(subject);
        const StepNumber previous = subject == Subject::none ? no_step : last.number;
        last.at = at;
        last.number = ++last_;
        words[0] = static_cast<std::uint64_t>(at.time_since_epoch().count());
        words[1] = pair<std::uint64_t>(last_, cause);
        words[2] = pair<std::uint64_t>(previous, subject);
        words[3] = deed;
        fingerprint_ = step_hash(words, fingerprint_);
    }

    StepNumber show(const StepWords& words, StepKind kind) const {
        Step step;
        auto* const bytes = reinterpret_cast<std::byte*>(&step);
#pragma GCC unroll 8
        for (std::size_t word = 0; word < words.size(); ++word)
            std::memcpy(bytes + word * sizeof words[0], &words[word], sizeof words[0]);
        const Subscription* const first = by_kind_[kind];
        first->next == nullptr ? first->sink->observe(step) : show_to_all(first, step);
        return step.number;
    }
    [[gnu::noinline]] static void show_to_all(const Subscription* first, const Step& step);

    SubjectTable& subjects_;
    std::array<Subscription*, kind_limit> by_kind_{};
    std::vector<std::vector<Subscription>> by_sink_;
    std::uint64_t fingerprint_ = 0;
    std::uint64_t behaviour_ = 0;
    StepNumber last_ = no_step;
    StepNumber last_allowed_ = ~StepNumber{0};
    std::size_t timeless_bytes_ = 0;
};

}  // namespace redeliver::sim
