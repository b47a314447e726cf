// Every address here is a listener that the test itself has opened on loopback.

#include "tester/world/process/network_fence.h"

#include <gtest/gtest.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>

#include <array>
#include <chrono>
#include <cstdlib>
#include <optional>

#include "tester/world/process/child.h"
#include "tester/world/process/process_tree.h"
#include "tester/world/process/server_socket.h"
#include "tests/tester/namespaces.h"

namespace redeliver::tester {
namespace network_fence_test {

class NetworkFenceTest : public testing::Test {
protected:
    std::uint16_t decoy_port = 0;
    Descriptor decoy = listen_on_loopback(decoy_port);
    std::optional<NetworkFence> fence;

    void SetUp() override {
        if (!machine_allows_namespaces()) GTEST_SKIP() << "this machine denies namespaces";
        fence.emplace(std::vector<std::uint16_t>());
    }

    /// Sends 4 MB, closes its side, and prints the reply.
    Child client_of(std::uint16_t port) const {
        const std::string program =
            "import socket, sys\n"
            "try: line = socket.create_connection(('127.0.0.1', int(sys.argv[1])))\n"
            "except ConnectionRefusedError: sys.exit('refused')\n"
            "line.sendall(bytes(4_000_000))\n"
            "line.shutdown(socket.SHUT_WR)\n"
            "print(line.makefile().read())";
        return Child({.words = {"python3", "-c", program, std::to_string(port)}, .fence = &*fence});
    }
};

Descriptor accept_from(const Descriptor& listener, int timeout_ms = 20'000) {
    ::pollfd event = {listener.get(), POLLIN, 0};
    ::poll(&event, 1, timeout_ms);
    return Descriptor(::accept4(listener.get(), nullptr, nullptr, SOCK_CLOEXEC));
}

void reply_with_the_size(Descriptor connection) {
    std::array<char, 65'536> block;
    ::ssize_t total = 0;
    for (::ssize_t size = 1; size > 0; total += size)
        size = ::recv(connection.get(), block.data(), block.size(), 0);
    const std::string reply = std::to_string(total);
    ::send(connection.get(), reply.data(), reply.size(), MSG_NOSIGNAL);
}

std::string output_of(Child& child) {
    for (int i = 0; i < 20'000 && !child.end(); ++i)
        std::this_thread::sleep_for(std::chrono::milliseconds{1});
    return child.read_output();
}

TEST_F(NetworkFenceTest, HidesTheListenersOfTheMachine) {
    Child client = client_of(decoy_port);
    EXPECT_EQ(output_of(client), "refused\n");
    EXPECT_FALSE(accept_from(decoy, 0).is_open());
}

TEST_F(NetworkFenceTest, ForwardsAPortInBothDirections) {
    fence.emplace(std::vector{decoy_port});
    Child client = client_of(decoy_port);
    reply_with_the_size(accept_from(decoy));
    EXPECT_EQ(output_of(client), "4000000\n");
}

TEST_F(NetworkFenceTest, ListensInsideAndKnowsWhoHasConnected) {
    std::uint16_t port = 0;
    const Descriptor listener = fence->listen(port);
    stop_listening(listener, port);
    listen_again(listener);
    Child client = client_of(port);
    Descriptor connection = accept_from(listener);
    ::sockaddr_in peer{};
    ::socklen_t size = sizeof peer;
    ASSERT_EQ(::getpeername(connection.get(), reinterpret_cast<::sockaddr*>(&peer), &size), 0);
    EXPECT_EQ(has_connection(client.processes(), ntohs(peer.sin_port), port), true);
    reply_with_the_size(std::move(connection));
    EXPECT_EQ(output_of(client), "4000000\n");

    std::uint16_t other_port = 0;
    NetworkFence({}).listen(other_port);
    EXPECT_NE(other_port, port);
}

TEST_F(NetworkFenceTest, HasNoRoutesAndKeepsTheUser) {
    Child child(
        {.words = {"/bin/sh", "-c", "id -u; tail -n +2 /proc/net/route"}, .fence = &*fence});
    EXPECT_EQ(output_of(child), std::to_string(::geteuid()) + "\n");
}

TEST(ChildEnvironment, LosesInheritedVariablesWithThePrefix) {
    ::setenv("DECOY_KEY", "inherited", 1);
    Child child({.words = {"/bin/sh", "-c", "env | grep ^DECOY_"},
                 .environment = {{"DECOY_REGION", "given"}},
                 .without_variables = "DECOY_"});
    ::unsetenv("DECOY_KEY");
    EXPECT_EQ(output_of(child), "DECOY_REGION=given\n");
}

}  // namespace network_fence_test
}  // namespace redeliver::tester
