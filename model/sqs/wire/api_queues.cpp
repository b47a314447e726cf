// The actions that create, configure and list queues.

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

constexpr std::size_t max_queues = 1000;

struct AttributeRule {
    std::string_view name;
    /// The default value. Empty if a new queue does not have the attribute.
    std::string_view initial = {};
    /// The allowed range of a numeric attribute.
    std::int64_t least = 0;
    std::int64_t most = 0;
    /// For an attribute with only two allowed values, the one that is not `initial`.
    std::string_view alternative = {};
    bool needs_fifo = false;
};

constexpr AttributeRule attribute_rules[] = {
    {"DelaySeconds", "0", 0, 900},
    {"MaximumMessageSize", "1048576", 1024, max_message_bytes},
    {"MessageRetentionPeriod", "345600", 60, 1'209'600},
    {"ReceiveMessageWaitTimeSeconds", "0", 0, 20},
    {"VisibilityTimeout", "30", 0, 43'200},
    {"RedrivePolicy"},
    {.name = "FifoQueue", .initial = "true", .needs_fifo = true},
    {.name = "ContentBasedDeduplication",
     .initial = "false",
     .alternative = "true",
     .needs_fifo = true},
    {.name = "DeduplicationScope",
     .initial = "queue",
     .alternative = "messageGroup",
     .needs_fifo = true},
    // The attributes from here on are stored, but have no effect.
    {.name = "FifoThroughputLimit",
     .initial = "perQueue",
     .alternative = "perMessageGroupId",
     .needs_fifo = true},
    {.name = "SqsManagedSseEnabled", .initial = "true", .alternative = "false"},
    {"KmsDataKeyReusePeriodSeconds", "", 60, 86'400},
    {"KmsMasterKeyId"},
    {"Policy"},
    {"RedriveAllowPolicy"}};

const AttributeRule& rule_of(const std::string& name) {
    for (const AttributeRule& rule : attribute_rules)
        if (rule.name == name) return rule;
    throw ApiError("InvalidAttributeName", "Unknown attribute " + quote(name) + ".");
}

bool is_fifo_name(const std::string& queue) { return queue.ends_with(".fifo"); }

struct Redrive {
    std::string queue;
    std::int64_t max_receive_count;
};

Redrive redrive_of(const std::string& policy) {
    const Json parsed = Json::parse(policy, nullptr, false);
    if (!parsed.is_object() || !parsed.contains("deadLetterTargetArn"))
        throw ApiError("InvalidParameterValue",
                       "RedrivePolicy must be a JSON object with a deadLetterTargetArn.");
    const std::string arn = text_in(parsed, "deadLetterTargetArn");
    const auto given = parsed.find("maxReceiveCount");
    std::int64_t count = 10;
    if (given != parsed.end() && given->is_string())
        count = number_of(given->get<std::string>()).value_or(0);
    else if (given != parsed.end())
        count = given->is_number_integer() ? given->get<std::int64_t>() : 0;
    if (count < 1 || count > 1000)
        throw ApiError("InvalidParameterValue", "maxReceiveCount must be from 1 to 1000.");
    return {arn.substr(arn.rfind(':') + 1), count};
}

/// Validates an attribute, and returns its value as GetQueueAttributes shows it. An empty value
/// removes a policy or KmsMasterKeyId, and is an error for other attributes.
std::string normal_value(const std::string& queue, const std::string& name, std::string value) {
    const AttributeRule& rule = rule_of(name);
    if (value == "True" || value == "False") value = value == "True" ? "true" : "false";
    if (rule.needs_fifo && !is_fifo_name(queue)) {
        throw ApiError(name == "FifoQueue" && value != "false" ? "InvalidParameterValue"
                                                               : "InvalidAttributeName",
                       name + " needs a FIFO queue, whose name ends in .fifo.");
    }
    if (rule.most > 0) {
        const std::int64_t number = number_of(value).value_or(-1);
        if (number >= rule.least && number <= rule.most) return std::to_string(number);
        throw ApiError(
            "InvalidAttributeValue",
            fmt::format("{} must be a whole number from {} to {}.", name, rule.least, rule.most));
    }
    if (!rule.initial.empty() && value != rule.initial &&
        (value.empty() || value != rule.alternative))
        throw ApiError("InvalidAttributeValue",
                       fmt::format("{} must be {}{}{}.", name, rule.initial,
                                   rule.alternative.empty() ? "" : " or ", rule.alternative));
    if (name != "RedrivePolicy" || value.empty()) return value;
    const Redrive redrive = redrive_of(value);
    return Json{{"deadLetterTargetArn", queue_arn(redrive.queue)},
                {"maxReceiveCount", redrive.max_receive_count}}
        .dump();
}

void check_queue_name(const std::string& queue) {
    const std::size_t suffix = is_fifo_name(queue) ? 5 : 0;
    if (!is_name(queue.substr(0, queue.size() - suffix), 80 - suffix))
        throw ApiError(
            "InvalidParameterValue",
            quote(queue) + " is no queue name: use 1 to 80 letters, digits, '-' and '_'.");
}

}  // namespace

std::string queue_url(const std::string& host, const std::string& queue) {
    return fmt::format("http://{}/000000000000/{}", host, queue);
}

std::string queue_arn(const std::string& queue) {
    return "arn:aws:sqs:us-east-1:000000000000:" + queue;
}

Api::Api(Options options) : options_(std::move(options)) {
    if (options_.queues.empty() && options_.is_test) options_.queues = {"orders"};
    first_queue_ = options_.queues.empty()
                       ? "orders"
                       : options_.queues.front().substr(0, options_.queues.front().find(':'));
    reset();
}

void Api::reset() {
    for (const auto& [queue, details] : std::exchange(details_, {})) service.delete_queue(queue);
    owed_duplicates_.clear();
    for (const std::string& option : options_.queues) try {
            add_queue_option(option);
        } catch (const ApiError& error) {
            std::string problem = error.what();
            problem.pop_back();  // Remove the final period.
            throw std::invalid_argument(fmt::format("queue {}: {}", quote(option), problem));
        }
}

void Api::add_queue_option(const std::string& option) {
    std::istringstream parts(option);
    std::string queue;
    std::getline(parts, queue, ':');
    check_queue_name(queue);
    QueueAttributes attributes;
    for (std::string part; std::getline(parts, part, ',');) {
        const std::size_t equals = part.find('=');
        if (equals == std::string::npos ||
            !std::ranges::all_of(part, [](char c) { return c >= ' ' && c <= '~'; }))
            throw ApiError("InvalidParameterValue",
                           "write attributes as in orders:VisibilityTimeout=60,DelaySeconds=5.");
        attributes[part.substr(0, equals)] = part.substr(equals + 1);
    }
    const auto count = attributes.extract("maxReceiveCount");
    const auto target = attributes.extract("deadLetterQueue");
    if (count || target) {
        const std::string usual =
            is_fifo_name(queue) ? queue.substr(0, queue.size() - 5) + "-dlq.fifo" : queue + "-dlq";
        const std::string dead_letters = target ? target.mapped() : usual;
        configure(dead_letters, {});
        attributes["RedrivePolicy"] = Json{{"deadLetterTargetArn", queue_arn(dead_letters)},
                                           {"maxReceiveCount", count ? count.mapped() : "10"}}
                                          .dump();
    }
    configure(queue, attributes);
    chosen_[queue].merge(attributes);
}

void Api::set_time(sim::WallTime now) {
    if (!started_at_) {
        started_at_ = now;
        rewind(now);
    }
    service.advance(now - clock_offset_);
}

std::string Api::existing(const std::string& queue) {
    if (details_.contains(queue)) return queue;
    if (!options_.is_test)
        throw ApiError("QueueDoesNotExist", "The queue " + quote(queue) + " does not exist.");
    configure(queue, {});
    if (created_on_first_use_.size() < max_queues) created_on_first_use_.insert(queue);
    return queue;
}

std::string Api::queue_in(const Json& request) {
    std::string url = required_text_in(request, "QueueUrl");
    if (url.ends_with('/')) url.pop_back();
    return existing(url.substr(url.rfind('/') + 1));
}

std::int64_t Api::number_attribute(const std::string& queue, const char* name) const {
    return number_of(details_.at(queue).attributes.at(name)).value();
}

void Api::configure(const std::string& queue, const QueueAttributes& changes) {
    check_queue_name(queue);
    QueueDetails details = {.created_at = service.now()};
    if (const auto found = details_.find(queue); found != details_.end())
        details = found->second;
    else if (details_.size() >= max_queues)
        throw ApiError("OverLimit", fmt::format("redeliver holds at most {} queues.", max_queues));
    details.modified_at = service.now();
    QueueAttributes& attributes = details.attributes;
    for (const AttributeRule& rule : attribute_rules)
        if (!rule.needs_fifo || is_fifo_name(queue)) attributes.emplace(rule.name, rule.initial);
    for (const auto& [name, value] : changes) attributes[name] = normal_value(queue, name, value);

    QueueSettings settings = {.is_fifo = is_fifo_name(queue)};
    if (const std::string& policy = attributes["RedrivePolicy"]; !policy.empty()) {
        const Redrive redrive = redrive_of(policy);
        if (redrive.queue == queue || is_fifo_name(redrive.queue) != settings.is_fifo)
            throw ApiError("InvalidParameterValue",
                           "The dead-letter queue must be another queue of the same type.");
        if (changes.contains("RedrivePolicy") && !details_.contains(redrive.queue)) {
            if (!options_.is_test)
                throw ApiError(
                    "InvalidParameterValue",
                    "The dead-letter queue " + quote(redrive.queue) + " does not exist.");
            existing(redrive.queue);
        }
        settings.dead_letter_queue = redrive.queue;
        settings.max_receive_count = static_cast<std::uint32_t>(redrive.max_receive_count);
    }
    settings.deduplicates_by_group = attributes["DeduplicationScope"] == "messageGroup";
    std::erase_if(attributes, [](const auto& attribute) { return attribute.second.empty(); });
    details_[queue] = std::move(details);
    using std::chrono::seconds;
    settings.visibility_timeout = seconds{number_attribute(queue, "VisibilityTimeout")};
    settings.delay = seconds{number_attribute(queue, "DelaySeconds")};
    settings.retention = seconds{number_attribute(queue, "MessageRetentionPeriod")};
    service.set_queue(queue, std::move(settings));
}

void Api::create_queue(const std::string& queue, QueueAttributes attributes) {
    if (is_fifo_name(queue) && !attributes.contains("FifoQueue"))
        throw ApiError("InvalidParameterValue",
                       "A name that ends in .fifo needs the attribute FifoQueue.");
    if (const auto found = details_.find(queue); found != details_.end() && !options_.is_test) {
        QueueAttributes present = found->second.attributes;
        for (const auto& [name, value] : attributes)
            if (present[name] != normal_value(queue, name, value))
                throw ApiError(
                    "QueueNameExists",
                    fmt::format("The queue {} exists with another {}.", quote(queue), name));
        return;
    }
    if (const auto chosen = chosen_.find(queue); chosen != chosen_.end() && options_.is_test)
        for (const auto& [name, value] : chosen->second) attributes[name] = value;
    configure(queue, attributes);
}

Json Api::queue_attributes(const std::string& queue, const std::vector<std::string>& names) const {
    const QueueDetails& details = details_.at(queue);
    const Queue::Messages& messages = service.queues().at(queue).messages();
    const auto timestamp = [&](sim::WallTime time) {
        return std::to_string(shown(time).time_since_epoch() / std::chrono::seconds{1});
    };
    QueueAttributes all = details.attributes;
    all["QueueArn"] = queue_arn(queue);
    all["CreatedTimestamp"] = timestamp(details.created_at);
    all["LastModifiedTimestamp"] = timestamp(details.modified_at);
    all["ApproximateNumberOfMessages"] = std::to_string(messages.ready().size());
    all["ApproximateNumberOfMessagesNotVisible"] = std::to_string(messages.leased());
    all["ApproximateNumberOfMessagesDelayed"] =
        std::to_string(messages.entries().size() - messages.ready().size() - messages.leased());
    QueueAttributes wanted;
    for (const std::string& name : names)
        if (name == "All")
            wanted = all;
        else if (all.contains(name))
            wanted[name] = all[name];
        else
            rule_of(
                name);  // An attribute that is not set is left out, but an unknown one is an error.
    return wanted.empty() ? Json::object() : Json{{"Attributes", wanted}};
}

Json Api::list_queues(const Call& call, const Json& request) const {
    const std::string prefix = text_in(request, "QueueNamePrefix");
    const auto limit = number_in(request, "MaxResults", 1, 1000);
    Json response = Json::object();
    std::int64_t count = 0;
    for (auto each = details_.lower_bound(std::max(prefix, text_in(request, "NextToken")));
         each != details_.end() && each->first.starts_with(prefix); ++each) {
        if (count++ == limit) {
            response["NextToken"] = each->first;
            break;
        }
        response["QueueUrls"].push_back(queue_url(call.host, each->first));
    }
    return response;
}

Json Api::execute(const Call& call, const Json& request) {
    const std::string& action = call.action;
    if (call.fault == faults::failed.name)
        throw ApiError("InternalError", "redeliver has injected this error.");
    if (call.fault == faults::blocked.name)
        throw ApiError("RequestThrottled", "redeliver has injected this error.");
    if (action == "ReceiveMessage") return receive_messages(call, queue_in(request), request);
    for (const std::string single : {"SendMessage", "DeleteMessage", "ChangeMessageVisibility"}) {
        if (action == single) return execute_entry(call, queue_in(request), request);
        if (action == single + "Batch") return execute_batch(call, queue_in(request), request);
    }
    if (action == "ListQueues") return list_queues(call, request);
    if (action == "GetQueueAttributes")
        return queue_attributes(queue_in(request), texts_in(request, "AttributeNames"));
    if (action == "CreateQueue" || action == "GetQueueUrl") {
        const std::string queue = required_text_in(request, "QueueName");
        if (action == "CreateQueue") create_queue(queue, text_map_in(request, "Attributes"));
        return {{"QueueUrl", queue_url(call.host, existing(queue))}};
    }
    if (action == "SetQueueAttributes") {
        configure(queue_in(request), text_map_in(request, "Attributes"));
    } else if (action == "PurgeQueue") {
        service.purge(queue_in(request));
    } else if (action == "DeleteQueue") {
        const std::string queue = queue_in(request);
        service.delete_queue(queue);
        details_.erase(queue);
    } else {
        throw ApiError("UnsupportedOperation",
                       "redeliver does not support the SQS action " + quote(action) + ".");
    }
    return Json::object();
}

}  // namespace redeliver::model::sqs::wire
