#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "model/protocol.h"
#include "model/sqs/core/service.h"
#include "model/sqs/wire/arguments.h"
#include "model/sqs/wire/protocol.h"

namespace redeliver::model::sqs::wire {

using QueueAttributes = std::map<std::string, std::string>;

std::string queue_url(const std::string& host, const std::string& queue);
std::string queue_arn(const std::string& queue);

struct Call {
    /// The name of the SQS action, such as `SendMessage`.
    std::string action = {};
    /// The host and port for queue URLs.
    std::string host = {};
    std::uint16_t port = 0;
    std::optional<std::string_view> fault = {};
};

/// Implements the SQS actions: takes a request's JSON and returns the response's JSON. Members that
/// take a request may throw ApiError.
class Api {
public:
    /// Throws std::invalid_argument if a queue in the options is invalid.
    explicit Api(Options options);

    Json execute(const Call& call, const Json& request);

    /// Returns the name of the queue in `QueueUrl`. If that queue does not exist, `redeliver test`
    /// creates it, and `redeliver serve` throws ApiError.
    std::string queue_in(const Json& request);
    /// Decodes the entry's `ReceiptHandle`. Returns nothing if it is not a handle of this queue.
    static std::optional<Receipt> receipt_in(const Json& entry, const std::string& queue);

    struct Poll {
        Receive command;
        std::chrono::seconds wait;
    };
    Poll poll_in(const Json& request, const std::string& queue) const;

    /// The MessageId that clients see, a UUID.
    std::string public_id(MessageId id) const;

    /// The first queue of the options, or the default queue.
    const std::string& first_queue() const { return first_queue_; }
    const std::set<std::string>& created_on_first_use() const { return created_on_first_use_; }
    /// Deletes all queues and messages, and creates the queues of the options again.
    void reset();

    /// Clients see the service's clock plus an offset. `rewind` changes only the offset, because
    /// the service's own clock cannot go back.
    void set_time(sim::WallTime now);
    void rewind(sim::WallTime now) { clock_offset_ = now - service.now(); }
    sim::WallTime shown(sim::WallTime time) const { return time + clock_offset_; }

    Service service;

private:
    struct QueueDetails {
        QueueAttributes attributes = {};
        sim::WallTime created_at = {};
        sim::WallTime modified_at = {};
    };

    // api_queues.cpp
    void add_queue_option(const std::string& option);
    std::string existing(const std::string& queue);
    /// Creates the queue if it is new, and changes the given attributes.
    void configure(const std::string& queue, const QueueAttributes& changes);
    void create_queue(const std::string& queue, QueueAttributes attributes);
    Json queue_attributes(const std::string& queue, const std::vector<std::string>& names) const;
    Json list_queues(const Call& call, const Json& request) const;
    std::int64_t number_attribute(const std::string& queue, const char* name) const;

    // api_messages.cpp
    Json execute_batch(const Call& call, const std::string& queue, const Json& request);
    Json execute_entry(const Call& call, const std::string& queue, const Json& entry);
    Json send_message(const std::string& queue, const Json& entry);
    /// Throws ApiError if the queues have no room for the message.
    void claim_memory(const Message& message);
    Json receive_messages(const Call& call, const std::string& queue, const Json& request);
    std::map<std::string, std::string> system_attributes(const std::string& queue,
                                                         const StoredMessage& stored) const;
    void change_visibility(const std::string& queue, Receipt receipt, const Json& entry);

    Options options_;
    std::string first_queue_;
    std::map<std::string, QueueDetails> details_;
    /// The queue attributes from the options. Under `redeliver test`, they override those of a
    /// worker's CreateQueue.
    std::map<std::string, QueueAttributes> chosen_;
    std::set<std::string> created_on_first_use_;
    /// Messages that the fault `delivered_twice` will deliver again, even after a delete.
    std::set<MessageId> owed_duplicates_;
    /// An upper bound on the bytes in all queues. It is recomputed when it reaches the memory
    /// limit.
    std::size_t claimed_memory_ = 0;
    /// The number of messages that `claimed_memory_` counts. If the queues still hold that many,
    /// the byte count is exact.
    std::size_t claimed_messages_ = 0;
    sim::Duration clock_offset_ = {};
    /// Makes message ids differ each time redeliver starts, because a worker may have stored
    /// earlier ones.
    std::optional<sim::WallTime> started_at_;
};

}  // namespace redeliver::model::sqs::wire
