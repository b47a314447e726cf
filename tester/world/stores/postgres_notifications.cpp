#include "tester/world/stores/postgres_notifications.h"

#include <utility>

#include "tester/evidence/messages/request_history.h"
#include "tester/world/stores/postgres_server.h"

namespace redeliver::tester {
namespace {

/// Triggers are left out. Their notifications commit with rows, which are compared, and job
/// libraries use them to announce each retry. Built-in functions have the lower oids.
constexpr const char* notifying_functions = R"(
select prosrc from pg_catalog.pg_proc
where oid >= 16384 and prorettype not in ('trigger'::regtype, 'event_trigger'::regtype) and prosrc ~* 'notify|listen')";

}  // namespace

PostgresNotifications::PostgresNotifications(const StorePrograms& programs,
                                             const std::string& socket, const std::string& database)
    : connection_(programs, socket,
                  {{"user", PostgresServer::administrator},
                   {"database", database},
                   {"client_encoding", "UTF8"},
                   {"statement_timeout", "0"},
                   {"default_transaction_isolation", "read committed"}}) {}

void PostgresNotifications::add(const PostgresChannels& channels) {
    has_computed_ |= channels.has_computed;
    for (const std::string& channel : channels.listened) heard_.insert(masked(channel));
    for (const std::string& channel : channels.notified)
        if (!heard_.contains(masked(channel))) connection_.listen(channel);
}

void PostgresNotifications::watch(const PostgresChannels& request) try {
    add(request);
    if (!std::exchange(knows_functions_, true)) {
        PostgresChannels channels;
        for (const std::string& body : connection_.lines(notifying_functions)) channels.add(body);
        add(channels);
        if (!connection_.listens()) connection_.close();
    }
} catch (const SqlError&) {
    // The database is gone or the name is not valid, so the client's statement will fail too.
    disconnect();
}

/// The server sends all committed notifications before it answers.
void PostgresNotifications::receive() try {
    if (connection_.is_open()) connection_.ask("");
} catch (const SqlError&) {
    // A client has dropped the database.
    knows_functions_ = false;
}

void PostgresNotifications::disconnect() {
    receive();
    connection_.close();
    knows_functions_ = false;
}

std::vector<Write> PostgresNotifications::take() {
    receive();
    std::vector<Write> writes;
    for (auto& [channel, payload] : connection_.take_notifications()) {
        const std::string pattern = masked(channel);
        if (heard_.contains(pattern)) continue;
        Row cells = cells_of_body(std::move(payload));
        if (pattern != channel) cells["@channel"] = channel;
        writes.push_back({.kind = Write::Kind::message,
                          .place = "NOTIFY " + pattern,
                          .after = std::move(cells)});
    }
    return writes;
}

}  // namespace redeliver::tester
