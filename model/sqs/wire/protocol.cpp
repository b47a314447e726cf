#include "model/sqs/wire/protocol.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "model/http/request_reader.h"
#include "model/http/response.h"
#include "model/outlet.h"
#include "model/sqs/wire/api.h"
#include "model/sqs/wire/encoding.h"
#include "model/sqs/wire/faults.h"
#include "sim/ascii.h"

namespace redeliver::model::sqs::wire {
namespace {

constexpr std::string_view target_prefix = "AmazonSQS.";
constexpr http::ReaderOptions reader_options = {
    .server = "SQS",
    .address_variable = "AWS_ENDPOINT_URL",
    // JSON escaping can turn one byte of a message into six.
    .max_body_bytes = 8 * max_message_bytes};

/// Returns the deduplication id that the producer chose, or an empty string. An id that equals the
/// body's SHA-256 does not count, because ContentBasedDeduplication generates those.
std::string id_from_producer(const Message& message) {
    const std::string& id = message.deduplication_id;
    return id.empty() || id == sha256(message.body) ? "" : id;
}

std::string json_text(const Json& value) {
    return value.dump(-1, ' ', false, Json::error_handler_t::replace);
}

std::string header_of(const http::Request& request, const std::string& name) {
    const auto found = request.fields.find(name);
    return found == request.fields.end() ? "" : found->second;
}

/// Returns the AWS service that a request was signed for. The Authorization header has it in the
/// scope `KEY/DATE/REGION/SERVICE/aws4_request`.
std::string signed_service(const http::Request& request) {
    std::string scope = header_of(request, "authorization");
    const std::size_t end = scope.find("/aws4_request");
    if (end == std::string::npos) return {};
    scope.resize(end);
    return scope.substr(scope.rfind('/') + 1);
}

bool is_for_failures(std::string queue) {
    queue = sim::lower_case(queue);
    for (const char* const word : {"retry", "dlq", "dlt", "dead"})
        if (queue.contains(word)) return true;
    return false;
}

std::string item_id(const std::string& queue, MessageId id) {
    return fmt::format("{}/{}", queue, id);
}

std::string text_of(const Message& message) {
    std::string text = message.body;
    for (const auto& [name, attribute] : message.attributes)
        text += fmt::format(" {}={}", name, attribute.value);
    return text;
}

Message message_of(const MessageFields& fields, bool is_fifo) {
    Message message = {.group = is_fifo ? "default" : ""};
    std::optional<std::string> body;
    std::string members;
    for (const auto& [name, value] : fields) {
        if (name == "@key")
            message.group = is_fifo ? value : "";
        else if (name == "@value")
            body = value;
        else if (name.starts_with('@'))
            message.attributes[name.substr(1)] = {.value = value};
        else
            members += fmt::format("{}{}: {}", members.empty() ? "" : ", ", json_text(name),
                                   Json::accept(value) ? value : json_text(value));
    }
    // Replace invalid UTF-8 now, by a round trip through JSON. The body's MD5 must match the text
    // that the client receives.
    message.body = Json::parse(json_text(body.value_or("{" + members + "}"))).get<std::string>();
    return message;
}

class SqsProtocol final : public model::Server, public Inbox, public Outlet {
public:
    explicit SqsProtocol(const Options& options)
        : api_(options), is_test_(options.is_test), has_chosen_queue_(!options.queues.empty()) {}

    std::string_view name() const override { return "SQS"; }
    std::string_view address_variable() const override { return "AWS_ENDPOINT_URL"; }

    std::string description() const override {
        const auto queue = source();
        if (!queue) return "SQS";
        return fmt::format("SQS: workers read {}{}", quote(*queue),
                           library_.empty() ? "" : " (" + library_ + ")");
    }

    std::map<std::string, std::string> environment(std::uint16_t port) const override {
        const auto values = placeholders(port);
        return {{"AWS_ENDPOINT_URL", values.at("{sqs}")},
                {"AWS_ENDPOINT_URL_SQS", values.at("{sqs}")},
                {"QUEUE_URL", values.at("{queue}")},
                {"SQS_QUEUE_URL", values.at("{queue}")},
                {"AWS_ACCESS_KEY_ID", "redeliver"},
                {"AWS_SECRET_ACCESS_KEY", "redeliver"},
                {"AWS_REGION", "us-east-1"},
                {"AWS_DEFAULT_REGION", "us-east-1"},
                {"AWS_EC2_METADATA_DISABLED", "true"},
                {"AWS_CONFIG_FILE", "/dev/null"},
                {"AWS_SHARED_CREDENTIALS_FILE", "/dev/null"}};
    }

    std::map<std::string, std::string> placeholders(std::uint16_t port) const override {
        const std::string host = fmt::format("127.0.0.1:{}", port);
        return {{"{host}", "127.0.0.1"},
                {"{port}", std::to_string(port)},
                {"{sqs}", "http://" + host},
                {"{queue}", queue_url(host, api_.first_queue())}};
    }

    void open(ConnectionId connection, std::uint16_t port) override {
        clients_[connection].call.port = port;
    }
    void close(ConnectionId connection) override { clients_.erase(connection); }
    void feed(ConnectionId connection, std::string_view bytes) override {
        clients_.at(connection).reader.feed(bytes);
    }
    std::size_t buffered(ConnectionId connection) const override {
        return clients_.at(connection).reader.buffered();
    }

    const Request* request(ConnectionId connection) override {
        Client& client = clients_.at(connection);
        const bool is_new = !client.http;
        if (is_new) client.http = client.reader.next();
        if (!client.http) return nullptr;
        try {
            if (is_new) parse(client);
            if (is_new && is_throttling_) client.call.fault = faults::blocked.name;
            if (!client.error && (is_new || client.call.action == "ReceiveMessage"))
                describe(client);
        } catch (const ApiError& error) {
            client.error = error;
            client.request = {.role = Request::Role::setup, .name = "an invalid request"};
        }
        return &client.request;
    }

    void execute(ConnectionId connection) override {
        request(connection);
        Client& client = clients_.at(connection);
        api_.service.take_events();
        try {
            client.reply = client.error ? failure(client, *client.error)
                                        : success(client, api_.execute(client.call, client.body));
        } catch (const ApiError& error) {
            client.reply = failure(client, error);
        }
        client.http.reset();
        client.error.reset();
        client.call = {.port = client.call.port};
        // Free the request, so that an idle connection keeps no copy of its last message. Under
        // `redeliver test`, the trial loop still needs the request.
        if (!is_test_) {
            client.body = Json::object();
            client.request = {};
        }
    }

    std::optional<Response> reply(ConnectionId connection) override {
        return std::exchange(clients_.at(connection).reply, std::nullopt);
    }

    Response unasked(ConnectionId connection) override {
        if (!clients_.at(connection).reader.take_expectation()) return {};
        return {.bytes = std::string(http::continue_bytes)};
    }

    std::string unparsed(ConnectionId connection) const override {
        return clients_.at(connection).reader.unparsed();
    }

    void inject(std::string_view fault, ConnectionId connection) override {
        Client& client = clients_.at(connection);
        if (client.request.faults.contains(fault)) client.call.fault = fault;
        is_throttling_ |= fault == faults::blocked.name;
    }

    void heal(std::string_view /*fault*/) override { is_throttling_ = false; }

    const std::vector<Place>& places() override {
        places_.clear();
        for (const auto& [name, queue] : api_.service.queues()) {
            if (queue.messages().entries().empty()) continue;
            Place& place = places_.emplace_back(Place{.kind = Place::Kind::queue, .name = name});
            for (const auto& [number, entry] : queue.messages().entries())
                place.items.push_back(item_of(name, entry));
        }
        return places_;
    }

    std::vector<OutgoingMessage> outgoing() override {
        std::vector<OutgoingMessage> messages;
        for (const auto& [name, queue] : api_.service.queues())
            if (!is_read(name))
                for (const auto& [number, entry] : queue.messages().entries())
                    messages.push_back({.place = name,
                                        .id = item_id(name, entry.payload.id),
                                        .key = entry.payload.message.group,
                                        .body = entry.payload.message.body,
                                        .message_id = id_from_producer(entry.payload.message)});
        return messages;
    }

    std::vector<std::string> notes() const override {
        std::vector<std::string> notes;
        for (const std::string& queue : api_.created_on_first_use())
            notes.push_back(
                fmt::format("the queue '{0}' was created on first use, with a visibility timeout "
                            "of 30 s and no "
                            "dead-letter queue: set its attributes with --queue "
                            "{0}:VisibilityTimeout=60,maxReceiveCount=3",
                            queue));
        return notes;
    }
    std::vector<std::string> refusals() const override {
        return {refusals_.begin(), refusals_.end()};
    }

    Inbox* inbox() override { return this; }
    DeliveryStyle style() const override { return {.is_tracked = true, .redelivers = true}; }
    bool can_publish() const override { return source().has_value(); }
    std::string why_cannot_publish() const override {
        if (read_queues_.empty())
            return "no worker called ReceiveMessage: the URL of the queue is in QUEUE_URL";
        return fmt::format("the workers read {}: name the queue for the messages with {}--queue",
                           quote(read_queues_.front()), has_chosen_queue_ ? "the first " : "");
    }

    bool has_message_groups() const override {
        const auto queue = api_.service.queues().find(source().value_or(""));
        return queue != api_.service.queues().end() && queue->second.settings.is_fifo;
    }

    Item publish(const MessageFields& fields, const std::string& input) override {
        const std::string queue = !input.empty() ? input : source().value_or(api_.first_queue());
        const auto found = api_.service.queues().find(queue);
        if (found == api_.service.queues().end())
            throw ProtocolViolation("has deleted the queue for the messages");
        const bool is_fifo = found->second.settings.is_fifo;
        Message message = message_of(fields, is_fifo);
        if (is_fifo) message.deduplication_id = fmt::format("redeliver-{}", ++published_);
        const MessageId id = api_.service.send(queue, std::move(message));
        return item_of(queue, *found->second.find(id));
    }

    TimeLimits time_limits() override {
        const auto deadline = api_.service.next_deadline();
        if (!deadline) return {};
        return {.next_deadline = api_.shown(*deadline)};
    }
    void set_time(sim::WallTime now) override {
        api_.set_time(now);
        api_.service.take_events();
    }
    void rewind(sim::WallTime now) override { api_.rewind(now); }

    std::vector<std::string> inputs() const override { return read_queues_; }

    void next_trial() override {
        // Forget the deduplication ids. A worker may send the same message in every trial, and a
        // FIFO queue would drop it as a duplicate.
        for (const auto& [name, queue] : api_.service.queues())
            api_.service.forget_deduplication_ids(name);
    }
    void clear(const std::vector<Place>& places) override {
        for (const Place& place : places)
            if (api_.service.queues().contains(place.name)) api_.service.purge(place.name);
    }
    void reset() override {
        api_.reset();
        read_queues_.clear();
    }

private:
    struct Client {
        http::RequestReader reader{reader_options};
        /// The HTTP request that waits to be executed. The next members hold what was parsed from
        /// it.
        std::optional<http::Request> http;
        Call call;
        Json body = Json::object();
        std::optional<ApiError> error;
        Request request;
        std::optional<Response> reply;
    };

    std::optional<std::string> source() const {
        for (const std::string& queue : read_queues_)
            if (has_chosen_queue_ ? queue == api_.first_queue() : !is_for_failures(queue))
                return queue;
        return {};
    }

    bool is_read(const std::string& queue) const {
        return std::ranges::count(read_queues_, queue) > 0;
    }

    Item item_of(const std::string& queue, const Queue::Messages::Entry& entry) const {
        const Item::State state = entry.lease ? Item::State::delivered : Item::State::unread;
        return {.text = text_of(entry.payload.message),
                .id = item_id(queue, entry.payload.id),
                .short_id = api_.public_id(entry.payload.id),
                .state = is_read(queue) ? state : Item::State::untracked,
                .consumer = entry.lease ? std::to_string(entry.lease->holder) : "",
                .deliveries = entry.deliveries};
    }

    void parse(Client& client) {
        const http::Request& http = *client.http;
        if (!http.error.empty())
            throw ApiError("MalformedRequest",
                           "The request is not valid HTTP: " + http.error + ".");
        const std::string target = header_of(http, "x-amz-target");
        if (!target.starts_with(target_prefix)) refuse_other_protocol(http);
        client.call.action = target.substr(target_prefix.size());
        const std::string host = header_of(http, "host");
        client.call.host =
            is_name(host, 255, "-_.:[]") ? host : fmt::format("127.0.0.1:{}", client.call.port);
        client.body = Json::parse(http.body, nullptr, false);
        if (!client.body.is_object())
            throw ApiError("SerializationException", "The body of the request is no JSON object.");
        const std::string agent = header_of(http, "user-agent");
        if (const std::string library = agent.substr(0, agent.find_first_of("/ "));
            is_name(library, 40))
            library_ = library;
    }

    [[noreturn]] void refuse_other_protocol(const http::Request& http) const {
        const std::string service = signed_service(http);
        if (!service.empty() && service != "sqs")
            throw ApiError(
                "UnsupportedOperation",
                fmt::format("redeliver serves only SQS, and not the AWS service {}: give "
                            "that service an endpoint of its own.",
                            quote(service)));
        if (!http.body.contains("Action=") && !http.target.contains("Action="))
            throw ApiError("MissingAction",
                           "An SQS request needs the header X-Amz-Target: AmazonSQS.ACTION.");
        const std::string problem =
            "uses the query protocol of SQS, which redeliver does not support: upgrade to an AWS "
            "SDK "
            "from 2024 or later, which uses JSON";
        if (is_test_) throw ProtocolViolation(problem);
        throw ApiError("UnsupportedOperation", "The client " + problem + ".");
    }

    void describe(Client& client) {
        const std::string& action = client.call.action;
        const bool is_batch = action.ends_with("Batch");
        const std::string single = action.substr(0, action.size() - (is_batch ? 5 : 0));
        Request& step = client.request = {.role = Request::Role::setup, .name = action};
        if (action != "ReceiveMessage" && single != "SendMessage" && single != "DeleteMessage" &&
            single != "ChangeMessageVisibility")
            return;
        step.role = Request::Role::ordinary;
        step.target = api_.queue_in(client.body);
        step.name = action + " " + step.target;
        step.shape = {step.name};
        step.faults = {faults::failed.name, faults::blocked.name};
        if (is_batch) step.faults.insert(faults::failed_in_part.name);
        if (single == "DeleteMessage") {
            step.meaning = Request::Meaning::settles;
            step.faults.insert(faults::ignored.name);
        }
        if (action == "ReceiveMessage" && client.call.fault == faults::blocked.name)
            step.role = Request::Role::empty_poll;
        else if (action == "ReceiveMessage")
            describe_receive(client.body, step);
        else if (is_batch)
            for (const Json& entry : entries_in(client.body)) describe_entry(entry, step);
        else
            describe_entry(client.body, step);
        std::vector<std::string> words = {action, step.target};
        words.insert(words.end(), step.item_ids.begin(), step.item_ids.end());
        words.insert(words.end(), step.texts.begin(), step.texts.end());
        step.line = line_of_words(words);
    }

    static void describe_entry(const Json& entry, Request& step) try {
        if (step.name.starts_with("Send"))
            step.texts.push_back(text_of(message_in(entry)));
        else if (const auto receipt = Api::receipt_in(entry, step.target))
            step.item_ids.push_back(item_id(step.target, receipt->id));
    } catch (const ApiError&) {
        // `execute` reports the error later. The other entries of a batch can still succeed.
        return;
    }

    void describe_receive(const Json& body, Request& step) {
        const std::string& queue = step.target;
        const Api::Poll poll = api_.poll_in(body, queue);
        if (is_test_ && !is_read(queue)) read_queues_.push_back(queue);
        step.meaning = Request::Meaning::reads;
        step.reads_published = source() == queue;
        Service::Preview preview = api_.service.preview(queue, poll.command);
        // A long poll that finds only messages to dead-letter moves them and keeps waiting. Under
        // `redeliver test`, it returns instead, because the trial must record every move as the
        // result of a request.
        if (!is_test_ && preview.received.empty() &&
            !std::exchange(preview.dead_lettered, {}).empty())
            api_.service.receive(queue, poll.command);
        for (const MessageId id : preview.received) step.item_ids.push_back(item_id(queue, id));
        if (!preview.received.empty()) {
            if (!api_.service.queues().at(queue).settings.is_fifo)
                step.faults.insert(faults::delivered_twice.name);
        } else if (poll.wait.count() > 0 && preview.dead_lettered.empty()) {
            step.role = Request::Role::waiting;
            step.timeout = poll.wait;
        } else {
            step.role = Request::Role::empty_poll;
        }
    }

    std::string headers(std::string_view content_type = "application/x-amz-json-1.0") {
        return fmt::format(
            "Content-Type: {}\r\nx-amzn-RequestId: 00000000-0000-4000-8000-{:012x}\r\n",
            content_type, ++requests_);
    }

    Response success(const Client& client, const Json& result) {
        Response response = http::response(*client.http, "200 OK", json_text(result), headers());
        std::vector<std::string> words;
        for (const Event& event : api_.service.take_events()) {
            using enum Event::Kind;
            response.changed_data |= event.kind != deduplicated;
            if (event.kind == received) response.texts.push_back(event.body);
            if (event.kind == received || event.kind == dead_lettered)
                words.push_back(item_id(event.queue, event.id));
            if (event.kind == dead_lettered) words.emplace_back("(dead-lettered)");
            if (event.kind == deduplicated) words.emplace_back("(deduplicated)");
        }
        response.line = words.empty() ? "OK" : line_of_words(words);
        if (words.empty() && client.call.action == "ReceiveMessage") response.line = "no messages";
        if (!response.changed_data && client.request.meaning == Request::Meaning::settles)
            response.line = "OK, deletes nothing";
        if (const auto failed = result.find("Failed"); failed != result.end())
            response.line = fmt::format("OK, but {} failed", failed->size());
        response.content = response.line;
        return response;
    }

    Response failure(const Client& client, const ApiError& error) {
        constexpr std::size_t most_refusals = 10;
        const bool is_sender = error.is_senders_fault();
        if (is_sender && !client.call.fault && refusals_.size() < most_refusals)
            refusals_.insert(fmt::format("SQS answered {}: {}", error.type, error.what()));
        const std::string_view status = is_sender ? "400 Bad Request" : "500 Internal Server Error";
        std::string body = json_text({{"__type", std::string("com.amazonaws.sqs#") + error.type},
                                      {"message", error.what()}});
        std::string fields;
        if (client.http->fields.contains("x-amz-target")) {
            fields = headers() + fmt::format("x-amzn-query-error: {};{}\r\n", error.code(),
                                             is_sender ? "Sender" : "Receiver");
        } else {
            // Clients of AWS's older protocols can show an error only if it is in XML.
            std::string message = error.what();
            std::erase_if(message, [](char c) { return c == '<' || c == '>' || c == '&'; });
            body = fmt::format(
                "<ErrorResponse><Error><Code>{}</Code><Message>{}</Message></Error></"
                "ErrorResponse>\n",
                error.type, message);
            fields = headers("text/xml");
        }
        Response response = http::response(*client.http, status, body, fields);
        response.content = response.line = fmt::format("{} {}", status.substr(0, 3), error.type);
        return response;
    }

    Api api_;
    bool is_test_;
    bool has_chosen_queue_;
    bool is_throttling_ = false;
    std::map<ConnectionId, Client> clients_;
    /// The queues that workers read, in the order of each queue's first ReceiveMessage.
    std::vector<std::string> read_queues_;
    std::vector<Place> places_;
    std::set<std::string> refusals_;
    std::string library_;
    std::uint64_t published_ = 0;
    std::uint64_t requests_ = 0;
};

}  // namespace

std::unique_ptr<model::Server> sqs_protocol(const Options& options) {
    return std::make_unique<SqsProtocol>(options);
}

}  // namespace redeliver::model::sqs::wire
