// The verdict on an application, from recorded writes.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tester/evidence/values/hashes.h"
#include "tester/verdict/endings/blind_spots.h"
#include "tests/tester/recorded_writes.h"

namespace redeliver::tester::recorded {
namespace endings_test {

using std::to_string;
using testing::ElementsAre;
using testing::IsEmpty;
using Cause = Write::Cause;
using Kind = Write::Kind;

/// The trial under test. It runs on the next day.
constexpr int later = 17;

Write debit(int from, int cents) {
    return update("accounts", {{"id", "1"}, {"balance", to_string(from)}},
                  {{"balance", to_string(from - cents)}});
}
Write order(int n) {
    return insert("orders", {{"id", to_string(n)}, {"name", key(n)}, {"at", time(n)}});
}
Write payment(int id, int order) {
    return insert("payments", {{"id", to_string(id)}, {"order_id", to_string(order)}});
}
Write ledger(int id, int cents) {
    return insert("ledger", {{"id", to_string(id)}, {"cents", to_string(cents)}});
}
Write mail(const std::string& text) { return insert("mail", {{"text", text}}, Kind::mail); }
Write event(const char* type) { return insert("Kafka events", {{"type", type}}, Kind::message); }
Write set(const std::string& from, const std::string& to) {
    return update("users", {{"id", "1"}, {"cell", from}}, {{"cell", to}});
}
Write summed(Write write) { return with_cause(Cause::unknown, std::move(write)); }
Write by_timer(Write write) { return with_cause(Cause::timer, std::move(write)); }
Writes purchase(int n) { return {order(n), payment(n + 50, n), debit(10000, 999)}; }

struct Outcome {
    Writes writes;
    std::string verdict;
    bool has_failed = false;
};

void expect(const Reference::Evidence& evidence, const std::vector<Outcome>& outcomes) {
    const Reference reference(evidence);
    for (std::size_t i = 0; i < outcomes.size(); ++i)
        EXPECT_EQ(verdict_of(reference, trial(later, outcomes[i].writes), outcomes[i].has_failed),
                  outcomes[i].verdict)
            << "outcome " << i;
    EXPECT_THAT(blind_spots_of(reference).serious, IsEmpty());
}

TEST(Endings, RowsAreMissingRepeatedOrDifferent) {
    const Write paid = payment(90, later);
    expect(evidence_of(purchase),
           {{purchase(later), ""},
            {{order(later), debit(10000, 999)}, "LOST"},
            {{order(later), paid}, "LOST"},
            {{order(later), paid, payment(91, later), debit(10000, 999)}, "TWICE"},
            {{order(later), paid, debit(10000, 999), debit(9001, 999)}, "DIFFERENT"},
            {{order(later), paid, debit(10000, 999), debit(9001, -999), debit(10000, 999)}, ""},
            {{order(later), payment(90, 3), debit(10000, 999)}, "DIFFERENT"},
            {{order(later), paid, debit(10000, 999), ledger(1, 1)}, "DIFFERENT"},
            {{}, "", true},
            {purchase(later), "", true},
            {{debit(10000, 999), debit(9001, -999)}, "", true},
            {{order(later)}, "HALF DONE", true}});
}

TEST(Endings, AnAmountThatVariesIsComparedByItsSizeAndItsWrites) {
    expect(evidence_of([](int n) { return Writes{summed(debit(10000, 985 + 7 * n))}; }),
           {{{summed(debit(10000, 1019))}, ""}, {{summed(debit(10000, 1990))}, "DIFFERENT"}});
    expect(evidence_of([](int n) { return Writes{debit(10000, 100 * n * n)}; }),
           {{{debit(10000, 3000)}, ""},
            {{debit(10000, 200), debit(9800, 200)}, "DIFFERENT"},
            {{}, "LOST"}});
    const Reference without_log(
        evidence_of([](int n) { return Writes{summed(debit(10000, 100 * n * n))}; }));
    EXPECT_THAT(blind_spots_of(without_log).serious, ElementsAre("accounts.balance"));
}

TEST(Endings, ATimeIsComparedByItsDistance) {
    expect(evidence_of([](int n) { return Writes{set("NULL", time(n, 30))}; }),
           {{{set("NULL", time(later, 30))}, ""},
            {{set("NULL", time(later, 30)), set(time(later, 30), time(later, 60))}, "DIFFERENT"}});
    expect(evidence_of([](int) { return Writes{set("2027-03-01", "2027-03-02")}; }),
           {{{set("2027-03-01", "2027-03-02")}, ""},
            {{set("2027-03-01", "2027-03-03")}, "DIFFERENT"}});
    expect(evidence_of([](int) { return Writes{set("NULL", "2026-12-28")}; }),
           {{{set("NULL", "2026-12-29")}, ""}});
}

TEST(Endings, ATimeThatLosesItsMicrosecondsHasNotChanged) {
    const auto with_cell = [](int n, const char* from, const char* to) {
        const std::string second = "2027-03-01 10:00:00";
        return Writes{order(n), set(second + from, second + to)};
    };
    expect(evidence_of([&](int n) { return with_cell(n, ".725085+00", ".725+00"); }),
           {{{order(later)}, ""},
            {with_cell(later, ".725085", ".725000"), ""},
            {with_cell(later, ".725085+00", "+00"), ""},
            {with_cell(later, ".725085+00", ".724+00"), "DIFFERENT"},
            {with_cell(later, ".725085+00", ".725+01"), "DIFFERENT"}});
}

TEST(Endings, AControlShowsThatADueDateFollowsTheClock) {
    const auto due = [](int n, int days = 30) {
        return Writes{set("NULL", time(n, days).substr(0, 10))};
    };
    Reference::Evidence evidence = evidence_of(due);
    expect(evidence, {{due(later), "DIFFERENT"}});
    evidence.controls = {trial(later + 1, due(later + 1))};
    expect(evidence, {{due(later), ""}, {due(later, 60), "DIFFERENT"}});
}

TEST(Endings, AWordThatVariesMatchesAnyWordAndHidesNoOther) {
    expect(evidence_of(
               [](int n) { return Writes{set("old", fmt::format("sha256$Zm{0}ET$ab{0}", n))}; }),
           {{{set("old", "sha256$ZmGETjUOS$cd")}, ""},
            {{set("old", "NULL")}, "DIFFERENT"},
            {{}, "LOST"}});
    expect(evidence_of(
               [](int n) { return Writes{mail(fmt::format("Order {} costs 9.99 euros", n))}; }),
           {{{mail("Order 170 costs 9.99 euros")}, ""},
            {{mail("Order 17 costs 19.98 euros")}, "DIFFERENT"}});
}

TEST(Endings, AnAgeInATextIsATime) {
    const auto alert = [](std::string_view age, int pings = 1) {
        return Writes{mail(fmt::format("Last ping: {}, of {}. Act now", age, pings))};
    };
    expect(evidence_of([&](int) { return alert("2\u00A0seconds ago"); }),
           {{alert("now"), ""},
            {alert("a second ago"), ""},
            {alert("16 minutes ago"), ""},
            {alert("never"), "DIFFERENT"},
            {alert("now", 2), "DIFFERENT"}});
}

TEST(Endings, EachDistinctMessageMustComeAtLeastOnce) {
    expect(evidence_of([](int) {
               return Writes{event("paid"), event("shipped")};
           }),
           {{{event("shipped"), event("paid"), event("paid")}, ""},
            {{event("paid"), event("paid")}, "LOST"}});
}

TEST(Endings, TheBackgroundIsSubtractedRowByRow) {
    const Write interest = by_timer(ledger(70, 1));
    for (const Cause cause : {Cause::step, Cause::near_step, Cause::unknown}) {
        const auto entry = [=](int id) { return with_cause(cause, ledger(id, -999)); };
        expect(evidence_of(
                   [&](int n) {
                       return Writes{entry(n), interest};
                   },
                   {by_timer(ledger(1, 1)), by_timer(ledger(2, 1))}),
               {{{entry(9)}, ""},
                {{entry(9), interest, by_timer(ledger(71, 1))}, ""},
                {{entry(9), entry(10), interest}, "TWICE"},
                {{interest}, "LOST"}});
    }
    const auto fee = [](int from) { return by_timer(debit(from, 5)); };
    expect(evidence_of(
               [&](int) {
                   return Writes{debit(10000, 999), fee(9001)};
               },
               {fee(10000), fee(9995)}),
           {{{fee(10000), debit(9995, 999), fee(8996)}, ""},
            {{debit(10000, 999), fee(9001), debit(8996, 999)}, "DIFFERENT"}});
}

TEST(Endings, AServiceMayDeleteWhatItHasRegistered) {
    const auto entry = [](const char* name) { return insert("registry", {{"name", name}}); };
    const auto deleted = [&](const char* name) {
        Write write = entry(name);
        std::swap(write.before, write.after);
        return write;
    };
    expect(evidence_of([](int n) { return Writes{order(n)}; }, {by_timer(entry("worker 17"))}),
           {{{order(later), deleted("worker 4")}, ""},
            {{order(later), deleted("settings")}, "DIFFERENT"}});
}

TEST(Endings, WhatCannotBeToldFromTheBackgroundOrFromChanceIsNamed) {
    Reference::Evidence evidence = evidence_of(
        [](int n) {
            return Writes{order(n), summed(debit(10000, 1009))};
        },
        {summed(debit(10000, 10))});
    EXPECT_THAT(blind_spots_of(Reference(evidence)).serious, ElementsAre("accounts.balance"));
    evidence.ignored = {"accounts.bal*"};
    EXPECT_THAT(blind_spots_of(Reference(evidence)).serious, IsEmpty());
    evidence = evidence_of([](int n) {
        return n == 2 ? Writes{order(n), ledger(1, 1)} : Writes{order(n)};
    });
    EXPECT_THAT(blind_spots_of(Reference(evidence)).serious, ElementsAre("ledger"));

    // An hour after the request, the same row is taken for that of a nightly job.
    for (TrialWrites& each : evidence.baselines)
        if (each.writes.size() > 1) each.writes.back().clock = each.began + std::chrono::hours(1);
    const BlindSpots spots = blind_spots_of(Reference(evidence));
    EXPECT_THAT(spots.serious, IsEmpty());
    EXPECT_TRUE(spots.others.contains("ledger"));
}

TEST(Endings, EqualRowsOfDifferentWritersAreTwiceWithoutAnyFault) {
    for (const auto& [writer, verdict] : {std::pair("worker", ""), std::pair("replica", "TWICE")}) {
        const auto script = [writer = writer](int n) {
            Writes writes = {ledger(2 * n, 999), ledger(2 * n + 1, 999)};
            writes.back().writer = writer;
            return writes;
        };
        expect(evidence_of(script), {{script(later), verdict}});
    }
    expect(evidence_of([](int) { return Writes(2, mail("Hello")); }),
           {{Writes(2, mail("Hello")), "TWICE"}});
}

TEST(Endings, OneMoreMailIsUnavoidableIfTheFirstWasNotRecorded) {
    Write unrecorded = mail("Hello");
    unrecorded.step = 1;
    expect(evidence_of([](int) {
               return Writes{mail("Hello"), mail("Bye")};
           }),
           {{{unrecorded, mail("Hello"), mail("Bye")}, ""},
            {{mail("Hello"), mail("Hello"), mail("Bye")}, "TWICE"},
            {{unrecorded, mail("Bye"), mail("Bye")}, "TWICE"},
            {{unrecorded, mail("Hello"), mail("Hello"), mail("Bye")}, "TWICE"}});
}

TEST(Endings, TheLastMailMustHaveTheCodeThatIsStored) {
    const auto code = [](int n) { return fmt::format("GIFT{}X", n * 7919); };
    Write first = mail("Use " + code(5));
    first.step = 1;
    expect(evidence_of([&](int n) {
               return Writes{set("NULL", code(n)), mail("Use " + code(n))};
           }),
           {{{set("NULL", code(5)), first, mail("Use " + code(5))}, ""},
            {{set("NULL", code(5)), first, set(code(5), code(6)), mail("Use " + code(6))}, ""},
            {{set("NULL", code(5)), first, mail("Use " + code(6))}, "DIFFERENT"},
            {{set("NULL", code(5)), mail("Use " + code(6))}, "DIFFERENT"}});
}

TEST(Endings, AFailedRequestMayLeaveARecordOfItsFailureAndNothingElse) {
    const Write begun = insert("users", {{"id", "1"}, {"cell", "pending"}});
    const Write charge = insert("POST /charges", {{"cents", "999"}}, Kind::call);
    expect(evidence_of([&](int) {
               return Writes{begun, charge, set("pending", "paid")};
           }),
           {{{begun, set("pending", "failed")}, "", true},
            {{begun, set("pending", "failed")}, "LOST"},
            {{begun}, "HALF DONE", true},
            {{begun, charge, set("pending", "failed")}, "HALF DONE", true}});
}

TEST(Endings, OneOfThousandsOfRowsIsMissed) {
    const auto script = [](int n) {
        Writes writes;
        for (int i = 0; i < 2000; ++i) writes.push_back(ledger(2000 * n + i, i));
        return writes;
    };
    Writes fewer = script(later);
    fewer.erase(fewer.begin() + 700);
    expect(evidence_of(script), {{script(later), ""}, {fewer, "LOST"}});
}

std::string uuid(int n) { return fmt::format("5f0c1a2e-77aa-4b1c-9d3e-{:012x}", n * 7919); }

std::set<std::string> notes_of(const Record& record) {
    return record.application.value().tolerated;
}

TEST(Endings, AKeyThatComesFromAMessageTellsRowsApart) {
    const auto script = [](int n) {
        Writes writes = {insert("inbox", {{"id", uuid(n)}, {"order", key(n)}}),
                         insert("inbox", {{"id", uuid(n + 100)}, {"order", key(n)}})};
        writes.back().writer = "second delivery";
        return writes;
    };
    Reference::Evidence evidence = evidence_of(script);
    expect(evidence, {{script(later), "TWICE"}});
    for (int n = 0; TrialWrites & each : evidence.baselines) {
        ++n;
        each.delivered_ids = {uuid(n), uuid(n + 100)};
    }
    expect(evidence, {{script(later), ""}});
}

TEST(Endings, AUnixTimeFollowsTheClock) {
    const auto unix_time = [](int n, int days) {
        return to_string(
            std::chrono::system_clock::to_time_t(start_of(n) + std::chrono::days(days)));
    };
    for (const std::string& old : {std::string("NULL"), unix_time(0, -3)}) {
        const auto script = [&](int n, int days = 30) {
            return Writes{set(old, unix_time(n, days))};
        };
        expect(evidence_of(script), {{script(500), "DIFFERENT"}, {script(later), ""}});
        expect(evidence_of([&](int n) { return script(n, 0); }), {{script(later, 0), ""}});
    }
}

TEST(Endings, AnAnswerMustNameARowAndMayHaveAnotherStatus) {
    const auto answered = [](int n, int id, std::uint32_t status) {
        TrialWrites writes = trial(n, {order(n)});
        writes.answers = {{.status = status, .cells = {{"@location", "/orders/" + to_string(id)}}}};
        return writes;
    };
    const Reference reference(
        {.baselines = {answered(1, 1, 201), answered(2, 2, 201), answered(3, 3, 201)}});
    EXPECT_EQ(verdict_of(reference, answered(later, later + 1, 201)), "DIFFERENT");
    EXPECT_THAT(notes_of(assessed(reference, answered(later, later, 201))), IsEmpty());
    const Record retry = assessed(reference, answered(later, later, 200));
    EXPECT_EQ(verdict_of(retry), "");
    EXPECT_THAT(notes_of(retry), ElementsAre(testing::HasSubstr("status 200 in place of 201")));
}

TEST(Endings, ACallMayChangeAHeaderButNotLoseIt) {
    const auto call = [](Row headers) {
        Write write = insert("POST /charges", {{"cents", "999"}}, Kind::call);
        write.headers = std::move(headers);
        return Writes{write};
    };
    const Reference reference(evidence_of([&](int n) {
        return call({{"account", "7"}, {"attempt", "1"}, {"traceparent", uuid(n)}});
    }));
    EXPECT_EQ(verdict_of(reference, trial(later, call({{"attempt", "1"}}))), "DIFFERENT");
    const Record retry =
        assessed(reference, trial(later, call({{"account", "7"}, {"attempt", "2"}})));
    EXPECT_EQ(verdict_of(retry), "");
    EXPECT_EQ(notes_of(retry).size(), 2U);
}

TEST(Endings, TheCopyOfAMessageMustKeepItsId) {
    const auto sent = [](int id, int trace) {
        return insert("Kafka events", {{"event", uuid(id)}, {"trace_id", uuid(trace)}},
                      Kind::message);
    };
    expect(evidence_of([&](int n) { return Writes{sent(n, n + 50)}; }),
           {{{sent(8, 9), sent(8, 9)}, ""},
            {{sent(8, 9), sent(8, 10)}, ""},
            {{sent(8, 9), sent(7, 9)}, "TWICE"}});
}

TEST(Endings, AStatusThatEndsHigherIsNoRepeatedWrite) {
    const auto through = [](const std::vector<std::string>& values) {
        Writes writes;
        for (const auto& [before, after] : values | std::views::pairwise)
            writes.push_back(update("mails", {{"id", "1"}, {"n", before}}, {{"n", after}}));
        return writes;
    };
    const auto shown_by = [&](const std::vector<std::string>& values) {
        const Reference reference(evidence_of([&](int) { return through({"1", "2"}); }));
        const Comparison result = compare(reference, trial(later, through(values)), {});
        return result.differences.at(0).details.at(0).real.writes;
    };

    EXPECT_EQ(shown_by({"1", "2", "3"}), RealValues::Writes::too_many);
    EXPECT_EQ(shown_by({"1", "3", "1", "4"}), RealValues::Writes::as_usual);
}

TEST(Endings, ACounterMustKeepItsExpiryEvenIfItIsIgnored) {
    const auto counted = [](int n, Writes writes, bool expires, const char* value = "1") {
        writes.push_back(insert("Redis limit", {{"value", value}}));
        TrialWrites all = trial(n, writes);
        all.expiries = {{.place = "Redis limit", .is_counter = true}};
        if (expires) all.expiries[0].lifetime = std::chrono::hours(1);
        return all;
    };
    for (const IgnoreList& ignored : {IgnoreList(), IgnoreList{"Redis limit"}}) {
        const Reference reference(
            {.baselines = {counted(1, {order(1)}, true), counted(2, {order(2)}, true),
                           counted(3, {order(3)}, true)},
             .ignored = ignored});
        EXPECT_EQ(verdict_of(reference, counted(later, {}, true), true), "");
        EXPECT_EQ(verdict_of(reference, counted(later, {}, false), true), "HALF DONE");
        EXPECT_EQ(verdict_of(reference, counted(later, {order(later)}, false)), "DIFFERENT");
    }
    const auto sold = [&](int n) { return counted(n, {order(n)}, true, "-1"); };
    const Reference stock({.baselines = {sold(1), sold(2), sold(3)}});
    EXPECT_EQ(verdict_of(stock, counted(later, {}, true, "-1"), true), "HALF DONE");
}

TEST(Endings, AStoredHashMustFitTheTokenThatWasSent) {
    // From FIPS 180-4.
    EXPECT_THAT(hashes_of("abc"), testing::Contains("a9993e364706816aba3e25717850c26c9cd0d89d"));
    const auto reset = [](int kept, int sent) {
        return Writes{set("NULL", hashes_of(uuid(kept)).front()),
                      mail("Open /reset?t=" + uuid(sent))};
    };
    expect(evidence_of([&](int n) { return reset(n, n); }),
           {{reset(8, 8), ""}, {reset(8, 9), "DIFFERENT"}});
}

TEST(Endings, ComparesTheMembersOfJson) {
    Row row;
    add_cell(row, "payload", R"({"order": {"id": 7}, "tags": ["a"], "note": null})");
    add_cell(row, "text", "{no json");
    EXPECT_EQ(row, (Row{{"payload.order.id", "7"},
                        {"payload.tags.0", "a"},
                        {"payload.note", "NULL"},
                        {"text", "{no json"}}));
}

}  // namespace endings_test
}  // namespace redeliver::tester::recorded
