#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "scenarios/own/system.h"
#include "scenarios/story/embedded.h"
#include "scenarios/story/system_kind.h"

/// The job system: the same worker code, running on any of six brokers.
namespace redeliver::jobs {

/// A job that a worker has been given.
struct Delivery {
    MessageId job = MessageId::none;
    /// Returns false if the worker learns that the acknowledgement has failed.
    std::function<bool()> acknowledge = {};
    /// Reports a failed attempt, for example with basic.nack. With Redis, it does nothing, and the
    /// job stays pending.
    std::function<void()> give_back = [] {};
    /// Publishes the job as a dead letter, and acknowledges it. Only Pulsar's worker has this.
    std::function<void()> dead_letter = {};
};

/// The interface through which the sender and the workers use a broker. Each actor creates its own
/// client.
class Broker {
public:
    /// Publishes a job. Returns false if the caller must try again.
    using Send = std::function<bool(const Arrival&)>;
    /// Waits for a job. With RabbitMQ and Pulsar, the wait has no time limit. If this returns
    /// nothing, call it again.
    using Take = std::function<std::optional<Delivery>()>;

    virtual ~Broker() = default;
    virtual Send sender() = 0;
    virtual Take consumer(const std::string& name) = 0;
    /// Extra time for which a trial with a backlog may make no progress, because it waits for a
    /// timer of this broker, such as Pulsar's redelivery delay.
    virtual Duration longest_wait() const { return {}; }
};

/// jobs.cpp says what each setting means.
struct Settings {
    std::string broker;
    int workers = 0;
    int batch = 0;
    Duration timeout{};
    Distribution work_time;
    Distribution first_attempt_time;
    bool deduplicates = false;
    std::string ack;

    // RabbitMQ
    bool is_concurrent = false;
    bool requeues = false;
    bool confirms = false;
    bool is_mandatory = false;
    Duration bind_after{};
    bool is_quorum = false;
    bool has_dead_letter_exchange = false;

    // SQS
    bool is_fifo = false;
    bool releases = false;
    int max_receive_count = 0;

    // RocketMQ
    bool flushes_synchronously = false;
    Duration disk_stall{};
    bool checks_send_status = false;
    bool is_orderly = false;
    int max_reconsume_times = 0;

    // Pulsar
    std::string subscription_type;
    bool has_ack_timeout = false;
    Duration negative_ack_delay{};
    bool retries_in_place = false;
    int max_redeliver_count = 0;
    bool counts_attempts = false;
    bool has_dead_letter_subscription = false;
    Duration deliver_after{};
};

/// Creates the adapter for the broker that the setting `broker` selects. Only that broker's nodes
/// are added to the simulation.
std::unique_ptr<Broker> make_broker(System& system, const Settings& settings);

const scenarios::SystemKind& kind();

/// One trial of the job system. Its members survive crashes, as a database would.
class Jobs final : public System {
public:
    static constexpr std::string_view summary =
        "One worker on Redis, Kafka, RabbitMQ, SQS, RocketMQ or Pulsar.";
    static constexpr bool runs_in_threads = true;
    static constexpr auto default_promises = std::to_array<std::string_view>(
        {"nobody_throws", "done_at_most_once", "done_none_lost", "done_before_settling"});
    static std::span<const scenarios::EmbeddedFile> stories();

    Jobs();

private:
    struct Job {
        Arrival arrival = {};
        std::uint32_t attempts = 0;
        bool is_done = false;
    };

    Settings read_settings();
    void read_rocketmq_settings(Settings& all);
    void read_pulsar_settings(Settings& all);
    bool flag(std::string_view name, bool usual, const About& about);
    void run_sender();
    void run_worker(int number);
    void handle(const Delivery& delivery);
    /// Works on the job once. Returns false if the work fails.
    bool attempt(Job& job);
    std::optional<std::string> find_overwrite(MessageId id) const;

    Settings settings_ = read_settings();
    std::unique_ptr<Broker> broker_ = make_broker(*this, settings_);
    std::map<MessageId, Job> jobs_;
    /// For each key, the job whose result was stored last.
    std::map<std::uint32_t, Arrival> last_results_;
    Counter attempts_ = total("attempts");
    Counter done_ = total("done");
    Counter failed_acknowledgements_ = total("failed_acknowledgements");
};

}  // namespace redeliver::jobs
