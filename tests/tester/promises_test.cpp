// The rows of the four promises, and what they say about poison, order and caches.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tester/campaign/confirming/failing_message.h"
#include "tester/campaign/result/promise_rows.h"
#include "tester/trial/effects/last_value.h"
#include "tester/trial/effects/shown_order.h"
#include "tester/verdict/checks.h"
#include "tester/verdict/endings/stale_keys.h"
#include "tests/tester/recorded_writes.h"

namespace redeliver::tester {
namespace promises_test {

using namespace std::chrono_literals;
using State = PromiseRow::State;
using testing::ElementsAre;
using testing::IsEmpty;

const PlannedFault kill = {{"XACK", 1}, Fault::killed_before};

std::vector<PromiseRow> rows_of(const std::vector<Tried>& trials,
                                const std::vector<Finding>& findings = {},
                                const StoredRun& run = {.effect_places = {{.name = "done"}}}) {
    CampaignResult campaign;
    campaign.is_planned = true;
    campaign.tried = trials;
    campaign.findings = findings;
    return promise_rows(run, campaign, {});
}

Finding finding_of(Promise promise, std::uint32_t hits) {
    return {.breach = {promise}, .plan = {}, .hits = hits, .record = {}};
}

Tried with_violation(Promise promise, Tried::Outcome outcome = Tried::Outcome::broken) {
    return {.fault = kill, .outcome = outcome, .breaches = {{promise, 1}}};
}

TEST(PromiseRows, HoldOnlyInTrialsThatWereDecidedAndHadNoViolation) {
    const auto rows = rows_of({{kill},
                               {kill},
                               {.fault = kill, .is_covered = true},
                               {kill, Tried::Outcome::undecided},
                               with_violation(Promise::none_twice)},
                              {finding_of(Promise::none_twice, 1)});
    EXPECT_EQ(rows[0].state, State::held);
    // As in the result line, a trial counts if an equivalent one has run in its place.
    EXPECT_EQ(rows[0].trials, 3U);
    EXPECT_THAT(rows[0].places, ElementsAre("done"));
    EXPECT_EQ(rows[1].state, State::broke);
    EXPECT_EQ(rows[2].state, State::not_tested);
    EXPECT_EQ(rows[3].state, State::not_tested);
}

TEST(PromiseRows, NameWhatAllowsAViolation) {
    const auto rows = rows_of({with_violation(Promise::none_lost, Tried::Outcome::known),
                               {.fault = kill, .excused = {{"unrecorded-mail", "mail"}}}});
    EXPECT_EQ(rows[0].state, State::allowed);
    EXPECT_THAT(rows[0].reasons, ElementsAre("the accept file has LOST"));
    EXPECT_EQ(rows[1].state, State::allowed);
    EXPECT_THAT(rows[1].reasons, ElementsAre(testing::HasSubstr("unrecorded-mail")));
}

TEST(PromiseRows, DoNotHoldBesideOtherValuesOrAnUnconfirmedViolation) {
    const Finding confirmed = finding_of(Promise::none_different, 1);
    const auto rows = rows_of({{kill}, with_violation(Promise::none_different)}, {confirmed});
    EXPECT_EQ(rows[0].state, State::undecided);
    EXPECT_EQ(rows[1].state, State::undecided);
    EXPECT_EQ(
        rows_of({with_violation(Promise::none_lost)}, {finding_of(Promise::none_lost, 0)})[0].state,
        State::undecided);
}

TEST(PromiseRows, ListNoPlaceInWhichARepeatWouldPass) {
    const recorded::Script script = [](int n) {
        return recorded::Writes{recorded::insert("orders", {{"id", recorded::key(n)}}),
                                recorded::insert("history", {{"id", recorded::key(n)}})};
    };
    StoredRun run = {
        .setup = recorded::setup_of(),
        .evidence = std::make_shared<Evidence>(recorded::stored(recorded::evidence_of(script)))};
    EXPECT_THAT(rows_of({{kill}}, {}, run)[1].places, ElementsAre("history", "orders"));
    run.setup.claims = {{"history gets a row for each attempt", true}};
    EXPECT_THAT(rows_of({{kill}}, {}, run)[0].places, ElementsAre("history", "orders"));
    EXPECT_THAT(rows_of({{kill}}, {}, run)[1].places, ElementsAre("orders"));
}

TEST(PromiseRows, OfSeveralPartsHaveTheWorstState) {
    std::vector<PromiseRow> whole;
    add_promise_rows(rows_of({{kill}}), whole);
    add_promise_rows(rows_of({{kill}, with_violation(Promise::none_twice, Tried::Outcome::known)}),
                     whole);
    EXPECT_EQ(whole[0].trials, 2U);
    EXPECT_EQ(whole[1].state, State::allowed);
    EXPECT_EQ(whole[1].trials, 1U);
}

TEST(FailingMessage, IsAQuestionOnlyIfItLeavesNoRecord) {
    const auto fate = [](const Record& record) {
        Tried tried = {.fault = {{"POST /charges", 1}, Fault::always_fails}};
        note_failing_message(record, {}, tried);
        return std::pair(tried.failing_message.value().state, tried.assumptions.size());
    };
    EXPECT_THAT(fate({.was_struck = true, .given_up = {{1, "orders:dead"}}}),
                testing::Pair(State::held, 0));
    EXPECT_THAT(fate({.was_struck = true, .is_cut_short = true}),
                testing::Pair(State::not_required, 0));
    EXPECT_THAT(fate({.was_struck = true, .given_up = {{1, ""}}}),
                testing::Pair(State::allowed, 1));
    EXPECT_THAT(fate({}), testing::Pair(State::not_tested, 0));
}

TEST(ShownOrder, MattersOnlyWithinOneGroup) {
    const auto after = [](bool has_one_group, const UserAnswers& answers) {
        Record record = {.order = {2, 1, 2, 3}, .has_one_group = has_one_group};
        set_order_aside({{1, 1}, {2, 1}, {3, 1}}, answers, record);
        EXPECT_THAT(record.shown_order, ElementsAre(2, 1, 3));
        return std::pair(record.assumptions.size(), record.order.size());
    };
    EXPECT_THAT(after(false, {}), testing::Pair(0, 0));
    EXPECT_THAT(after(true, {}), testing::Pair(1, 0));
    EXPECT_THAT(after(true, {{"messages of one group may overtake each other", false}}),
                testing::Pair(0, 3));
}

/// The verdict on a place that shows these messages one after the other. The last is 3.
std::string verdict_on_values(const std::vector<std::uint32_t>& values) {
    const LastValue::Messages expected = {1, 2, 3};
    LastValue place;
    for (const std::uint32_t message : values) place.note({{message, 1}}, expected);
    const Effects all = {{1, 1}, {2, 1}, {3, 1}};
    Record record = {.effects = all};
    place.check(expected, record);
    const std::vector<Breach> breaches = judge(record, all);
    return breaches.empty() ? "" : std::string(info_of(breaches.front().promise).breach);
}

TEST(LastValue, MustBeThatOfTheLastMessage) {
    EXPECT_EQ(verdict_on_values({1, 3, 2, 3}), "");
    EXPECT_EQ(verdict_on_values({2, 3, 1}), "OVERTAKEN");
    EXPECT_EQ(verdict_on_values({1, 2}), "LOST");
    // A probe has the same {k}.
    EXPECT_EQ(verdict_on_values({3, 4}), "");
}

Comparison with_cache(const OlderKeys& keys, const UserAnswers& answers = {}) {
    const recorded::Script script = [](int n) {
        return recorded::Writes{recorded::insert("pages", {{"id", recorded::key(n)}})};
    };
    Reference::Evidence evidence = recorded::evidence_of(script);
    for (TrialWrites& baseline : evidence.baselines)
        baseline.older_keys = {{.place = "Redis page:*", .replaced = 1}};
    TrialWrites trial = recorded::trial(4, script(4));
    trial.older_keys = {keys};
    Comparison result = {.changes = {{"pages"}}};
    check_stale_keys(Reference(evidence), trial, 2h, answers, result);
    return result;
}

TEST(StaleKeys, AreAQuestionIfTheyOutliveTheHorizon) {
    const OlderKeys stale = {.place = "Redis page:*", .kept = 1, .lifetime = 24h};
    EXPECT_EQ(with_cache(stale).assumptions.size(), 1U);
    EXPECT_EQ(with_cache(stale, {{"Redis page:* may keep an old value", false}}).differences.size(),
              1U);
    EXPECT_THAT(with_cache({.place = "Redis page:*", .kept = 1, .lifetime = 1h}).assumptions,
                IsEmpty());
    // It has been refreshed, or has expired.
    EXPECT_THAT(with_cache({.place = "Redis page:*"}).assumptions, IsEmpty());
}

}  // namespace promises_test
}  // namespace redeliver::tester
