// Which databases redeliver connects to, judged by their URL alone: nothing here opens a socket.

#include "tester/world/servers/database_address.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <stdexcept>

namespace redeliver::tester {
namespace database_address_test {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

std::string refusal(const std::string& url) {
    try {
        const DatabaseAddress address(url);
        return "accepted: " + address.host();
    } catch (const std::invalid_argument& error) {
        return error.what();
    }
}

TEST(DatabaseAddress, ReadsWhatIsOnThisMachine) {
    const auto expect = [](const char* url, const std::string& host, std::uint16_t port) {
        const DatabaseAddress address(url);
        EXPECT_EQ(address.host(), host) << url;
        EXPECT_EQ(address.port(), port) << url;
    };
    expect("postgres://chat:secret@localhost/shop", "localhost", 5432);
    expect("postgresql://127.0.0.1:5433", "127.0.0.1", 5433);
    expect("postgres://[::1]:5433/shop?connect_timeout=5", "::1", 5433);
    expect("postgres:///shop", "", 5432);
    expect("postgres://%2Frun%2Fpostgresql:5433/shop", "/run/postgresql", 5433);
    expect("postgres:///shop?host=/run/postgresql&port=5433", "/run/postgresql", 5433);
}

TEST(DatabaseAddress, RefusesWhatIsElsewhere) {
    for (const char* const url :
         {"postgres://db.example.com/shop", "postgres://10.0.0.1/shop", "postgres://0.0.0.0/shop",
          "postgres://localhost.example.com/shop", "postgres://127.0.0.1.example.com/shop",
          "postgres://localhost,db.example.com/shop", "postgres://[2001:db8::5]/shop",
          "postgres:///shop?host=db.example.com", "postgres://%31%30.0.0.1/shop",
          "postgres://localhost:secret@db.example.com/shop", "postgres://2130706433/shop"})
        EXPECT_THAT(refusal(url), HasSubstr("expected a server on this machine")) << url;
    // What a library may read otherwise than we do.
    for (const char* const url :
         {"postgres://localhost/shop?host=db.example.com", "postgres:///shop?hostaddr=10.0.0.1",
          "postgres://localhost/shop?ho%73t=db.example.com", "postgres://localhost/?service=far"})
        EXPECT_THAT(refusal(url), HasSubstr("one host, before")) << url;
    EXPECT_THAT(refusal("postgres://a@localhost@db.example.com/"), HasSubstr("one @"));
    EXPECT_THAT(refusal("postgres://localhost/@db.example.com/"), HasSubstr("one @"));
    EXPECT_THAT(refusal("postgres://localhost\\@db.example.com/"), HasSubstr("backslashes"));
}

TEST(DatabaseAddress, KnowsWhetherTheWorkersNeedTls) {
    EXPECT_TRUE(DatabaseAddress("postgres://localhost/?sslmode=require").asks_for_tls());
    EXPECT_TRUE(DatabaseAddress("postgres://localhost/?sslmode=verify-full").asks_for_tls());
    EXPECT_FALSE(DatabaseAddress("postgres://localhost/?sslmode=prefer").asks_for_tls());
}

TEST(DatabaseAddress, SaysWhatIsAllowedInstead) {
    EXPECT_THAT(refusal("localhost/shop"), HasSubstr("postgres://user@localhost/database"));
    EXPECT_THAT(refusal("mysql://localhost/shop"), HasSubstr("found 'mysql://localhost/shop'"));
    EXPECT_THAT(refusal("postgres://localhost:0/shop"), HasSubstr("found '0', expected a port"));
    EXPECT_THAT(refusal("postgres://localhost/?password=secret"),
                AllOf(HasSubstr("PGPASSWORD"), Not(HasSubstr("secret"))));
}

TEST(DatabaseAddress, ShowsNoPasswordOfAValueThatItRefuses) {
    for (const char* const url :
         {"host=localhost password=secret", "me:secret@localhost/shop", "postgres://me:secret",
          "postgres://me:a@secret@localhost/shop", "postgres://me:a/secret@localhost/shop",
          "postgres://me:secret?a@localhost/shop", "postgres://me:secret#a@localhost/shop",
          "postgres://me:a secret@localhost/shop", "mysql://localhost/shop?password=secret"})
        EXPECT_THAT(refusal(url), AllOf(HasSubstr("expected"), Not(HasSubstr("secret")))) << url;
    const char* const with_user = "postgres://localhost:5433/shop?user=me@shop";
    EXPECT_EQ(DatabaseAddress(with_user).url_without_password(), with_user);
}

TEST(DatabaseAddress, LeadsToTheSameDatabaseByWayOfAnotherPort) {
    const DatabaseAddress address("postgres://chat:a%20b@localhost:5433/shop?connect_timeout=5");
    EXPECT_EQ(address.url_by_way_of(4000),
              "postgres://chat:a%20b@127.0.0.1:4000/shop?connect_timeout=5");
    EXPECT_EQ(address.url_without_password(),
              "postgres://chat@localhost:5433/shop?connect_timeout=5");
    const auto variables = address.environment_by_way_of(4000);
    EXPECT_EQ(variables.at("DATABASE_URL"), address.url_by_way_of(4000));
    EXPECT_EQ(variables.at("PGHOST"), "127.0.0.1");
    EXPECT_EQ(variables.at("PGPORT"), "4000");
    EXPECT_EQ(variables.at("PGUSER"), "chat");
    EXPECT_EQ(variables.at("PGPASSWORD"), "a b");
    EXPECT_EQ(variables.at("PGDATABASE"), "shop");
    EXPECT_EQ(address.environment().at("PGHOST"), "localhost");
    EXPECT_EQ(address.environment().at("PGPORT"), "5433");
}

TEST(DatabaseAddress, KeepsTheSchemeOfTheUrl) {
    EXPECT_EQ(DatabaseAddress("postgresql://localhost/shop").url_by_way_of(4000),
              "postgresql://127.0.0.1:4000/shop");
}

}  // namespace database_address_test
}  // namespace redeliver::tester
