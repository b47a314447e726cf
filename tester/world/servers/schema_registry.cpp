#include "tester/world/servers/schema_registry.h"

#include <algorithm>
#include <charconv>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "model/http/request_reader.h"
#include "model/http/response.h"
#include "tester/evidence/messages/decoding.h"

namespace redeliver::tester {
namespace {

using model::ConnectionId;
using nlohmann::json;
using Path = std::vector<std::string>;

constexpr std::size_t max_versions = 1000;
constexpr std::size_t max_schema_bytes = std::size_t{1} << 20U;

Path segments_of(std::string_view target) {
    target = target.substr(0, target.find('?'));
    Path path;
    for (std::size_t at = 0, end = 0; at < target.size(); at = end + 1) {
        end = std::min(target.find('/', at), target.size());
        if (end > at) path.push_back(percent_decoded(target.substr(at, end - at)));
    }
    return path;
}

bool matches(const Path& path, std::initializer_list<std::string_view> pattern) {
    return std::ranges::equal(path, pattern, [](const std::string& segment, std::string_view want) {
        return want == "*" || segment == want;
    });
}

/// 0 unless the text is a number.
std::size_t number_of(std::string_view text) {
    std::size_t number = 0;
    const char* const last = text.data() + text.size();
    return std::from_chars(text.data(), last, number).ptr == last ? number : 0;
}

/// Null if the text is no JSON, or nests so deeply that printing it would overflow the stack.
json parsed(const std::string& text) {
    constexpr int max_depth = 200;
    bool is_too_deep = false;
    const auto watch = [&](int depth, json::parse_event_t, const json&) {
        is_too_deep |= depth > max_depth;
        return !is_too_deep;
    };
    json value = json::parse(text, watch, false);
    return is_too_deep || value.is_discarded() ? json() : value;
}

/// The registry's data and its REST API, without HTTP's framing.
class Schemas {
public:
    struct Answer {
        json body;
        std::string_view status = "200 OK";
    };

    /// Nothing for a request that the stub does not know.
    std::optional<Answer> answer(const model::http::Request& request) {
        const Path path = segments_of(request.target);
        const bool posts = request.method == "POST";
        if (path.empty()) return Answer{json::object()};
        if (path[0] == "compatibility") return Answer{{{"is_compatible", true}}};
        if (path[0] == "config" && request.method == "PUT") return Answer{parsed(request.body)};
        if (path[0] == "config") return Answer{{{"compatibilityLevel", "NONE"}}};
        if (posts &&
            (matches(path, {"subjects", "*"}) || matches(path, {"subjects", "*", "versions"})))
            return store_or_find(path[1], request.body, path.size() == 3);
        if (request.method != "GET") return {};
        // Newer clients ask for these first, and then fall back to the name of the topic.
        if (path[0] == "associations") return Answer{json::array()};
        if (matches(path, {"schemas", "types"})) return Answer{{"AVRO", "JSON", "PROTOBUF"}};
        if (matches(path, {"schemas", "ids", "*"}) || matches(path, {"schemas", "ids", "*", "*"}))
            return by_id(number_of(path[2]), path.size() == 4 ? path[3] : "");
        if (matches(path, {"subjects"})) {
            json names = json::array();
            for (const auto& [name, ids] : subjects_) names.push_back(name);
            return Answer{names};
        }
        if (path.size() < 3 || path[0] != "subjects" || path[2] != "versions") return {};
        return by_subject(path[1], path.size() > 3 ? path[3] : "", path.size() > 4);
    }

private:
    static Answer not_found(int code, std::string_view what) {
        return {{{"error_code", code}, {"message", fmt::format("{} not found", what)}},
                "404 Not Found"};
    }

    static Answer invalid(std::string_view why) {
        return {{{"error_code", 42201}, {"message", why}}, "422 Unprocessable Entity"};
    }

    Answer store_or_find(const std::string& subject, const std::string& body, bool stores) {
        if (body.size() > max_schema_bytes) return invalid("the stub takes at most 1 MiB");
        const json given = parsed(body);
        if (!given.is_object() || !given.value("schema", json()).is_string())
            return invalid("expected a JSON object with the string 'schema'");
        json schema = {{"schema", given["schema"]}};
        // The same schema gets the same id, however it is indented.
        if (const json inner = parsed(given["schema"]); !inner.is_null())
            schema["schema"] = inner.dump();
        if (const json type = given.value("schemaType", json()); type.is_string() && type != "AVRO")
            schema["schemaType"] = type;
        if (const json references = given.value("references", json()); !references.empty())
            schema["references"] = references;

        const auto id =
            static_cast<std::size_t>(std::ranges::find(schemas_, schema) - schemas_.begin()) + 1;
        if (!stores && !subjects_.contains(subject)) return not_found(40401, "Subject");
        if (stores && version_count_ == max_versions && version_of(subject, id) == 0)
            return invalid(fmt::format("the stub holds at most {} versions", max_versions));
        if (stores && id > schemas_.size()) schemas_.push_back(std::move(schema));
        if (stores && version_of(subject, id) == 0) {
            subjects_[subject].push_back(id);
            ++version_count_;
        }
        const std::size_t version = version_of(subject, id);
        return version == 0 ? not_found(40403, "Schema") : Answer{registered(subject, version)};
    }

    Answer by_id(std::size_t id, std::string_view part) const {
        if (id == 0 || id > schemas_.size()) return not_found(40403, "Schema");
        if (part.empty()) return {schemas_[id - 1]};
        if (part == "schema") return {bare(id)};
        json uses = json::array();
        for (const auto& [subject, ids] : subjects_)
            if (const std::size_t version = version_of(subject, id); version > 0)
                uses.push_back(part == "subjects"
                                   ? json(subject)
                                   : json{{"subject", subject}, {"version", version}});
        return {uses};
    }

    Answer by_subject(const std::string& subject, std::string_view which, bool is_bare) const {
        if (!subjects_.contains(subject)) return not_found(40401, "Subject");
        const std::vector<std::size_t>& ids = subjects_.at(subject);
        if (which.empty()) {
            json versions = json::array();
            while (versions.size() < ids.size()) versions.push_back(versions.size() + 1);
            return {versions};
        }
        const std::size_t version =
            which == "latest" || which == "-1" ? ids.size() : number_of(which);
        if (version == 0 || version > ids.size()) return not_found(40402, "Version");
        return {is_bare ? bare(ids[version - 1]) : registered(subject, version)};
    }

    /// 0 if the subject does not have this schema.
    std::size_t version_of(const std::string& subject, std::size_t id) const {
        if (!subjects_.contains(subject)) return 0;
        const std::vector<std::size_t>& ids = subjects_.at(subject);
        const auto found = std::ranges::find(ids, id);
        return found == ids.end() ? 0 : static_cast<std::size_t>(found - ids.begin()) + 1;
    }

    json registered(const std::string& subject, std::size_t version) const {
        const std::size_t id = subjects_.at(subject)[version - 1];
        json entry = schemas_[id - 1];
        entry.update({{"subject", subject}, {"version", version}, {"id", id}});
        return entry;
    }

    json bare(std::size_t id) const {
        const json& text = schemas_[id - 1]["schema"];
        const json schema = parsed(text);
        return schema.is_null() ? text : schema;
    }

    /// Ids and versions count from 1.
    std::vector<json> schemas_;
    std::map<std::string, std::vector<std::size_t>> subjects_;
    std::size_t version_count_ = 0;
};

class SchemaRegistry final : public model::Server {
public:
    std::string_view name() const override { return "schema registry"; }
    bool is_cached_by_clients() const override { return true; }
    std::map<std::string, std::string> environment(std::uint16_t port) const override {
        const std::string url = fmt::format("http://127.0.0.1:{}", port);
        return {{"SCHEMA_REGISTRY_URL", url}, {"SPRING_KAFKA_PROPERTIES_SCHEMA_REGISTRY_URL", url}};
    }
    std::map<std::string, std::string> placeholders(std::uint16_t port) const override {
        return {{"{registry}", environment(port).begin()->second}};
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
        if (!client.http) client.http = client.reader.next();
        return client.http ? &request_ : nullptr;
    }

    void execute(ConnectionId connection) override {
        Client& client = clients_.at(connection);
        const model::http::Request http = *std::exchange(client.http, std::nullopt);
        auto answer = http.error.empty() ? schemas_.answer(http) : std::nullopt;
        if (!answer) {
            answer = {{{"error_code", 404}, {"message", "HTTP 404 Not Found"}}, "404 Not Found"};
            refusal_ = fmt::format(
                "the schema registry stub answered 404 to {}: it only stores and returns schemas",
                http.error.empty() ? model::line_of_words({http.method, http.target})
                                   : "a malformed request");
        }
        client.reply = model::http::response(
            http, answer->status,
            answer->body.dump(-1, ' ', false, json::error_handler_t::replace));
    }

    std::optional<model::Response> reply(ConnectionId connection) override {
        return std::exchange(clients_.at(connection).reply, std::nullopt);
    }

    model::Response unasked(ConnectionId connection) override {
        if (!clients_.at(connection).reader.take_expectation()) return {};
        return {.bytes = std::string(model::http::continue_bytes)};
    }

    std::string unparsed(ConnectionId connection) const override {
        return clients_.at(connection).reader.unparsed();
    }

    const std::vector<model::Place>& places() override { return no_places_; }
    std::vector<std::string> refusals() const override {
        return refusal_.empty() ? std::vector<std::string>() : std::vector{refusal_};
    }

private:
    struct Client {
        model::http::RequestReader reader{{.server = "the schema registry",
                                           .address_variable = "SCHEMA_REGISTRY_URL",
                                           .inflate = inflated}};
        std::optional<model::http::Request> http;
        std::optional<model::Response> reply;
    };

    const model::Request request_ = {.role = model::Request::Role::setup, .name = "schema"};
    const std::vector<model::Place> no_places_;
    std::map<ConnectionId, Client> clients_;
    Schemas schemas_;
    std::string refusal_;
};

}  // namespace

std::unique_ptr<model::Server> schema_registry() { return std::make_unique<SchemaRegistry>(); }

}  // namespace redeliver::tester
