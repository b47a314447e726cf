// The HTTP stub as the trial loop uses it. No socket is opened here.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tester/setup/built_in.h"
#include "tester/world/servers/http_stub.h"

namespace redeliver::tester {
namespace http_stub_test {

using testing::ElementsAre;
using testing::EndsWith;
using testing::HasSubstr;
using testing::StartsWith;

constexpr model::ConnectionId client{1};

std::string http(const std::string& start, const std::string& body = "",
                 const std::string& fields = "") {
    return start + " HTTP/1.1\r\nHost: stub\r\n" + fields +
           "Content-Length: " + std::to_string(body.size()) + "\r\n\r\n" + body;
}

class HttpStubTest : public testing::Test {
protected:
    HttpStubTest() { stub->open(client, 0); }

    model::Response ask(const std::string& bytes) const {
        stub->feed(client, bytes);
        if (stub->request(client) == nullptr) return {.bytes = "incomplete"};
        stub->execute(client);
        return stub->reply(client).value();
    }
    std::size_t calls() const {
        std::size_t count = 0;
        for (const model::Place& place : stub->places()) count += place.items.size();
        return count;
    }

    std::unique_ptr<model::Server> stub = http_stub("done");
};

TEST_F(HttpStubTest, CountsAPutOnceIfOnlyItsTimeStampDiffers) {
    const auto put = [&](const std::string& title, const std::string& time) {
        ask(http("PUT /articles/a-1", R"({"title": ")" + title + R"(", "at": ")" + time + "\"}"));
        return calls();
    };
    stub->pass_client_time(std::chrono::minutes(5));
    EXPECT_EQ(put("Pumps", "2027-03-01T10:02:00Z"), 1U);
    EXPECT_EQ(put("Pumps", "2027-03-01T10:04:00Z"), 1U);
    EXPECT_EQ(put("Pumps", "2027-03-01T10:00:00Z"), 1U);
    EXPECT_EQ(put("Pumps", "2027-04-01T10:02:00Z"), 2U);
    EXPECT_EQ(put("Valves", "2027-03-01T10:02:00Z"), 3U);
}

TEST_F(HttpStubTest, TakesAnotherHeaderForAKeyOnlyWhileItsValueStaysTheSame) {
    const auto counts = [&](const UserAnswers& answers, const std::string& header) {
        stub = http_stub("done", {}, {}, {.answers = answers, .assumes_keys = true});
        stub->open(client, 0);
        for (const char* const value : {"1", "1", "2"})
            ask(http("POST /captures", "o-1", header + ": " + value + "\r\n"));
        return std::pair(calls(), assumptions_of(*stub).size());
    };
    using Counts = std::pair<std::size_t, std::size_t>;
    EXPECT_EQ(counts({}, "PayPal-Request-Id"), Counts(2, 1));
    EXPECT_EQ(counts({{"paypal-request-id is an idempotency key", false}}, "PayPal-Request-Id"),
              Counts(3, 0));
    EXPECT_EQ(counts({}, "X-Once"), Counts(3, 0));
    EXPECT_EQ(counts({{"X-Once is an idempotency key", true}}, "X-Once"), Counts(2, 0));
}

TEST_F(HttpStubTest, ReadsPipelinedRequestsHoweverTheyAreCut) {
    const std::string bytes =
        http("POST /charges?now=1", "order=o-1") + http("GET /") +
        "PUT /mail HTTP/1.1\r\nHost: stub\r\nTransfer-Encoding: chunked\r\n\r\n"
        "1;x=y\r\no\r\n2\r\n-2\r\n0\r\n\r\n";
    for (const std::size_t piece : {bytes.size(), std::size_t{1}, std::size_t{7}}) {
        std::vector<std::string> seen;
        for (std::size_t at = 0; at < bytes.size(); at += piece) {
            stub->feed(client, bytes.substr(at, piece));
            while (const model::Request* const next = stub->request(client)) {
                seen.push_back(next->name + "|" + next->texts.at(1));
                stub->execute(client);
                EXPECT_TRUE(stub->reply(client));
            }
        }
        EXPECT_THAT(seen, ElementsAre("POST /charges|order=o-1", "GET /|", "PUT /mail|o-2"))
            << piece;
    }
}

TEST_F(HttpStubTest, Sends100ContinueOnce) {
    EXPECT_EQ(
        ask("POST / HTTP/1.1\r\nHost: stub\r\nExpect: 100-continue\r\nContent-Length: 2\r\n\r\n")
            .bytes,
        "incomplete");
    EXPECT_EQ(stub->unasked(client).bytes, "HTTP/1.1 100 Continue\r\n\r\n");
    EXPECT_EQ(stub->unasked(client).bytes, "");
    EXPECT_THAT(ask("ab").bytes, StartsWith("HTTP/1.1 200 "));
}

TEST_F(HttpStubTest, Answers400ToAMalformedRequestAndCloses) {
    const model::Response reply = ask("POST / HTTP/1.1\r\nContent-Length: -1\r\n\r\n");
    EXPECT_THAT(reply.bytes, StartsWith("HTTP/1.1 400 "));
    EXPECT_TRUE(reply.closes);
    EXPECT_THAT(stub->unparsed(client), HasSubstr("a malformed HTTP request"));
    EXPECT_EQ(calls(), 0u);
}

TEST_F(HttpStubTest, RefusesAHeaderThatIsTooLarge) {
    EXPECT_THROW(ask("GET / HTTP/1.1\r\nA: " + std::string(70'000, 'a')), model::ProtocolViolation);
}

TEST_F(HttpStubTest, AnswersHeadWithoutABody) {
    EXPECT_THAT(ask(http("HEAD /health")).bytes,
                testing::AllOf(HasSubstr("Content-Length: 4\r\n"), EndsWith("\r\n\r\n")));
}

TEST_F(HttpStubTest, CountsEveryPostButEqualPutsOnce) {
    for (const bool is_first : {true, false}) {
        EXPECT_TRUE(ask(http("POST /charges", "o-1")).changed_data);
        EXPECT_EQ(ask(http("PUT /charges/o-1", "{}")).changed_data, is_first);
    }
    EXPECT_EQ(calls(), 3u);
}

TEST_F(HttpStubTest, HonoursAnIdempotencyKey) {
    const std::string key = "Idempotency-Key: o-1\r\n";
    const std::string charge = http("POST /charges", R"({"a": 1, "b": 2})", key);
    stub->inject("slow", client);
    EXPECT_THAT(ask(charge).bytes, StartsWith("HTTP/1.1 200 "));
    EXPECT_THAT(ask(charge).bytes, StartsWith("HTTP/1.1 409 "));
    stub->heal("slow");
    EXPECT_THAT(ask(http("POST /charges", R"({"b":2,"a":1})", key)).bytes,
                StartsWith("HTTP/1.1 200 "));
    EXPECT_THAT(ask(http("POST /charges", "{}", key)).bytes, StartsWith("HTTP/1.1 422 "));
    EXPECT_EQ(calls(), 1u);
}

TEST_F(HttpStubTest, FindsAMessageOnlyAfterACallAboutIt) {
    stub->expect("o-1");
    EXPECT_THAT(ask(http("GET /charges/o-1")).bytes, StartsWith("HTTP/1.1 404 "));
    EXPECT_THAT(ask(http("GET /health")).bytes, StartsWith("HTTP/1.1 200 "));
    ask(http("POST /charges", "order=o-1"));
    EXPECT_THAT(ask(http("GET /charges/o-1")).bytes, EndsWith("\r\n\r\ndone"));
    EXPECT_EQ(calls(), 1u);
}

}  // namespace http_stub_test
}  // namespace redeliver::tester
