// The worker, the sender, their settings and their promises. The code that talks to each broker is
// in brokers.cpp.

#include "scenarios/jobs/jobs.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "scenarios/own/own_kind.h"

namespace redeliver::scenarios {
std::span<const EmbeddedFile> embedded_job_stories();
}

namespace redeliver::jobs {

namespace {

using namespace std::chrono_literals;

struct Attempt {
    static constexpr std::string_view sentence = "{who} starts an attempt at {message}";
    std::uint32_t number;
};
struct Done {
    static constexpr std::string_view sentence = "{who} stores the result of {message}";
    static constexpr std::string_view noun = "result";
};

/// The limit of the promise `attempts_are_bounded`. It is above RabbitMQ's default delivery limit.
constexpr std::uint32_t most_attempts = 25;
/// A job with this many attempts counts as retried forever, unless a setting has a higher limit.
constexpr int endless_attempts = 30;

About length_of(std::string_view says, std::int64_t least) {
    return {.says = says, .least = least, .timer = About::Timer::no};
}

/// Describes a duration setting that defines what is tested, such as a disk stall. Changing it is
/// never suggested as a fix.
About given(std::string_view says) {
    return {.says = says, .least = 0, .timer = About::Timer::no, .role = About::Role::load};
}

}  // namespace

const scenarios::SystemKind& kind() { return own::kind_of<Jobs>(); }

std::span<const scenarios::EmbeddedFile> Jobs::stories() {
    return scenarios::embedded_job_stories();
}

Jobs::Jobs() {
    workload("job-", "sender", [this] { run_sender(); });
    actors("worker", settings_.workers, [this](int number) { run_worker(number); });
    wait_for(settings_.bind_after + settings_.work_time.longest() +
             settings_.first_attempt_time.longest() + broker_->longest_wait());
    limits_attempts_to(
        std::max({endless_attempts, settings_.max_receive_count, settings_.max_reconsume_times + 1,
                  settings_.max_redeliver_count + 1}));
    has_capacity(settings_.workers * (settings_.is_concurrent ? settings_.batch : 1),
                 settings_.work_time.mean(), "workers");

    at_most_once<Done>();
    none_lost<Done>();
    settled_after<Done>();
    in_sent_order<Done>();
    done_within<Done>(5min);
    dead_letters_are_deserved();
    at_every<Attempt>("attempts_are_bounded", "No job has more than 25 attempts.",
                      [](const Attempt& event) -> std::optional<std::string> {
                          if (event.number <= most_attempts) return {};
                          return "has attempt " + std::to_string(event.number);
                      });
    each_in_the_end(
        "newest_result_stays", "Each key ends with the result of its newest finished job.",
        [this](MessageId id) { return find_overwrite(id); },
        [this] { return !last_results_.empty(); });
}

void Jobs::run_sender() {
    const Broker::Send send = broker_->sender();
    while (const auto job = next_arrival()) {
        jobs_[job->id].arrival = *job;
        while (!send(*job)) sleep_for(1s);
        record_accepted(job->id);
    }
}

void Jobs::run_worker(int number) {
    const Broker::Take take = broker_->consumer("worker-" + std::to_string(number));
    while (true) {
        const std::optional<Delivery> delivery = take();
        if (!delivery)
            sleep_for(10ms);
        else if (settings_.is_concurrent)
            spawn([this, delivery = *delivery] { handle(delivery); });
        else
            handle(*delivery);
    }
}

void Jobs::handle(const Delivery& delivery) {
    Job& job = jobs_.at(delivery.job);
    // An attempt is counted before it starts, so this count includes those that crash.
    if (delivery.dead_letter && settings_.max_redeliver_count > 0 && !job.is_done &&
        std::cmp_greater(job.attempts, settings_.max_redeliver_count)) {
        decided("count_attempts", delivery.job);
        if (settings_.counts_attempts) return delivery.dead_letter();
    }
    while (!attempt(job)) {
        if (!settings_.retries_in_place) return delivery.give_back();
        sleep_for(1s);
    }
    const bool was_done = std::exchange(job.is_done, true);
    if (!was_done) done_.add();
    if (!was_done || !settings_.deduplicates) {
        record(delivery.job, Done{});
        last_results_[job.arrival.key] = job.arrival;
    }
    if (!delivery.acknowledge()) failed_acknowledgements_.add();
}

bool Jobs::attempt(Job& job) {
    const Arrival& arrival = job.arrival;
    const std::uint32_t number = ++job.attempts;
    attempts_.add();
    record(arrival.id, Attempt{number});
    const bool is_slow =
        arrival.number == 1 && number == 1 && settings_.first_attempt_time.longest() > 0s;
    return work_or_fail(arrival.id, is_slow ? settings_.first_attempt_time : settings_.work_time);
}

std::optional<std::string> Jobs::find_overwrite(MessageId id) const {
    const auto job = jobs_.find(id);
    if (job == jobs_.end() || !job->second.is_done) return {};
    const Arrival& last = last_results_.at(job->second.arrival.key);
    if (last.number >= job->second.arrival.number) return {};
    return "has its result overwritten by the older " + name_of(last.id);
}

bool Jobs::flag(std::string_view name, bool usual, const About& about) {
    return setting(name, usual ? "true" : "false", {"true", "false"}, about) == "true";
}

Settings Jobs::read_settings() {
    Settings all;
    all.broker =
        setting("broker", "rabbitmq", {"redis", "kafka", "rabbitmq", "sqs", "rocketmq", "pulsar"},
                {.says = "the broker between the sender and the workers",
                 // Moving to another broker is never suggested as a fix.
                 .mistakes = {"redis", "kafka", "rabbitmq", "sqs", "rocketmq", "pulsar"}});
    all.workers = setting("workers", 2, {.says = "how many workers there are", .most = 100});
    all.batch = setting(
        "batch", 1,
        {.says = "COUNT, max.poll.records, prefetch, MaxNumberOfMessages or receiverQueueSize + 1",
         .most = 10});
    all.timeout =
        setting("timeout", 1min,
                {.says = "how long a worker may hold a job: min-idle-time, "
                         "max.poll.interval.ms, consumer_timeout, VisibilityTimeout or ackTimeout",
                 .least = Duration{1s}.count(),
                 .most = Duration{12h}.count(),
                 .timer = About::Timer::threshold});
    all.work_time =
        setting("work_time", sim::fixed(100ms), length_of("how long an attempt takes", 1000));
    all.first_attempt_time =
        setting("first_attempt_time", sim::fixed(0s),
                length_of("how long the first attempt at job-1 takes; 0 means work_time", 0));
    all.deduplicates = flag("deduplication", true,
                            {.says = "whether a job's result is stored only once",
                             .mistakes = {"false"},
                             .without = "false"});

    all.ack =
        setting("ack", "after_work", {"after_work", "auto", "multiple", "cumulative"},
                {.says = "one acknowledgement after the work, RabbitMQ's auto-ack, or one that "
                         "also covers all earlier jobs: multiple in RabbitMQ, cumulative in Pulsar",
                 .mistakes = {"auto", "multiple", "cumulative"}});
    all.is_concurrent = flag("concurrent", false,
                             {.says = "RabbitMQ: whether each delivery gets a thread of its own"});
    all.requeues = flag("requeue", true, {.says = "RabbitMQ: whether basic.nack requeues the job"});
    all.confirms = flag("confirms", true,
                        {.says = "RabbitMQ: whether the sender waits for confirms",
                         .mistakes = {"false"},
                         .without = "false"});
    all.is_mandatory = flag("mandatory", true,
                            {.says = "RabbitMQ: whether the broker returns an unroutable job",
                             .mistakes = {"false"},
                             .without = "false"});
    all.bind_after =
        setting("bind_after", 0s,
                given("RabbitMQ: the workers start so late, and only then bind the queue"));
    all.is_quorum =
        setting("x-queue-type", "quorum", {"quorum", "classic"},
                {.says = "RabbitMQ: only a quorum queue has a delivery limit"}) == "quorum";
    all.has_dead_letter_exchange =
        setting("dead_letter_exchange", "declared", {"declared", "missing"},
                {.says = "RabbitMQ: whether the exchange in x-dead-letter-exchange exists",
                 .mistakes = {"missing"}}) == "declared";

    all.is_fifo = flag("fifo", false, {.says = "SQS: a FIFO queue, with a group for each key"});
    all.releases =
        flag("release", false,
             {.says = "SQS: whether ChangeMessageVisibility makes a failed job visible at once"});
    all.max_receive_count = setting(
        "maxReceiveCount", 3,
        {.says = "SQS: the receives before a job is dead-lettered; 0 means no redrive policy",
         .least = 0,
         .most = 1000});

    read_rocketmq_settings(all);
    read_pulsar_settings(all);

    if (all.broker != "rabbitmq" && (all.ack == "auto" || all.ack == "multiple"))
        refuse("ack", "it needs broker=rabbitmq");
    if (all.broker != "rabbitmq" && all.is_concurrent)
        refuse("concurrent", "it needs broker=rabbitmq");
    return all;
}

void Jobs::read_rocketmq_settings(Settings& all) {
    all.flushes_synchronously =
        setting("flushDiskType", "SYNC_FLUSH", {"SYNC_FLUSH", "ASYNC_FLUSH"},
                {.says = "RocketMQ: whether the broker flushes a job before it answers the sender",
                 .mistakes = {"ASYNC_FLUSH"},
                 .without = "ASYNC_FLUSH"}) == "SYNC_FLUSH";
    all.disk_stall =
        setting("disk_stall", 0s,
                given("RocketMQ: nothing is flushed for this time after the first write"));
    all.checks_send_status =
        flag("check_send_status", true,
             {.says = "RocketMQ: whether the sender sends a job again after FLUSH_DISK_TIMEOUT",
              .mistakes = {"false"}});
    all.is_orderly =
        setting("listener", "concurrent", {"concurrent", "orderly"},
                {.says = "RocketMQ: an orderly listener locks its queue, and retries in place"}) ==
        "orderly";
    all.max_reconsume_times =
        setting("maxReconsumeTimes", 0,
                {.says = "RocketMQ: the retries before a job is dead-lettered; 0 means 16, or no "
                         "limit for an orderly listener",
                 .least = 0,
                 .most = 1000});
}

void Jobs::read_pulsar_settings(Settings& all) {
    const bool is_pulsar = all.broker == "pulsar";
    all.subscription_type =
        setting("subscriptionType", "shared", {"exclusive", "failover", "shared", "key_shared"},
                {.says = "Pulsar: how the subscription divides its jobs among the workers"});
    all.has_ack_timeout =
        flag("ack_timeout", true,
             {.says = "Pulsar: whether the client gives a job back after the timeout",
              .mistakes = {"false"},
              .without = "false"});
    all.negative_ack_delay = setting(
        "negativeAckRedeliveryDelay", 1min,
        length_of("Pulsar: the time from a negative acknowledgement to the redelivery", 1000));
    all.retries_in_place = flag("retry_in_place", false,
                                {.says = "Pulsar: whether the worker keeps a failed job and "
                                         "retries it every second, without a limit"}) &&
                           is_pulsar;
    all.max_redeliver_count =
        setting("maxRedeliverCount", 3,
                {.says = "Pulsar: the redeliveries before a job is dead-lettered; 0 means no limit",
                 .least = 0,
                 .most = 1000});
    all.counts_attempts = flag("count_attempts", false,
                               {.says = "Pulsar: whether the worker also applies maxRedeliverCount "
                                        "to a count in its database"});
    all.has_dead_letter_subscription =
        setting("dead_letter_subscription", "declared", {"declared", "missing"},
                {.says = "Pulsar: whether the dead-letter topic has a subscription",
                 .mistakes = {"missing"}}) == "declared";
    all.deliver_after =
        setting("deliverAfter", 0s, given("Pulsar: the sender delays each job by this time"));

    if (all.ack == "cumulative" && !(is_pulsar && (all.subscription_type == "exclusive" ||
                                                   all.subscription_type == "failover")))
        refuse("ack", "it needs broker=pulsar, and subscriptionType=exclusive or failover");
}

}  // namespace redeliver::jobs
