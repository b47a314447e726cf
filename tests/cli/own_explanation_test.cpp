// Explanations and promises of systems that are written in C++.

#include <redeliver/gtest.h>

#include <gmock/gmock.h>

#include <chrono>
#include <cstdlib>
#include <regex>
#include <set>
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

/// Each message takes its whole amount from one shared row, although only the highest should count.
struct Refunds : System {
    Database db{*this,
                "CREATE TABLE payments (id text PRIMARY KEY, credit bigint)",
                {.replicates_synchronously = true}};

    Refunds() {
        workload("m-", "api", [this] {
            DatabaseClient sql = db.client();
            while (next_arrival()) {
                sql.query("INSERT INTO payments VALUES ('p', 100) ON CONFLICT DO NOTHING");
                sql.query("UPDATE payments SET credit = credit - 100 WHERE id = 'p'");
            }
        });
        in_the_end("credit_is_right", "The credit is not negative.",
                   [this] -> std::optional<std::string> {
                       const SqlAnswer payments = db.committed("payments");
                       if (payments.rows.empty() || payments.at(0, "credit").integer() >= 0)
                           return {};
                       return "the credit is negative";
                   });
    }
};

/// Jobs replace each other in one Redis key, which a worker polls. The last job must run.
struct Debounce : System {
    Redis redis{*this, Redis::Commands::all};
    bool compares = setting("compares", "no", {"no", "yes"}) == "yes";
    std::string last;
    std::set<std::string> done;

    Debounce() {
        workload("m-", "api", [this] { enqueue(); });
        actor("worker", [this] { poll(); });
        each_in_the_end("last_job_runs", "The last job runs.",
                        [this](MessageId id) -> std::optional<std::string> {
                            if (name_of(id) != last || done.contains(last)) return {};
                            return "is the last job, and never runs";
                        });
    }

    void enqueue() {
        RedisClient client = redis.client();
        while (const auto job = next_arrival()) {
            while (!client.set("slot", name_of(job->id) + ":job").arrived()) sleep_for(1s);
            last = name_of(job->id);
        }
    }

    void poll() {
        using enum RedisClient::Unlock;
        for (RedisClient client = redis.client();; sleep_for(1s)) {
            const auto slot = client.get("slot");
            if (!slot.arrived() || !slot.value()) continue;
            const std::string job = slot.value()->substr(0, slot.value()->find(':'));
            work(message_named(job).value(), 2s);
            done.insert(job);
            client.unlock("slot", *slot.value(), compares ? if_owned : always);
        }
    }
};

/// Its only process takes one message at a time, so the next one waits for it.
struct OneAtATime : System {
    OneAtATime() {
        workload("o-", "shipper", [this] {
            while (const auto order = next_arrival()) {
                work(order->id, 1s);
                record(Shipped{name_of(order->id)});
            }
        });
        in_sent_order<Shipped>();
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

TEST_F(OwnExplanation, OfAPromiseInCodeShowsEachWriteWithItsMessage) {
    const CheckResult result = check<Refunds>().set("workload.runs=2").seeds(1).run();
    EXPECT_THAT(std::regex_replace(result.text, std::regex("\\s+"), " "),
                ContainsRegex("api sends UPDATE payments while it handles m-2: [^.]*credit=0.*"
                              "api sends UPDATE payments while it handles m-1: [^.]*credit=-100.*"
                              "the credit is negative"));
}

TEST_F(OwnExplanation, OfAPromiseInCodeShowsTheWriteThatUndoesItsMessage) {
    const CheckResult result =
        check<Debounce>().set(R"(workload={"runs":3,"span":"3s"})").seeds(5).run();
    EXPECT_THAT(std::regex_replace(result.text, std::regex("\\s+"), " "),
                ContainsRegex("worker.* deletes the key slot.*is the last job, and never runs"));
}

TEST_F(OwnExplanation, ATrialWaitsForAPollerThatWasHeldUp) {
    const CheckResult result = check<Debounce>()
                                   .set(R"(workload={"runs":2,"span":"3s"})")
                                   .set("compares=yes")
                                   .seeds(0)
                                   .every_single_fault()
                                   .without("crash_server")
                                   .without("lose_server")
                                   .without("fail_over_server")
                                   .run();
    EXPECT_TRUE(result.holds) << result.text;
}

TEST_F(OwnExplanation, OrderIsChallengedByAMessageThatWaitsForItsSender) {
    const auto with_second_at = [](const std::string& time) {
        return check<OneAtATime>()
            .set(R"(workload={"runs":0,"messages":[{"number":1,"session":1,"at":"0s"},)"
                 R"({"number":2,"session":1,"at":")" +
                 time + R"("}]})")
            .set(R"(faults={"pinned":[{"operation":"work","subject":"o-1","point":"start",)"
                 R"("pause":{"lasts":"1ms"}}]})")
            .seeds(1)
            .run();
    };
    const CheckResult together = with_second_at("500ms");
    EXPECT_TRUE(together.holds) << together.text;
    EXPECT_THAT(with_second_at("5s").text, HasSubstr("under way together"));
}

TEST_F(OwnExplanation, NoneLostBreaksWheneverTheColumnCountsALostMessage) {
    const CheckResult result = check<NeverPublished>().run();
    EXPECT_THAT(result.text, AllOf(HasSubstr("shipped_none_lost"),
                                   HasSubstr("o-1 was never published and has no Shipped")));
}

}  // namespace own_explanation_test
}  // namespace redeliver
