#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tester/setup/accept/known.h"
#include "tests/tester/recorded_writes.h"

namespace redeliver::tester::recorded {
namespace accepted_endings_test {

using testing::HasSubstr;

/// `next` follows the charge. Its amount is so many times that of the charge.
Writes saga(int n, const std::string& status = "shipped", const char* next = "POST /parcels",
            int times = 1) {
    const int cents = 980 + n * n % 37;
    Writes writes = {insert("orders", {{"id", std::to_string(n)}, {"status", status}}),
                     insert("POST /charges", {{"order", key(n)}, {"cents", std::to_string(cents)}},
                            Write::Kind::call)};
    if (next != nullptr)
        writes.push_back(insert(
            next, {{"order", key(n)}, {"amount", std::to_string(times * cents)}, {"at", time(n)}},
            Write::Kind::call));
    return writes;
}

Breach breach_of(int n, const Writes& writes, bool has_failed = false) {
    const Reference reference(evidence_of([](int each) { return saga(each); }));
    return breaches_of(reference, trial(n, writes), has_failed).at(0);
}

TrialPlan plan(Fault fault) { return {.fault = PlannedFault{{"POST /parcels", 1}, fault}}; }

std::string file_for(const Breach& breach) {
    KnownBreaches known;
    known.add(breach, plan(Fault::answer_lost));
    return known.text();
}

TEST(AcceptedEndings, AnEndingIsValidUnderAnyFaultAndAcceptsNoOther) {
    const std::string text = file_for(breach_of(7, saga(7, "cancelled", "POST /refunds")));
    EXPECT_THAT(text, HasSubstr("version 13\n"));
    EXPECT_THAT(text, HasSubstr("  extra in POST /refunds: amount=~980 at=<time> order={key}\n"));
    const KnownBreaches known(text, "accept.txt");
    const auto accepts = [&](const Writes& writes, bool has_failed = false) {
        return known.has(breach_of(31, writes, has_failed), plan(Fault::paused));
    };
    EXPECT_TRUE(accepts(saga(31, "cancelled", "POST /refunds")));
    EXPECT_FALSE(accepts(saga(31, "cancelled", "POST /refunds"), true));
    EXPECT_FALSE(accepts(saga(31, "cancelled", nullptr)));
    EXPECT_FALSE(accepts(saga(31, "cancelled", "POST /refunds", 2)));
    EXPECT_FALSE(accepts(saga(31, "cancelling", "POST /refunds")));
    Writes refunded_twice = saga(31, "cancelled", "POST /refunds");
    refunded_twice.push_back(refunded_twice.back());
    EXPECT_FALSE(accepts(refunded_twice));
}

TEST(AcceptedEndings, AnEndingIsNoLongerValidOnceTheApplicationDoesMoreBeforeIt) {
    const auto free_of_charge = [](Writes writes) {
        writes.erase(writes.begin() + 1);
        return writes;
    };
    const Reference before(evidence_of([&](int n) { return free_of_charge(saga(n)); }));
    const Writes cancelled = saga(7, "cancelled", nullptr);
    const KnownBreaches known(
        file_for(breaches_of(before, trial(7, free_of_charge(cancelled))).at(0)), "accept.txt");
    EXPECT_FALSE(known.has(breach_of(7, cancelled), {}));
}

TEST(AcceptedEndings, OnlyAnOlderEndingIgnoresALostHeader) {
    const auto signed_saga = [](Writes writes) {
        writes[1].headers = {{"account", "7"}};
        return writes;
    };
    const Reference reference(evidence_of([&](int n) { return signed_saga(saga(n)); }));
    const auto breach = [&](const Writes& writes) {
        return breaches_of(reference, trial(7, writes)).at(0);
    };
    const Writes refunded = saga(7, "cancelled", "POST /refunds");
    const std::string text = file_for(breach(signed_saga(refunded)));
    const KnownBreaches older(replaced(text, "version 13", "version 7"), "accept.txt");
    EXPECT_FALSE(KnownBreaches(text, "accept.txt").has(breach(refunded), {}));
    EXPECT_TRUE(older.has(breach(refunded), {}));
    EXPECT_FALSE(older.has(breach(saga(7)), {}));
}

TEST(AcceptedEndings, NeedNoLineThatTheComparisonExcuses) {
    const KnownBreaches known(
        "ending  the request succeeds\n"
        "  different in orders: status=cancelled updated_at=<time>\n"
        "  extra in audit: what=retry\n",
        "accept.txt");
    const auto accepts = [&](const std::set<std::string>& excused) {
        const RowDifference row = {.how = RowDifference::How::different,
                                   .table = "orders",
                                   .cells = {{"status", "cancelled"}}};
        return known.has(
            {.promise = Promise::none_different, .ending = {.rows = {row}, .excused = {excused}}},
            {});
    };
    EXPECT_TRUE(accepts({"orders.updated_at", "audit"}));
    EXPECT_FALSE(accepts({"orders.updated_at"}));
    EXPECT_FALSE(accepts({"audit"}));
}

TEST(AcceptedEndings, AnyTextSurvivesTheFile) {
    for (const std::string status :
         {"", "two words # here", "\"a\\b\"", "line\r\nLOST no fault", "é\xff", "[a]?", "#1"}) {
        const Breach breach = breach_of(7, saga(7, status, "odd: \"name\""));
        const KnownBreaches known(file_for(breach), "accept.txt");
        EXPECT_EQ(known.size(), 1U);
        EXPECT_TRUE(known.has(breach, {})) << status;
        EXPECT_FALSE(known.has(breach_of(7, saga(7, "ab", "odd: \"name\"")), {})) << status;
    }
}

TEST(AcceptedEndings, AnOldLineStillAcceptsAnyDamageAtItsStep) {
    const KnownBreaches known("version 5\nLOST  answer lost  POST /parcels\n", "accept.txt");
    const Breach breach = breach_of(7, saga(7, "cancelled", nullptr));
    EXPECT_TRUE(known.has(breach, plan(Fault::answer_lost)));
    EXPECT_FALSE(known.has(breach, plan(Fault::paused)));
}

TEST(AcceptedEndings, AnAnswerOfBestEffortIsKeptButNotProposed) {
    const KnownBreaches known("version 11\nyes  Redis metrics is best effort\n", "accept.txt");
    EXPECT_EQ(KnownBreaches(known.text(), "shard").answers().size(), 1U);
    const std::string proposed = known.proposed_text();
    EXPECT_THAT(proposed, testing::HasSubstr("# yes  Redis metrics is best effort"));
    EXPECT_TRUE(KnownBreaches(proposed, "accept.txt").answers().empty());
}

TEST(AcceptedEndings, RefusesABadLine) {
    for (const auto& [text, error] :
         {std::pair("extra in orders: a=1", "before it"),
          std::pair("ending soon", "expected 'ending  the request succeeds'"),
          std::pair("ending the request fails\nextra in orders", "a colon"),
          std::pair("ending the request fails\nextra in t: a=b c",
                    "found 'c', expected COLUMN=VALUE"),
          std::pair("ending the request fails\nextra in t: a=\"b", "a closing quote")})
        EXPECT_THAT([text = text] { return KnownBreaches(text, "accept.txt"); },
                    testing::ThrowsMessage<scenarios::BadInput>(HasSubstr(error)));
}

}  // namespace accepted_endings_test
}  // namespace redeliver::tester::recorded
