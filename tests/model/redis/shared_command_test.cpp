// The short cuts for polls: a server that takes them cannot be told from one that does not.

#include "model/redis/protocol/shared_command.h"

#include <gtest/gtest.h>
#include <rapidcheck.h>
#include <rapidcheck/gtest.h>

#include <array>
#include <cstdint>
#include <initializer_list>
#include <string>
#include <vector>

#include "model/redis/protocol/arguments.h"
#include "tests/model/redis/broker.h"

namespace redeliver::model::redis {
namespace shared_command_test {

using namespace std::chrono_literals;
using Submitted = Server::Submitted;

/// Reads choices from the digits of a number.
class Dice {
public:
    explicit Dice(std::uint64_t number) : left_(number) {}

    std::uint64_t below(std::uint64_t sides) {
        const std::uint64_t digit = left_ % sides;
        left_ /= sides;
        return digit;
    }
    template <class Side>
    Side of(std::initializer_list<Side> sides) {
        return sides.begin()[below(sides.size())];
    }
    bool one_in(std::uint64_t sides) { return below(sides) == sides - 1; }
    EntryId id() { return {below(16), 0}; }
    std::string key() { return one_in(10) ? "a" : "s"; }
    std::string group() { return one_in(10) ? "f" : "g"; }
    std::string consumer() { return one_in(2) ? "bob" : "alice"; }

private:
    std::uint64_t left_;
};

template <class Which>
SharedCommand shared(const Which& command) {
    return SharedCommand([&] { return command; });
}

Xautoclaim claim_from(Dice& dice) {
    return {.key = dice.key(),
            .group = dice.group(),
            .consumer = dice.consumer(),
            .min_idle_time = dice.of<Milliseconds>({1h, 1h, 1h, 2s, 2s, 1ms, 0ms, -1ms}),
            .start = {.id = dice.one_in(4) ? dice.id() : min_entry_id,
                      .edge = dice.one_in(10) ? Bound::Edge::exclusive : Bound::Edge::inclusive},
            .count = dice.of<std::int64_t>({1, 1, 1, 2, 100, 0, std::int64_t{1} << 50}),
            .reply = dice.one_in(10) ? ClaimReply::ids_only : ClaimReply::entries};
}

Xreadgroup read_from(Dice& dice) {
    Xreadgroup read{.group = dice.group(),
                    .consumer = dice.consumer(),
                    .streams = {{dice.key(), dice.one_in(10) ? dice.id() : undelivered}},
                    .count = dice.of<std::int64_t>({0, 0, 1})};
    if (!dice.one_in(8)) read.block = dice.of<Milliseconds>({1s, 1s, 1s, 2s, 1ms, 0ms, -1ms});
    if (dice.one_in(8)) read.streams.push_back({dice.key(), undelivered});
    return read;
}

SharedCommand rare_command_from(Dice& dice) {
    switch (dice.below(9)) {
    case 0: return shared(Del{{dice.key()}});
    case 1: return shared(Set{.key = dice.key(), .value = "text"});
    case 2: return shared(Pexpire{.key = dice.key(), .after = 1s});
    case 3: return shared(XgroupDestroy{dice.key(), dice.group()});
    case 4: return shared(XgroupSetid{dice.key(), dice.group(), dice.id()});
    case 5: return shared(XgroupDelconsumer{dice.key(), dice.group(), dice.consumer()});
    case 6: return shared(Rename{.from = dice.key(), .to = dice.key()});
    case 7: return shared(Xread{.streams = {{.key = dice.key()}}, .block = 1s});
    default: return shared(Multi{});
    }
}

SharedCommand command_from(Dice& dice) {
    switch (dice.below(9)) {
    case 0:
    case 1: return shared(Xadd{.key = dice.key(), .body = {{"f", "v"}}, .id = dice.id()});
    case 2: return shared(Xack{dice.key(), dice.group(), {dice.id()}});
    case 3: return shared(Xdel{dice.key(), {dice.id()}});
    case 4: return shared(Xtrim{dice.key(), {.keep = MinId{dice.id()}}});
    case 5: return shared(Exec{});
    case 6: return rare_command_from(dice);
    default:
        return shared(XgroupCreate{.key = dice.key(),
                                   .group = dice.group(),
                                   .if_missing = XgroupCreate::IfMissing::create_stream});
    }
}

/// All that was sent, and what happened to which entry.
std::vector<std::uint64_t> gist_of(const Output& out) {
    std::vector<std::uint64_t> gist;
    for (const Sent& sent : out.replies)
        gist.insert(gist.end(), {static_cast<std::uint64_t>(sent.to), hash(sent.reply)});
    for (const Event& event : out.events) {
        gist.push_back(event.index());
        std::visit(
            [&](const auto& happened) {
                if constexpr (requires { happened.entry; }) gist.push_back(happened.entry.id.ms);
            },
            event);
    }
    return gist;
}

/// Two servers to which the same happens, of which one takes the short cuts.
class Twins {
public:
    explicit Twins(const Configuration& configuration)
        : plain_(configuration), quick_(configuration) {}

    template <class Act>
    void both(Act act) {
        act(plain_);
        act(quick_);
    }
    void submit(SessionId session, const SharedCommand& command) {
        plain_.server.submit(session, *command, plain_.now, plain_.out);
        if (quick_.server.submit_shared(session, command, quick_.now, quick_.out) ==
            Submitted::claims_nothing)
            quick_.out.replies.push_back({session, Autoclaimed{}});
    }
    void advance() {
        plain_.server.advance(plain_.now, plain_.out);
        if (const auto reader = quick_.server.time_out_alone(quick_.now))
            quick_.out.replies.push_back({*reader, NilArray{}});
        else
            quick_.server.advance(quick_.now, quick_.out);
    }
    void compare() {
        RC_ASSERT(gist_of(plain_.out) == gist_of(quick_.out));
        RC_ASSERT(plain_.server.digest() == quick_.server.digest());
        RC_ASSERT(plain_.server.deadline_or_never() == quick_.server.deadline_or_never());
        both([](Broker& broker) { broker.out.clear(); });
    }

private:
    Broker plain_;
    Broker quick_;
};

void disturb(Broker& broker, SessionId session, Dice dice) {
    Server& server = broker.server;
    Configuration changed = server.configuration();
    switch (dice.below(8)) {
    case 0: return server.restart_after_process_loss(broker.now, broker.out);
    case 1: return server.fail_over(dice.below(3), broker.now, broker.out);
    case 2: return server.become_replica(broker.now, broker.out);
    case 3: return server.reload_log(broker.now);
    case 4: changed.memory_limit = 0; return server.reconfigure(changed);
    case 5: changed.memory_limit.reset(); return server.reconfigure(changed);
    case 6: server.unblock(session, Server::Ending::timeout, broker.out); return;
    default: return server.disconnect(session, broker.now, broker.out);
    }
}

RC_GTEST_PROP(SharedCommand, HasTheEffectsOfAPlainOne, ()) {
    using Version = Configuration::Version;
    const auto any_number = rc::gen::resize(100, rc::gen::arbitrary<std::uint64_t>());
    Dice first(*any_number);
    Twins twins({.version = first.of({Version::v7_0, Version::v7_0, Version::v6_2, Version::v7_2}),
                 .stream_node_max_entries = 3,
                 .record = Configuration::Record::propagated});
    // Around the ten rows that a claim of one entry visits.
    const std::uint64_t pending = first.of<std::uint64_t>({0, 1, 3, 9, 10, 11});
    twins.both([&](Broker& broker) {
        broker.create_group();
        broker.add_up_to(pending);
        broker.read("carol");
    });

    std::array<SharedCommand, 3> last_polls;
    for (const std::uint64_t number : *rc::gen::container<std::vector<std::uint64_t>>(any_number)) {
        Dice dice(number);
        const std::uint64_t who = dice.below(last_polls.size());
        const SessionId session{1 + 32 * who};
        const auto submit = [&](const SharedCommand& command) {
            for (const std::string& word : arguments(*command)) RC_LOG() << word << ' ';
            RC_LOG() << "by " << who << '\n';
            twins.submit(session, command);
        };
        const std::uint64_t kind = dice.below(20);
        if (kind < 4) {
            submit(last_polls[who] = shared(claim_from(dice)));
        } else if (kind < 7) {
            submit(last_polls[who] = shared(read_from(dice)));
        } else if (kind < 10) {
            if (last_polls[who]) submit(last_polls[who]);
        } else if (kind < 14) {
            submit(command_from(dice));
        } else if (kind < 19) {
            const auto step = dice.of<sim::Duration>({2s, 2s, 1001ms, 1999ms, 1ms, 500us, -3s});
            twins.both([&](Broker& broker) { broker.now += step; });
            if (!dice.one_in(4)) twins.advance();
        } else {
            twins.both([&](Broker& broker) { disturb(broker, session, dice); });
        }
        twins.compare();
    }
}

TEST(SharedCommand, ThatFindsNothingTakesTheShortCuts) {
    Broker broker;
    broker.create_group();
    broker.add(1);
    broker.read("carol");
    const SharedCommand claim([] {
        return Xautoclaim{.key = "s", .group = "g", .consumer = "alice", .min_idle_time = 1s};
    });
    const SharedCommand read([] { return Broker::wait_for_new("alice", 1s); });
    const auto submit = [&](const SharedCommand& command) {
        return broker.server.submit_shared(Broker::alice, command, broker.now, broker.out);
    };

    EXPECT_EQ(submit(claim), Submitted::claims_nothing);
    EXPECT_EQ(submit(read), Submitted::waits);
    EXPECT_EQ(broker.server.time_out_alone(broker.now + 1s), std::nullopt);
    EXPECT_EQ(broker.server.time_out_alone(broker.now += 1001ms), Broker::alice);
    EXPECT_EQ(submit(claim), Submitted::as_usual);
}

TEST(SharedCommand, CannotBeChangedWhileAnotherHoldsIt) {
    SharedCommand mine([] { return Xlen{"s"}; });
    SharedCommand yours = mine;
    EXPECT_EQ(mine.unshared<Xlen>(), nullptr);

    yours = {};
    EXPECT_NE(mine.unshared<Xlen>(), nullptr);
    EXPECT_EQ(mine.unshared<Xack>(), nullptr);
}

}  // namespace shared_command_test
}  // namespace redeliver::model::redis
