// redeliver::Kafka and its clients, in ways that the order system does not use them.

#include "scenarios/own/kafka.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "scenarios/own/system_context.h"

namespace redeliver {
namespace kafka_test {

using namespace std::chrono_literals;
using kafka::AutoCommit;
using kafka::Error;
using kafka::GroupProtocol;
using testing::AllOf;
using testing::ElementsAre;
using testing::Ge;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Le;

Duration elapsed() { return System::now() - sim::wall_start; }
void sleep_until(Duration time) { System::sleep_for(time - elapsed()); }

/// Runs the actors of a test against a cluster, for a fixed time.
class KafkaClients : public testing::Test {
protected:
    using Body = std::function<void(Kafka&)>;

    struct Actors : System {
        Kafka kafka;
        explicit Actors(const KafkaClients& test) : kafka(*this, test.options) {
            for (const auto& [name, body] : test.actors)
                actor(name, [this, &run = body] { run(kafka); });
        }
    };
    struct Until : sim::Supervisor {
        sim::Instant end;
        std::optional<sim::Ending> ending(sim::Instant now) const override {
            return now < end ? std::nullopt : std::optional(sim::Ending::settled);
        }
    };

    void run_for(Duration time) {
        scenarios::Scenario scenario;
        scenario.faults.until = time;
        const scenarios::Plan plan{.messages = {}, .faults = faults};
        sim::StackPool stacks;
        own::SystemContext trial([this] { return std::make_unique<Actors>(*this); }, scenario, plan,
                                 1, stacks, {}, nullptr);
        Until until;
        until.end = sim::at(time);
        const sim::Ending ending = trial.world().loop().run(until);
        EXPECT_EQ(trial.judge(ending).verdicts.front().verdict.evidence, "");  // nobody_throws
        trial.parts().front()->tables(tables);
        backlog = trial.parts().front()->backlog().value_or(model::Backlog{});
    }

    void fault(Duration time, std::string target, sim::What what) {
        faults.push_back({sim::AtInstant{sim::at(time)}, std::move(what), std::move(target)});
    }
    void stall(Duration time, std::string broker, Duration lasts) {
        fault(time, std::move(broker), sim::Order{"stall replication", lasts});
    }
    void produce(int count) {
        actors["producer"] = [count](Kafka& kafka) {
            auto producer = kafka.producer();
            for (int n = 0; n < count; ++n) producer.send("t", {.value = std::to_string(n)});
            producer.flush();
        };
    }
    /// Notes each value and when it came.
    void consume(const kafka::ConsumerConfig& with) {
        actors["reader"] = [this, with](Kafka& kafka) {
            auto consumer = kafka.consumer(with);
            consumer.subscribe({"t"});
            while (true)
                for (const auto& record : consumer.poll(1s)) {
                    values.push_back(record->value);
                    read_at[record->value] = elapsed();
                }
        };
    }
    std::vector<std::string> row(const std::string& title, const std::string& key) const {
        for (const auto& each : std::ranges::find(tables, title, &model::Table::title)->rows)
            if (each.front() == key) return each;
        return {};
    }
    std::string committed() const { return row("consumer groups", "g t-0").at(2); }

    kafka::ClusterOptions options{.topics = {{.name = "t", .partitions = 1}}};
    kafka::ConsumerConfig config{.group = "g",
                                 .auto_commit = AutoCommit::off,
                                 .auto_offset_reset = kafka::OffsetReset::earliest};
    std::map<std::string, Body> actors;
    sim::FaultPlan faults;
    std::vector<std::string> values;
    std::map<std::string, Duration> read_at;
    std::vector<model::Table> tables;
    model::Backlog backlog;
};

TEST_F(KafkaClients, AcksAllWaitsForTheWholeIsrAndNotForItsMinimum) {
    stall(500ms, "kafka-3", 2min);
    Duration waited{};
    actors["producer"] = [&](Kafka& kafka) {
        auto producer = kafka.producer({.request_timeout = 60s});
        sleep_until(1s);
        EXPECT_TRUE(producer.send("t", {.value = "a"}).get().ok());
        waited = elapsed() - 1s;
    };
    run_for(1min);
    EXPECT_THAT(waited, AllOf(Ge(29s), Le(45s)));
    EXPECT_EQ(row("partitions", "t-0").at(3), "kafka-1, kafka-2");
}

TEST_F(KafkaClients, ConsumersSeeNothingWhileTheIsrIsBelowItsMinimum) {
    for (const char* const broker : {"kafka-2", "kafka-3"}) stall(500ms, broker, 70s);
    actors["producer"] = [&](Kafka& kafka) {
        auto producer = kafka.producer({.acks = kafka::Acks::leader});
        sleep_until(1s);
        EXPECT_TRUE(producer.send("t", {.value = "a"}).get().ok());
        EXPECT_LT(elapsed(), 2s);
    };
    consume(config);
    run_for(80s);
    EXPECT_GT(read_at.at("a"), 70s);
}

TEST_F(KafkaClients, AFollowerLearnsTheHighWatermarkOneFetchLater) {
    produce(1);
    run_for(300ms);
    EXPECT_THAT(row("replicas", "t-0 on kafka-1"),
                ElementsAre("t-0 on kafka-1", "leader", "1", "1", "0"));
    std::set<std::string> known;
    for (const char* const key : {"t-0 on kafka-2", "t-0 on kafka-3"})
        known.insert(row("replicas", key).at(2));
    EXPECT_THAT(known, ElementsAre("0"));
    tables.clear();
    run_for(1s);
    EXPECT_EQ(row("replicas", "t-0 on kafka-2").at(2), "1");
}

TEST_F(KafkaClients, TwoClientLibrariesSendOneKeyToDifferentPartitions) {
    options.topics.front().partitions = 12;
    int differing = 0;
    actors["producer"] = [&](Kafka& kafka) {
        auto java = kafka.producer(kafka::ProducerConfig::defaults_of(kafka::Client::java));
        auto other = kafka.producer(kafka::ProducerConfig::defaults_of(kafka::Client::librdkafka));
        for (int n = 0; n < 40; ++n) {
            const kafka::Record record{.key = "order-" + std::to_string(n)};
            differing +=
                java.send("t", record).get().partition != other.send("t", record).get().partition
                    ? 1
                    : 0;
        }
    };
    run_for(5s);
    EXPECT_GE(differing, 30);
}

TEST_F(KafkaClients, SaramaGivesUpAfterThreeRetries) {
    for (int n = 0; n < 4; ++n) fault(0s, "kafka-1", sim::Order{"refuse next Produce"});
    std::vector<Error> errors;
    actors["producer"] = [&](Kafka& kafka) {
        auto producer = kafka.producer(kafka::ProducerConfig::defaults_of(kafka::Client::sarama));
        for (int n = 0; n < 2; ++n) errors.push_back(producer.send("t", {}).get().error);
    };
    run_for(10s);
    EXPECT_THAT(errors, ElementsAre(Error::not_enough_replicas, Error::none));
}

TEST_F(KafkaClients, AnIdempotentProducerGoesOnAfterABatchHasExpired) {
    options.topics.front().replication_factor = 1;
    fault(1s, "kafka-1", sim::Pause{8s});
    std::vector<Error> errors;
    actors["producer"] = [&](Kafka& kafka) {
        auto producer = kafka.producer({.request_timeout = 1s, .delivery_timeout = 3s});
        for (const Duration time : {0s, 2s, 20s}) {
            sleep_until(time);
            errors.push_back(producer.send("t", {}).get().error);
        }
    };
    run_for(30s);
    EXPECT_THAT(errors, ElementsAre(Error::none, Error::request_timed_out, Error::none));
}

TEST_F(KafkaClients, ClosingAfterAnExceptionCommitsTheWholePoll) {
    produce(500);
    config.auto_commit = AutoCommit::in_poll;
    actors["reader"] = [&](Kafka& kafka) {
        auto consumer = kafka.consumer(config);
        consumer.subscribe({"t"});
        EXPECT_EQ(consumer.poll(10s).size(), 500U);
        consumer.close();  // In a `finally` block, after the 100th record has thrown.
    };
    run_for(5s);
    EXPECT_EQ(committed(), "500");
}

class PollInterval : public KafkaClients, public testing::WithParamInterface<GroupProtocol> {
protected:
    void work_for_each(Duration time) {
        produce(500);
        config.protocol = GetParam();
        actors["reader"] = [this, time](Kafka& kafka) {
            auto consumer = kafka.consumer(config);
            consumer.subscribe({"t"});
            while (true) {
                const auto records = consumer.poll(1s);
                System::sleep_for(time * std::ssize(records));
                if (!records.empty()) commits.push_back(consumer.commit());
            }
        };
        run_for(16min);
    }
    std::vector<Error> commits;
};

TEST_P(PollInterval, IsMetWith599MillisecondsForEachOf500Records) {
    work_for_each(599ms);
    EXPECT_THAT(commits, ElementsAre(Error::none));
    EXPECT_EQ(committed(), "500");
}

TEST_P(PollInterval, IsMissedForEverWith601) {
    work_for_each(601ms);
    EXPECT_THAT(commits, AllOf(testing::SizeIs(3), testing::Each(Error::unknown_member_id)));
    EXPECT_EQ(committed(), "");
}

INSTANTIATE_TEST_SUITE_P(Protocols, PollInterval,
                         testing::Values(GroupProtocol::eager, GroupProtocol::consumer));

TEST_F(KafkaClients, OnlyAnEagerRebalanceStopsThePartitionsThatStay) {
    options.topics.front().partitions = 12;
    for (const auto& [protocol, expected] : {std::pair{GroupProtocol::eager, 12U},
                                             {GroupProtocol::cooperative, 6U},
                                             {GroupProtocol::consumer, 6U}}) {
        config.protocol = protocol;
        std::size_t revoked = 0;
        std::map<Duration, std::size_t> owned;
        for (const Duration start : {0s, 20s})
            actors[start == 0s ? "first" : "second"] = [&, start](Kafka& kafka) {
                sleep_until(start);
                auto consumer = kafka.consumer(config);
                consumer.subscribe(
                    {"t"}, {.on_revoked = [&](const auto& gone) { revoked += gone.size(); }});
                while (true) {
                    consumer.poll(1s);
                    owned[start] = consumer.assignment().size();
                }
            };
        run_for(1min);
        EXPECT_EQ(revoked, expected);
        EXPECT_THAT(owned, testing::Each(testing::Pair(testing::_, 6U)));
    }
}

TEST_F(KafkaClients, RetentionDeletesWhatALateConsumerHasNotRead) {
    options.topics.front().config.retention = 1min;
    actors["producer"] = [](Kafka& kafka) {
        auto producer = kafka.producer();
        producer.send("t", {.value = "old"}).get();
        sleep_until(290s);
        producer.send("t", {.value = "new"}).get();
    };
    consume(config);
    fault(1us, "reader", sim::Crash{.restart_after = 310s});
    run_for(6min);
    EXPECT_THAT(values, ElementsAre("new"));
}

TEST_F(KafkaClients, AGroupThatWasAwayForTooLongLosesItsOffsets) {
    options.groups.offsets_retention = 1min;
    produce(2);
    actors["reader"] = [&](Kafka& kafka) {
        for (const Duration start : {0min, 1min, 21min}) {
            sleep_until(start);
            auto consumer = kafka.consumer(config);
            consumer.subscribe({"t"});
            values.push_back(std::to_string(consumer.poll(5s).size()));
            consumer.commit();
            consumer.close();
        }
    };
    run_for(22min);
    EXPECT_THAT(values, ElementsAre("2", "0", "2"));
}

TEST_F(KafkaClients, AConsumerGoesBackToWhereAnUncleanElectionCutTheLog) {
    options.topics.front().config = {.min_insync_replicas = 1, .allows_unclean_election = true};
    for (const char* const broker : {"kafka-2", "kafka-3"}) stall(500ms, broker, 55s);
    fault(52s, "kafka-1", sim::Crash{.restart_after = 1min});
    actors["producer"] = [](Kafka& kafka) {
        auto producer = kafka.producer();
        sleep_until(1s);
        producer.send("t", {.value = "phantom"}).get();
        sleep_until(70s);
        producer.send("t", {.value = "later"}).get();
    };
    config.auto_offset_reset = kafka::OffsetReset::latest;
    consume(config);
    run_for(80s);
    EXPECT_THAT(values, ElementsAre("phantom", "later"));
    EXPECT_EQ(row("replicas", "t-0 on kafka-2").at(3), "1");
}

TEST_F(KafkaClients, ANewProducerFencesTheOldOneAndAbortsItsTransaction) {
    std::map<Duration, Error> commits;
    for (const Duration start : {0s, 5s})
        actors[start == 0s ? "old" : "new"] = [&, start](Kafka& kafka) {
            sleep_until(start);
            auto producer = kafka.producer({.transactional_id = "payer"});
            ASSERT_EQ(producer.init_transactions(), Error::none);
            producer.begin_transaction();
            producer.send("t", {.value = start == 0s ? "old" : "new"}).get();
            sleep_until(10s - start / 5);
            commits[start] = producer.commit_transaction();
        };
    config.isolation = kafka::Isolation::read_committed;
    consume(config);
    run_for(20s);
    EXPECT_EQ(commits.at(0s), Error::producer_fenced);
    EXPECT_EQ(commits.at(5s), Error::none);
    EXPECT_THAT(values, ElementsAre("new"));
}

TEST_F(KafkaClients, AnOpenTransactionHoldsUpReadCommittedUntilItTimesOut) {
    actors["producer"] = [](Kafka& kafka) {
        auto stuck = kafka.producer({.transactional_id = "payer"});
        stuck.init_transactions();
        stuck.begin_transaction();
        stuck.send("t", {.value = "open"}).get();
        kafka.producer().send("t", {.value = "plain"}).get();
    };
    consume(config);
    run_for(5s);
    EXPECT_THAT(values, ElementsAre("open", "plain"));

    values.clear();
    config.isolation = kafka::Isolation::read_committed;
    consume(config);
    run_for(80s);
    EXPECT_THAT(values, ElementsAre("plain"));
    EXPECT_THAT(read_at.at("plain"), AllOf(Ge(60s), Le(71s)));
}

TEST_F(KafkaClients, AProducerCanAbortAndGoOn) {
    actors["producer"] = [](Kafka& kafka) {
        auto producer = kafka.producer({.transactional_id = "payer"});
        producer.init_transactions();
        producer.begin_transaction();
        producer.send("t", {.value = "sent"}).get();
        producer.send("t", {.value = "unsent"});
        EXPECT_EQ(producer.abort_transaction(), Error::none);
        producer.begin_transaction();
        producer.send("t", {.value = "kept"});
        EXPECT_EQ(producer.commit_transaction(), Error::none);
    };
    config.isolation = kafka::Isolation::read_committed;
    consume(config);
    run_for(5s);
    EXPECT_THAT(values, ElementsAre("kept"));
}

TEST_F(KafkaClients, AGroupKeepsItsOffsetsWhenItsCoordinatorDies) {
    produce(3);
    config.auto_commit = AutoCommit::in_background;
    consume(config);
    fault(6s, "coordinator", sim::Crash{.restart_after = 1min});
    fault(30s, "reader", sim::Crash{});
    run_for(2min);
    EXPECT_THAT(values, ElementsAre("0", "1", "2"));
    EXPECT_THAT(row("consumer groups", "g t-0"), ElementsAre("g t-0", "reader", "3", "0"));
}

TEST_F(KafkaClients, ATrialWaitsForAJoinThatNobodyAnswers) {
    faults.push_back({sim::AtStep{"JoinGroup", "reader", 1, sim::Point::before_apply},
                      sim::Crash{sim::CrashOf::machine}, "coordinator"});
    produce(1);
    consume(config);
    run_for(3min);
    EXPECT_THAT(values, IsEmpty());
    ASSERT_GT(backlog.next_deadline, sim::at(6min));
    run_for(6min);
    EXPECT_THAT(values, ElementsAre("0"));
}

TEST(KafkaConfigs, AreRefusedAsKafkaRefusesThem) {
    const auto why = [](const auto& config) {
        return refusal_of(config).value_or(kafka::Refusal{}).why;
    };
    using kafka::ProducerConfig;
    EXPECT_THAT(why(ProducerConfig{.acks = kafka::Acks::leader}), IsEmpty());
    EXPECT_THAT(why(ProducerConfig{.acks = kafka::Acks::leader, .enable_idempotence = true}),
                HasSubstr("must be all"));
    EXPECT_THAT(why(ProducerConfig{.max_in_flight = 6}), HasSubstr("1 to 5"));
    EXPECT_THAT(why(ProducerConfig{.delivery_timeout = 1s}), HasSubstr("request.timeout.ms"));
    EXPECT_THAT(why(kafka::ConsumerConfig{}), HasSubstr("group"));
    EXPECT_THAT(why(kafka::ClusterOptions{.brokers = 2, .topics = {{.name = "t"}}}),
                HasSubstr("1 to 2"));
    for (const kafka::Client client :
         {kafka::Client::java, kafka::Client::librdkafka, kafka::Client::sarama}) {
        EXPECT_THAT(why(ProducerConfig::defaults_of(client)), IsEmpty());
        EXPECT_THAT(why(kafka::ConsumerConfig::defaults_of(client, "g")), IsEmpty());
    }
}

}  // namespace kafka_test
}  // namespace redeliver
