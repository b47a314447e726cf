#include "tester/world/stores/mongodb_connection.h"

#include <random>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <boost/algorithm/string/replace.hpp>
#include "tester/durations.h"

#include "bridge/cryptography.h"
#include "sim/byte_order.h"
#include "tester/evidence/messages/decoding.h"
#include "tester/world/process/not_testable.h"
#include "tester/world/servers/bson.h"

namespace redeliver::tester::mongodb {

using bson::field_of;
using bson::number_field;
using bson::text_field;

std::string command(const std::string& database, const std::string& fields) {
    return bson::document(fields + text_field("$db", database));
}

std::string name_in(std::string_view document) { return text_of(field_of(document, "name")); }

Documents inserts(const std::string& database, const std::string& collection,
                  const Documents& documents) {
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

std::string scram_attribute(std::string_view message, char key) {
    return settings_in(boost::replace_all_copy(std::string(message), ",", "\n"),
                       '=')[std::string(1, key)];
}

Connection::Connection(std::optional<ServerSocket> socket, const StorePrograms& programs,
                       std::string what)
    : socket_(std::move(socket)), programs_(programs), what_(std::move(what)) {
    if (!socket_) fail(system_error_text());
}

std::string Connection::ask(const std::string& request) {
    ServerSocket& socket = socket_.value();
    socket.send(bson::message(request));
    const auto deadline = real_now() + timing::store_timeout;
    std::string input;
    while (bson::message_size(input) == 0) {
        if (socket.has_ended() || real_now() > deadline) fail("the server does not answer");
        socket.wait(timing::store_progress);
        input += socket.receive();
        programs_.attend();
    }
    const std::string_view reply = bson::body_of(input);
    if (text_of(field_of(reply, "ok")) != "1") fail(text_of(field_of(reply, "errmsg")));
    for (const bson::Field& error : bson::fields_of(field_of(reply, "writeErrors").value))
        fail(text_of(field_of(error.value, "errmsg")));
    return std::string(reply);
}

Documents Connection::list(const std::string& database, const std::string& fields) {
    Documents documents;
    std::size_t bytes = 0;
    for (std::string reply = ask(command(database, fields));;) {
        const std::string_view cursor = field_of(reply, "cursor").value;
        for (const char* const batch : {"firstBatch", "nextBatch"})
            for (const bson::Field& each : bson::fields_of(field_of(cursor, batch).value))
                bytes += documents.emplace_back(each.value).size();
        programs_.check_size(bytes);
        const bson::Field id = field_of(cursor, "id");
        if (sim::little_endian(id.value) == 0) return documents;
        const std::string collection = text_of(field_of(cursor, "ns")).substr(database.size() + 1);
        reply = ask(command(database, bson::encoded({id.type, "getMore", id.value}) +
                                          text_field("collection", collection)));
    }
}

std::vector<std::string> Connection::databases() {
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

Documents Connection::collections(const std::string& database) {
    Documents all = list(database, number_field("listCollections", 1));
    std::erase_if(all, [](const auto& each) { return name_in(each).starts_with("system."); });
    return all;
}

std::string Connection::dump(const std::string& database) {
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

void Connection::fail(const std::string& why) const {
    programs_.fail(fmt::format("cannot use {}: {}", what_, why));
}

std::string Connection::dump_users() try {
    return fmt::format("{}", fmt::join(inserts("admin", "system.users",
                                               list("admin", text_field("find", "system.users"))),
                                       ""));
} catch (const NotTestable&) {
    return {};
}

/// Source: RFC 5802. The server is on this machine, so its own proof is not checked.
void Connection::log_in(const std::string& database, const std::string& user,
                        const std::string& password) {
    if (bridge::cryptography == nullptr) fail("a login needs a program that is built with OpenSSL");
    if (password.empty()) fail("put the user's password in the URL or in REDELIVER_SCRAM_PASSWORD");
    const bridge::Cryptography& with = *bridge::cryptography;
    constexpr auto hash = bridge::Cryptography::Hash::sha256;
    std::random_device random;
    const std::string first =
        fmt::format("n={},r={:08x}{:08x}",
                    boost::replace_all_copy(boost::replace_all_copy(user, "=", "=3D"), ",", "=2C"),
                    random(), random());
    const std::string reply = ask(
        command(database, number_field("saslStart", 1) + text_field("mechanism", "SCRAM-SHA-256") +
                              bson::binary_field("payload", "n,," + first)));
    const std::string_view challenge = bson::bytes_of(field_of(reply, "payload"));
    const std::string salt = scram_attribute(challenge, 's');
    const auto rounds =
        static_cast<int>(std::strtol(scram_attribute(challenge, 'i').c_str(), nullptr, 10));
    const std::string last = "c=biws,r=" + scram_attribute(challenge, 'r');
    std::string proof = with.hmac(
        hash, with.pbkdf2(hash, password, base64_decoded(salt.substr(0, salt.find('='))), rounds),
        "Client Key");
    const std::string signature =
        with.hmac(hash, with.digest(hash, proof), fmt::format("{},{},{}", first, challenge, last));
    for (std::size_t i = 0; i < proof.size(); ++i)
        proof[i] = static_cast<char>(proof[i] ^ signature[i]);
    for (const std::string& payload : {last + ",p=" + with.base64(proof), std::string()})
        ask(command(database, number_field("saslContinue", 1) +
                                  bson::encoded(field_of(reply, "conversationId")) +
                                  bson::binary_field("payload", payload)));
}

}  // namespace redeliver::tester::mongodb
