#include "model/kafka/wire/request.h"

#include <algorithm>

#include "model/kafka/wire/codec.h"
#include "model/protocol.h"

namespace redeliver::model::kafka::wire {
namespace {

const Api& api_with_key(std::int64_t key) {
    for (const Api& api : served_apis())
        if (api.key == key) return api;
    throw ProtocolViolation("sends a request with API key " + std::to_string(key) +
                            ", which is not served: see docs/guides/serve.md for those that are");
}

/// The fields that hold topics, by name or as structures with a name.
constexpr std::string_view topic_lists[] = {"Topics", "TopicData", "TopicNames",
                                            "SubscribedTopicNames", "V3AndBelowTopics"};

void add_subjects(RequestSummary& summary, const Value& part) {
    if (const Value* const group = part.find("GroupId"); group != nullptr && summary.group.empty())
        summary.group = group->text();
    for (const std::string_view list : topic_lists) {
        const Value* const topics = part.find(list);
        if (topics == nullptr) continue;
        for (const Value& topic : topics->items()) {
            const Value* name = topic.find("Name");
            if (name == nullptr) name = topic.find("Topic");
            const std::string& text = (name != nullptr ? *name : topic).text();
            if (!text.empty()) summary.topics.push_back(text);
        }
    }
}

std::vector<WireRecord> records_if_valid(std::string_view batch) try {
    return read_batch(batch).records;
} catch (const Malformed&) {
    return {};
}

}  // namespace

std::optional<std::string_view> first_frame(std::string_view input) {
    if (input.size() < 4) return std::nullopt;
    if (input.starts_with("\x16\x03")) throw ProtocolViolation("connects with TLS: add --tls");
    const std::size_t size = static_cast<std::uint32_t>(ByteReader(input).integer(4));
    if (size > max_input_bytes)
        throw ProtocolViolation("announces a request of " + std::to_string(size) +
                                " bytes, and the limit is " + std::to_string(max_input_bytes) +
                                ": check that it is a Kafka client, or lower its max.request.size");
    if (input.size() - 4 < size) return std::nullopt;
    return input.substr(4, size);
}

Request parse_request(std::string_view frame) {
    Request request;
    try {
        ByteReader in(frame);
        request.api = &api_with_key(in.integer(2));
        request.version = static_cast<std::int16_t>(in.integer(2));
        request.correlation_id = static_cast<std::int32_t>(in.integer(4));
        const Versions served = request.api->versions;
        if (!served.contains(request.version)) {
            if (request.name() == "ApiVersions") return request;
            throw ProtocolViolation("sends " + std::string(request.name()) + " version " +
                                    std::to_string(request.version) + ", and versions " +
                                    std::to_string(served.first) + " to " +
                                    std::to_string(served.last) +
                                    " are served: upgrade the client, or remove a setting that "
                                    "fixes its protocol version");
        }
        request.client_id = in.take(std::max<std::int64_t>(in.integer(2), 0));
        const Layout layout = request_layout(*request.api, request.version);
        if (layout.is_flexible) skip_tagged_fields(in);
        // Kafka ignores bytes after the last field, and some clients send a few.
        request.body = read_message(in, layout);
        return request;
    } catch (const Malformed& error) {
        const std::string name(request.api != nullptr ? request.name() : "Kafka");
        throw ProtocolViolation("sends a malformed " + name + " request (" + error.what() +
                                "): check that it is a Kafka client");
    }
}

std::string write_response(const Request& request, const Value& body) {
    // Answer an unsupported ApiVersions version in version 0, which every client can read.
    const bool is_served = request.api->versions.contains(request.version);
    const Layout layout =
        response_layout(*request.api, is_served ? request.version : std::int16_t{0});
    std::string out(4, '\0');
    put_integer(out, request.correlation_id, 4);
    if (layout.is_flexible && request.name() != "ApiVersions") put_unsigned_varint(out, 0);
    write_message(out, body, layout);
    std::string size;
    put_integer(size, std::ssize(out) - 4, 4);
    size.copy(out.data(), size.size());
    return out;
}

RequestSummary summarize(const Request& request) {
    RequestSummary summary;
    add_subjects(summary, request.body);
    if (request.name() == "OffsetFetch")
        for (const Value& group : request.body["Groups"].items()) add_subjects(summary, group);
    if (request.name() != "Produce") return summary;
    for (const Value& topic : request.body["TopicData"].items())
        for (const Value& partition : topic["PartitionData"].items())
            if (auto records = records_if_valid(partition["Records"].text()); !records.empty())
                summary.produced.push_back(
                    {topic["Name"].text(), partition["Index"].int32(), std::move(records)});
    return summary;
}

std::string quote(std::string_view text) {
    constexpr std::size_t longest = 80;
    std::string out = "'";
    for (const char letter : text.substr(0, longest))
        out.push_back(letter >= ' ' && letter <= '~' ? letter : '?');
    return out + (text.size() > longest ? "...'" : "'");
}

}  // namespace redeliver::model::kafka::wire
