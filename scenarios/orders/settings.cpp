#include "scenarios/orders/settings.h"

#include <array>
#include <chrono>
#include <string>

namespace redeliver::orders {

namespace {

using namespace std::chrono_literals;

About length_of(std::string_view says, Duration least = 1us) {
    return {.says = says, .least = least.count(), .timer = About::Timer::no};
}

/// Returns the metadata of a duration setting that describes the environment and not the design,
/// and so is never suggested as a fix.
About given(std::string_view says) {
    return {.says = says, .timer = About::Timer::no, .role = About::Role::load};
}

About threshold(std::string_view says) {
    return {.says = says, .least = Duration{1s}.count(), .timer = About::Timer::threshold};
}

}  // namespace

Settings::Settings() {
    read_cluster();
    read_producer();
    read_consumer();
    read_application();
    check_combinations();
}

void Settings::read_cluster() {
    cluster.brokers =
        setting("brokers", 3, {.says = "how many Kafka brokers there are", .most = 9});
    kafka::TopicOptions topic;
    topic.partitions =
        setting("num.partitions", 3, {.says = "the partitions of each topic", .most = 1000});
    topic.replication_factor =
        setting("replication.factor", 3, {.says = "the replicas of each partition", .most = 9});
    topic.config.min_insync_replicas =
        setting("min.insync.replicas", 2,
                {.says = "acks=all is refused while the ISR is smaller than this",
                 .most = 9,
                 .without = "1"});
    topic.config.allows_unclean_election =
        choice<bool>("unclean.leader.election.enable", {"false", "true"},
                     {.says = "whether a replica that is not in sync may become the leader",
                      .mistakes = {"true"}});
    cluster.broker.has_eligible_leader_replicas = choice<bool>(
        "eligible.leader.replicas.version", {"0", "1"},
        {.says = "1: a replica that left an ISR below its minimum may still be elected "
                 "(KIP-966)",
         .mistakes = {"0"}},
        1);
    cluster.broker.truncation = choice<kafka::Truncation>(
        "truncation", {"high_watermark", "leader_epoch"},
        {.says = "where a follower cuts its log; high_watermark is Kafka before 0.11",
         .mistakes = {"high_watermark"}},
        1);
    cluster.broker.replica_lag_time_max =
        setting("replica.lag.time.max.ms", 30s,
                length_of("a follower that lags for so long leaves the ISR", 1s));
    topic.config.flush_messages = setting(
        "flush.messages", 0,
        {.says = "a replica flushes after so many records; 0 leaves it to the operating system",
         .least = 0});
    cluster.flush_time = setting("flush_time", 5ms, given("how long such a flush takes"));
    topic.config.retention =
        setting("retention.ms", 7 * 24h, length_of("how long a topic keeps its records", 1s));

    cluster.group = payment_group;
    for (const auto& [name, holds] : {std::pair{orders_topic, kafka::Holds::messages},
                                      {first_retry_topic, kafka::Holds::messages},
                                      {second_retry_topic, kafka::Holds::messages}}) {
        topic.name = name;
        topic.holds = holds;
        cluster.topics.push_back(topic);
    }
    topic.partitions = 1;
    topic.name = dead_letter_topic;
    topic.holds = kafka::Holds::dead_letters;
    cluster.topics.push_back(topic);
    topic.name = payments_topic;
    topic.holds = kafka::Holds::results;
    cluster.topics.push_back(topic);
}

void Settings::read_producer() {
    constexpr std::array all_acks = {kafka::Acks::all, kafka::Acks::leader, kafka::Acks::none};
    producer.acks = all_acks[choice<std::size_t>(
        "acks", {"all", "1", "0"},
        {.says = "which replicas must have an order before its send succeeds",
         .mistakes = {"1", "0"}})];
    constexpr std::array<std::optional<bool>, 3> idempotence = {std::nullopt, true, false};
    producer.enable_idempotence = idempotence[choice<std::size_t>(
        "enable.idempotence", {"default", "true", "false"},
        {.says = "whether brokers ignore a retried batch; by default they do with acks=all",
         .mistakes = {"false"}})];
    producer.max_in_flight =
        setting("max.in.flight.requests.per.connection", 5,
                {.says = "how many Produce requests may wait for their answer"});
    producer.retries = setting("retries", 1'000'000'000,
                               {.says = "how often the producer sends a batch again", .least = 0});
    producer.linger = setting("linger.ms", 5ms, length_of("how long a batch waits to fill", {}));
    producer.request_timeout = setting(
        "request.timeout.ms", 30s, length_of("how long the producer waits for an answer", 100ms));
    producer.delivery_timeout = setting(
        "delivery.timeout.ms", 120s, length_of("after so long, a send has finally failed", 100ms));
}

void Settings::read_consumer() {
    consumer.group = payment_group;
    const bool is_classic =
        !choice<bool>("group.protocol", {"classic", "consumer"},
                      {.says = "how the group rebalances; consumer is KIP-848"});
    const auto assignor = choice<kafka::GroupProtocol>(
        "partition.assignment.strategy", {"range", "cooperative-sticky"},
        {.says =
             "in a classic group: whether a rebalance stops all partitions, or those that move"});
    consumer.protocol = is_classic ? assignor : kafka::GroupProtocol::consumer;
    consumer.session_timeout = cluster.groups.consumer_session_timeout = setting(
        "session.timeout.ms", 45s, threshold("a consumer without heartbeats leaves the group"));
    consumer.max_poll_interval = setting(
        "max.poll.interval.ms", 5min, threshold("a consumer that does not poll leaves the group"));
    consumer.max_poll_records =
        setting("max.poll.records", 500, {.says = "how many records one poll returns at most"});
    consumer.auto_offset_reset = choice<kafka::OffsetReset>(
        "auto.offset.reset", {"latest", "earliest"},
        {.says = "where a partition without a committed offset starts; Kafka's default is latest",
         .mistakes = {"latest"},
         .without = "latest"},
        1);
    consumer.auto_commit_interval =
        setting("auto.commit.interval.ms", 5s, length_of("the period of an auto-commit", 10ms));
    consumer.metadata_max_age = setting("metadata.max.age.ms", 5min,
                                        length_of("how soon consumers notice new partitions", 1s));
    consumer.isolation = kafka::Isolation::read_committed;
    commit = choice<Commit>(
        "commit",
        {"after_work", "before_work", "auto_in_poll", "auto_in_background", "highest_done",
         "in_transaction"},
        {.says = "when offsets are committed; auto_in_poll is the Java client's auto-commit, and "
                 "auto_in_background is librdkafka's",
         .mistakes = {"before_work", "auto_in_background", "highest_done"}});
    consumer.auto_commit = commit == Commit::auto_in_poll         ? kafka::AutoCommit::in_poll
                           : commit == Commit::auto_in_background ? kafka::AutoCommit::in_background
                                                                  : kafka::AutoCommit::off;
    transactional_id =
        choice<TransactionalId>("transactional.id", {"per_consumer", "per_partition"},
                                {.says = "with commit=in_transaction: a producer for each "
                                         "consumer, or for each partition that it reads"});
    send_offsets =
        choice<SendOffsets>("send_offsets_with", {"group_metadata", "group_id"},
                            {.says = "what sendOffsetsToTransaction gets; with group_id, as before "
                                     "Kafka 2.5, the group cannot refuse a former member",
                             .mistakes = {"group_id"}});
}

void Settings::read_application() {
    publish =
        choice<Publish>("publish", {"direct", "outbox"},
                        {.says = "whether the order service sends, or writes to an outbox table"});
    partition_key = choice<PartitionKey>(
        "partition_key", {"order", "customer"},
        {.says = "the key of a record; the workload's sessions are the customers"});
    on_send_failure = choice<OnSendFailure>(
        "on_send_failure", {"resend", "give_up"},
        {.says = "whether the service sends again, or tells the customer that the order failed",
         .mistakes = {"give_up"}});

    consumers = setting("consumers", 2, {.says = "the members of the group payment", .most = 500});
    shipping_consumers =
        setting("shipping_consumers", 0,
                {.says = "the members of a second group, which shares processed_messages",
                 .least = 0,
                 .most = 500,
                 .role = About::Role::load});
    handling = choice<Handling>(
        "handling", {"one_by_one", "batch", "thread_pool", "lock_per_key", "queue_per_key"},
        {.says = "how a consumer works through the records of a poll; the last three use threads",
         .mistakes = {"thread_pool", "lock_per_key"}});
    threads =
        setting("threads", 4, {.says = "the threads of each consumer, if it has any", .most = 64});
    work_time = setting("work_time", sim::fixed(10ms),
                        length_of("the work on one order, or on one batch", {}));
    work_time_spread = setting("work_time_spread", 50,
                               {.says = "by how many percent a fixed work time varies",
                                .least = 0,
                                .most = 100,
                                .role = About::Role::load});
    deduplication = choice<Deduplication>("deduplication", {"consumer_and_id", "id_only", "none"},
                                          {.says = "the key of processed_messages",
                                           .mistakes = {"id_only", "none"},
                                           .without = "none"});
    deduplication_retention = setting("deduplication_retention", 8 * 24h,
                                      length_of("how long processed_messages keeps a row"));
    charge = choice<Charge>(
        "charge", {"provider_with_key", "provider", "initiated_first", "ledger", "topic"},
        {.says = "how an order is charged: at the provider (with an idempotency key, without, or "
                 "after recording it as initiated), by a row in the same transaction, or by a "
                 "record in the topic payments",
         .mistakes = {"provider"},
         .without = "provider"});

    on_failure = choice<OnFailure>(
        "on_failure", {"retry_topics", "retry_in_place", "park_key"},
        {.says = "what follows a transient failure; with park_key, the customer's later orders "
                 "follow it through the retry topics",
         .mistakes = {"retry_in_place"}});
    on_outage =
        choice<OnOutage>("on_outage", {"pause", "retry_topics"},
                         {.says = "what happens when the database or the provider does not answer",
                          .mistakes = {"retry_topics"}});
    first_retry_delay = setting("first_retry_delay", 1min, length_of("before the second attempt"));
    second_retry_delay = setting("second_retry_delay", 10min, length_of("before the last attempt"));
    poison = choice<Poison>(
        "poison", {"malformed", "always_fails"},
        {.says = "what is wrong with the workload's poison messages", .role = About::Role::load});
    schema_rollout =
        choice<Rollout>("schema_rollout", {"none", "consumers_first", "producers_first"},
                        {.says = "who learns version 2 of the schema first, after one second",
                         .mistakes = {"producers_first"},
                         .role = About::Role::load});
    rollout_gap = setting("rollout_gap", 30s, given("how much later the other side follows"));
    schema_change = choice<SchemaChange>(
        "schema_change",
        {"removed_field", "added_field", "added_field_with_default", "changed_meaning"},
        {.says = "how version 2 differs; only the third has a default for its field, and the last "
                 "keeps the fields and counts the amount in another unit",
         .mistakes = {"changed_meaning"}});
    compatibility = choice<Compatibility>(
        "schema_compatibility", {"NONE", "BACKWARD", "FORWARD", "FULL"},
        {.says = "the registry's check; if it refuses version 2, the rollout does not happen",
         .mistakes = {"NONE"}});

    operation = choice<Operation>(
        "operation",
        {"none", "replay_log", "replay_dead_letters", "add_partitions",
         "drain_then_add_partitions"},
        {.says = "what an operator does during the trial", .role = About::Role::load});
    operation_at = setting("operation_at", 0s,
                           {.says = "when the operator does it; set it together with operation",
                            .least = 0,
                            .role = About::Role::load});
    partitions_after = setting("partitions_after", 0,
                               {.says = "the partitions of orders after the operator has added "
                                        "some; 0 doubles them",
                                .least = 0,
                                .most = 2000,
                                .role = About::Role::load});
    alert = choice<Alert>("alert", {"none", "consumer_lag", "dead_letter_depth"},
                          {.says = "what a monitor checks every minute; above 0 it pages an "
                                   "engineer, who replays the dead letters once",
                           .mistakes = {"consumer_lag"}});
}

void Settings::check_combinations() const {
    for (const auto& refusal : {refusal_of(producer), refusal_of(consumer)})
        if (refusal) refuse(refusal->setting, refusal->why);
    const kafka::TopicOptions& topic = cluster.topics.front();
    if (topic.config.min_insync_replicas > topic.replication_factor)
        refuse("min.insync.replicas", "it can be 1 to replication.factor, which is " +
                                          std::to_string(topic.replication_factor));
    if (operation != Operation::none && operation_at == 0s)
        refuse("operation", "it needs a time in operation_at");
    if (partitions_after > 0 && partitions_after <= topic.partitions)
        refuse("partitions_after",
               "it must be more than num.partitions, which is " + std::to_string(topic.partitions));
    const bool has_threads = handling >= Handling::thread_pool;
    if (commit == Commit::highest_done && !has_threads)
        refuse("commit", "it needs handling=thread_pool, lock_per_key or queue_per_key");
    if (commit == Commit::in_transaction && has_threads)
        refuse("commit", "it needs handling=one_by_one or batch");
    if (handling == Handling::batch && charge != Charge::ledger)
        refuse("handling", "it needs charge=ledger");
    if (on_failure == OnFailure::park_key &&
        (partition_key != PartitionKey::customer || handling == Handling::batch))
        refuse("on_failure", "it needs partition_key=customer, and no batches");
}

}  // namespace redeliver::orders
