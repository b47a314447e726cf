// The four promises as RapidCheck properties. RapidCheck picks a seed, a load and some crashes, and
// shrinks them if a property fails. The failure prints the seed and a command that replays it.
#include "chat.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <cstdint>
#include <filesystem>
#include <string>

namespace {

/// A random number from `least` to `most`, which RapidCheck shrinks towards `least`.
std::string any(int least, int most) { return std::to_string(*rc::gen::inRange(least, most + 1)); }

/// The program of main.cpp, which is built beside this test.
std::string program() {
    return std::filesystem::read_symlink("/proc/self/exe").replace_filename("four-promises");
}

/// Runs one trial of this load, in which the gateway and the workers crash at random steps. The
/// fault `crash_worker` can hit any of these processes.
redeliver::TrialVerdicts run(const std::string& workload, int most_crashes = 5) {
    const auto seed = *rc::gen::inRange<std::uint64_t>(1, 1'000'000);
    const std::string crashes = any(0, most_crashes);
    const redeliver::TrialVerdicts trial =
        redeliver::check<ChatApp>()
            .set("workload=" + workload)
            .set(R"(faults.random={"crash_worker":[)" + crashes + "," + crashes + "]}")
            .run_seed(seed);
    // RapidCheck prints this only for a failure.
    RC_LOG() << trial.report(program());
    return trial;
}

/// A workload of 3 to 20 messages in up to 4 conversations. 1 or 2 of the messages are poison.
std::string any_load() {
    const std::string runs = any(3, 20);
    const std::string sessions = any(1, 4);
    const std::string poison = any(1, 2);
    return R"({"runs":)" + runs + R"(,"sessions":)" + sessions + R"(,"poison":)" + poison + "}";
}

RC_GTEST_PROP(FourPromises, NoMessageIsLost, ()) {
    RC_ASSERT(run(any_load()).holds("replies_none_lost"));
}

RC_GTEST_PROP(FourPromises, NoMessageGetsASecondReply, ()) {
    RC_ASSERT(run(any_load()).holds("replies_at_most_once"));
}

RC_GTEST_PROP(FourPromises, PoisonIsIsolated, ()) {
    RC_ASSERT(run(any_load()).holds("poison_is_isolated"));
}

// No safeguard keeps the order. While one worker is busy with a slow message, another one answers
// the next. Random crashes are left out, because they can restore the order by luck.
RC_GTEST_PROP(FourPromises, AGroupOfWorkersBreaksTheOrder, ()) {
    const std::string slow = any(5, 20) + "s";
    const std::string load = R"({"runs":0,"messages":[)"
                             R"({"number":1,"session":1,"at":"100ms","work_time":")" +
                             slow +
                             R"("},)"
                             R"({"number":2,"session":1,"at":"200ms"},)"
                             R"({"number":3,"session":1,"at":"300ms"}]})";
    RC_ASSERT(run(load, 0).breaks("replies_in_order"));
}

}  // namespace
