// A hundred clients ask one server and wait for its answers, a millisecond each way, with a
// deadline of a second. `counts.py` counts the instructions that this takes.
//
//   exchange engine|bare REQUESTS      of each client

#include <cstdint>
#include <cstdlib>
#include <memory>
#include <queue>
#include <string>
#include <string_view>
#include <vector>

#include "sim/exchange.h"
#include "sim/fiber.h"
#include "sim/world.h"

namespace redeliver::sim {
namespace {

using namespace std::chrono_literals;

constexpr std::uint32_t clients = 100;

/// Answers at once.
class Echo final : public Service {
public:
    explicit Echo(World& world) : world_(world) {}

    Exchanges<std::uint32_t, std::uint32_t> exchanges;

    void on_request(ExchangeId id) override {
        exchanges[id].reply = exchanges[id].request;
        world_.network().reply(id, exchanges[id].reply);
    }
    void on_disconnect(SessionNumber) override {}

private:
    World& world_;
};

class WhenAllAreAnswered final : public Supervisor {
public:
    std::uint32_t waiting = clients;

    std::optional<Ending> ending(Instant) const override {
        return waiting == 0 ? std::optional(Ending::settled) : std::nullopt;
    }
};

/// As stories have it: connections, faults that could strike, steps with their hashes.
void run_engine(std::uint32_t requests) {
    StackPool stacks;
    WhenAllAreAnswered supervisor;
    World world({.operations = {"ask"},
                 .series = {{.prefix = "message-"}},
                 .network = {.latency = fixed(1ms)},
                 .budget = {}},
                stacks);
    Echo echo(world);
    const NodeId server = world.add_node({.name = "server", .service = &echo});
    for (std::uint32_t client = 1; client <= clients; ++client)
        world.add_node(
            {.name = "client-" + std::to_string(client), .boot = [&, client](World&, NodeId node) {
                 world.spawn(node, [&, client](Process& self) {
                     const ConnectionId line = world.network().connect(self.node(), server);
                     for (std::uint32_t number = 0; number < requests; ++number)
                         request(self, echo.exchanges,
                                 {.connection = line,
                                  .subject = subject_of(first_free_series, client),
                                  .timeout = 1s},
                                 number);
                     --supervisor.waiting;
                 });
             }});
    world.loop().run(supervisor);
}

/// A heap and bare fibers: what has to be there in any case.
void run_bare(std::uint32_t requests) {
    struct Due {
        std::int64_t at;
        std::uint64_t sequence;
        std::uint32_t client;
        bool is_answer;
        bool operator<(const Due& other) const {
            return at != other.at ? at > other.at : sequence > other.sequence;
        }
    };
    struct Client {
        Fiber fiber;
        std::uint32_t left;
    };
    StackPool stacks;
    std::priority_queue<Due> heap;
    std::uint64_t sequence = 0;
    std::vector<std::unique_ptr<Client>> all;
    for (std::uint32_t client = 0; client < clients; ++client) {
        all.push_back(std::make_unique<Client>());
        all.back()->left = requests;
        all.back()->fiber.start(
            stacks,
            [](void* argument) {
                auto* const self = static_cast<Client*>(argument);
                while (self->left-- > 0) self->fiber.suspend();
            },
            all.back().get());
        heap.push({0, sequence++, client, true});
    }
    while (!heap.empty()) {
        const Due due = heap.top();
        heap.pop();
        if (due.is_answer) {
            all[due.client]->fiber.resume();
            if (!all[due.client]->fiber.is_started()) continue;
        }
        heap.push({due.at + 1000, sequence++, due.client, !due.is_answer});
    }
}

}  // namespace
}  // namespace redeliver::sim

int main(int count, char** arguments) {
    if (count != 3) return 64;
    const auto requests = static_cast<std::uint32_t>(std::strtoul(arguments[2], nullptr, 10));
    const bool is_bare = std::string_view(arguments[1]) == "bare";
    is_bare ? redeliver::sim::run_bare(requests) : redeliver::sim::run_engine(requests);
}
