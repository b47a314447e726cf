// Differences that are no alarm, those that are a question, and what an answer must not hide.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tester/evidence/excuses/questions.h"
#include "tester/evidence/messages/cells.h"
#include "tester/setup/accept/known.h"
#include "tester/setup/case.h"
#include "tests/tester/random_application.h"

namespace redeliver::tester::recorded {
namespace questions_test {

constexpr int later = 17;
constexpr bool fails = true;

struct Application {
    explicit Application(const Script& script, Writes idle = {})
        : evidence(stored(evidence_of(script, std::move(idle)))) {}

    /// One fault, and so one extra attempt.
    Record run(const Writes& writes, bool has_failed = false) const {
        return Verdicts(evidence, setup)
            .assessed({.fault = PlannedFault{{"COMMIT", 1}}},
                      record_of(trial(later, writes), has_failed));
    }

    /// The violations, or else the claims that need an answer.
    std::string says(const Writes& writes, bool has_failed = false) const {
        const Record record = run(writes, has_failed);
        std::string text = verdict_of(record);
        if (!text.empty()) return text;
        for (const Assumption& each : record.application.value().assumptions)
            if (!setup.claims.contains(each.claim)) text += each.claim + "?";
        return text;
    }

    Evidence evidence;
    tester::Setup setup = setup_of();
};

Write order(int n) { return insert("orders", {{"id", key(n)}}); }
Write set(const std::string& table, const std::string& column, const std::string& from,
          const std::string& to) {
    return update(table, {{"id", "1"}, {column, from}}, {{column, to}});
}
Write entry(const std::string& table, int id, const std::string& text) {
    return insert(table, {{"id", std::to_string(id)}, {"text", text}});
}
Write removed(Write write) {
    std::swap(write.before, write.after);
    return write;
}

TEST(NoAlarm, OnlyAPastTimeThatMovesToTheCurrentOneIsNoChange) {
    for (const auto& [old, after_failure, if_lost] :
         {std::tuple(time(0, -3), "", ""), std::tuple(std::string("NULL"), "HALF DONE", "LOST"),
          std::tuple(time(0, 30), "HALF DONE", "LOST")}) {
        const auto touch = [from = old](int n) { return set("tokens", "at", from, time(n)); };
        const Application api([&](int n) { return Writes{touch(n), order(n)}; });
        EXPECT_EQ(api.says({touch(later)}, fails), after_failure) << old;
        EXPECT_EQ(api.says({order(later)}), if_lost) << old;
        EXPECT_EQ(Application([&](int n) { return Writes{touch(n)}; }).says({}), "LOST");
    }
}

TEST(NoAlarm, AHoldMayExpireIfNothingElseRemains) {
    const Write held = insert("holds", {{"id", "1"}, {"status", "held"}});
    const Write taken = set("shows", "seats", "10", "9");
    const Write charge = insert("POST /charges", {{"cents", "999"}}, Write::Kind::call);
    const Application api([&](int) {
        return Writes{held, taken, set("holds", "status", "held", "paying"), charge,
                      set("holds", "status", "paying", "sold")};
    });
    const Write expired = set("holds", "status", "held", "expired");
    const Write freed = set("shows", "seats", "9", "10");
    EXPECT_EQ(api.says({held, taken, expired, freed}, fails), "");
    EXPECT_EQ(api.says({held, taken, expired, freed}), "LOST");
    EXPECT_EQ(api.says({held, taken, expired}, fails), "HALF DONE");
    EXPECT_EQ(api.says({held, charge, expired}, fails), "HALF DONE");
    EXPECT_EQ(api.says({held, set("holds", "status", "held", "paying")}, fails), "HALF DONE");
}

TEST(Questions, ANoteOnARowDoesNotEndIt) {
    const Row begun = {{"id", "a"}, {"status", "new"}, {"by", "NULL"}, {"at", "NULL"}};
    const auto moved = [&](const Row& cells) {
        return Writes{insert("carts", begun), update("carts", begun, cells)};
    };
    const Application api([&](int n) {
        Writes writes = moved({{"status", "paid"}, {"by", "web"}});
        writes.push_back(order(n));
        return writes;
    });
    EXPECT_EQ(api.says(moved({{"status", "expired"}, {"by", "sweeper"}}), fails), "");
    for (const Row& cells : {Row{{"status", "paid"}, {"by", "sweeper"}}, Row{{"at", time(later)}}})
        EXPECT_EQ(api.says(moved(cells), fails), "carts may remain after a failed request?");
}

TEST(NoAlarm, AMeasuredDurationMayDifferAndAGivenOneMayNot) {
    const auto report = [](const std::string& text) { return Writes{entry("reports", 1, text)}; };
    const Application measures([&](int) { return report("was down for 0 seconds"); });
    EXPECT_EQ(measures.says(report("was down for 0 seconds")), "");
    Writes late = report("was down for 32 seconds");
    late.front().cause = Write::Cause::unknown;
    EXPECT_EQ(measures.says(late), "");
    const Application promises([&](int) { return report("valid for 15 days"); });
    EXPECT_EQ(promises.says(report("valid for 30 days")), "DIFFERENT");
}

TEST(NoAlarm, AStampMayDifferUnlessItIsEmptyOrInTheFuture) {
    const auto paid = [](int n, const std::string& at) {
        return Writes{insert("orders", {{"id", key(n)}, {"paid_at", at}})};
    };
    const Application api([&](int n) { return paid(n, time(n)); });
    EXPECT_EQ(api.says(paid(later, time(later))), "");
    EXPECT_NE(api.says(paid(later, "NULL")), "");
    EXPECT_NE(api.says(paid(later, time(later, 30))), "");
}

TEST(NoAlarm, OnlyTheLastPutOfAUrlCounts) {
    const auto put = [](const std::string& state) {
        return insert("PUT /order", {{"state", state}}, Write::Kind::call);
    };
    const Application api([&](int) { return Writes{put("pending"), put("paid")}; });
    EXPECT_EQ(api.says({put("pending"), put("paid"), put("pending"), put("paid")}), "");
    EXPECT_NE(api.says({put("pending"), put("paid"), put("pending")}), "");
}

// Each trial may have the stub on another port.
TEST(Questions, AHeaderThatDiffersBetweenCallsMayBeAKeyUnlessHttpDefinesIt) {
    for (const auto& [header, verdict] :
         {std::pair("x-once", "x-once of POST /hook is an idempotency key?"),
          std::pair("host", "TWICE")}) {
        const auto hook = [&](int n) {
            Write call = insert("POST /hook", {{"order", key(n)}}, Write::Kind::call);
            call.headers = {{header, std::to_string(n)}};
            return call;
        };
        const Application api([&](int n) { return Writes{hook(n)}; });
        EXPECT_EQ(api.says({hook(later), hook(later)}), verdict);
    }
}

TEST(Questions, ASessionMayRemainAfterAFailedLogin) {
    const auto session = [](int n) { return insert("sessions", {{"id", key(n)}}); };
    const Application api([&](int n) { return Writes{session(n), order(n)}; });
    EXPECT_EQ(api.says({session(later)}, fails), "sessions gets a row for each attempt?");
}

TEST(NoAlarm, TheStorageOfAJobLibraryIsAQueue) {
    const Write count = set("Redis bull:pay:id", "value", "1", "2");
    const Write job = entry("Redis bull:pay:wait", 1, "job");
    const Write stalled = entry("Redis bull:pay:events", 1, "stalled");
    const Application api([&](int n) { return Writes{count, job, order(n), removed(job)}; });
    EXPECT_EQ(api.says({job, stalled, order(later), removed(job)}), "");
    EXPECT_EQ(api.says({count, job}), "STUCK");
    EXPECT_EQ(api.says({count, job, order(later)}), "STUCK");
    EXPECT_EQ(api.says({count, job, removed(job)}), "LOST");
    // Without a worker in the test, the job is part of the work.
    const Application producer([&](int n) { return Writes{order(n), count, job}; });
    EXPECT_EQ(producer.says({order(later)}), "LOST");
    const Application without_library([&](int n) { return Writes{order(n)}; });
    EXPECT_EQ(without_library.says({order(later), entry("Redis retry", 1, "x")}), "DIFFERENT");
}

TEST(NoAlarm, TheNextRunOfAScheduleIsNoUnfinishedJob) {
    const Write count = set("Redis bull:pay:id", "value", "1", "2");
    const Write job = entry("Redis bull:pay:wait", 1, "job");
    const Write today = entry("Redis bull:nightly:delayed", 1, "today");
    const Write tomorrow = entry("Redis bull:nightly:delayed", 2, "tomorrow");
    const Write retry = entry("Redis bull:nightly:delayed", 3, "retry");
    const Application api([&](int n) { return Writes{count, job, order(n), removed(job)}; });
    EXPECT_EQ(api.says({order(later), removed(today), tomorrow}), "");
    EXPECT_EQ(api.says({order(later), tomorrow}), "STUCK");
    EXPECT_EQ(api.says({order(later), removed(today), tomorrow, retry}), "STUCK");
}

TEST(NoAlarm, AJobIsFinishedEvenByAStatementThatRecurringJobsSend) {
    const auto job = [](int id, const std::string& task) {
        const Row row = {{"id", std::to_string(id)}, {"task", task}, {"status", "todo"}};
        return Writes{insert("procrastinate_jobs", row),
                      with_cause(Write::Cause::timer,
                                 update("procrastinate_jobs", row, {{"status", "succeeded"}}))};
    };
    const auto paid = [&](int n) { return Writes{job(n, key(n))[0], order(n), job(n, key(n))[1]}; };
    const Application api(paid, job(100, "sweep"));
    EXPECT_THAT(api.run(paid(later)).application.value().changes, testing::SizeIs(1));
}

TEST(Questions, ANameMakesAQuestionAndOnlyAnAnswerAPass) {
    for (const auto& [column, unanswered] :
         {std::pair("retryCount", "jobs.retryCount counts attempts?"),
          std::pair("entries", "DIFFERENT")}) {
        const auto counted = [name = column](const char* to) {
            return Writes{set("jobs", name, "4", to)};
        };
        Application api([&](int) { return counted("5"); });
        EXPECT_EQ(api.says(counted("6")), unanswered);
        bool& answer = api.setup.claims[fmt::format("jobs.{} counts attempts", column)];
        EXPECT_EQ(api.says(counted("6")), "DIFFERENT");
        answer = true;
        EXPECT_EQ(api.says(counted("6")), "");
        EXPECT_EQ(api.says(counted("7")), "DIFFERENT");
        EXPECT_EQ(api.says(counted("3")), "DIFFERENT");
    }
}

TEST(Questions, ALogMayGainARowAndLosesOneOnlyIfItIsBestEffort) {
    const auto line = [](int id, const char* text = "ordered") {
        return entry("audit_log", id, text);
    };
    Application api([&](int n) { return Writes{line(n), order(n)}; });
    EXPECT_EQ(api.says({line(8), line(9), order(later)}), "audit_log is a log?");
    EXPECT_EQ(api.says({line(8)}, fails), "audit_log is a log?");
    api.setup.claims["audit_log is a log"] = true;
    EXPECT_EQ(api.says({line(8, "retried"), line(9), order(later)}), "");
    EXPECT_EQ(api.says({order(later)}), "audit_log is best effort?");
    api.setup.claims["audit_log is best effort"] = false;
    EXPECT_EQ(api.says({order(later)}), "LOST");
    EXPECT_EQ(api.says({line(8, "refunded"), order(later)}), "DIFFERENT");
    EXPECT_EQ(api.says({removed(line(1, "old")), line(8), order(later)}), "DIFFERENT");
    const Application logger([&](int n) { return Writes{line(n)}; });
    EXPECT_EQ(logger.says({line(8), line(9)}), "TWICE");
}

TEST(Questions, BestEffortCoversItsPlaceAndNoOther) {
    const auto line = [](int id) { return entry("request_log", id, "201"); };
    Application api([&](int n) { return Writes{line(n), order(n)}; });
    api.setup.claims["request_log is best effort"] = true;
    EXPECT_EQ(api.says({order(later)}), "");
    EXPECT_EQ(api.says({entry("request_log", 8, "500")}, fails), "");
    EXPECT_EQ(api.says({line(8), line(9), order(later)}), "");
    EXPECT_EQ(api.says({line(8)}), "LOST");
    EXPECT_EQ(api.says({order(later), order(later + 1)}), "DIFFERENT");
}

TEST(Questions, BestEffortIsOfferedOnlyForAByProductThatNobodyReads) {
    for (const auto& [table, if_lost] :
         {std::pair("page_stats", "page_stats is best effort?"), std::pair("pages", "LOST"),
          std::pair("audit_outbox", "LOST"), std::pair("Kafka audit", "LOST")}) {
        const Application api([name = table](int n) {
            return Writes{entry(name, n, "a"), order(n)};
        });
        EXPECT_EQ(api.says({order(later)}), if_lost);
    }
    const Application only([](int n) {
        return Writes{entry("stats", n, ""), entry("log", n, "")};
    });
    EXPECT_EQ(only.says({entry("log", later, "")}), "LOST");

    const Application api([](int n) { return Writes{entry("stats", n, ""), order(n)}; });
    Record reads = record_of(trial(later, {order(later)}));
    reads.events = {{.what = "SELECT orders",
                     .request = R"('select * from orders join "public"."stats" using (id)')",
                     .connection = 1}};
    const TrialPlan plan = {.fault = PlannedFault{{"COMMIT", 1}}};
    EXPECT_EQ(verdict_of(Verdicts(api.evidence, api.setup).assessed(plan, reads)), "LOST");
}

TEST(Questions, ACellThatTheWorkLeavesAloneNeedsNoTellingName) {
    const auto job = [](const char* count, const char* note) {
        return Writes{insert("jobs", {{"id", "a"}, {"n", count}, {"note", note}})};
    };
    const Application api([&](int) { return job("0", "NULL"); });
    EXPECT_EQ(api.says(job("1", "swept")),
              "jobs.n counts attempts?jobs.note describes the attempt?");
    EXPECT_EQ(api.says(job("999", "NULL")), "DIFFERENT");
    EXPECT_EQ(Application([&](int) { return job("0", "paid"); }).says(job("0", "new")),
              "DIFFERENT");
}

TEST(Questions, ANewMemberOfAnEmptyJsonObjectIsAskedAboutLikeAColumn) {
    const auto job = [](const char* json) {
        Row row = {{"id", "a"}};
        add_cell(row, "meta", json);
        return Writes{insert("jobs", row)};
    };
    const Application api([&](int) { return job("{}"); });
    EXPECT_EQ(api.says(job(R"({"rescues": 1})")), "jobs.meta.rescues counts attempts?");
    EXPECT_EQ(api.says(job(R"({"cents": 999})")), "DIFFERENT");
}

TEST(Questions, AnswersAreReadAsPeopleWriteThemAndKeptInACase) {
    const std::string odd = claim_text(Claim::is_log, "Redis #a\nb");
    const KnownBreaches known("\xEF\xBB\xBFYes\tjobs.n \t counts attempts # why\r\nno " + odd,
                              "a.txt");
    const UserAnswers answers = {{"jobs.n counts attempts", true}, {odd, false}};
    EXPECT_EQ(known.answers(), answers);
    EXPECT_EQ(KnownBreaches(known.text(), "b.txt").answers(), answers);
    Case recorded = {.setup = setup_of(), .fault = {}, .breach = {}};
    recorded.setup.claims = answers;
    EXPECT_EQ(read_case(write_case(recorded), "case.json").setup.claims, answers);
    for (const char* const text :
         {"yes", "t is a log", "yes is a log", "yes t is log", "yes t is a log\nno t is a log"})
        EXPECT_THROW(KnownBreaches(text, "a.txt"), scenarios::BadInput) << text;
}

/// Adds an application's notes about its attempts, also to the very rows of its work.
Writes with_bookkeeping(Writes work, int n, int attempts) {
    for (Write& write : work) {
        // The rows with 5 are those of the hourly job.
        if (!write.after || write.before || write.after->at(Disguise().value) == "5") continue;
        write.after->insert({{"attempts", std::to_string(attempts)},
                             {"last_error", attempts > 1 ? "timed out" : "NULL"},
                             {"redelivered", attempts > 1 ? "true" : "false"},
                             {"retry_at", attempts > 1 ? time(n) : "NULL"}});
    }
    work.push_back(insert("idempotency_keys", {{"id", key(n)}}));
    for (int i = 0; i < attempts; ++i)
        for (const char* const table : {"audit_log", "sessions"})
            work.push_back(entry(table, 2 * n + i, "ann"));
    return work;
}

TEST(QuestionsProperty, NoAnswerHidesALostOrRepeatedWriteOfTheWork) {
    std::set<Claim> offered;
    int found = 0;
    for (std::uint32_t seed = 0; seed < 60; ++seed) {
        RandomApplication model(seed);
        const Writes idle = model.run(0);
        const std::vector<Writes> baselines = {{}, model.run(1), model.run(2), model.run(3)};
        const Application plain([&](int n) { return baselines.begin()[n]; }, idle);
        Application noisy([&](int n) { return with_bookkeeping(baselines.begin()[n], n, 1); },
                          idle);
        const Writes right = model.run(later);
        // Only controls could clear a rare value, and this test runs none.
        if (!plain.says(right).empty()) continue;
        for (const Record& record : {noisy.run(with_bookkeeping(right, later, 2)),
                                     noisy.run(with_bookkeeping({}, later, 1), fails)}) {
            EXPECT_EQ(verdict_of(record), "") << "seed " << seed;
            for (const Assumption& each : record.application.value().assumptions) {
                noisy.setup.claims[each.claim] = true;
                offered.insert(claim_in(each.claim)->claim);
            }
        }
        for (const RandomStatement& statement : model.statements())
            for (const int times : {0, 2}) {
                if (times == 2 && statement.verb > RandomStatement::Verb::add) continue;
                const Writes wrong = model.run(later, {statement.number, times});
                for (const bool has_failed : {false, true}) {
                    if (plain.says(wrong, has_failed).empty()) continue;
                    EXPECT_NE(verdict_of(noisy.run(with_bookkeeping(wrong, later, 2), has_failed)),
                              "")
                        << "seed " << seed << ": statement " << statement.number << " runs "
                        << times << " times";
                    ++found;
                }
            }
    }
    // Only the first seven claims are about a comparison of rows, apart from `best_effort`. That
    // is not offered here, because the narrow answers are enough.
    EXPECT_EQ(offered.size(), static_cast<std::size_t>(Claim::may_remain) + 1);
    EXPECT_GT(found, 300);
}

}  // namespace questions_test
}  // namespace redeliver::tester::recorded
