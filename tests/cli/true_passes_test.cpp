// Wrong designs in tests/cli/pipelines that look safe unless a trial runs to its end, challenges
// its promises, and tests its assumptions.

#include <fmt/format.h>
#include <gmock/gmock.h>

#include <regex>

#include "tests/cli/program.h"

namespace redeliver::cli {
namespace true_passes_test {

using testing::AllOf;
using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

/// Runs the command, and joins the lines that the program has wrapped.
Finished command(const std::string& line) {
    Finished finished = run_among_pipelines(arguments_of("redeliver " + line));
    finished.out = std::regex_replace(finished.out, std::regex("\\s+"), " ");
    return finished;
}

#define EXPECT_COMMAND(line, code, output)                   \
    do {                                                     \
        const Finished finished = command(line);             \
        EXPECT_EQ(finished.exit_code, code) << finished.err; \
        EXPECT_THAT(finished.out, output);                   \
    } while (false)

TEST(TruePasses, ATrialWaitsForAWorkerThatWakesUp) {
    for (const std::string broker : {"sqs", "redis", "rabbitmq"})
        for (const std::string work : {"1900ms", "2s", "2100ms"})
            EXPECT_COMMAND(
                fmt::format(
                    "run frozen-mailer.json --seeds 10 --no-hints --set broker={} "
                    "--set queues.mails.timeout=30s --set 'handlers.mailer.steps.0=work {}'",
                    broker, work),
                1, HasSubstr("in 10 of 10 seeds"));
}

TEST(TruePasses, AnOperationRunsAndMustMeetAMessage) {
    EXPECT_COMMAND(
        "explore late-partitions.json --set broker=sqs --set queues.events={} "
        "--set promises.log=exactly_once "
        R"(--set 'operations=[{"at":"2h","scale":"worker","to":3}]')",
        2, HasSubstr("no message met the operation"));
    EXPECT_COMMAND("run late-partitions.json --seeds 5 --set workload.span=1s", 0,
                   HasSubstr("no message met the operation"));
    EXPECT_COMMAND("replay late-partitions.json --seed 1", 0, ContainsRegex(" 3600\\.[0-9]+s "));
}

TEST(TruePasses, AStockNeedsABuyerAfterTheLastItem) {
    EXPECT_COMMAND("run unchecked-stock.json --seeds 5", 2,
                   HasSubstr("a buyer must come after the last item"));
    EXPECT_COMMAND("explore unchecked-stock.json --only crash --no-hints", 1,
                   HasSubstr("one more message, to test seats_never_negative"));
}

TEST(TruePasses, TheChainOfAnOversoldStockShowsEveryBuyer) {
    EXPECT_COMMAND(
        "explain unchecked-stock.json --no-hints --set workload.runs=6 "
        "--set tables.seats.counter=5",
        1, ContainsRegex("counter=4.*counter=3.*counter=2.*counter=1.*counter=0.*counter=-1"));
}

TEST(TruePasses, OrderNeedsTwoMessagesUnderWayTogether) {
    EXPECT_COMMAND("run order-far-apart.json --seeds 5", 2, HasSubstr("under way together"));
    EXPECT_COMMAND("explore order-far-apart.json --only crash --no-hints", 1,
                   HasSubstr("to test ledger_in_order"));
    EXPECT_COMMAND(
        "explore order-far-apart.json --only crash --set queues.events.ordered=true "
        "--set services.ledger.honours_keys=true "
        R"(--set 'handlers.worker.steps.1={"call":"ledger","key":"message"}')",
        0, HasSubstr("as expected"));
}

TEST(TruePasses, AFailoverLosesOnlyTheNewestWrites) {
    EXPECT_COMMAND("explore mark-guards-mail.json --only fail_over_server --no-hints", 1,
                   HasSubstr("smtp_at_most_once was expected to hold"));
}

TEST(TruePasses, AUserGivesUpAfterAFailedRequest) {
    EXPECT_COMMAND("explore ghost-order.json --no-hints", 1,
                   HasSubstr("card_only_if was expected to hold"));
    EXPECT_COMMAND("explore ghost-order.json --without user_gives_up", 0,
                   HasSubstr("user_gives_up"));
}

TEST(TruePasses, AnAbandonedRequestMayTakeEffectOrNot) {
    for (const std::string steps :
         {R"(["publish placed","reply"])", R"(["work 1s","publish placed","reply"])"})
        EXPECT_COMMAND(
            "explore ghost-order.json --only user_gives_up --set promises.card=exactly_once "
            "--set 'handlers.api.steps=" +
                steps + "'",
            0, HasSubstr("as expected"));
}

TEST(TruePasses, TheKindsOfFaultThatWereLeftOutAreNamed) {
    EXPECT_COMMAND(
        "explore mark-guards-mail.json --without lose_server --without fail_over_server "
        "--no-hints",
        0, AllOf(HasSubstr("lose_server"), HasSubstr("trim_stream")));
}

TEST(TruePasses, AFixMustNotDependOnAStalledWorker) {
    EXPECT_COMMAND("explore deduplicated-requeue.json", 1,
                   AllOf(Not(HasSubstr("passes pause")), HasSubstr("still breaks with 3 workers")));
}

TEST(TruePasses, RepeatsHideNoStepThatTheViolationNeeds) {
    EXPECT_COMMAND(
        "explore reaped-claim.json", 1,
        AllOf(ContainsRegex(
                  "71\\.[0-9]+s reaper-1 runs 'update runs' [^;]*; reaper-1 sent this request"),
              ContainsRegex("71\\.[0-9]+s worker-2 runs 'update runs' \\(from: pending"),
              ContainsRegex("75\\.[0-9]+s worker-1 runs 'update runs' \\(from: pending"),
              Not(HasSubstr("while it handles message-2, polls"))));
}

}  // namespace true_passes_test
}  // namespace redeliver::cli
