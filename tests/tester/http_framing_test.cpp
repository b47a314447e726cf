// The same HTTP conversation in every framing, cut into packets at random. No socket is opened
// here. tests/workers/test_http_framing.py does the same to whole runs.

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>
#include <zlib.h>

#include <fmt/format.h>

#include "tester/evidence/messages/cells.h"
#include "tester/world/servers/namers.h"

namespace redeliver::tester {
namespace http_framing_test {

using testing::ElementsAre;
using testing::HasSubstr;

bool flip() { return *rc::gen::arbitrary<bool>(); }

std::vector<std::string> random_pieces(std::string_view bytes) {
    std::vector<std::string> pieces;
    const std::size_t longest = *rc::gen::element<std::size_t>(1, 7, 100, 100'000);
    while (!bytes.empty()) {
        const std::size_t size =
            longest == 1 ? 1 : *rc::gen::resize(100, rc::gen::inRange<std::size_t>(1, longest));
        bytes.remove_prefix(pieces.emplace_back(bytes.substr(0, size)).size());
    }
    return pieces;
}

std::string deflated(const std::string& text) {
    std::string packed(::compressBound(text.size()), '\0');
    ::uLongf size = packed.size();
    ::compress(reinterpret_cast<::Bytef*>(packed.data()), &size,
               reinterpret_cast<const ::Bytef*>(text.data()), text.size());
    return packed.substr(0, size);
}

/// The last header lines, the empty line, and the body.
std::string framed(std::string body) {
    std::string head;
    const bool is_compressed = flip();
    const bool is_chunked = flip();
    const bool is_transfer_coding = is_compressed && is_chunked && flip();
    if (is_compressed) body = deflated(body);
    if (is_compressed && !is_transfer_coding) head += "content-encoding: deflate\r\n";
    if (!is_chunked)
        return fmt::format("{}CONTENT-LENGTH:  {} \r\n\r\n{}", head, body.size(), body);
    head +=
        fmt::format("Transfer-Encoding: {}chunked\r\n\r\n", is_transfer_coding ? "deflate, " : "");
    for (const std::string& piece : random_pieces(body))
        head += fmt::format("{:03X}{}\r\n{}\r\n", piece.size(), flip() ? ";a=\"b\"" : "", piece);
    return head + (flip() ? "0\r\nX-Checksum: 1\r\n\r\n" : "0\r\n\r\n");
}

/// What a relay would make of both directions.
struct Conversation {
    std::unique_ptr<Namer> namer;
    std::string input;
    std::vector<std::string> steps;
    std::vector<std::shared_ptr<const model::http::Reply>> replies;
    std::string to_server;
    std::string to_client;

    std::optional<Namer::Request> next() {
        if (!namer && !input.empty()) namer = namer_for(input);
        std::optional<Namer::Request> request =
            namer && !input.empty() ? namer->next(input) : std::nullopt;
        if (namer) to_client += namer->take_interim_reply();
        if (!request) return {};
        to_server +=
            request->replacement.empty() ? input.substr(0, request->size) : request->replacement;
        input.erase(0, request->size);
        if (request->http) steps.push_back(request->name + " " + request->http->body);
        return request;
    }
    void send(std::string_view bytes) {
        input += bytes;
        next();
    }
    void hear(std::string bytes) {
        if (const auto reply = namer->hear(bytes)) replies.push_back(reply->http);
        to_client += bytes;
    }
};

RC_GTEST_PROP(HttpFraming, NeverChangesTheRequestsOrTheirReplies, ()) {
    // The body looks like a reply, and must not be taken for one.
    const std::string body = "{\"text\": \"HTTP/1.1 500 No\r\n\r\n\"}";
    std::string requests;
    std::vector<std::string> replies;
    for (const std::string line : {"POST /orders", "HEAD /orders", "PUT /orders/17", "POST /pay"}) {
        const bool is_head = line.starts_with("HEAD");
        const bool has_no_content = line.starts_with("PUT");
        requests += fmt::format(
            "{}{} HTTP/1.1\r\nHost: shop.test\r\n{}{}{}", flip() ? "\r\n" : "", line,
            *rc::gen::element<std::string>("", "Connection: Upgrade\r\nUpgrade: TLS/1.2\r\n",
                                           "Connection: Upgrade\r\nUpgrade: h2c\r\n"),
            !is_head && flip() ? "Expect: 100-continue\r\n" : "", is_head ? "\r\n" : framed(body));
        std::string& reply = replies.emplace_back();
        for (const char* const interim : {"100 Continue", "102 Processing", "103 Early Hints"})
            if (flip()) reply += fmt::format("HTTP/1.1 {}\r\nLink: </a.css>\r\n\r\n", interim);
        reply += is_head                         ? "HTTP/1.1 200\r\nContent-Length: 50\r\n\r\n"
                 : has_no_content                ? "HTTP/1.1 204 No Content\r\n\r\n"
                 : line == "POST /pay" && flip() ? "HTTP/1.1 201 Created\r\n\r\n" + body
                                                 : "HTTP/1.1 201 Created\r\n" + framed(body);
    }

    // The client sends all at once. The relay takes a request when the last one has its reply.
    Conversation talk;
    for (const std::string& piece : random_pieces(requests))
        for (talk.input += piece; talk.next();)
            for (std::string& part : random_pieces(replies.at(talk.steps.size() - 1)))
                talk.hear(std::move(part));

    RC_ASSERT(talk.steps ==
              (std::vector<std::string>{"POST /orders " + body, "HEAD /orders ",
                                        "PUT /orders/{id} " + body, "POST /pay " + body}));
    std::vector<std::string> answers;
    answers.reserve(talk.replies.size());
    for (const auto& reply : talk.replies)
        answers.push_back(fmt::format("{} {}", reply->status, plain_body(*reply)));
    RC_ASSERT(answers == (std::vector<std::string>{"201 " + body, "200 ", "204 ", "201 " + body}));
    RC_ASSERT(talk.namer->unparsed().empty());
    RC_ASSERT(talk.to_server.find("h2c") == std::string::npos);
}

TEST(HttpFraming, AClientThatWaitsGetsOneContinueAndTheServerOneRequest) {
    Conversation talk;
    talk.send("POST /a HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: 1\r\n\r\n");
    EXPECT_EQ(talk.to_server, "");
    EXPECT_EQ(talk.to_client, "HTTP/1.1 100 Continue\r\n\r\n");
    talk.send("b");
    talk.hear("HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 204 OK\r\n\r\n");
    EXPECT_EQ(talk.to_client, "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 204 OK\r\n\r\n");
    EXPECT_THAT(talk.steps, ElementsAre("POST /a b"));
}

TEST(HttpFraming, OnlyAnAcceptedUpgradeBeginsATunnel) {
    Conversation talk;
    talk.send("GET /live HTTP/1.1\r\nUpgrade: websocket\r\n\r\n");
    talk.hear("HTTP/1.1 101 Switching Protocols\r\n\r\n\x81\x01z");
    talk.send("\x81\x01y");
    EXPECT_EQ(talk.namer->tunnel(), "GET /live");
    EXPECT_EQ(talk.namer->unparsed(), "");
    EXPECT_TRUE(talk.to_client.ends_with("\x81\x01z"));
    EXPECT_TRUE(talk.to_server.ends_with("\x81\x01y"));
}

TEST(HttpFraming, BytesThatAreNoHttpPassAndAreReported) {
    Conversation talk;
    talk.send("GET / HTTP/1.1\r\n\r\n");
    talk.hear("HTTP/1.1 204 OK\n\n");
    EXPECT_EQ(talk.namer->unparsed(), "");
    talk.send("\x01 pay\r\n\r\n");
    EXPECT_THAT(talk.namer->unparsed(), HasSubstr("a malformed HTTP request"));
    EXPECT_TRUE(talk.to_server.ends_with("\x01 pay\r\n\r\n"));
}

TEST(HttpFraming, AnEndlessReplyTakesLittleMemory) {
    Conversation talk;
    talk.send("GET / HTTP/1.1\r\n\r\n");
    talk.hear("HTTP/1.1 200 OK\r\nContent-Length: 99999999999\r\n\r\n" + std::string(200'000, 'a'));
    EXPECT_EQ(talk.replies.at(0)->body.size(), model::http::max_kept_body_bytes);
    EXPECT_GT(talk.to_client.size(), 200'000U);
}

}  // namespace http_framing_test
}  // namespace redeliver::tester
