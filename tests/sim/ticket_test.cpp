#include "sim/ticket.h"

#include <gmock/gmock.h>

#include <vector>

#include "sim/inbox.h"

namespace redeliver::sim::ticket_test {

using namespace std::chrono_literals;
using testing::Each;
using testing::ElementsAre;

class Never final : public Supervisor {
public:
    std::optional<Ending> ending(Instant) const override { return {}; }
};

/// A client, and a server that answers a number with its double after 10 ms.
class Pipelining : public testing::Test {
protected:
    using Request = Ticket<int, int>;

    Pipelining() {
        const auto boot = [this](World&, NodeId node) {
            world.spawn(node, [this](Process& self) {
                while (const auto received = inbox.receive(self)) {
                    seen.push_back(received->request);
                    self.sleep_for(10ms);
                    inbox.reply(self, *received, 2 * received->request);
                }
            });
        };
        server = world.add_node({.name = "server", .boot = boot, .service = &inbox});
    }
    ~Pipelining() override { world.stop(); }

    /// The client sends 1, 2 and 3, sleeps for `pause`, and then waits for each. It does not
    /// restart.
    void run(const FaultPlan& faults, Duration pause = 0s) {
        const auto client = [this, pause](Process& self) {
            const RequestTo to{.connection = world.network().connect(self.node(), server),
                               .operation = 1,
                               .timeout = 1s};
            std::vector<Request> tickets;
            for (int number = 1; number <= 3; ++number)
                tickets.push_back(send(self, inbox.exchanges(), to, number));
            EXPECT_FALSE(tickets.front().is_ready());
            self.sleep_for(pause);
            for (Request& ticket : tickets) {
                const Outcome<int> outcome = ticket.await(self);
                replies.push_back(outcome.arrived() ? outcome.value() : -1);
            }
            done_at = self.now();
        };
        const auto boot = [client](World& in, NodeId node) {
            if (in.node(node).incarnation == 0) in.spawn(node, client);
        };
        world.add_node({.name = "client", .boot = boot});
        world.injector().arm(faults, at(10s));
        world.loop().run(Never());
    }

    static When at_request(std::uint32_t occurrence, Point point) {
        return AtStep{
            .operation = "double", .subject = "client", .occurrence = occurrence, .point = point};
    }

    StackPool stacks;
    World world{{.operations = {"none", "double"}, .series = {}, .network = {}, .budget = {}},
                stacks};
    Inbox<int, int> inbox{world,
                          [](const int& reply) { return static_cast<std::uint64_t>(reply); }};
    NodeId server{};
    std::vector<int> seen;
    std::vector<int> replies;
    Instant done_at{};
};

TEST_F(Pipelining, KeepsTheOrderOfRequestsAndTakesOneRoundTrip) {
    run({});
    EXPECT_THAT(seen, ElementsAre(1, 2, 3));
    EXPECT_THAT(replies, ElementsAre(2, 4, 6));
    EXPECT_LE(done_at, at(34ms));
}

TEST_F(Pipelining, KeepsRepliesThatNobodyWaitsForYet) {
    run({}, 5s);
    EXPECT_THAT(replies, ElementsAre(2, 4, 6));
}

TEST_F(Pipelining, LosesAllThatFollowsALostRequest) {
    run({{at_request(2, Point::before_send), Drop{}}});
    EXPECT_THAT(seen, ElementsAre(1));
    EXPECT_THAT(replies, ElementsAre(2, -1, -1));
    EXPECT_EQ(done_at, at(1s));
}

TEST_F(Pipelining, AppliesRequestsWhoseRepliesAreLost) {
    run({{at_request(2, Point::after_apply), Drop{}}});
    EXPECT_THAT(seen, ElementsAre(1, 2, 3));
    EXPECT_THAT(replies, ElementsAre(2, -1, -1));
}

TEST_F(Pipelining, LearnsOfACrashWithoutWaitingForTheTimeout) {
    run({{AtInstant{at(5ms)}, Crash{}, "server"}});
    EXPECT_THAT(replies, ElementsAre(-1, -1, -1));
    EXPECT_LT(done_at, at(10ms));
}

TEST_F(Pipelining, LosesAllWhenTheClientsEndIsGone) {
    run({{AtInstant{at(5ms)}, HalfOpen{}, "client"}});
    EXPECT_THAT(replies, ElementsAre(-1, -1, -1));
    EXPECT_EQ(done_at, at(5ms));
}

TEST_F(Pipelining, SurvivesACrashOfTheClient) {
    run({{AtInstant{at(15ms)}, Crash{}, "client"}});
    EXPECT_THAT(replies, ElementsAre(2));
}

TEST_F(Pipelining, AFaultChoosesItsTargetWhenItFires) {
    world.add_selector("busy", [this] { return seen.size() == 2 ? server : NodeId::none; });
    run({{AtInstant{at(5ms)}, Crash{}, "busy"}, {AtInstant{at(16ms)}, Crash{}, "busy"}});
    EXPECT_THAT(replies, ElementsAre(2, -1, -1));
    EXPECT_THAT(world.injector().table().inert(), ElementsAre(0));
}

TEST_F(Pipelining, APartitionCanIsolateANode) {
    run({{AtInstant{at(5ms)}, Partition{std::string(all_other_nodes), 5s, Ways::both}, "server"}});
    EXPECT_THAT(replies, Each(-1));
    EXPECT_THAT(seen, ElementsAre(1, 2, 3));
}

}  // namespace redeliver::sim::ticket_test
