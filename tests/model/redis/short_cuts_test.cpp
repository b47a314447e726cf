// Small things that are done a quick way, each against the plain way.

#include <gtest/gtest.h>
#include <rapidcheck.h>
#include <rapidcheck/gtest.h>

#include <array>
#include <cstdint>
#include <limits>
#include <string>
#include <vector>

#include "model/redis/keyspace/consumers.h"
#include "model/redis/keyspace/entry_log.h"
#include "model/redis/protocol/arguments.h"
#include "model/redis/values/decimal.h"
#include "model/redis/values/hasher.h"
#include "model/redis/values/listpack.h"
#include "tests/model/redis/broker.h"

namespace redeliver::model::redis {
namespace short_cuts_test {

std::string decimal(std::uint64_t number) {
    std::array<char, longest_decimal> text{};
    return {text.data(), write_decimal(number, text.data())};
}

TEST(Decimal, IsWhatTheLibraryWrites) {
    std::vector<std::uint64_t> numbers = {std::numeric_limits<std::uint64_t>::max()};
    for (std::uint64_t digits = 0; digits < 10'000; ++digits)
        numbers.insert(numbers.end(), {digits, digits * 10'001, digits * 1'000'100'010'001});
    for (std::uint64_t power = 1, zeros = 0; zeros < 20; power *= 10, ++zeros)
        numbers.insert(numbers.end(), {power - 1, power, power + 1});
    for (const std::uint64_t number : numbers) ASSERT_EQ(decimal(number), std::to_string(number));
}

TEST(Words, StayWhereTheyAreHoweverManyFollow) {
    Words words;
    for (int round = 0; round < 2; ++round) {
        std::vector<std::string> expected;
        words.clear();
        for (std::int64_t number = -200; number < 200; ++number) {
            const auto length = static_cast<std::size_t>(number + 200);
            words << number << std::string(length, 'x');
            expected.insert(expected.end(), {std::to_string(number), std::string(length, 'x')});
        }
        EXPECT_EQ(std::vector<std::string>(words.all().begin(), words.all().end()), expected);
    }
}

TEST(Hasher, TakesTextsOfAnyLengthAsXxh3Does) {
    for (std::uint64_t length = 0; length < 300; ++length) {
        const std::string text(length, 'x');
        Hasher before;
        before.add(1);
        before.add(length);
        Hasher hasher;
        hasher.add_all(std::array<std::string_view, 1>{text});
        ASSERT_EQ(hasher.value(), XXH3_64bits_withSeed(text.data(), length, before.value()));
    }
}

TEST(Listpack, CountsWordsLikeAnyText) {
    for (const char first : {'-', '0', '9', ':', 'a', '\xff'})
        for (std::size_t length = 0; length < 70; ++length) {
            const std::string text(length, first);
            ASSERT_EQ(listpack::bytes_of(text), listpack::bytes_of_any(text));
        }
}

TEST(Names, AreFoundAgainHoweverManyThereAre) {
    Names names;
    for (int round = 0; round < 2; ++round)
        for (std::uint32_t number = 1; number < 40; ++number)
            ASSERT_EQ(names.intern("name-" + std::to_string(number)), Name{number});
    EXPECT_EQ(names.intern(""), Name{});
}

TEST(Consumers, WhoEndAlikeAreToldApartAndStayGoneOnceErased) {
    Consumers consumers;
    const ConsumerSlot one = consumers.create({.text = "one-01"});
    const ConsumerSlot two = consumers.create({.text = "two-01"});
    EXPECT_EQ(consumers.find("one-01"), one);
    EXPECT_EQ(consumers.find("two-01"), two);

    consumers.erase(two);
    EXPECT_EQ(consumers.find("two-01"), std::nullopt);
    EXPECT_EQ(consumers.find("one-01"), one);
}

RC_GTEST_PROP(EntryLog, KnowsWhatItStillHoldsAndWhatIsLast, ()) {
    const auto below = [](std::uint64_t end) {
        return *rc::gen::resize(100, rc::gen::inRange<std::uint64_t>(0, end));
    };
    EntryLog log;
    std::uint64_t added = 0;
    for (int step = 0; step < 30; ++step) {
        switch (below(6)) {
        case 0: log.erase({added - below(added + 1), 0}); break;
        case 1: log.trim_to(below(8), Trim::Precision::exact, 0); break;
        case 2: log.trim_below({below(added + 2), 0}, Trim::Precision::exact, 0); break;
        default: log.append({{++added, 0}, {{"f", "v"}}}, {.entries = 3, .bytes = 0});
        }
        EntryId last;
        for (EntryId id{1, 0}; id.ms <= added; ++id.ms) {
            RC_ASSERT(log.still_holds(id) == log.contains(id));
            if (log.contains(id)) last = id;
        }
        RC_ASSERT(log.last_id() == last);
    }
}

TEST(BlockedReads, OfAnotherGroupAreServedBehindOneThatFindsNothingLeft) {
    Broker broker;
    broker.create_group("g");
    broker.create_group("h");
    Xreadgroup stranger = Broker::wait_for_new("carol", Milliseconds{0});
    stranger.group = "h";
    broker.wait(Broker::alice, Broker::wait_for_new("alice", Milliseconds{0}));
    broker.wait(Broker::bob, Broker::wait_for_new("bob", Milliseconds{0}));
    broker.wait(Broker::carol, stranger);

    broker.add(1);

    EXPECT_EQ(order_of(broker.out), (std::vector{Broker::writer, Broker::alice, Broker::carol}));
}

}  // namespace short_cuts_test
}  // namespace redeliver::model::redis
