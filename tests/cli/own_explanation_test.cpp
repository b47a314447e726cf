// Explanations and promises of systems that are written in C++.

#include <redeliver/gtest.h>

#include <gmock/gmock.h>

#include <chrono>
#include <cstdlib>
#include <regex>
#include <string>

#include "tests/cli/program.h"

namespace redeliver {
namespace own_explanation_test {

using namespace std::chrono_literals;
using testing::AllOf;
using testing::ContainsRegex;
using testing::HasSubstr;

struct Shipped {
    std::string order;
};

/// An outbox whose relay remembers the highest id. A lower id that commits late is never sent.
struct CursorOutbox : System {
    Redis redis{*this};
    Database db{*this,
                "CREATE TABLE outbox (order_id text PRIMARY KEY, id bigint)",
                {.replicates_synchronously = true}};
    std::int64_t sequence = 0;
    std::int64_t cursor = 0;

    CursorOutbox() {
        for (const char* const order : {"o-1", "o-2"}) redis.publish("orders", {{"order", order}});
        actors("writer", 2, [this](int number) { write("writer-" + std::to_string(number)); });
        actor("relay", [this] { forward(); });
        at_least_once<Shipped>();
    }

    void write(const std::string& name) {
        RedisClient client = redis.client();
        DatabaseClient sql = db.client();
        const Group group{"orders"};
        while (!client.create(group).arrived()) sleep_for(100ms);
        while (true) {
            auto got = client.claim(group, name, 30s);
            if (!got.arrived() || got->empty()) got = client.read(group, name);
            if (!got.arrived()) {
                sleep_for(100ms);
                continue;
            }
            for (const auto& entry : got.value()) {
                const auto done =
                    sql.query("INSERT INTO outbox VALUES ($1, $2) ON CONFLICT DO NOTHING",
                              {std::string(entry["order"]), ++sequence});
                if (done.arrived() && done->ok()) client.acknowledge(group, entry);
            }
        }
    }

    void forward() {
        DatabaseClient sql = db.client();
        while (true) {
            const auto rows =
                sql.query("SELECT order_id, id FROM outbox WHERE id > $1 ORDER BY id", {cursor});
            for (std::size_t row = 0; rows.arrived() && row < rows->rows.size(); ++row) {
                record(Shipped{std::string(rows->at(row, "order_id").text())});
                cursor = rows->at(row, "id").integer();
            }
            sleep_for(500ms);
        }
    }
};

/// Its sender drops the message, so that no broker ever has it.
struct NeverPublished : System {
    NeverPublished() {
        message("o-1", [] {});
        actor("worker", [] {});
        none_lost<Shipped>();
        at_least_once<Shipped>();
    }
};

class OwnExplanation : public testing::Test {
protected:
    void SetUp() override { setenv("REDELIVER_OUT", folder_.path().c_str(), 1); }
    void TearDown() override { unsetenv("REDELIVER_OUT"); }

private:
    cli::TemporaryFolder folder_;
};

TEST_F(OwnExplanation, ShowsThePollThatShouldHaveFoundTheRow) {
    const std::string slow_insert = R"(faults={"pinned": [{"operation": "INSERT outbox",
        "subject": "o-1", "point": "before_send", "pause": {"lasts": "2s"}}]})";
    const CheckResult result = check<CursorOutbox>().set(slow_insert).seeds(1).run();
    EXPECT_THAT(std::regex_replace(result.text, std::regex("\\s+"), " "),
                ContainsRegex("relay runs SELECT .* WHERE id > 0 .*finds \\(order_id=o-2 id=2\\).*"
                              "commits a row in outbox for o-1 \\(order_id=o-1 id=1\\).*"
                              "WHERE id > 2 ORDER BY id, and finds no row. This happens"));
}

TEST_F(OwnExplanation, NoneLostBreaksWheneverTheColumnCountsALostMessage) {
    const CheckResult result = check<NeverPublished>().run();
    EXPECT_THAT(result.text, AllOf(HasSubstr("shipped_none_lost"),
                                   HasSubstr("o-1 was never published and has no Shipped")));
}

}  // namespace own_explanation_test
}  // namespace redeliver
