// The fixes for a system in C++: an outbox whose relay remembers the highest id that it has sent.
// A slow transaction commits a lower id late, and that row is never sent.

#include <redeliver/redeliver.h>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <regex>
#include <string>
#include <vector>

#include "cli/command_line.h"

namespace redeliver {
namespace own_fixes_test {

using namespace std::chrono_literals;
using testing::AllOf;
using testing::ContainsRegex;
using testing::HasSubstr;

struct Shipped {
    std::string order;
};

struct Outbox : System {
    Redis redis{*this};
    Database db{*this,
                "CREATE TABLE outbox (order_id text PRIMARY KEY, id bigint)",
                {.replicates_synchronously = true}};
    std::string relay =
        setting("relay", "cursor", {"cursor", "delete"}, {.says = "How the relay finds new rows."});
    std::int64_t sequence = 0;
    std::int64_t cursor = 0;

    Outbox() {
        for (const char* order : {"o-1", "o-2", "o-3"}) redis.publish("orders", {{"order", order}});
        actors("writer", 2, [this](int n) { write("writer-" + std::to_string(n)); });
        actor("relay", [this] { forward(); });
        at_least_once<Shipped>();
    }

    void write(const std::string& me) {
        auto broker = redis.client();
        auto sql = db.client();
        const Group group{"orders"};
        while (!broker.create(group).arrived()) sleep_for(100ms);
        while (true) {
            auto got = broker.claim(group, me, 30s);
            if (!got.arrived() || got->empty()) got = broker.read(group, me);
            if (!got.arrived()) {
                sleep_for(100ms);
                continue;
            }
            for (const auto& entry : got.value()) {
                auto done = sql.query("INSERT INTO outbox VALUES ($1, $2) ON CONFLICT DO NOTHING",
                                      {std::string(entry["order"]), ++sequence});
                if (done.arrived() && done->ok()) broker.acknowledge(group, entry);
            }
        }
    }

    void forward() {
        auto sql = db.client();
        while (true) {
            auto rows = sql.query("SELECT order_id, id FROM outbox WHERE id > $1 ORDER BY id",
                                  {relay == "cursor" ? cursor : std::int64_t{0}});
            if (rows.arrived() && rows->ok())
                for (std::size_t i = 0; i < rows->rows.size(); ++i) {
                    const std::string order(rows->at(i, "order_id").text());
                    record(Shipped{order});
                    if (relay == "cursor")
                        cursor = rows->at(i, "id").integer();
                    else
                        sql.query("DELETE FROM outbox WHERE order_id = $1", {order});
                }
            sleep_for(500ms);
        }
    }
};

struct StrictOutbox : Outbox {
    StrictOutbox() { at_most_once<Shipped>(); }
};

/// Every suite runs in a process of its own, where no other test has added a system.
template <class Design>
std::string explained(const char* story) {
    own::kind_for<Design>();
    const std::vector<const char*> arguments = {
        "outbox", "explain", story, "--seed", "87", "--promise", "shipped_at_least_once"};
    testing::internal::CaptureStdout();
    cli::run_command_line(static_cast<int>(arguments.size()), arguments.data());
    return std::regex_replace(testing::internal::GetCapturedStdout(), std::regex("\\s+"), " ");
}

TEST(OwnFixes, DuplicatesThatNoPromiseForbidsDoNotCountAgainstAFix) {
    EXPECT_THAT(explained<Outbox>("outbox"),
                AllOf(HasSubstr("passes --set relay=delete"), HasSubstr("answered twice 0 ")));
}

TEST(OwnRejections, NoFixNamesTheChangeAndThePromiseThatItBreaks) {
    EXPECT_THAT(
        explained<StrictOutbox>("strict-outbox"),
        ContainsRegex("no fix 1 change tried, and none is proven rejected relay=delete; but "
                      "shipped_at_most_once then breaks in seed [0-9]+"));
}

}  // namespace own_fixes_test
}  // namespace redeliver
