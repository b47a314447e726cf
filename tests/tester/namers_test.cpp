// The requests of relayed protocols. No socket is opened here.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tester/world/servers/bson.h"
#include "tester/world/servers/namers.h"

namespace redeliver::tester {
namespace namers_test {

using namespace std::string_literals;
using testing::ElementsAre;

/// The names of the steps in the bytes, which arrive one at a time after the first `known`.
std::vector<std::string> names_in(const std::string& bytes, std::size_t known) {
    const std::unique_ptr<Namer> namer = namer_for(bytes.substr(0, known));
    std::vector<std::string> names;
    for (std::size_t begin = 0, end = known; end <= bytes.size(); ++end)
        while (const auto request =
                   begin < end ? namer->next(std::string_view(bytes).substr(begin, end - begin))
                               : std::nullopt) {
            if (!request->name.empty()) names.push_back(request->name);
            begin += request->size;
        }
    return names;
}

std::string packet(char sequence, const std::string& body) {
    return std::string{static_cast<char>(body.size()), 0, 0, sequence} + body;
}

TEST(Namers, CutHttpAtTheEndOfEachBody) {
    EXPECT_THAT(
        names_in(
            "PUT /invoices/1234?signature=x HTTP/1.1\r\nHost: a\r\nContent-Length: 3\r\n\r\nabc"
            "POST /a HTTP/1.1\r\nHost: a\r\nExpect: 100-continue\r\nContent-Length: 1\r\n\r\nb"
            "GET /health HTTP/1.1\r\nHost: a\r\n\r\n",
            45),
        ElementsAre("PUT /invoices/{id}", "POST /a", "GET /health"));
}

TEST(Namers, TakeATransactionOfRedisForOneStep) {
    EXPECT_THAT(names_in("*2\r\n$4\r\nAUTH\r\n$1\r\nx\r\n*2\r\n$4\r\nincr\r\n$8\r\nstock:17\r\n"
                         "*1\r\n$5\r\nMULTI\r\n*2\r\n$3\r\nDEL\r\n$1\r\na\r\n*1\r\n$4\r\nEXEC\r\n",
                         6),
                ElementsAre("INCR stock:*", "EXEC"));
}

TEST(Namers, NameTheCommandsOfMongodb) {
    const auto command = [](const std::string& fields) {
        return bson::message(bson::document(fields));
    };
    EXPECT_THAT(names_in(command(bson::number_field("hello", 1)) +
                             command(bson::text_field("insert", "videos")),
                         16),
                ElementsAre("insert videos"));
}

TEST(Namers, NameOtherProtocolsByTheirFirstWord) {
    EXPECT_THAT(names_in("mail FROM:<a>\r\n", 15), ElementsAre("MAIL"));
    EXPECT_THAT(names_in("\x01\x02 abc", 6), ElementsAre("request"));
}

TEST(Namers, FollowAPreparedStatementOfMysqlToTheEndOfItsRows) {
    const std::unique_ptr<Namer> namer = mysql_namer();
    const auto hear = [&](std::string bytes) { return namer->hear(bytes); };
    const auto end_of_rows = [](char sequence) { return packet(sequence, "\xFE\0\0\x01\0"s); };
    hear(packet(0, "\x0A"s));
    EXPECT_EQ(namer->next(packet(0, "\x16select * from `paid` where id = ?"))->name, "");
    EXPECT_TRUE(hear(packet(1, "\0\x07\0\0\0"s)));
    EXPECT_FALSE(hear(packet(2, "parameter") + end_of_rows(3)));

    EXPECT_EQ(namer->next(packet(0, "\x17\x07\0\0\0"s))->name, "SELECT paid");
    EXPECT_FALSE(
        hear(packet(1, "\x01") + packet(2, "column") + end_of_rows(3) + packet(4, "\0row"s)));
    EXPECT_EQ(hear(end_of_rows(5)).value().summary, "rows");
    EXPECT_TRUE(namer->next(packet(0, "\x03"s + "commit"))->continues_transaction);
}

TEST(Namers, SkipOnlyStatementsAboutMysqlAccounts) {
    const auto is_skipped = [](const std::string& statement) {
        std::string bytes = packet(0, "\3" + statement);
        skip_mysql_account_statement(bytes);
        return bytes != packet(0, "\3" + statement);
    };
    EXPECT_TRUE(is_skipped("-- roles\n/* app */ Create User app;"));
    EXPECT_TRUE(is_skipped("grant all on shop.* to app"));
    EXPECT_FALSE(is_skipped("create table user (id int)"));
    EXPECT_FALSE(is_skipped("grant all on shop.* to app; insert into paid values (1)"));
}

TEST(Bson, PrintsADecimal) {
    const std::string thousand = "\xe8\x03" + std::string(12, '\0');
    EXPECT_EQ(bson::text_of({bson::Type::decimal, "", thousand + "<0"}), "10.00");
    EXPECT_EQ(bson::text_of({bson::Type::decimal, "", thousand + "6\xb0"}), "-0.01000");
}

TEST(Bson, ReadsTheFieldsAfterObsoleteTypes) {
    const std::string undefined_and_symbol = "\x06u\0\x0Es\0\2\0\0\0x\0"s;
    const std::string document =
        bson::document(undefined_and_symbol + bson::text_field("order", "o-1"));
    EXPECT_EQ(bson::text_of(bson::field_of(document, "order")), "o-1");
}

}  // namespace namers_test
}  // namespace redeliver::tester
