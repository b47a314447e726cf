#include "model/redis/keyspace/node_entries.h"

#include <gtest/gtest.h>

#include <string>

#include "model/redis/keyspace/entry_log.h"

namespace redeliver::model::redis::node_entries_test {

/// Texts of every length up to `longest`, with zeros in them, in one field or two.
Entry entry_of(std::uint64_t number, std::size_t longest) {
    const std::string text(number % (longest + 1), static_cast<char>(number * 37));
    const std::string digits = std::to_string(number);
    return {{number, number % 3},
            number % 5 == 0 ? Body{{"", text}} : Body{{text, digits}, {"n", digits}},
            ~number};
}

TEST(NodeEntries, AreTheSameAfterPacking) {
    for (const std::size_t longest : {0u, 12u, 13u, 300u, 600u}) {
        NodeEntries node;
        for (std::uint64_t number = 1; number <= 700; ++number)
            node.open().push_back(entry_of(number, longest));
        const std::vector<Entry> wanted = node.open();

        node.pack();

        EXPECT_EQ(node.size(), wanted.size());
        EXPECT_TRUE(node.copy() == wanted) << longest;
        EXPECT_TRUE(node.open() == wanted) << longest;
        EXPECT_EQ(node.open()[7].body.content_hash(), wanted[7].body.content_hash());
    }
}

TEST(NodeEntries, AreFoundDeletedAndTrimmedFarFromTheEndOfAStream) {
    EntryLog log;
    for (std::uint64_t number = 1; number <= 1'000; ++number)
        log.append(entry_of(number, 20), {.entries = 10, .bytes = 0});

    const Entry* const found = log.find({333, 0});
    ASSERT_NE(found, nullptr);
    EXPECT_TRUE(*found == entry_of(333, 20));
    EXPECT_TRUE(log.erase({222, 0}) == entry_of(222, 20));
    EXPECT_TRUE(log.trim_to(944, Trim::Precision::exact, 0).back() == entry_of(55, 20));
    EXPECT_TRUE(*log.begin() == entry_of(56, 20));
}

}  // namespace redeliver::model::redis::node_entries_test
