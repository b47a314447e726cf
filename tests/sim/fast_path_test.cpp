// A process that sees to its own events, and deadlines that are kept off the agenda, change nothing
// that anybody can see.

#include <gmock/gmock.h>
#include <rapidcheck/gtest.h>

#include <stdexcept>

#include "tests/sim/stage.h"

namespace redeliver::sim {
namespace fast_path_test {

using namespace stage;
using testing::ElementsAre;

/// Notes each question, and ends the trial at one of them.
struct Asked : Supervisor {
    std::size_t ends_at = 0;
    mutable std::vector<Instant> instants;

    std::optional<Ending> ending(Instant now) const override {
        EXPECT_EQ(Process::current(), nullptr);
        instants.push_back(now);
        if (instants.size() != ends_at) return {};
        return Ending::settled;
    }
};

/// Whole milliseconds, so that many things fall on one instant.
Duration milliseconds_below(int most) { return 1ms * *rc::gen::inRange(0, most); }

struct Play {
    World::Configuration how = configuration();
    Duration thinks = milliseconds_below(3);
    Duration timeout = milliseconds_below(7);
    Duration rests = milliseconds_below(9);
    std::size_t ends_at = *rc::gen::inRange<std::size_t>(0, 200);
    FaultPlan plan;

    Play() {
        how.budget = {.events = *rc::gen::inRange<std::uint64_t>(1, 400),
                      .time = milliseconds_below(300)};
        const What what = *rc::gen::element<What>(Crash{.restart_after = 3ms}, Pause{.lasts = 4ms},
                                                  Reset{}, Latency{.by = 2ms, .lasts = 9ms});
        plan = {at_instant(milliseconds_below(40), what,
                           *rc::gen::element<std::string>("alice", "broker")),
                while_asking(Point::after_apply, Drop{})};
    }

    /// All that can be seen of it, with `run(world, supervisor)`.
    template <class Run>
    auto seen(Run run) const {
        Stage stage{how};
        stage.echo.thinks = thinks;
        stage.scripts[stage.alice] = [&](Process& self) {
            for (int number = 0; number < 20; ++number) stage.ask_for(self, number, timeout);
        };
        stage.scripts[stage.carol] = [&](Process& self) {
            const ConnectionId line = stage.world.network().connect(stage.carol, stage.broker);
            for (int number = 0; number < 10; ++number) {
                request(self, stage.echo.exchanges,
                        {.connection = line, .operation = poll, .timeout = 200ms}, number);
                self.sleep_for(rests);
            }
        };
        stage.world.injector().arm(plan, at(100ms));
        Asked asked;
        asked.ends_at = ends_at;
        const Ending ending = run(stage.world, asked);
        const auto all = std::tuple(static_cast<int>(ending), stage.world.recorder().fingerprint(),
                                    stage.world.loop().events(), asked.instants);
        stage.world.stop();
        return all;
    }
};

Ending at_once(World& world, const Supervisor& supervisor) { return world.loop().run(supervisor); }

RC_GTEST_PROP(TheFastPath, GivesTheSameStepsAsOneEventAtATime, ()) {
    const Play play;
    const bool is_same = play.seen(at_once) == play.seen([](World& world, const Supervisor& asked) {
        for (std::uint64_t events = 0;; ++events) {
            RC_ASSERT(world.loop().events() == events);
            if (const auto ending = world.loop().run_for(1, asked)) return *ending;
        }
    });
    RC_ASSERT(is_same);
}

RC_GTEST_PROP(TheFastPath, GivesTheSameStepsAsAScheduleThatSeesEveryDeadline, ()) {
    const Play play;
    const bool is_same = play.seen(at_once) == play.seen([](World& world, const Supervisor& asked) {
        world.loop().follow({.slack = 1us});
        return world.loop().run(asked);
    });
    RC_ASSERT(is_same);
}

struct Broken : Service {
    void on_request(ExchangeId) override {
        EXPECT_EQ(Process::current(), nullptr);
        throw std::runtime_error("broken");
    }
    void on_disconnect(SessionNumber) override {}
};

TEST(TheFastPath, LetsNoClientCatchWhatItsServerThrows) {
    Broken broken;
    Stage stage;
    const NodeId server = stage.world.add_node({.name = "broken", .service = &broken});
    stage.line = stage.world.network().connect(stage.alice, server);
    stage.scripts[stage.alice] = [&](Process& self) {
        self.sleep_for(1s);
        try {
            stage.ask_for(self, 7);
        } catch (const std::exception&) {
            stage.say(self, "catches");
        }
    };
    EXPECT_THROW(stage.run(), std::runtime_error);
    EXPECT_THAT(stage.log, ElementsAre());
}

TEST(TheFastPath, StillNamesWhoseStackOverflows) {
    struct Greedy : Broken {
        void on_request(ExchangeId id) override {
            volatile char frame[4096] = {};
            if (frame[0] == 0) on_request(id);
            frame[1] = 1;
        }
    } greedy;
    Stage stage;
    const NodeId server = stage.world.add_node({.name = "greedy", .service = &greedy});
    stage.line = stage.world.network().connect(stage.alice, server);
    stage.scripts[stage.alice] = [&](Process& self) {
        self.sleep_for(1s);
        stage.ask_for(self, 7);
    };
    EXPECT_DEATH(stage.run(), "alice overflowed its stack|stack-overflow");
}

TEST(TheFastPath, LetsAnAnswerWaitAtThePausedNodeWhoseConnectionWasBorrowed) {
    Stage stage;
    stage.scripts[stage.carol] = [&](Process& self) {
        self.sleep_for(10ms);
        stage.ask_for(self, 7);
    };
    stage.run({at_instant(5ms, Pause{.lasts = 100ms}, "alice")});
    EXPECT_THAT(stage.log, ElementsAre("105ms gets 7"));
    EXPECT_EQ(stage.record.only<Arrived>().actor, stage.alice);
}

TEST(Deadline, AtTheEndOfTimeDoesNotCome) {
    Stage stage;
    stage.scripts[stage.alice] = [&](Process& self) {
        self.sleep_for(1s);
        stage.ask_for(self, 7, Duration::max());
    };
    stage.run();
    EXPECT_THAT(stage.log, ElementsAre("1002ms gets 7"));
}

TEST(Deadline, ComesForEachOfAThousandClients) {
    Stage stage;
    stage.echo.thinks = 10s;
    stage.scripts[stage.alice] = [&](Process& self) {
        for (int number = 0; number < 1000; ++number)
            self.spawn([&, number](Process& own) {
                const ConnectionId line = stage.world.network().connect(stage.alice, stage.broker);
                const Duration timeout = 1ms * (1 + number * 7 % 1000);
                request(own, stage.echo.exchanges, {.connection = line, .timeout = timeout},
                        number);
                EXPECT_EQ(own.now(), at(timeout));
            });
    };
    stage.run();
    EXPECT_EQ(stage.record.all<Lost>().size(), 1000u);
}

TEST(Deadline, ComesBeforeAnAnswerOfTheSameInstantThatWasSentLater) {
    Stage stage;
    stage.alice_asks_once(2ms);
    stage.run();
    EXPECT_THAT(stage.log, ElementsAre("2ms loses 7"));
}

TEST(Deadline, ComesAfterItsRequestOfTheSameInstant) {
    Stage stage;
    stage.alice_asks_once(1ms);
    stage.run();
    EXPECT_LT(stage.record.only<Replied>().number, stage.record.only<Lost>().number);
    EXPECT_NE(stage.record.only<Replied>().number, no_step);
}

}  // namespace fast_path_test
}  // namespace redeliver::sim
