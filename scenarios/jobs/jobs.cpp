// The worker, the sender, their settings and their promises. None of it depends on the broker.

#include "scenarios/jobs/jobs.h"

#include <chrono>
#include <utility>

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
};

/// More than RabbitMQ's default limit allows.
constexpr std::uint32_t most_attempts = 25;
/// Then somebody fixes the bug that a poison job meets. Otherwise some trials would never end.
constexpr std::uint32_t attempts_until_fix = 30;

About length_of(std::string_view says, std::int64_t least) {
    return {.says = says, .least = least, .timer = About::Timer::no};
}

}  // namespace

std::span<const scenarios::EmbeddedFile> Jobs::stories() {
    return scenarios::embedded_job_stories();
}

Jobs::Jobs() {
    workload("job-", "sender", [this] { run_sender(); });
    actors("worker", settings_.workers, [this](int number) { run_worker(number); });
    wait_for(settings_.bind_after + settings_.work_time + settings_.first_attempt_time);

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
}

void Jobs::run_sender() {
    const Broker::Send send = broker_->sender();
    while (const auto job = next_arrival()) {
        jobs_[job->id].arrival = *job;
        while (!send(*job)) sleep_for(1s);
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
    if (!attempt(job)) return delivery.give_back();
    const bool was_done = std::exchange(job.is_done, true);
    if (!was_done) done_.add();
    if (!was_done || !settings_.deduplicates) record(delivery.job, Done{});
    if (!delivery.acknowledge()) failed_acknowledgements_.add();
}

bool Jobs::attempt(Job& job) {
    using model::Content;
    const Arrival& arrival = job.arrival;
    const std::uint32_t number = ++job.attempts;
    attempts_.add();
    record(arrival.id, Attempt{number});
    const std::uint32_t failures =
        arrival.content == Content::flaky ? arrival.failures : attempts_until_fix;
    const bool fails = arrival.content != Content::healthy && number <= failures;
    const bool is_slow = arrival.number == 1 && number == 1 && settings_.first_attempt_time > 0s;
    work(arrival.id, is_slow ? settings_.first_attempt_time : settings_.work_time,
         fails ? model::WorkResult::failed : model::WorkResult::succeeded);
    if (fails && arrival.content == Content::killer) crash();
    return !fails;
}

bool Jobs::flag(std::string_view name, bool usual, const About& about) {
    return setting(name, usual ? "true" : "false", {"true", "false"}, about) == "true";
}

Settings Jobs::read_settings() {
    Settings all;
    all.broker = setting("broker", "rabbitmq", {"redis", "kafka", "rabbitmq", "sqs"},
                         {.says = "the broker between the sender and the workers",
                          // Moving to another broker is never suggested as a fix.
                          .mistakes = {"redis", "kafka", "rabbitmq", "sqs"}});
    all.workers = setting("workers", 2, {.says = "how many workers there are", .most = 100});
    all.batch =
        setting("batch", 1,
                {.says = "COUNT, max.poll.records, prefetch or MaxNumberOfMessages", .most = 10});
    all.timeout = setting("timeout", 1min,
                          {.says = "how long a worker may hold a job: min-idle-time, "
                                   "max.poll.interval.ms, consumer_timeout or VisibilityTimeout",
                           .least = Duration{1s}.count(),
                           .most = Duration{12h}.count(),
                           .timer = About::Timer::threshold});
    all.work_time = setting("work_time", 100ms, length_of("how long an attempt takes", 1000));
    all.first_attempt_time =
        setting("first_attempt_time", 0s,
                length_of("how long the first attempt at job-1 takes; 0 means work_time", 0));
    all.deduplicates =
        flag("deduplication", true,
             {.says = "whether a job's result is stored only once", .mistakes = {"false"}});

    all.ack = setting("ack", "after_work", {"after_work", "auto", "multiple"},
                      {.says = "RabbitMQ: one basic.ack after the work, auto-ack, or a basic.ack "
                               "that also covers all earlier deliveries",
                       .mistakes = {"auto", "multiple"}});
    all.is_concurrent = flag("concurrent", false,
                             {.says = "RabbitMQ: whether each delivery gets a thread of its own"});
    all.requeues = flag("requeue", true, {.says = "RabbitMQ: whether basic.nack requeues the job"});
    all.confirms =
        flag("confirms", true,
             {.says = "RabbitMQ: whether the sender waits for confirms", .mistakes = {"false"}});
    all.is_mandatory = flag(
        "mandatory", true,
        {.says = "RabbitMQ: whether the broker returns an unroutable job", .mistakes = {"false"}});
    all.bind_after =
        setting("bind_after", 0s,
                length_of("RabbitMQ: the workers start so late, and only then bind the queue", 0));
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

    if (all.broker != "rabbitmq" && all.ack != "after_work")
        refuse("ack", "it needs broker=rabbitmq");
    if (all.broker != "rabbitmq" && all.is_concurrent)
        refuse("concurrent", "it needs broker=rabbitmq");
    return all;
}

}  // namespace redeliver::jobs
