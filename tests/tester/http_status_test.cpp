// The status that a client has got from a service, through the gate and the relay.

#include <gtest/gtest.h>

#include <sys/socket.h>

#include "tester/evidence/messages/decoding.h"
#include "tester/evidence/rows.h"
#include "tester/trial/state/gate.h"
#include "tester/world/servers/relay.h"

namespace redeliver::tester {
namespace http_status_test {

using namespace std::chrono_literals;

class HttpStatusTest : public testing::Test {
protected:
    ConnectionId send(std::string_view request) {
        socket.send(request);
        while (gate.connections_of(client).empty() ||
               !gate.request(gate.connections_of(client).front()))
            gate.poll(1ms, {});
        return gate.connections_of(client).front();
    }
    void serve(ConnectionId id, std::string_view reply) {
        gate.execute(id);
        while (!service.is_open()) service = Descriptor(::accept(listener.get(), nullptr, nullptr));
        ASSERT_EQ(::send(service.get(), reply.data(), reply.size(), 0), std::ssize(reply));
        while (gate.find(id)->state != Gate::Connection::State::answered) gate.poll(1ms, {});
    }

    bool is_up = true;
    std::uint16_t port = 0;
    Descriptor listener = listen_on_loopback(port);
    Descriptor service = Descriptor();
    std::unique_ptr<model::Server> network =
        relay({.name = "services",
               .connect =
                   [this](std::uint16_t) {
                       return is_up ? ServerSocket::to_loopback("127.0.0.1", port) : std::nullopt;
                   },
               .is_service = true});
    SharedTime time;
    Gate gate{time};
    ClientId client = gate.add_client(std::make_shared<WorkerLog>("request"));
    ServerSocket socket =
        ServerSocket::to_loopback("127.0.0.1", gate.listen(client, *network)).value();
};

TEST_F(HttpStatusTest, OnlyAReplyThatArrivesCounts) {
    const std::string call = "GET / HTTP/1.1\r\nHost: api.test\r\n\r\n";
    const ConnectionId id = send(call);
    serve(id, "HTTP/1.1 500 Error\r\nContent-Length: 0\r\n\r\n");
    gate.answer(id);
    EXPECT_EQ(gate.http_status(client), 500U);

    serve(send(call), "HTTP/1.1 200 OK\r\n\r\n");
    gate.cut(id);
    EXPECT_EQ(gate.http_status(client), no_http_reply);
}

TEST_F(HttpStatusTest, TheLastReplyIsKeptWithABodyThatFollowsItsHead) {
    const std::string call = "GET / HTTP/1.1\r\nHost: api.test\r\n\r\n";
    const ConnectionId id = send(call);
    serve(id, "HTTP/1.1 500 Error\r\nContent-Length: 2\r\n\r\nno");
    gate.answer(id);
    serve(send(call),
          "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 201 Created\r\nLocation: /7\r\nTransfer-Encoding: "
          "chunked\r\n\r\n");
    gate.answer(id);
    const std::string body = "a;x=y\r\n{\"order\": \r\n2\r\n7}\r\n0\r\n\r\n";
    ASSERT_EQ(::send(service.get(), body.data(), body.size(), 0), std::ssize(body));
    while (!socket.receive().ends_with("0\r\n\r\n")) gate.poll(1ms, {});
    EXPECT_EQ(cells_of_answer(*gate.http_reply(client)),
              (Row{{"@location", "/7"}, {"order", "7"}}));
}

TEST(HttpAnswer, ItsBodyIsInflated) {
    EXPECT_EQ(cells_of_answer({}), Row());
    EXPECT_EQ(cells_of_answer(
                  {.body = hex_decoded("1f8b0800000000000203ab56ca53b232ac05007e3b4bd407000000")}),
              (Row{{"n", "1"}}));
}

TEST_F(HttpStatusTest, AConnectionThatHasClosedIsLeftAlone) {
    const ConnectionId id = send("GET / HTTP/1.1\r\nHost: api.test\r\n\r\n");
    const Gate::Connection& connection = gate.at(id);
    gate.cut(id);
    EXPECT_EQ(gate.request(id), nullptr);
    gate.execute(id);
    gate.answer(id);
    gate.cut(id);
    EXPECT_FALSE(gate.abandon(id).is_open());
    EXPECT_EQ(&gate.at(id), &connection);
    EXPECT_EQ(connection.state, Gate::Connection::State::reading);
}

TEST_F(HttpStatusTest, BytesThatAreNotUnderstoodNameTheirConnection) {
    const ConnectionId id = send("GET / HTTP/1.1\r\nHost: api.test\r\n\r\n");
    serve(id, "HTTP/1.1 2oo OK\r\n\r\n");
    const std::set<std::string> expected = {"the connection from request to port " +
                                            std::to_string(gate.at(id).server_port) +
                                            " has a malformed HTTP reply (bad status)"};
    EXPECT_EQ(gate.unparsed(), expected);
    gate.cut(id);
    EXPECT_EQ(gate.unparsed(), expected);
}

TEST_F(HttpStatusTest, ARequestThatNeverEndsIsNotUnderstood) {
    socket.send("POST / HTTP/1.1\r\nContent-Length: 5\r\n\r\nabc");
    while (gate.connections_of(client).empty() ||
           network->buffered(gate.connections_of(client).front()) == 0)
        gate.poll(1ms, {});
    EXPECT_TRUE(gate.unparsed().empty());
    gate.expect_whole_requests();
    EXPECT_EQ(gate.unparsed().size(), 1U);
}

TEST_F(HttpStatusTest, AnotherProtocolHasNoStatus) {
    const ConnectionId id = send("hello\n");
    serve(id, "500");
    gate.answer(id);
    EXPECT_EQ(gate.http_status(client), 0U);
}

TEST_F(HttpStatusTest, AServiceThatIsDownGivesNoReply) {
    is_up = false;
    while (socket.receive().empty() && !socket.has_ended()) gate.poll(1ms, {});
    EXPECT_EQ(gate.http_status(client), no_http_reply);
}

}  // namespace http_status_test
}  // namespace redeliver::tester
