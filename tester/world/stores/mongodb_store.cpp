// A MongoDB server of its own. A dump is the list of commands that rebuild the data.

#include <thread>

#include <fmt/format.h>
#include "tester/durations.h"

#include "sim/byte_order.h"
#include "tester/world/servers/bson.h"
#include "tester/world/servers/relay.h"
#include "tester/world/stores/compared_store.h"
#include "tester/world/stores/mongodb_sessions.h"
#include "tester/world/stores/mongodb_streams.h"
#include "tester/world/stores/programs.h"
#include "tester/world/stores/store_address.h"

namespace redeliver::tester {
namespace {

using bson::field_of;
using bson::number_field;
using bson::text_field;
using mongodb::command;
using mongodb::Documents;
using mongodb::name_in;

using OnField = std::function<void(const std::string& name, const bson::Field& field)>;

void for_each_leaf(std::string_view document, const OnField& on_field,
                   const std::string& prefix = "", int depth = 0) {
    constexpr int deepest = 8;
    for (const bson::Field& field : bson::fields_of(document)) {
        const std::string name = prefix + std::string(field.name);
        const bool has_fields =
            field.type == bson::Type::document || field.type == bson::Type::list;
        if (has_fields && depth < deepest)
            for_each_leaf(field.value, on_field, name + ".", depth + 1);
        else
            on_field(name, field);
    }
}

Column column_of_field(const bson::Field& field) {
    using enum bson::Type;
    switch (field.type) {
    case number:
    case int32:
    case int64: return {.type = Column::Type::number};
    case date: return {.type = Column::Type::time};
    case object_id: return {.is_generated = field.name == "_id"};
    default: return {};
    }
}

class MongodbStore final : public ComparedStore {
public:
    MongodbStore(const std::string& url, const StoreContext& context)
        : programs_("--mongodb", "a MongoDB server, such as conda-forge's package mongodb",
                    context),
          has_original_(url != empty_store),
          original_(StoreAddress::of_mongodb(url)),
          settings_(with_first(url, context.settings)),
          folder_(folder_in(context.sandbox, "mongodb")),
          server_(start()),
          own_(ServerSocket::to_path(socket_), programs_, "the private copy") {
        if (!context.sandbox) return;
        become_primary();
        context.sandbox->add_server(
            {.name = "MongoDB",
             .socket = socket_,
             .usual_sockets =
                 socket_paths(fmt::format("mongodb-{}.sock", original_.port), {"/tmp"})});
    }

    std::string dump_original() override {
        if (!has_original_) return {};
        mongodb::Connection server = connect_to_original();
        if (const std::string& user = original_.user; !user.empty()) {
            mongodb::ClientSettings typed({original_.url_at(original_.port)});
            typed.options.emplace("authSource", original_.database);
            server.log_in(typed.options["authSource"], user, settings_.password_of(user));
        }
        return server.dump(original_.database) + server.dump_users();
    }

    std::string dump() override {
        std::string commands = own_.dump_users();
        for (const std::string& database : own_.databases()) commands += own_.dump(database);
        return commands;
    }

    void load(const std::string& dump) override {
        for (const std::string& database : own_.databases())
            own_.ask(command(database, number_field("dropDatabase", 1)));
        empty("admin", "system.users");
        for (std::size_t at = 0, size = 0; at < dump.size(); at += size) {
            size = sim::little_endian(std::string_view(dump).substr(at, 4));
            own_.ask(dump.substr(at, size));
        }
        streams_.skip_history(own_);
    }

    /// Services may use any database of the server, so a table is `database.collection`.
    Contents read() override {
        Contents contents;
        for (const std::string& database : own_.databases())
            for (const std::string& collection : own_.collections(database)) {
                if (text_of(field_of(collection, "type")) == "view") continue;
                const Documents documents =
                    own_.list(database, text_field("find", name_in(collection)));
                contents[database + "." + name_in(collection)] = {
                    .key = {"_id"}, .rows = {documents.begin(), documents.end()}};
            }
        return contents;
    }

    Row row_of(const StoredTable& /*table*/, const std::string& stored) const override {
        Row row;
        for_each_leaf(stored, [&](const std::string& name, const bson::Field& field) {
            add_cell(row, name, text_of(field) + (field.type == bson::Type::date ? "Z" : ""));
        });
        return row;
    }

    /// A field has a type only if the changed documents agree on it.
    Columns columns_of(const StoredTable& /*table*/,
                       const std::vector<std::string>& changed) const override {
        Columns columns;
        for (const std::string& document : changed)
            for_each_leaf(document, [&](const std::string& name, const bson::Field& field) {
                if (field.type == bson::Type::null) return;
                const Column column = column_of_field(field);
                if (Column& known = columns.try_emplace(name, column).first->second;
                    known != column)
                    known = {};
            });
        return columns;
    }

    std::optional<std::vector<std::string>> select(const std::string& /*query*/) override {
        return {};
    }

    bool has_followers() const override { return streams_.are_used(); }
    void after_reset() override { streams_.skip_history(own_); }
    void drop_leftovers() override { sessions_.abort_transactions(); }

    void set_time(std::optional<std::chrono::system_clock::time_point> now) override {
        if (now) sessions_.set_time(*now);
    }

    bool restore(const Contents& tables) override {
        for (const auto& [name, table] : tables) {
            const std::string database = name.substr(0, name.find('.'));
            const std::string collection = name.substr(database.size() + 1);
            empty(database, collection);
            for (const std::string& each :
                 mongodb::inserts(database, collection, {table.rows.begin(), table.rows.end()}))
                own_.ask(each);
        }
        streams_.skip_history(own_);
        return true;
    }

    std::unique_ptr<model::Server> server() override {
        using Texts = std::map<std::string, std::string>;
        StoreAddress address = original_;
        // The copy needs no login.
        address.user = address.options = "";
        return relay(
            {.name = "MongoDB",
             .connect = [path = socket_](auto) { return ServerSocket::to_path(path); },
             .tls_start = model::TlsStart::by_client,
             .usual_ports = {address.port},
             .environment =
                 [=](std::uint16_t port) {
                     const std::string url = address.url_at(port);
                     return Texts{{"MONGODB_URI", url}, {"MONGODB_URL", url}, {"MONGO_URL", url}};
                 },
             .placeholders =
                 [=](std::uint16_t port) {
                     return Texts{{"{mongodb}", address.url_at(port)}};
                 },
             .before_send =
                 [this](std::string& message) {
                     sessions_.watch(message);
                     streams_.watch(message);
                 }});
    }

    std::vector<std::string> notes() const override {
        if (programs_.sandbox() && streams_.are_used())
            return {
                "the services restart after each trial, so that MongoDB's change streams do not "
                "show them the undo"};
        if (programs_.sandbox()) return {};
        return {
            "without isolation, the private MongoDB is no replica set, so drivers do not retry "
            "writes"};
    }
    std::set<std::string> refusals() const override { return sessions_.refusals(); }

private:
    static std::vector<std::string> with_first(const std::string& first,
                                               std::vector<std::string> texts) {
        texts.insert(texts.begin(), first);
        return texts;
    }

    mongodb::Connection connect_to_original() const {
        return {ServerSocket::to_loopback(original_.host, original_.port), programs_,
                original_.url_at(original_.port)};
    }

    /// A driver refuses a replica set with another name than it was told.
    std::string replica_set_name() const {
        if (settings_.options.contains("replicaSet")) return settings_.options.at("replicaSet");
        const std::string hello =
            has_original_ ? connect_to_original().ask(command("admin", number_field("isMaster", 1)))
                          : "";
        const bson::Field name = field_of(hello, "setName");
        return name.name.empty() ? "rs0" : text_of(name);
    }

    std::unique_ptr<Child> start() const {
        std::vector<std::string> words = {programs_.find({"mongod"}),
                                          "--dbpath",
                                          folder_.path(),
                                          "--nounixsocket",
                                          "--logpath",
                                          folder_ / "log",
                                          "--wiredTigerCacheSizeGB=0.25",
                                          "--setParameter=diagnosticDataCollectionEnabled=false",
                                          "--bind_ip",
                                          socket_};
        // Drivers move to the address that a replica set announces. Without the sandbox, that would
        // be the original.
        if (programs_.sandbox()) {
            words.back() += ",127.0.0.1";
            words.insert(words.end(), {"--port", std::to_string(original_.port), "--replSet",
                                       replica_set_name(), "--oplogSize=100"});
        }
        return programs_.start(programs_.confined({.words = words}),
                               [&] { return ServerSocket::to_path(socket_).has_value(); });
    }

    void become_primary() {
        const std::string member =
            bson::document(number_field("_id", 0) +
                           text_field("host", fmt::format("127.0.0.1:{}", original_.port)));
        const std::string settings = bson::document(text_field("_id", replica_set_name()) +
                                                    bson::list_field("members", {member}));
        own_.ask(
            command("admin", bson::encoded({bson::Type::document, "replSetInitiate", settings})));
        const auto deadline = real_now() + timing::store_timeout;
        const std::string hello = command("admin", number_field("isMaster", 1));
        while (text_of(field_of(own_.ask(hello), "ismaster")) != "true") {
            if (real_now() > deadline)
                programs_.fail(
                    fmt::format("the private server did not become the primary within {} s",
                                timing::store_timeout.count()));
            std::this_thread::sleep_for(timing::store_poll);
        }
    }

    void empty(const std::string& database, const std::string& collection) {
        const std::string everything =
            bson::document(bson::encoded({bson::Type::document, "q", bson::document("")}) +
                           number_field("limit", 0));
        own_.ask(command(database, text_field("delete", collection) +
                                       bson::list_field("deletes", {everything})));
    }

    StorePrograms programs_;
    bool has_original_;
    StoreAddress original_;
    mongodb::ClientSettings settings_;
    PrivateFolder folder_;
    std::string socket_ = folder_ / "mongodb.sock";
    std::unique_ptr<Child> server_;
    mongodb::Connection own_;
    mongodb::ChangeStreams streams_;
    mongodb::Sessions sessions_{own_, settings_};
};

}  // namespace

std::unique_ptr<Store> mongodb_store(const std::string& url, const StoreContext& context) {
    return std::make_unique<MongodbStore>(url, context);
}

}  // namespace redeliver::tester
