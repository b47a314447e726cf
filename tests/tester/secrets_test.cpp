#include "tester/evidence/secrets/secrets.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include <fmt/format.h>

#include "tester/evidence/record.h"

namespace redeliver::tester {
namespace secrets_test {

using testing::HasSubstr;
using testing::Not;

TEST(Secrets, AreFoundInCommandsHeadersAndBodies) {
    for (const std::string text :
         {"curl -u ann:hunter22 localhost", "curl -H 'Authorization: Bearer hunter22' localhost",
          "curl -b 'theme=dark; session=hunter22'", "curl -d 'user=ann&password=hunter22&x=1'",
          R"({"password": "hunter22"})", R"(-d "{\"password\":\"hunter22\"}")",
          "PGPASSWORD=hunter22 psql", "accessToken=hunter22", "amqp://ann:hunter22@broker.test/"}) {
        Secrets secrets;
        secrets.learn("", text);
        const std::string masked = secrets.masked_data("", text);
        EXPECT_THAT(masked + secrets.masked("select 'hunter22'"), Not(HasSubstr("hunter"))) << text;
        EXPECT_TRUE(may_be_masked_as(text, masked)) << masked;
        EXPECT_NE(Secrets().masked_data("", text), masked);
    }
    for (const std::string text : {"set password = $1", "curl -b jar.txt http://a.test:80/a@b"})
        EXPECT_EQ(Secrets().masked_data("", text), text);
}

TEST(Secrets, WithOneStartAreToldApartInEverySpelling) {
    TextReplacer replacer;
    constexpr int tokens = 3000;
    for (int i = 0; i < tokens; ++i)
        replacer.add({fmt::format("-st/{:04}+x", i), fmt::format("<{}>", i)});

    EXPECT_EQ(replacer.applied_to(R"(-st/0007+x %2Dst%2f2999%2Bx -st\/1234\u002bx -st/3000+x)"),
              "<7> <2999> <1234> -st/3000+x");
    EXPECT_EQ(replacer.applied_to("-st/25... -st/2..."), "<2500>... -st/2...");
}

TEST(Secrets, AColumnThatHasHeldOneHoldsOthers) {
    const auto trial = [](const char* token, const char* other, bool has_reply) {
        TrialWrites data = {
            .writes = {{.place = "sessions", .after = Row{{"value", token}, {"ref", other}}}}};
        if (has_reply) data.answers.emplace_back().cells = {{"access_token", token}};
        Record record;
        record.writes = std::make_shared<const TrialWrites>(std::move(data));
        return record;
    };
    Secrets secrets;
    secrets.learn_from(trial("st_dApwWH7l1dIpL3I5xKls", "lo_zxOlezuaUF0Xums7vILO", true));
    secrets.learn_from(trial("st_q9XnHUFEFr4EcJq8uW2k", "lo_o1k7rhzO0b1i7fWrGe8M", false));

    EXPECT_THAT(secrets.masked("st_q9XnHUFEFr4EcJq8uW2k"), testing::StartsWith("secret-"));
    EXPECT_EQ(secrets.masked("lo_o1k7rhzO0b1i7fWrGe8M"), "lo_o1k7rhzO0b1i7fWrGe8M");
}

TEST(Secrets, OnlySomeNamesOfVariablesMakeOne) {
    for (const char* const name : {"TOKEN", "STRIPE_KEY", "DB_PASSWORD_2", "clientSecret"}) {
        Secrets secrets;
        secrets.add_variable(name, "swordfish");
        EXPECT_EQ(secrets.masked("a swordfish"), "a {secret-" + variable_name(name) + "}");
    }
    for (const char* const name : {"ROUTING_KEY", "TOKEN_URL", "KEY_FILE", "PWD", "KEYBOARD"}) {
        Secrets secrets;
        secrets.add_variable(name, "swordfish");
        EXPECT_EQ(secrets.masked("a swordfish"), "a swordfish") << name;
    }
}

TEST(Secrets, ARandomValueIsOneUnderAnyName) {
    for (const std::string value :
         {"k9x2m4q7z", "eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiIxMjM0NTY3ODkwIn0.dozjgNryP4J3jVmNHl0w5N",
          "SG.x7Kq2mVb9TzLw4Rn8YcPdA.p3", "u8/Jq2mVb9TzLw4Rn8YcPdA+f/3Q=="}) {
        Secrets secrets;
        secrets.add_variable("SETTING", value);
        EXPECT_EQ(secrets.masked(value), "{secret-SETTING}");
    }
    for (const std::string value : {"/tmp/k9x2m4q7z1b3d5f7h9", "en_US.UTF-8", "orders-v2"}) {
        Secrets secrets;
        secrets.add_variable("SETTING", value);
        EXPECT_EQ(secrets.masked(value), value);
    }
}

TEST(Secrets, AVariableThatTheCommandSetsIsNone) {
    const auto has_secret = [](const std::string& command) {
        Secrets secrets;
        secrets.add_command(command);
        return !secrets.by_name().empty();
    };
    EXPECT_FALSE(
        has_secret(R"(token=$(login) && curl -H "Authorization: Bearer $token" localhost)"));
    EXPECT_TRUE(has_secret("curl -H 'Authorization: Bearer $ecret7x9k' localhost"));
}

TEST(Secrets, AreMaskedInEachEscapeAndEncoding) {
    Secrets secrets;
    secrets.add_variable("TOKEN", "p&q \"é/it's_end");
    for (const std::string form :
         {R"(p&q \"\u00e9\/it's_end)", "p%26q+%22%C3%A9%2Fit%27s_end",
          R"(p\\u0026q \\\"é/it's_end)", "p&amp;q &quot;é/it&#39;s_end", R"(p&amp;q "é/it's\_end)",
          R"(p&q "é/it'\''s_end)", "p&q\n           \"é/it's_end", "cCZxICLDqS9pdCdzX2VuZ",
          "7026712022c3a92f697427735f656e64"})
        EXPECT_EQ(secrets.masked("[" + form + "]"), "[{secret-TOKEN}]") << form;
    EXPECT_EQ(secrets.masked("p&q \"é/i..."), "{secret-TOKEN}...");
    EXPECT_EQ(secrets.masked("p&q \"é/i is no secret"), "p&q \"é/i is no secret");
}

TEST(Secrets, AWordOfTheReportsIsMaskedOnlyAfterItsName) {
    Secrets secrets("the option --postgres");
    secrets.add_variable("PGPASSWORD", "postgres");
    secrets.add_variable("PIN_SECRET", "123456");
    secrets.add_command("psql postgres://shop:postgres@db.test");
    EXPECT_EQ(secrets.masked(R"("postgres": "postgres://shop:postgres@db.test", "at": 123456)"),
              R"("postgres": "postgres://shop:{secret-PGPASSWORD}@db.test", "at": 123456)");
    EXPECT_EQ(secrets.masked("PIN_SECRET=123456 PIN_SECRET=1234567"),
              "PIN_SECRET={secret-PIN_SECRET} PIN_SECRET=1234567");
}

TEST(Secrets, DifferentOnesStayDifferentAndComeBack) {
    const std::string commands = "env TOKEN=first7x9k a; env TOKEN=second7x9k b --key {key}";
    Secrets secrets;
    secrets.add_command(commands);
    const std::string masked = secrets.masked(commands);
    EXPECT_EQ(masked, "env TOKEN={secret-TOKEN} a; env TOKEN={secret-TOKEN_2} b --key {key}");
    EXPECT_EQ(secrets.masked(masked), masked);
    EXPECT_EQ(with_secrets(masked, secrets.by_name()), commands);
}

}  // namespace secrets_test
}  // namespace redeliver::tester
