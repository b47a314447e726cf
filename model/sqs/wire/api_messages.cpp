// The actions that send, receive and delete messages.

#include <algorithm>
#include <sstream>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "model/sqs/wire/api.h"
#include "model/sqs/wire/encoding.h"
#include "model/sqs/wire/faults.h"

namespace redeliver::model::sqs::wire {
namespace {

std::string handle_of(const std::string& queue, Receipt receipt) {
    return to_base64(fmt::format("{} {} {}", queue, receipt.id, receipt.receive_count));
}

std::string sequence_number(MessageId id) { return fmt::format("1{:019}", id); }

/// Whether a pattern matches this attribute. A pattern is a name, `All`, `*`, or `PREFIX.*`.
bool is_requested(const std::string& name, const std::vector<std::string>& patterns) {
    return std::ranges::any_of(patterns, [&](std::string_view pattern) {
        return pattern == name || pattern == "All" || pattern == "*" ||
               (pattern.ends_with(".*") && name.starts_with(pattern.substr(0, pattern.size() - 2)));
    });
}

void add_message_attributes(Json& message, MessageAttributes attributes,
                            const std::vector<std::string>& patterns) {
    std::erase_if(attributes,
                  [&](const auto& each) { return !is_requested(each.first, patterns); });
    if (attributes.empty()) return;
    message["MD5OfMessageAttributes"] = md5_of_attributes(attributes);
    for (const auto& [name, attribute] : attributes) {
        Json& shown = message["MessageAttributes"][name];
        shown["DataType"] = attribute.type;
        if (attribute.type.starts_with("Binary"))
            shown["BinaryValue"] = to_base64(attribute.value);
        else
            shown["StringValue"] = attribute.value;
    }
}

/// Estimates the memory that a stored message takes, including the service's bookkeeping.
std::size_t memory_of(const Message& message) {
    constexpr std::size_t per_message = 1024;
    constexpr std::size_t per_attribute = 128;
    return static_cast<std::size_t>(size_of(message)) + message.trace_header.size() + per_message +
           per_attribute * message.attributes.size();
}

}  // namespace

std::string Api::public_id(MessageId id) const {
    const std::string digits = md5(
        fmt::format("{} {}", started_at_.value_or(sim::wall_start).time_since_epoch().count(), id));
    return fmt::format("{}-{}-4{}-8{}-{}", digits.substr(0, 8), digits.substr(8, 4),
                       digits.substr(13, 3), digits.substr(17, 3), digits.substr(20));
}

std::optional<Receipt> Api::receipt_in(const Json& entry, const std::string& queue) {
    const auto handle = entry.find("ReceiptHandle");
    if (handle == entry.end() || !handle->is_string()) return {};
    std::istringstream words(from_base64(handle->get<std::string>()).value_or(""));
    std::string its_queue;
    Receipt receipt;
    words >> its_queue >> receipt.id >> receipt.receive_count;
    if (handle_of(queue, receipt) != handle->get<std::string>()) return {};
    return receipt;
}

Api::Poll Api::poll_in(const Json& request, const std::string& queue) const {
    using std::chrono::seconds;
    const std::int64_t count =
        number_in(request, "MaxNumberOfMessages", 1, max_batch_size).value_or(1);
    const seconds usual_wait{number_attribute(queue, "ReceiveMessageWaitTimeSeconds")};
    return {{.max_messages = static_cast<std::size_t>(count),
             .visibility_timeout = seconds_in(request, "VisibilityTimeout", max_visibility_timeout),
             .attempt_id = text_in(request, "ReceiveRequestAttemptId")},
            seconds_in(request, "WaitTimeSeconds", seconds{20}).value_or(usual_wait)};
}

Json Api::execute_batch(const Call& call, const std::string& queue, const Json& request) {
    const Json& entries = entries_in(request);
    std::int64_t bytes = 0;
    for (const Json& entry : entries) try {
            if (call.action == "SendMessageBatch") bytes += size_of(message_in(entry));
        } catch (const ApiError&) {
            continue;  // The loop below reports this error, for this entry only.
        }
    if (bytes > max_message_bytes)
        throw ApiError("BatchRequestTooLong", "The messages of a batch can hold at most 1 MiB.");
    const auto has_group = [](const Json& entry) { return entry.contains("MessageGroupId"); };
    if (call.action == "SendMessageBatch" && service.queues().at(queue).settings.is_fifo &&
        !std::all_of(entries.begin(), entries.end(), has_group))
        throw ApiError("InvalidParameterValue",
                       "The request must contain the parameter MessageGroupId.");

    Json response = {{"Successful", Json::array()}, {"Failed", Json::array()}};
    for (const Json& entry : entries) try {
            if (call.fault == faults::failed_in_part.name && &entry == &entries.front())
                throw ApiError("InternalError", "redeliver has injected this error.");
            Json result = execute_entry(call, queue, entry);
            result["Id"] = text_in(entry, "Id");
            response["Successful"].push_back(std::move(result));
        } catch (const ApiError& error) {
            response["Failed"].push_back({{"Id", text_in(entry, "Id")},
                                          {"SenderFault", error.is_senders_fault()},
                                          {"Code", error.code()},
                                          {"Message", error.what()}});
        }
    // Omit empty lists, because some workers treat any `Failed` member as a failure.
    for (const char* const list : {"Successful", "Failed"})
        if (response[list].empty()) response.erase(list);
    return response;
}

Json Api::execute_entry(const Call& call, const std::string& queue, const Json& entry) {
    if (call.action.starts_with("Send")) return send_message(queue, entry);
    const std::string handle = required_text_in(entry, "ReceiptHandle");
    const auto receipt = receipt_in(entry, queue);
    if (!receipt)
        throw ApiError(
            "ReceiptHandleIsInvalid",
            fmt::format("{} is no receipt handle of the queue {}.", quote(handle), quote(queue)));
    if (call.fault == faults::ignored.name || owed_duplicates_.contains(receipt->id))
        return Json::object();
    if (service.has_expired(queue, *receipt))
        throw ApiError("InvalidParameterValue", "The receipt handle has expired.");
    if (call.action.starts_with("Delete"))
        service.delete_message(queue, *receipt);
    else
        change_visibility(queue, *receipt, entry);
    return Json::object();
}

void Api::claim_memory(const Message& message) {
    const std::size_t needed = memory_of(message);
    const auto fits = [&] { return claimed_memory_ + needed <= options_.max_memory; };
    if (!fits()) {
        std::size_t messages = 0;
        for (const auto& [name, queue] : service.queues())
            messages += queue.messages().entries().size();
        if (std::exchange(claimed_messages_, messages) != messages) {
            claimed_memory_ = 0;
            for (const auto& [name, queue] : service.queues())
                for (const auto& [number, entry] : queue.messages().entries())
                    claimed_memory_ += memory_of(entry.payload.message);
        }
    }
    // Real SQS has no "queue full" error. Use throttling instead, so that SDKs back off and retry.
    if (!fits())
        throw ApiError("RequestThrottled",
                       fmt::format("The queues are at redeliver's limit of {} bytes: delete "
                                   "messages, or raise --max-memory.",
                                   options_.max_memory));
    claimed_memory_ += needed;
    ++claimed_messages_;
}

Json Api::send_message(const std::string& queue, const Json& entry) {
    const auto refuse = [](const std::string& why) {
        throw ApiError("InvalidParameterValue", why);
    };
    Message message = message_in(entry);
    std::optional<sim::Duration> delay =
        seconds_in(entry, "DelaySeconds", std::chrono::minutes{15});
    if (const auto limit = number_attribute(queue, "MaximumMessageSize"); size_of(message) > limit)
        refuse(fmt::format("A message in this queue can hold at most {} bytes.", limit));
    const bool is_fifo = service.queues().at(queue).settings.is_fifo;
    if (is_fifo) {
        required_text_in(entry, "MessageGroupId");
        if (delay > sim::Duration{}) refuse("A FIFO queue takes no DelaySeconds for one message.");
        delay.reset();
        if (message.deduplication_id.empty()) {
            if (details_.at(queue).attributes.at("ContentBasedDeduplication") != "true")
                refuse(
                    "A FIFO queue needs a MessageDeduplicationId, or ContentBasedDeduplication.");
            message.deduplication_id = sha256(message.body);
        }
    } else if (!message.deduplication_id.empty()) {
        refuse("Only a FIFO queue takes a MessageDeduplicationId.");
    }

    claim_memory(message);
    Json response = {{"MD5OfMessageBody", md5(message.body)}};
    if (!message.attributes.empty())
        response["MD5OfMessageAttributes"] = md5_of_attributes(message.attributes);
    if (!message.trace_header.empty())
        response["MD5OfMessageSystemAttributes"] =
            md5_of_attributes({{"AWSTraceHeader", {.value = message.trace_header}}});
    const MessageId id = service.send(queue, std::move(message), delay);
    response["MessageId"] = public_id(id);
    if (is_fifo) response["SequenceNumber"] = sequence_number(id);
    return response;
}

std::map<std::string, std::string> Api::system_attributes(const std::string& queue,
                                                          const StoredMessage& stored) const {
    const auto timestamp = [&](sim::WallTime time) {
        return std::to_string(shown(time).time_since_epoch() / std::chrono::milliseconds{1});
    };
    const bool is_fifo = service.queues().at(queue).settings.is_fifo;
    return {{"SenderId", "000000000000"},
            {"SentTimestamp", timestamp(stored.sent_at)},
            {"ApproximateFirstReceiveTimestamp", timestamp(stored.first_received_at.value())},
            {"ApproximateReceiveCount", std::to_string(stored.receive_count)},
            {"MessageGroupId", stored.message.group},
            // AWS replaces the id of a dead letter, so that two with the same id are both kept.
            {"MessageDeduplicationId", is_fifo && !stored.source_queue.empty()
                                           ? public_id(stored.id)
                                           : stored.message.deduplication_id},
            {"SequenceNumber", is_fifo ? sequence_number(stored.id) : ""},
            {"AWSTraceHeader", stored.message.trace_header},
            {"DeadLetterQueueSourceArn",
             stored.source_queue.empty() ? "" : queue_arn(stored.source_queue)}};
}

Json Api::receive_messages(const Call& call, const std::string& queue, const Json& request) {
    Receive command = poll_in(request, queue).command;
    command.consumer = call.port;
    const bool duplicates = call.fault == faults::delivered_twice.name;
    if (duplicates) command.visibility_timeout = sim::Duration{};
    const std::vector<std::string> names = texts_in(request, "MessageAttributeNames");
    const std::vector<std::string> system_names = texts_in(request, "MessageSystemAttributeNames");
    const std::vector<std::string> deprecated_names = texts_in(request, "AttributeNames");

    for (const MessageId id : service.preview(queue, command).dead_lettered)
        owed_duplicates_.erase(id);
    Json response = Json::object();
    for (const StoredMessage& stored : service.receive(queue, command)) {
        owed_duplicates_.erase(stored.id);
        if (duplicates) owed_duplicates_.insert(stored.id);
        Json message = {{"MessageId", public_id(stored.id)},
                        {"ReceiptHandle", handle_of(queue, {stored.id, stored.receive_count})},
                        {"Body", stored.message.body},
                        {"MD5OfBody", md5(stored.message.body)}};
        for (const auto& [name, value] : system_attributes(queue, stored))
            if (!value.empty() &&
                (is_requested(name, system_names) || is_requested(name, deprecated_names)))
                message["Attributes"][name] = value;
        add_message_attributes(message, stored.message.attributes, names);
        response["Messages"].push_back(std::move(message));
    }
    return response;
}

void Api::change_visibility(const std::string& queue, Receipt receipt, const Json& entry) {
    const auto timeout = seconds_in(entry, "VisibilityTimeout", max_visibility_timeout);
    if (!timeout)
        throw ApiError("MissingParameter",
                       "The request must contain the parameter VisibilityTimeout.");
    switch (service.change_visibility(queue, receipt, *timeout)) {
    case VisibilityChange::changed: return;
    case VisibilityChange::no_such_message:
    case VisibilityChange::expired:
        throw ApiError("InvalidParameterValue",
                       "Message does not exist or is not available for visibility timeout change.");
    case VisibilityChange::too_long:
        throw ApiError("InvalidParameterValue",
                       "VisibilityTimeout would end more than 12 hours after the receive.");
    }
}

}  // namespace redeliver::model::sqs::wire
