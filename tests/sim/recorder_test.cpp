#include "sim/recorder.h"

#include <gmock/gmock.h>
#include <rapidcheck/gtest.h>
#define XXH_INLINE_ALL
#include <xxhash.h>

#include <functional>
#include <vector>

#include "sim/happenings.h"

namespace redeliver::sim {
namespace recorder_test {

using std::chrono::seconds;
using testing::ElementsAre;

constexpr Subject run_1 = subject_of(first_free_series, 1);
constexpr Subject run_2 = subject_of(first_free_series, 2);

struct Heard : StepSink {
    std::vector<Step> steps;
    void observe(const Step& step) override { steps.push_back(step); }
};

struct Header {
    Instant at{};
    StepNumber cause = no_step;
    Subject subject = Subject::none;
    Actor actor = {};
};

template <Payload P>
StepNumber record(Recorder& recorder, const Header& header, const P& what) {
    return recorder.record<P>(header.at, header.cause, header.subject, header.actor, what);
}

/// What a recorder makes of one step with nothing before it.
struct Digests {
    std::uint64_t fingerprint;
    std::uint64_t behaviour;
};

template <Payload P>
Digests digests_of(Header step, const P& what) {
    SubjectTable subjects{1};
    Recorder recorder{subjects};
    record(recorder, step, what);
    return {recorder.fingerprint(), recorder.behaviour()};
}

TEST(Recorder, NumbersStepsFromOne) {
    SubjectTable subjects{1};
    Recorder recorder{subjects};
    Header first, second;
    EXPECT_EQ(record(recorder, first, Restarted{}), 1u);
    EXPECT_EQ(record(recorder, second, Restarted{}), 2u);
    EXPECT_EQ(recorder.last(), 2u);
}

TEST(Recorder, LeadsFromEachStepToTheOneBeforeOnTheSameSubject) {
    SubjectTable subjects{1};
    Recorder recorder{subjects};
    Heard heard;
    recorder.add_sink(heard);
    for (const Subject subject : {run_1, run_2, run_1, Subject::none, Subject::none, run_2})
        record(recorder, {.subject = subject}, Restarted{});
    std::vector<StepNumber> previous;
    for (const Step& step : heard.steps) previous.push_back(step.previous);
    EXPECT_THAT(previous, ElementsAre(no_step, no_step, 1, no_step, no_step, 2));
}

RC_GTEST_PROP(Recorder, ChainsTheLibrarysHashOfWhatSinksAreShown, ()) {
    SubjectTable subjects{1};
    Recorder recorder{subjects};
    Heard heard;
    recorder.add_sink(heard);
    const auto bits = [] { return *rc::gen::resize(100, rc::gen::arbitrary<std::uint64_t>()); };
    std::uint64_t wanted = 0;
    for (int count = 0; count < 5; ++count) {
        Step step{.at = Instant{Duration{bits() >> 1}},
                  .cause = static_cast<StepNumber>(bits()),
                  .subject = *rc::gen::element(Subject::none, run_1, run_2),
                  .actor = static_cast<NodeId>(bits()),
                  .kind = static_cast<StepKind>(bits() % kind_limit),
                  .incarnation = static_cast<std::uint32_t>(bits())};
        for (std::byte& byte : step.payload) byte = static_cast<std::byte>(bits());
        recorder.append(step);
        wanted = XXH3_64bits_withSeed(&heard.steps.back(), sizeof(Step), wanted);
        RC_ASSERT(recorder.fingerprint() == wanted);
    }
}

TEST(Recorder, GivesEachSinkTheKindsItAskedFor) {
    SubjectTable subjects{1};
    Recorder recorder{subjects};
    Heard everything, crashes;
    recorder.add_sink(everything);
    recorder.add_sink(crashes, kinds_of<Crashed>);
    Header step;
    record(recorder, step, Restarted{});
    record(recorder, step, Crashed{CrashOf::machine});
    EXPECT_EQ(everything.steps.size(), 2u);
    ASSERT_EQ(crashes.steps.size(), 1u);
    EXPECT_EQ(crashes.steps[0].as<Crashed>()->of, CrashOf::machine);
    EXPECT_EQ(crashes.steps[0].as<Restarted>(), nullptr);
}

TEST(Recorder, FingerprintDoesNotDependOnWhoListens) {
    SubjectTable subjects{1};
    Recorder recorder{subjects};
    Heard sink;
    recorder.add_sink(sink);
    Header step{.subject = run_1};
    record(recorder, step, Restarted{});
    EXPECT_EQ(recorder.fingerprint(),
              digests_of(Header{.subject = run_1}, Restarted{}).fingerprint);
}

TEST(Recorder, FingerprintCoversEveryFieldOfTheHeader) {
    const std::vector<std::function<void(Header&)>> changes = {
        [](Header& step) { step.at += Duration{1}; },
        [](Header& step) { step.cause = 1; },
        [](Header& step) { step.subject = run_2; },
        [](Header& step) { step.actor.id = NodeId{1}; },
        [](Header& step) { step.actor.incarnation = 1; },
    };
    const Header base{.subject = run_1};
    for (const auto& change : changes) {
        Header changed = base;
        change(changed);
        EXPECT_NE(digests_of(changed, Restarted{}).fingerprint,
                  digests_of(base, Restarted{}).fingerprint);
    }
    EXPECT_NE(digests_of(base, Healed{}).fingerprint, digests_of(base, Restarted{}).fingerprint);
}

/// A kind of step with its size, so that every byte of every kind can be turned over.
struct Kind {
    const char* name;
    std::size_t size;
    bool is_mark;  // Marks a fault: not part of the behaviour.
    bool is_free_of_time;
    Digests (*with_byte)(std::size_t which, std::byte value);
};

template <Payload P>
Kind kind_of(const char* name) {
    return {name, std::is_empty_v<P> ? 0 : sizeof(P),
            P::kind == FaultFired::kind || P::kind == Healed::kind, is_timeless<P>,
            [](std::size_t which, std::byte value) {
                std::byte bytes[payload_size] = {};
                bytes[which] = value;
                P what{};
                std::memcpy(static_cast<void*>(&what), bytes, sizeof(P));
                return digests_of(Header{.subject = run_1}, what);
            }};
}

const std::vector<Kind> kinds = {
    kind_of<FaultFired>("FaultFired"),
    kind_of<Crashed>("Crashed"),
    kind_of<Cut>("Cut"),
    kind_of<Restarted>("Restarted"),
    kind_of<Paused>("Paused"),
    kind_of<Resumed>("Resumed"),
    kind_of<Sent>("Sent"),
    kind_of<Replied>("Replied"),
    kind_of<Arrived>("Arrived"),
    kind_of<Lost>("Lost"),
    kind_of<Refused>("Refused"),
    kind_of<Dropped>("Dropped"),
    kind_of<ConnectionReset>("ConnectionReset"),
    kind_of<Partitioned>("Partitioned"),
    kind_of<PartitionHealed>("PartitionHealed"),
    kind_of<ClockStepped>("ClockStepped"),
    kind_of<FailedOver>("FailedOver"),
    kind_of<Slowed>("Slowed"),
    kind_of<Healed>("Healed"),
    kind_of<Concluded>("Concluded"),
    kind_of<AnsweredNobody>("AnsweredNobody"),
    kind_of<Stalled>("Stalled"),
};

TEST(Recorder, FingerprintCoversEveryByteOfEveryPayload) {
    for (const Kind& kind : kinds) {
        for (std::size_t which = 0; which < kind.size; ++which)
            EXPECT_NE(kind.with_byte(which, std::byte{1}).fingerprint,
                      kind.with_byte(which, std::byte{0}).fingerprint)
                << kind.name << " byte " << which;
    }
}

TEST(Recorder, BehaviourCoversEveryByteOfPayloadsFreeOfTime) {
    for (const Kind& kind : kinds) {
        if (kind.is_mark || !kind.is_free_of_time) continue;
        for (std::size_t which = 0; which < kind.size; ++which)
            EXPECT_NE(kind.with_byte(which, std::byte{1}).behaviour,
                      kind.with_byte(which, std::byte{0}).behaviour)
                << kind.name << " byte " << which;
    }
}

TEST(Recorder, BehaviourIgnoresDurations) {
    const Header step{.subject = run_1};
    EXPECT_EQ(digests_of(step, Paused{.lasts = 1}).behaviour,
              digests_of(step, Paused{.lasts = 2}).behaviour);
}

TEST(Recorder, BehaviourIgnoresInstants) {
    const Header early{.at = at(seconds{1}), .subject = run_1};
    const Header late{.at = at(seconds{2}), .subject = run_1};
    EXPECT_EQ(digests_of(early, Restarted{}).behaviour, digests_of(late, Restarted{}).behaviour);
}

TEST(Recorder, BehaviourIgnoresTheMarksOfFaults) {
    SubjectTable subjects{1};
    Recorder recorder{subjects};
    Header step{.subject = run_1};
    record(recorder, step, FaultFired{.fault = 3});
    record(recorder, step, Healed{.lapsed = 1});
    EXPECT_EQ(recorder.behaviour(), Recorder{subjects}.behaviour());
}

TEST(Recorder, BehaviourKeepsTheOrderOfSteps) {
    SubjectTable subjects{1};
    Recorder forth{subjects}, back{subjects};
    Header one{.subject = run_1}, two{.subject = run_2};
    record(forth, one, Restarted{});
    record(forth, two, Restarted{});
    record(back, two, Restarted{});
    record(back, one, Restarted{});
    EXPECT_NE(forth.behaviour(), back.behaviour());
}

TEST(Recorder, NewNamesAreInTheFingerprint) {
    SubjectTable subjects{1};
    Recorder recorder{subjects};
    recorder.include(text_hash("alice"));
    EXPECT_NE(recorder.fingerprint(), Recorder{subjects}.fingerprint());
}

}  // namespace recorder_test
}  // namespace redeliver::sim
