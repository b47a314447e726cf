// A MongoDB server of its own. Redeliver talks to it directly, because MongoDB's shell is a
// separate download that takes a second to start. A dump is the list of commands that rebuild the
// data.

#include <algorithm>
#include <chrono>

#include <fmt/format.h>

#include "tester/servers/bson.h"
#include "tester/servers/namers.h"
#include "tester/servers/relay.h"
#include "tester/stores/private_folder.h"
#include "tester/stores/programs.h"
#include "tester/stores/store.h"
#include "tester/stores/store_address.h"

namespace redeliver::tester {
namespace {

using namespace std::chrono_literals;
using bson::field_of;
using bson::number_field;
using bson::text_field;
using Documents = std::vector<std::string>;

std::string command(const std::string& database, const std::string& fields) {
    return bson::document(fields + text_field("$db", database));
}

std::string name_in(std::string_view document) { return text_of(field_of(document, "name")); }

/// Commands that insert the documents, each well below the server's limit of 16 MiB.
Documents inserts(const std::string& database, const std::string& collection,
                  const auto& documents) {
    constexpr std::size_t batch_bytes = std::size_t{1} << 20U;
    Documents commands;
    Documents batch;
    std::size_t bytes = 0;
    const auto flush = [&] {
        commands.push_back(
            command(database, text_field("insert", collection) +
                                  bson::list_field("documents", std::exchange(batch, {}))));
        bytes = 0;
    };
    for (const std::string& document : documents) {
        if (bytes > 0 && bytes + document.size() > batch_bytes) flush();
        bytes += batch.emplace_back(document).size();
    }
    if (!batch.empty()) flush();
    return commands;
}

void add_fields(Row& row, const std::string& prefix, std::string_view document, int depth) {
    constexpr int deepest = 8;
    for (const bson::Field& field : bson::fields_of(document)) {
        const std::string name = prefix + std::string(field.name);
        const bool has_fields =
            field.type == bson::Type::document || field.type == bson::Type::list;
        if (has_fields && depth < deepest)
            add_fields(row, name + ".", field.value, depth + 1);
        else
            add_cell(row, name, text_of(field));
    }
}

class Connection {
public:
    Connection(std::optional<ServerSocket> socket, const StorePrograms& programs, std::string what)
        : socket_(std::move(socket)), programs_(programs), what_(std::move(what)) {
        if (!socket_) fail(system_error_text());
    }

    std::string ask(const std::string& request) {
        ServerSocket& socket = socket_.value();
        socket.send(bson::message(request));
        const auto deadline = std::chrono::steady_clock::now() + 60s;
        std::string input;
        while (bson::message_size(input) == 0) {
            if (socket.has_ended() || std::chrono::steady_clock::now() > deadline)
                fail("the server does not answer");
            socket.wait(100ms);
            input += socket.receive();
            programs_.attend();
        }
        const std::string_view reply = bson::body_of(input);
        if (text_of(field_of(reply, "ok")) != "1") fail(text_of(field_of(reply, "errmsg")));
        for (const bson::Field& error : bson::fields_of(field_of(reply, "writeErrors").value))
            fail(text_of(field_of(error.value, "errmsg")));
        return std::string(reply);
    }

    /// All results of a command that returns a cursor.
    Documents list(const std::string& database, const std::string& fields) {
        Documents documents;
        std::size_t bytes = 0;
        for (std::string reply = ask(command(database, fields));;) {
            const std::string_view cursor = field_of(reply, "cursor").value;
            for (const char* const batch : {"firstBatch", "nextBatch"})
                for (const bson::Field& each : bson::fields_of(field_of(cursor, batch).value))
                    bytes += documents.emplace_back(each.value).size();
            programs_.check_size(bytes);
            const bson::Field id = field_of(cursor, "id");
            if (little_endian(id.value) == 0) return documents;
            const std::string collection =
                text_of(field_of(cursor, "ns")).substr(database.size() + 1);
            reply = ask(command(database, bson::encoded({id.type, "getMore", id.value}) +
                                              text_field("collection", collection)));
        }
    }

    std::vector<std::string> databases() {
        const std::string reply =
            ask(command("admin", number_field("listDatabases", 1) + number_field("nameOnly", 1)));
        std::vector<std::string> names;
        for (const bson::Field& each : bson::fields_of(field_of(reply, "databases").value))
            names.push_back(name_in(each.value));
        std::erase_if(names, [](const std::string& name) {
            return name == "admin" || name == "config" || name == "local";
        });
        return names;
    }

    Documents collections(const std::string& database) {
        Documents all = list(database, number_field("listCollections", 1));
        std::erase_if(all, [](const auto& each) { return name_in(each).starts_with("system."); });
        return all;
    }

    std::string dump(const std::string& database) {
        std::string commands;
        for (const std::string& collection : collections(database)) {
            const std::string name = name_in(collection);
            std::string create = text_field("create", name);
            for (const bson::Field& option : bson::fields_of(field_of(collection, "options").value))
                create += bson::encoded(option);
            commands += command(database, create);
            if (text_of(field_of(collection, "type")) == "view") continue;
            commands += command(
                database,
                text_field("createIndexes", name) +
                    bson::list_field("indexes", list(database, text_field("listIndexes", name))));
            for (const std::string& each :
                 inserts(database, name, list(database, text_field("find", name))))
                commands += each;
            programs_.check_size(commands.size());
        }
        return commands;
    }

private:
    [[noreturn]] void fail(const std::string& why) const {
        programs_.fail(fmt::format("cannot use {}: {}", what_, why));
    }

    std::optional<ServerSocket> socket_;
    const StorePrograms& programs_;
    std::string what_;
};

class MongodbStore final : public Store {
public:
    MongodbStore(const std::string& url, const Attend& attend)
        : programs_("--mongodb", "a MongoDB server, such as conda-forge's package mongodb", attend),
          has_original_(url != empty_store),
          original_(StoreAddress::of_mongodb(url)),
          server_(
              programs_.start({.words = {programs_.find({"mongod"}), "--dbpath", folder_.path(),
                                         "--bind_ip", socket_, "--nounixsocket", "--logpath",
                                         folder_ / "log", "--wiredTigerCacheSizeGB=0.25",
                                         "--setParameter=diagnosticDataCollectionEnabled=false"}},
                              [&] { return ServerSocket::to_path(socket_).has_value(); })),
          own_(ServerSocket::to_path(socket_), programs_, "the private copy") {}

    std::string dump_original() override {
        if (!has_original_) return {};
        return Connection(ServerSocket::to_loopback(original_.host, original_.port), programs_,
                          original_.url_at(original_.port))
            .dump(original_.database);
    }

    std::string dump() override {
        std::string commands;
        for (const std::string& database : own_.databases()) commands += own_.dump(database);
        return commands;
    }

    void load(const std::string& dump) override {
        for (const std::string& database : own_.databases())
            own_.ask(command(database, number_field("dropDatabase", 1)));
        for (std::size_t at = 0, size = 0; at < dump.size(); at += size) {
            size = little_endian(std::string_view(dump).substr(at, 4));
            own_.ask(dump.substr(at, size));
        }
    }

    /// Services may use any database of the server, so a table is `database.collection`.
    Contents read() override {
        Contents contents;
        for (const std::string& database : own_.databases())
            for (const std::string& collection : own_.collections(database)) {
                if (text_of(field_of(collection, "type")) == "view") continue;
                const Documents documents =
                    own_.list(database, text_field("find", name_in(collection)));
                contents[database + "." + name_in(collection)].rows = {documents.begin(),
                                                                       documents.end()};
            }
        return contents;
    }

    Row row_of(const StoredTable& /*table*/, const std::string& stored) const override {
        Row row;
        add_fields(row, "", stored, 0);
        return row;
    }

    bool restore(const Contents& tables) override {
        const std::string everything =
            bson::document(bson::encoded({bson::Type::document, "q", bson::document("")}) +
                           number_field("limit", 0));
        for (const auto& [name, table] : tables) {
            const std::string database = name.substr(0, name.find('.'));
            const std::string collection = name.substr(database.size() + 1);
            own_.ask(command(database, text_field("delete", collection) +
                                           bson::list_field("deletes", {everything})));
            for (const std::string& each : inserts(database, collection, table.rows))
                own_.ask(each);
        }
        return true;
    }

    std::unique_ptr<model::Server> server() override {
        using Texts = std::map<std::string, std::string>;
        const StoreAddress address = original_;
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
                 }});
    }

    std::vector<Mount> mounts() const override {
        return hiding_sockets({fmt::format("/tmp/mongodb-{}.sock", original_.port)});
    }

private:
    StorePrograms programs_;
    bool has_original_;
    StoreAddress original_;
    PrivateFolder folder_;
    std::string socket_ = folder_ / "mongodb.sock";
    std::unique_ptr<Child> server_;
    Connection own_;
};

}  // namespace

std::unique_ptr<Store> mongodb_store(const std::string& url, const Attend& attend) {
    return std::make_unique<MongodbStore>(url, attend);
}

}  // namespace redeliver::tester
