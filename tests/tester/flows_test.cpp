// How the requests of a flow are named, held and adapted. tests/workers/test_flows.py has real
// runs.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fmt/format.h>

#include "tester/campaign/result/operation_merge.h"
#include "tester/setup/case.h"
#include "tester/trial/flows/candidates.h"
#include "tester/trial/flows/flow_tap.h"
#include "tester/trial/flows/other_operation.h"

namespace redeliver::tester {
namespace flows_test {

using testing::ElementsAre;

HttpCall call(const std::string& line, const std::string& header = "Accept: */*",
              const std::string& body = "") {
    HttpCall call = {
        .bytes = fmt::format("{} HTTP/1.1\r\nHost: a\r\n{}\r\nContent-Length: {}\r\n\r\n{}", line,
                             header, body.size(), body),
        .reply = std::make_shared<model::http::Reply>(model::http::Reply{200})};
    model::http::RequestReader reader({});
    reader.feed(call.bytes);
    call.request = reader.next().value();
    return call;
}

std::vector<std::string> names_in(const FlowRun& first, const FlowRun& second) {
    std::vector<std::string> names;
    for (const Candidate& each : candidates_of(0, first, second))
        if (!each.is_later_round)
            names.push_back(fmt::format("{} {}", each.request.name, each.request.occurrence));
    return names;
}

TEST(Flows, WhatDiffersBetweenTwoRunsIsAnId) {
    EXPECT_THAT(names_in({"o-1",
                          {call("PUT /v1/teams/red?x=1"), call("POST /orders/7/pay"),
                           call("GET /orders/7")}},
                         {"o-2", {call("PUT /v1/teams/blue"), call("POST /orders/7/pay")}}),
                ElementsAre("PUT /v1/teams/{id} 1", "POST /orders/{id}/pay 1"));
}

TEST(Flows, ALoopCountsTwiceAndAGetOnlyIfItWrites) {
    FlowRun run = {"o-1", std::vector(5, call("POST /items"))};
    run.calls.emplace_back(call("GET /confirm")).has_changed_data = true;
    EXPECT_THAT(names_in(run, run),
                ElementsAre("POST /items 1", "POST /items 2", "GET /confirm 1"));
}

TEST(Flows, OnlyARequestWithAKeyOfItsOwnIsRetried) {
    for (const HttpCall& each :
         {call("DELETE /a"), call("POST /a", "X-Idempotency-Key: 5"), call("POST /a?id=o-1"),
          call("POST /a/o-1"), call("POST /a", "A: b", "id=o-1")})
        EXPECT_TRUE(is_idempotent(each, "o-1")) << each.bytes;
    for (const HttpCall& each :
         {call("PATCH /a"), call("POST /a", "Cookie: user=o-1"), call("POST /users/o-1/posts")})
        EXPECT_FALSE(is_idempotent(each, "o-1")) << each.bytes;
}

TEST(Flows, TheRequestUnderTestAndLaterOnesNeverPass) {
    FlowTap tap(FlowRequest{0, "POST /a/{id}", 2});
    const auto admits = [&](std::uint64_t id, const std::string& line) {
        const HttpCall sent = call(line);
        return tap.admits(model::ConnectionId{id}, 0, &sent.request, sent.bytes);
    };
    EXPECT_FALSE(admits(1, "POST /a/1"));
    EXPECT_FALSE(admits(2, "POST /a/2"));
    EXPECT_FALSE(tap.is_done());
    while (tap.has_waiting()) tap.release_next();
    EXPECT_TRUE(admits(1, "POST /a/1"));
    EXPECT_FALSE(admits(2, "POST /a/2"));
    EXPECT_FALSE(admits(3, "DELETE /a/1"));
    EXPECT_TRUE(tap.is_done());
    EXPECT_EQ(tap.calls().back().bytes, call("POST /a/2").bytes);
}

TEST(Flows, AnotherOperationGetsTheIdsAndTheTokenOfThisRun) {
    const FlowRun recorded = {
        "o-1",
        {call("POST /orders/5/pay", "Cookie: s=old-secret", "user=5"),
         call("POST /orders/6/cancel?why=o-1", "Cookie: s=old-secret", "user=5&count=5")}};
    const FlowRun live = {"o-9", {call("POST /orders/17/pay", "Cookie: s=new-secret", "user=12")}};
    EXPECT_EQ(adapted_call({0, "POST /orders/{id}/cancel"}, {0, "POST /orders/{id}/pay"}, live,
                           {recorded})
                  .bytes,
              plain_bytes(
                  call("POST /orders/17/cancel?why=o-9", "Cookie: s=new-secret", "user=12&count=5")
                      .request));
}

TEST(Flows, ASecondRequestGetsNewKeysAndKeepsItsRows) {
    const auto transfer = [](const std::string& key, const std::string& id, const char* header) {
        return call("POST /transfers", header, fmt::format("from=ann-{}&to=77&id={}", key, id));
    };
    const FlowRun recorded = {
        "o-1", {call("PUT /accounts/ann-o-1"), transfer("o-1", "4a2f", "Idempotency-Key: k7")}};
    const FlowRun live = {
        "o-9", {call("PUT /accounts/ann-o-9"), transfer("o-9", "c35e", "Idempotency-Key: k7")}};
    EXPECT_EQ(with_new_keys(live, recorded).bytes,
              plain_bytes(transfer("o-9", "c31e", "Idempotency-Key: k1").request));
}

TEST(Flows, ACaseKeepsItsOperation) {
    Case recorded;
    recorded.setup.flows = {"a: sh a", "sh b"};
    recorded.setup.operation = {"POST /a (2)", {{1, "POST /a", 3}, {0, "PUT /b/{id}"}}, true, true};
    recorded.fault = {.at = {"COMMIT", 1},
                      .fault = Fault::requests_overlap,
                      .rival = Rival::other_operation,
                      .other = 1};
    const std::string text = write_case(recorded);
    EXPECT_EQ(read_case(text, "case.json"), recorded);
    EXPECT_ANY_THROW(read_case(replaced(text, "2 3 POST", "3 3 POST"), "case.json"));
}

TEST(Flows, AnOperationWithoutAVerdictPreventsAPass) {
    using State = FoundOperation::State;
    for (const State state : {State::chosen, State::untestable, State::left_out}) {
        Result whole = {.survey = FlowSurvey{{{{"POST /a"}}, {{"POST /b"}, state}}}};
        whole.operations.resize(2);
        whole.operations[0].campaign.emplace();
        whole.operations[0].summary.passes = true;
        merge_operations(whole);
        EXPECT_EQ(whole.summary.passes, state == State::left_out);
    }
}

}  // namespace flows_test
}  // namespace redeliver::tester
