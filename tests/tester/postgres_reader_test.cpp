// What clients of PostgreSQL say, and when the server has answered, however the bytes arrive.

#include "tester/world/servers/postgres_reader.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "tester/world/servers/postgres_answers.h"
#include "tests/tester/postgres_messages.h"

namespace redeliver::tester {
namespace postgres_reader_test {

using namespace postgres_messages;
using namespace std::string_literals;
using testing::ElementsAre;
using testing::HasSubstr;
using Words = std::vector<std::string>;

/// The name and the texts of each request in these bytes, which come in pieces of this size.
std::vector<Words> read(const std::string& bytes, std::size_t piece = 1) {
    PostgresReader reader;
    std::vector<Words> requests;
    for (std::size_t at = 0; at < bytes.size(); at += piece) {
        reader.feed(std::string_view(bytes).substr(at, piece));
        while (auto next = reader.next()) {
            requests.push_back(next->request.texts);
            requests.back().insert(requests.back().begin(), next->request.name);
        }
    }
    return requests;
}

TEST(PostgresReader, ReadsOneRequestAfterTheOtherHoweverTheyAreCut) {
    const std::string bytes = greeting + query("begin") +
                              parse("", "insert into paid values ($1)") + bind("", "o-1") +
                              execute + sync + query("COMMIT");
    for (const std::size_t piece : {bytes.size(), std::size_t{1}, std::size_t{7}})
        EXPECT_THAT(read(bytes, piece),
                    ElementsAre(Words{"BEGIN", "begin"},
                                Words{"INSERT paid", "insert into paid values ($)", "o-1"},
                                Words{"COMMIT", "COMMIT"}));
}

TEST(PostgresReader, RemembersWhatWasPrepared) {
    EXPECT_THAT(read(greeting + parse("pay", "insert into paid values ($1)") + sync +
                     parse("end", "commit") + sync + bind("pay", "o-2") + execute + sync +
                     message('B', "\0end\0\0\0\0\0\0\0"s) + execute + sync),
                ElementsAre(Words{""}, Words{""},
                            Words{"INSERT paid", "insert into paid values ($)", "o-2"},
                            Words{"COMMIT", "commit"}));
}

TEST(PostgresReader, HandsTheServerAllThatWasSaid) {
    const std::string request = parse("", "select 1") + bind("", "o-1") + execute + sync;
    PostgresReader reader;
    reader.feed(wants_tls + greeting + message('p', "secret\0"s) + request);
    const auto next = reader.next();
    ASSERT_TRUE(next);
    EXPECT_EQ(next->bytes, request);
    EXPECT_TRUE(reader.wants_encryption());
    EXPECT_FALSE(reader.wants_encryption());
    EXPECT_EQ(reader.take_greeting(), greeting + message('p', "secret\0"s));
}

TEST(PostgresReader, KnowsWhoSpeaksAnotherProtocol) {
    const auto refusal = [](const std::string& bytes) -> std::string {
        try {
            read(bytes, bytes.size());
        } catch (const model::ProtocolViolation& error) {
            return error.what();
        }
        return "none";
    };
    EXPECT_THAT(refusal("\x16\x03\x01\x02\x00\x01\x00\x01"s), HasSubstr("TLS"));
    EXPECT_THAT(refusal("GET / HTTP/1.1\r\n"), HasSubstr("not the PostgreSQL protocol"));
    EXPECT_THAT(refusal(greeting + "Q" + number(1)), HasSubstr("a message of 2 bytes"));
}

/// How many bytes of the answer come before it counts as complete.
std::size_t complete_after(const std::string& request, const std::string& answer) {
    PostgresAnswers answers;
    answers.expect(request);
    for (std::size_t size = 0; size < answer.size(); ++size) {
        if (answers.is_complete()) return size;
        answers.feed(std::string_view(answer).substr(size, 1));
    }
    EXPECT_TRUE(answers.is_complete());
    return answer.size();
}

TEST(PostgresAnswers, AreCompleteWhenTheServerIsReadyForMore) {
    const std::string ready = message('Z', "I");
    const std::string done = message('C', "INSERT 0 1\0"s);
    const std::string notice = message('N', "\0"s);
    const std::string by_query = notice + done + done + ready;
    EXPECT_EQ(complete_after(query("insert …; insert …"), by_query), by_query.size());
    const std::string by_sync = message('1') + message('2') + notice + done + ready;
    EXPECT_EQ(complete_after(parse("", "") + bind("", "o-1") + execute + sync, by_sync),
              by_sync.size());
    const std::string failed = message('1') + message('E', "\0"s) + ready;
    EXPECT_EQ(complete_after(parse("", "") + bind("", "o-1") + execute + sync, failed),
              failed.size());
}

TEST(PostgresAnswers, AreCompleteWhenTheServerWaitsForWhatIsCopied) {
    const std::string waits = message('G', "\0\0\0"s);
    EXPECT_EQ(complete_after(query("copy paid from stdin"), waits), waits.size());
}

TEST(PostgresAnswers, TellWhetherATransactionIsOpen) {
    PostgresAnswers answers;
    for (const auto& [status, is_open] : {std::pair{"T", true}, {"E", true}, {"I", false}}) {
        answers.feed(message('Z', status));
        EXPECT_EQ(answers.is_in_transaction(), is_open) << status;
    }
}

TEST(PostgresMessages, AreTakenEvenIfTheBodyIsCutOff) {
    const std::string bytes = message('Z', "I") + message('C', "COMMIT").substr(0, 8);
    std::string_view rest = bytes;
    const PostgresMessage whole = take_postgres_message(rest).value();
    EXPECT_EQ(whole.bytes, message('Z', "I"));
    EXPECT_TRUE(whole.is_complete);
    const PostgresMessage cut = take_postgres_message(rest).value();
    EXPECT_EQ(cut.type, 'C');
    EXPECT_EQ(cut.body, "COM");
    EXPECT_FALSE(cut.is_complete);
    EXPECT_TRUE(rest.empty());
}

TEST(PostgresMessages, TakeAtLeastATypeAndALength) {
    const std::string bytes = 'C' + number(0) + "Z\0\0\0"s;
    std::string_view rest = bytes;
    EXPECT_EQ(take_postgres_message(rest).value().body, "");
    EXPECT_FALSE(take_postgres_message(rest).has_value());
    EXPECT_EQ(rest.size(), 4U);
}

}  // namespace postgres_reader_test
}  // namespace redeliver::tester
