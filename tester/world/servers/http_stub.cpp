#include "tester/world/servers/http_stub.h"

#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "model/http/request_reader.h"
#include "model/http/response.h"
#include "tester/durations.h"
#include "tester/evidence/call_names.h"
#include "tester/evidence/excuses/repeated_calls.h"
#include "tester/evidence/messages/cells.h"
#include "tester/evidence/messages/decoding.h"
#include "tester/evidence/server_faults.h"

namespace redeliver::tester {
namespace {

using model::ConnectionId;
using model::Response;

std::string field_of(const model::http::Request& request, const std::string& name) {
    const auto found = request.fields.find(name);
    return found == request.fields.end() ? "" : found->second;
}

std::string path_of(const model::http::Request& request) {
    return request.target.substr(0, request.target.find('?'));
}

/// Without the port.
std::string host_of_request(const model::http::Request& request) {
    const std::string host = field_of(request, "host");
    return host.substr(0, host.find(':'));
}

/// The parts in which a worker may name a message. A number in Content-Length is not a key.
std::vector<std::string> texts_of(const model::http::Request& request) {
    static const std::set<std::string> framing = {"accept",
                                                  "accept-encoding",
                                                  "connection",
                                                  "content-encoding",
                                                  "content-length",
                                                  "content-type",
                                                  "date",
                                                  "host",
                                                  "transfer-encoding",
                                                  "user-agent"};
    std::vector<std::string> texts = {request.target, request.body};
    for (const auto& [name, value] : request.fields)
        if (!framing.contains(name)) texts.push_back(value);
    return texts;
}

/// Other headers stay out of reports, because they may hold credentials.
std::string line_of_request(const model::http::Request& request, const std::string& key_header) {
    std::vector<std::string> words = {request.method, request.target};
    for (const auto& [name, value] : request.fields)
        if (name.ends_with("idempotency-key"))
            words.push_back(fmt::format("{}: {}", name, value));
        else if (name == key_header)
            words.push_back(fmt::format("{} as idempotency-key: {}", name, value));
    if (!request.body.empty()) words.push_back(request.body);
    return model::line_of_words(words);
}

/// Equal for two requests that ask for the same thing, in whatever order they list it.
std::string fingerprint_of(const model::http::Request& request) {
    const std::string type = field_of(request, "content-type");
    std::string body = request.body;
    // The JSON library prints recursively, so very deep nesting would overflow the stack.
    constexpr std::ptrdiff_t max_nesting = 1000;
    const bool is_shallow =
        std::ranges::count(body, '[') + std::ranges::count(body, '{') < max_nesting;
    if (const auto boundary = type.find("boundary="); boundary != std::string::npos) {
        std::string mark = type.substr(boundary + 9);
        std::erase(mark, '"');
        for (auto at = body.find(mark); !mark.empty() && at != std::string::npos;
             at = body.find(mark, at))
            body.erase(at, mark.size());
    } else if (is_shallow && nlohmann::json::accept(body)) {
        body = nlohmann::json::parse(body).dump();
    } else if (type.starts_with("application/x-www-form-urlencoded")) {
        std::multiset<std::string> pairs;
        for (std::size_t at = 0, end = 0; at < body.size(); at = end + 1) {
            end = std::min(body.find('&', at), body.size());
            pairs.insert(body.substr(at, end - at));
        }
        body = fmt::format("{}", fmt::join(pairs, "&"));
    }
    return fmt::format("{} {}\n{}", request.method, request.target, body);
}

class HttpStub final : public model::Server {
public:
    HttpStub(std::string answer, std::vector<StubAnswer> answers, std::set<std::string> hosts,
             RepeatRules rules)
        : answer_(std::move(answer)),
          answers_(std::move(answers)),
          hosts_(std::move(hosts)),
          receiver_(std::move(rules)) {}

    std::string_view name() const override { return "HTTP"; }
    std::map<std::string, std::string> environment(std::uint16_t port) const override {
        return {{"REDELIVER_SERVICE_URL", fmt::format("http://127.0.0.1:{}", port)}};
    }
    std::map<std::string, std::string> placeholders(std::uint16_t port) const override {
        return {{"{service}", environment(port).begin()->second}};
    }

    void open(ConnectionId connection, std::uint16_t /*port*/) override {
        clients_.try_emplace(connection);
    }
    void close(ConnectionId connection) override { clients_.erase(connection); }
    void feed(ConnectionId connection, std::string_view bytes) override {
        clients_.at(connection).reader.feed(bytes);
    }
    std::size_t buffered(ConnectionId connection) const override {
        return clients_.at(connection).reader.buffered();
    }

    const model::Request* request(ConnectionId connection) override {
        Client& client = clients_.at(connection);
        if (client.http) return &client.request;
        client.http = client.reader.next();
        if (!client.http) return nullptr;
        const model::http::Request& http = *client.http;
        const std::string path = path_of(http);
        // Two vendors may have the same path.
        const std::string host =
            hosts_.contains(host_of_request(http)) ? host_of_request(http) : "";
        const std::string name = http.method + " " + host + percent_decoded(path);
        client.write = write_of_call(name, cells_of_call(http));
        client.write.headers = http.fields;
        const std::optional<ConfirmedKey> key = confirmed_key(client.write, receiver_.answers());
        using Role = model::Request::Role;
        client.request = {.role = http.error.empty() ? Role::ordinary : Role::setup,
                          .name = name,
                          .shape = {name},
                          .texts = texts_of(http),
                          .access = model::access_of_http(http.method),
                          .faults = {failed_call.name, slow_call.name, slow_reply.name},
                          .line = line_of_request(http, key ? key->name : "")};
        return &client.request;
    }

    void execute(ConnectionId connection) override {
        Client& client = clients_.at(connection);
        client.reply = answer(client);
        client.http.reset();
        client.fault.reset();
    }

    std::optional<Response> reply(ConnectionId connection) override {
        return std::exchange(clients_.at(connection).reply, std::nullopt);
    }

    Response unasked(ConnectionId connection) override {
        if (!clients_.at(connection).reader.take_expectation()) return {};
        return {.bytes = std::string(model::http::continue_bytes)};
    }

    std::string unparsed(ConnectionId connection) const override {
        return clients_.at(connection).reader.unparsed();
    }

    void inject(std::string_view fault, ConnectionId connection) override {
        clients_.at(connection).fault = fault;
    }
    void heal(std::string_view /*fault*/) override { receiver_.finish_slow_calls(); }

    std::vector<std::uint16_t> pass_client_time(sim::Duration time) override {
        client_time_ += time;
        return {};
    }

    void set_time(sim::WallTime now) override {
        if (server_time_ && now > *server_time_) broker_time_ += now - *server_time_;
        server_time_ = now;
    }

    const std::vector<model::Place>& places() override { return calls_; }
    void expect(const std::string& key) override { keys_.push_back(key); }
    void next_trial() override {
        calls_.clear();
        headers_.clear();
        keys_.clear();
        receiver_.next_trial();
        client_time_ = broker_time_ = {};
        began_ = real_now();
    }
    std::vector<std::string> refusals() const override {
        return {refusals_.begin(), refusals_.end()};
    }

    CallReceiver& receiver() { return receiver_; }
    const CallReceiver& receiver() const { return receiver_; }
    Row last_headers_of(ConnectionId connection) const {
        const auto client = clients_.find(connection);
        return client == clients_.end() ? Row() : client->second.write.headers;
    }
    const Row& headers_of(const model::Item& call) const { return headers_.at(call.sequence); }

private:
    struct Client {
        model::http::RequestReader reader{{.server = "the HTTP stub",
                                           .address_variable = "REDELIVER_SERVICE_URL",
                                           .inflate = inflated}};
        std::optional<model::http::Request> http;
        model::Request request;
        std::optional<std::string_view> fault;
        std::optional<Response> reply;
        Write write;
    };

    Response answer(const Client& client) {
        const model::http::Request& http = *client.http;
        if (!http.error.empty())
            return model::http::response(http, "400 Bad Request", R"({"status": "malformed"})");
        if (client.fault == failed_call.name)
            return model::http::response(http, "503 Service Unavailable",
                                         R"({"status": "unavailable"})");
        const std::string text = fmt::format("{}", fmt::join(client.request.texts, "\n"));
        const auto given = std::ranges::find_if(answers_, [&](const StubAnswer& each) {
            return each.fits(host_of_request(http), http.method, percent_decoded(path_of(http)));
        });
        const StubAnswer chosen = given == answers_.end() ? StubAnswer{.body = answer_} : *given;
        constexpr std::uint32_t first_failure = 300;
        const bool fails = chosen.status >= first_failure;
        Response reply = model::http::response(
            http, fmt::format("{} {}", chosen.status, fails ? "Error" : "OK"), chosen.body);
        reply.is_default = given == answers_.end() && answer_ == default_stub_answer;
        if (fails) return reply;
        if (client.request.access == model::Access::reads)
            return is_unknown(text)
                       ? model::http::response(http, "404 Not Found", R"({"status": "unknown"})")
                       : reply;

        switch (receiver_.receive(call_of(client), trial_time())) {
        case CallReceiver::Outcome::reuses_key:
            refusals_.insert(fmt::format(
                "the HTTP stub answered 422 to a {}: its Idempotency-Key had been used with "
                "another payload or endpoint",
                http.method));
            return model::http::response(http, "422 Unprocessable Content",
                                         R"({"status": "key reused"})");
        case CallReceiver::Outcome::meets_running_call:
            return model::http::response(http, "409 Conflict", R"({"status": "in progress"})");
        case CallReceiver::Outcome::repeats: return reply;
        case CallReceiver::Outcome::takes_effect: break;
        }
        record(client.request.name, text, json_of(cells_of_call(http)));
        headers_[sequence_] = http.fields;
        reply.changed_data = true;
        return reply;
    }

    CallReceiver::Call call_of(const Client& client) const {
        const model::http::Request& http = client.http.value();
        std::string key = field_of(http, "idempotency-key");
        if (key.empty()) key = field_of(http, "x-idempotency-key");
        std::erase(key, '"');
        return {.write = client.write,
                .fingerprint = fingerprint_of(http),
                .standard_key = key,
                .provider = hosts_.contains(host_of_request(http)) ? host_of_request(http) : "",
                .is_slow = client.fault == slow_call.name || client.fault == slow_reply.name};
    }

    /// A jump may move only the broker's clock, or only that of the workers.
    sim::Duration trial_time() const {
        return std::max({client_time_, broker_time_,
                         std::chrono::duration_cast<sim::Duration>(real_now() - began_)});
    }

    void record(const std::string& name, const std::string& text, const std::string& cells) {
        auto place = std::ranges::find(calls_, name, &model::Place::name);
        if (place == calls_.end())
            place = calls_.insert(place, {.kind = model::Place::Kind::calls, .name = name});
        place->items.push_back({.text = text, .value = cells, .sequence = ++sequence_});
    }

    /// Whether the text names a message about which no call has been recorded.
    bool is_unknown(const std::string& text) const {
        const DecodedText asked(text);
        const auto has_call = [&](const std::string& key) {
            for (const model::Place& place : calls_)
                for (const model::Item& call : place.items)
                    if (DecodedText(call.text).mentions(key)) return true;
            return false;
        };
        return std::ranges::any_of(
            keys_, [&](const std::string& key) { return asked.mentions(key) && !has_call(key); });
    }

    std::string answer_;
    std::vector<StubAnswer> answers_;
    std::set<std::string> hosts_;
    CallReceiver receiver_;
    std::map<ConnectionId, Client> clients_;
    std::vector<std::string> keys_;
    std::vector<model::Place> calls_;
    std::uint64_t sequence_ = 0;
    /// By `Item::sequence`. They are not in the items, which reports show.
    std::map<std::uint64_t, Row> headers_;
    /// Since the trial began: the time on the workers' clock and on the brokers', and that moment
    /// on the machine's.
    sim::Duration client_time_{};
    sim::Duration broker_time_{};
    Moment began_ = real_now();
    std::optional<sim::WallTime> server_time_;
    std::set<std::string> refusals_;
};

}  // namespace

std::set<Assumption> assumptions_of(const model::Server& server) {
    const auto* const stub = dynamic_cast<const HttpStub*>(&server);
    return stub ? stub->receiver().assumptions() : std::set<Assumption>();
}

void use_call_ids(model::Server& server, const CallIds& ids) {
    if (auto* const stub = dynamic_cast<HttpStub*>(&server)) stub->receiver().use_ids(ids);
}

Row headers_of_call(const model::Server& server, const model::Item& call) {
    const auto* const stub = dynamic_cast<const HttpStub*>(&server);
    return stub ? stub->headers_of(call) : Row();
}

Row last_headers_at(const model::Server& server, model::ConnectionId connection) {
    const auto* const stub = dynamic_cast<const HttpStub*>(&server);
    return stub ? stub->last_headers_of(connection) : Row();
}

std::unique_ptr<model::Server> http_stub(std::string answer, std::vector<StubAnswer> answers,
                                         std::set<std::string> hosts, RepeatRules rules) {
    return std::make_unique<HttpStub>(std::move(answer), std::move(answers), std::move(hosts),
                                      std::move(rules));
}

}  // namespace redeliver::tester
