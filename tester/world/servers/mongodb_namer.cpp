#include <algorithm>
#include <array>

#include "tester/world/servers/bson.h"
#include "tester/world/servers/namers.h"

namespace redeliver::tester {
namespace {

/// Drivers ignore a field that they do not know.
void hide_field(std::string& bytes, bson::Type type, std::string_view name) {
    const std::string field = bson::encoded({type, name});
    if (const auto at = bytes.find(field); at != std::string::npos) bytes[at + 1] = '_';
}

model::Access access_of_command(std::string_view command, std::string_view body) {
    using model::Access;
    constexpr std::array reads = {"abortTransaction", "collStats",     "count",      "dbStats",
                                  "distinct",         "explain",       "find",       "getMore",
                                  "listCollections",  "listDatabases", "listIndexes"};
    constexpr std::array writes = {"bulkWrite",     "delete", "findAndModify",
                                   "findandmodify", "insert", "update"};
    if (command == "commitTransaction") return Access::commits;
    if (std::ranges::count(reads, command) > 0) return Access::reads;
    if (std::ranges::count(writes, command) > 0) return Access::writes;
    if (command != "aggregate") return Access::unknown;
    for (const bson::Field& stage : bson::fields_of(bson::field_of(body, "pipeline").value))
        for (const bson::Field& field : stage.type == bson::Type::document
                                            ? bson::fields_of(stage.value)
                                            : std::vector<bson::Field>())
            if (field.name == "$merge" || field.name == "$out") return Access::writes;
    return Access::reads;
}

class MongodbNamer final : public Namer {
public:
    std::optional<Request> next(std::string_view bytes) override {
        Request request = {.size = bson::message_size(bytes)};
        if (request.size == 0) return {};
        const std::string_view body = bson::body_of(bytes.substr(0, request.size));
        const std::vector<bson::Field> fields = bson::fields_of(body);
        command_ = fields.empty() ? "hello" : fields.front().name;
        // Drivers send only their first hello in the format from before MongoDB 3.6.
        const auto has_word = [&](const char* word) {
            return bytes.substr(0, request.size).contains(word);
        };
        if (fields.empty() &&
            std::ranges::none_of(std::array{"hello", "ismaster", "isMaster"}, has_word))
            note_unparsed("a request that is not an OP_MSG");
        constexpr unsigned more_to_come = 2;
        request.has_reply =
            fields.empty() ||
            (static_cast<unsigned char>(bytes[bson::message_head_size]) & more_to_come) == 0;
        constexpr std::array no_steps = {"hello",     "ismaster",     "isMaster",
                                         "ping",      "buildInfo",    "endSessions",
                                         "saslStart", "saslContinue", "killCursors"};
        access_ = model::Access::reads;
        if (std::ranges::count(no_steps, command_) > 0) return request;
        request.access = access_ = access_of_command(command_, body);
        request.name = command_;
        if (fields.front().type == bson::Type::text) request.name += " " + text_of(fields.front());
        request.line = request.name;
        request.continues_transaction =
            bson::field_of(body, "autocommit").type != bson::Type::null &&
            bson::field_of(body, "startTransaction").type == bson::Type::null;
        return request;
    }

    std::optional<Reply> hear(std::string& bytes) override {
        // With the first, a driver would leave the server to answer its next check in real time.
        // With the second, it could compress its requests.
        if (command_ == "hello" || command_ == "ismaster" || command_ == "isMaster") {
            hide_field(bytes, bson::Type::document, "topologyVersion");
            hide_field(bytes, bson::Type::list, "compression");
        }
        input_ += bytes;
        std::optional<Reply> reply;
        while (const std::size_t size = bson::message_size(input_)) {
            reply = reply_of(bson::body_of(std::string_view(input_).substr(0, size)));
            input_.erase(0, size);
        }
        return reply;
    }

private:
    Reply reply_of(std::string_view body) const {
        if (text_of(bson::field_of(body, "ok")) == "0") return {"error"};
        if (const bson::Field cursor = bson::field_of(body, "cursor"); !cursor.value.empty()) {
            // `bulkWrite` and a pipeline that writes also reply with a cursor.
            if (access_ != model::Access::reads) return {"OK", true};
            const auto has_documents = [](const bson::Field& field) {
                return field.type == bson::Type::list && !bson::fields_of(field.value).empty();
            };
            return {std::ranges::any_of(bson::fields_of(cursor.value), has_documents)
                        ? "documents"
                        : "no documents"};
        }
        const bson::Field outcome = bson::field_of(body, "lastErrorObject");
        const std::string count =
            text_of(bson::field_of(outcome.value.empty() ? body : outcome.value, "n"));
        // Only the count of a known write says that it has changed nothing.
        const bool has_written = access_ == model::Access::writes ? count != "0" && count != "NULL"
                                                                  : access_ != model::Access::reads;
        return {"OK", has_written};
    }

    std::string input_;
    std::string command_;
    model::Access access_ = model::Access::reads;
};

}  // namespace

std::unique_ptr<Namer> mongodb_namer() { return std::make_unique<MongodbNamer>(); }

}  // namespace redeliver::tester
