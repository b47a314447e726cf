// The advice for the designs in tests/cli/pipelines, which was worked out by hand.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "tests/cli/program.h"

namespace redeliver::cli {
namespace pipeline_fixes_test {

using Json = nlohmann::json;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

Finished command(std::vector<std::string> words) { return run_among_pipelines(std::move(words)); }

Json explained(const std::string& design) {
    return Json::parse(command({"explain", design + ".json", "--json"}).out);
}

TEST(PipelineFixes, TheFirstIsSoundAndTheCauseIsNamed) {
    struct Row {
        std::string design, fix, cause;
    };
    for (const auto& [design, fix, cause] : std::vector<Row>{
             {"recharge", "record before acting", "'insert credits' fails"},
             {"call-timeout", "idempotency key", "'call provider' fails"},
             {"relay-order", "give back the rest of the batch", "'work' fails in relay"},
             {"retry-storm", "fewer tries", "'call payments' fails"},
             {"stale-lock", "try again later", "already marked as lock"},
             {"expired-lock", "idempotency key", "has expired"},
             {"mark-first", "key, in place of the mark seen", "already marked as seen"},
             {"fan-in", "use an outbox", "already marked as fired"},
             {"dual-write", "use an outbox", "on_error runs: reply"},
             {"stale-write", "one consumer at a time; and in sync, add an inbox", "sent later"}}) {
        const Json document = explained(design);
        EXPECT_THAT(document["sentences"].dump(), HasSubstr(cause));
        const Json& first = document["variations"]["passing"].at(0);
        EXPECT_THAT(first["summary"].dump(), HasSubstr(fix));
        EXPECT_GT(first["proof"]["single_faults"], 50) << design;
        EXPECT_EQ(command({"run", design + ".json", "--set", first["setting"], "--from", "9000"})
                      .exit_code,
                  0)
            << design;
    }
}

/// The changes that `explore` finds for the first promise that breaks.
Json changes_for(const std::string& design, std::vector<std::string> options = {}) {
    options.insert(options.begin(), {"explore", design + ".json", "--json"});
    return Json::parse(command(options).out)["breaches"].at(0)["explanation"]["variations"];
}

TEST(PipelineFixes, TheFirstOfAnExplorationPassesAnother) {
    struct Row {
        std::string design, fix;
        std::vector<std::string> options = {};
    };
    for (const auto& [design, fix, options] : std::vector<Row>{
             {"late-queued", "api sets enqueued only if the row is missing"},
             {"reminder-copies", "give copies a unique key"},
             {"parent-error-ignored", "do not report success after a failure in worker"},
             {"refund-forgotten", "do not report success after a failure in saga"},
             {"late-payment", "payer sets paid only from pending"},
             {"branch-never-run", "keep the message in a dead-letter queue"},
             {"misspelt-status",
              "ship does nothing unless it can set sent",
              {"--set", "handlers.reaper.on.where=pending"}}}) {
        const Json first = changes_for(design, options)["passing"].at(0);
        EXPECT_THAT(first["summary"].dump(), HasSubstr(fix));
        // An API that writes twice has a second mistake, which these fixes are not for.
        EXPECT_EQ(command({"explore", design + ".json", "--set", first["setting"], "--without",
                           "user_gives_up"})
                      .exit_code,
                  0)
            << design;
    }
}

TEST(PipelineFixes, APauseThatStallsHealthyMessagesIsNoFixAndComesOnce) {
    const Json changes = changes_for("first-fix-stalls-the-queue", {"--only", "crash_server"});
    EXPECT_THAT(changes["passing"].dump(), Not(HasSubstr("pause")));
    std::vector<std::string> pauses;
    for (const Json& each : changes["partial"])
        if (const std::string says = each["summary"]; says.starts_with("pause"))
            pauses.push_back(says);
    ASSERT_EQ(pauses.size(), 1U);
    // The poison message has 21 attempts, and the only worker pauses after each.
    for (const char* const text :
         {"for 1s", "outages of up to 20 seconds", "a healthy message then waits 21s"})
        EXPECT_THAT(pauses.front(), HasSubstr(text));
}

TEST(PipelineFixes, DroppingAnOrderIsAFixOnlyIfNobodyHasPaid) {
    const Json paid = changes_for("charge-then-stock");
    EXPECT_THAT(paid["passing"], IsEmpty());
    EXPECT_THAT(paid["partial"], IsEmpty());
    EXPECT_EQ(paid["rejected"].at(0)["reason"],
              "it drops healthy work: a message then has its call to card, but no row in parcels");
    const Json unpaid =
        changes_for("charge-then-stock", {"--set", R"(handlers.pay.steps=["publish paid","ack"])"});
    EXPECT_THAT(unpaid["passing"].dump(), HasSubstr("only if there is enough"));
}

TEST(PipelineFixes, NoneIsOfferedWhereNoRepairFits) {
    const Json changes = explained("validation")["variations"];
    EXPECT_THAT(changes["passing"], IsEmpty());
    EXPECT_THAT(changes["partial"], IsEmpty());
}

TEST(PipelineFixes, AMarkStaysIfWhatItGuardsCannotBeRepeated) {
    for (const char* const setting :
         {"services.mail.honours_keys=false", "tables.welcomed=plain"}) {
        const Json document =
            Json::parse(command({"explain", "mark-first.json", "--set", setting, "--json"}).out);
        EXPECT_THAT(document["sentences"].dump(), HasSubstr("already marked as seen"));
        EXPECT_THAT(document["variations"].dump(), Not(HasSubstr("in place of the mark seen")));
    }
}

TEST(PipelineFixes, ADeleteTakesARoomBack) {
    EXPECT_THAT(command({"explain", "saga.json"}).out, HasSubstr("finds no row to delete"));
    EXPECT_EQ(command({"run", "saga-with-barrier.json"}).exit_code, 0);
}

TEST(PipelineFixes, EachIncludedDesignWithStateFailsForItsReasonAndGetsItsFix) {
    struct Row {
        std::string story, cause, fix;
    };
    for (const auto& [story, cause, fix] : std::vector<Row>{
             {"lost-update", "has changed since it was read", "in one statement"},
             {"last-item-is-sold-twice", "in stock to -1", "in one statement"},
             {"old-webhook-overwrites", "overwrites the newer update",
              "only if the message is newer"},
             {"recharge-repeats", "'update balances' fails", "record before acting"},
             {"relay-skips-a-failure", "'publish events' fails", "give back the rest"},
             {"cancel-overtakes-booking", "finds no row to delete", "use a barrier"},
             {"retries-keep-up-overload", "after the trouble had ended", "fewer tries"},
             {"outage-fills-dead-letters", "maxReceiveCount", "redrive the dead letters"},
             {"fan-in-never-fires", "already marked as fired", "use an outbox"},
             {"failed-run-has-a-reply", "status=failed", "on_give_up"},
             {"key-expires-before-retry", "idempotency key has expired",
              "keep its idempotency keys"}}) {
        const Json document = Json::parse(command({"explain", story, "--json"}).out);
        EXPECT_THAT(document["sentences"].dump(), HasSubstr(cause));
        EXPECT_THAT(document["variations"]["passing"].dump(), HasSubstr(fix)) << story;
    }
}

TEST(PipelineFixes, TheLockAndTheJoinStay) {
    for (const auto& [design, kept] : {std::pair{"lock", R"(["nack"]},"work 40s")"},
                                       {"fan-in", R"("insert left_done",{"read":"right_done")"}}) {
        const Json fixes = explained(design)["variations"]["passing"];
        EXPECT_THAT(fixes, Not(IsEmpty())) << design;
        for (const Json& fix : fixes)
            EXPECT_THAT(fix["options"].get<std::string>(),
                        testing::AnyOf(Not(HasSubstr("steps")), HasSubstr(kept)));
    }
}

TEST(PipelineFixes, LongerWaitsOnlyHelp) {
    // The last of 30 attempts comes after 29 times 6 minutes.
    const Json outage = explained("long-outage")["variations"];
    ASSERT_EQ(outage["passing"].size(), 1u);
    EXPECT_THAT(outage["passing"][0]["options"].get<std::string>(),
                HasSubstr("handlers.redriver="));
    EXPECT_THAT(outage["partial"].dump(),
                testing::ContainsRegex("survives outages of up to 17[0-4] minutes"));

    EXPECT_THAT(explained("two-pollers").dump(),
                HasSubstr("cron-2 polls jobs for status new, and finds message-3"));

    const Json prefetch = explained("prefetch");
    EXPECT_THAT(prefetch["variations"]["passing"], IsEmpty());
    for (const char* const text : {"extend=10s", "batch=1", "in a batch of"})
        EXPECT_THAT(prefetch.dump(), HasSubstr(text));
}

TEST(PipelineFixes, ExplorePausesBeforeANack) {
    const std::string out = command({"explore", "immediate-nack.json", "--set", "workload.runs=1",
                                     "--only", "crash_server"})
                                .out;
    EXPECT_THAT(out, HasSubstr("passes      pause before nack"));
    EXPECT_THAT(out, Not(HasSubstr("shipper.steps")));
}

TEST(PipelineFixes, TheStarterPassesExploreUntilItsCommentIsFollowed) {
    const TemporaryFolder folder;
    const auto in_folder = [&](std::vector<std::string> words) {
        return run_program({.arguments = std::move(words), .folder = folder.path()});
    };
    in_folder({"init"});
    in_folder({"init", "pipeline"});
    EXPECT_EQ(in_folder({"explore", "my-pipeline.json"}).exit_code, 0);
    EXPECT_THAT(in_folder({"explore", "my-pipeline.json", "--only", "fail_over_server", "--set",
                           "database.replication=asynchronous"})
                    .out,
                HasSubstr("passes      use synchronous replication"));
}

}  // namespace pipeline_fixes_test
}  // namespace redeliver::cli
