// Source: the "Client/Server Protocol" chapters of the MySQL and MariaDB manuals.

#include <algorithm>
#include <cstdint>
#include <map>
#include <sstream>
#include <utility>

#include <fmt/format.h>

#include "model/protocol.h"
#include "sim/ascii.h"
#include "sim/byte_order.h"
#include "tester/evidence/messages/statements.h"
#include "tester/world/servers/namers.h"

namespace redeliver::tester {
namespace {

constexpr std::size_t packet_head = 4;
constexpr std::size_t longest_packet = 0xFFFFFF;
constexpr char protocol_version = 10;

enum Command : std::uint8_t {
    quit = 0x01,
    query = 0x03,
    prepare = 0x16,
    execute = 0x17,
    long_data = 0x18,
    close = 0x19
};
/// They change no data: init db, field list, refresh, statistics, process info, kill, debug, ping,
/// change user, reset statement, set option, fetch, and reset connection.
constexpr std::string_view harmless_commands =
    "\x02\x04\x07\x09\x0a\x0c\x0d\x0e\x11\x1a\x1b\x1c\x1f";
/// MariaDB's clients execute the statement that they have prepared last under this id.
constexpr std::size_t last_statement = 0xFFFFFFFF;
enum Answer : std::uint8_t { ok = 0x00, local_file = 0xFB, end_of_rows = 0xFE, error = 0xFF };
enum Status : std::uint8_t { in_transaction = 0x01, more_results = 0x08, has_cursor = 0x40 };

/// A packet of the greatest size goes on in the next one. 0 while bytes are missing.
std::size_t message_size(std::string_view bytes) {
    for (std::size_t size = 0; bytes.size() >= size + packet_head;) {
        const std::size_t body = sim::little_endian(bytes.substr(size, 3));
        size += packet_head + body;
        if (bytes.size() < size) break;
        if (body < longest_packet) return size;
    }
    return 0;
}

/// Removes a number of variable length from the start of the bytes.
std::size_t take_number(std::string_view& bytes) {
    const std::size_t first = sim::little_endian(bytes.substr(0, 1));
    const std::size_t more = first == 0xFC ? 2 : first == 0xFD ? 3 : first == 0xFE ? 8 : 0;
    const std::string_view whole = bytes.substr(0, 1 + more);
    bytes.remove_prefix(whole.size());
    return more == 0 ? first : sim::little_endian(whole.substr(1));
}

// These capabilities would hide the requests, or change the form of the replies.
constexpr std::uint16_t compression_and_tls = 0x0820;
/// No EOF packets, optional metadata, zstd and query attributes.
constexpr std::uint16_t newer_forms = 0x0F00;

void clear_flags(std::string& packet, std::size_t at, unsigned flags) {
    for (const unsigned i : {0U, 1U})
        packet[at + i] =
            static_cast<char>(static_cast<unsigned char>(packet[at + i]) & ~(flags >> 8U * i));
}

/// MySQL's own client asks for capabilities that it was not offered, and then does not use them.
std::string plain_login(std::string login) {
    if (login.size() >= packet_head + 4) clear_flags(login, packet_head + 2, newer_forms);
    return login;
}

/// What caching_sha2_password sends for a password that is not empty.
constexpr std::size_t scramble_size = 32;

void remove_password(std::string& login) {
    constexpr std::size_t user_at = packet_head + 32;
    const std::size_t user_end = login.find('\0', user_at);
    if (user_end == std::string::npos || login.size() < user_end + 2 + scramble_size ||
        login[user_end + 1] != scramble_size)
        return;
    login.replace(user_end + 1, 1 + scramble_size, 1, '\0');
    for (const unsigned i : {0U, 1U, 2U})
        login[i] = static_cast<char>((login.size() - packet_head) >> 8U * i);
}

void offer_plain_protocol(std::string& greeting) {
    const std::size_t version_end = greeting.find('\0', packet_head);
    constexpr std::size_t low_flags = 14;
    constexpr std::size_t high_flags = 19;
    constexpr std::size_t mariadb_flags = 28;
    if (version_end == std::string::npos || greeting.size() < version_end + mariadb_flags + 4)
        return;
    clear_flags(greeting, version_end + low_flags, compression_and_tls);
    clear_flags(greeting, version_end + high_flags, newer_forms);
    greeting.replace(version_end + mariadb_flags, 4, 4, '\0');
}

class MysqlNamer final : public Namer {
public:
    explicit MysqlNamer(MysqlPassword password)
        : removes_password_(password == MysqlPassword::removed) {}

    std::optional<Request> next(std::string_view bytes) override {
        Request request = {.size = message_size(bytes),
                           .continues_transaction = is_in_transaction_};
        if (request.size == 0) return {};
        awaited_ = Awaited::any_packet;
        // The packets of a login or of a file go on counting from the server's.
        const bool is_command = bytes[3] == 0 && request.size > packet_head;
        if (!is_command) {
            if (!std::exchange(has_login_, true)) {
                request.replacement = plain_login(std::string(bytes.substr(0, request.size)));
                if (removes_password_) remove_password(request.replacement);
            } else if (removes_password_ && !is_sending_file_ &&
                       request.size == packet_head + scramble_size) {
                // The server has asked the client to switch to that method.
                request.replacement = {1, 0, 0, bytes[3], 0};
            }
            request.has_reply = !is_sending_file_ || request.size == packet_head;
            is_sending_file_ &= !request.has_reply;
            return request;
        }
        const std::string_view body = bytes.substr(packet_head + 1, request.size - packet_head - 1);
        switch (static_cast<unsigned char>(bytes[packet_head])) {
        case prepare:
            statements_[last_statement] = body;
            awaited_ = Awaited::statement_id;
            return request;
        case close: statements_.erase(sim::little_endian(body.substr(0, 4))); [[fallthrough]];
        case quit:
        case long_data:
            request.has_reply = false;
            awaited_ = Awaited::nothing;
            return request;
        case query: request.line = body; break;
        case execute:
            request.line = statements_[sim::little_endian(body.substr(0, 4))];
            if (request.line.empty()) note_unparsed("a statement that was never prepared");
            break;
        default:
            if (!harmless_commands.contains(bytes[packet_head]))
                note_unparsed(fmt::format("the unknown command 0x{:02x}",
                                          static_cast<unsigned char>(bytes[packet_head])));
            return request;
        }
        // In MySQL, a backslash escapes a quote in any text.
        std::string sql = request.line;
        for (auto at = sql.find('\\'); at != std::string::npos; at = sql.find('\\', at))
            sql.replace(at, 2, "__");
        request.name = statement_name(sql);
        request.access = statement_access(sql);
        request.locks_rows = locks_rows(sql);
        awaited_ = Awaited::result;
        reply_ = {};
        return request;
    }

    std::optional<Reply> hear(std::string& bytes) override {
        if (!has_greeting_ && !bytes.empty()) offer_plain_protocol(bytes);
        has_greeting_ |= !bytes.empty();
        input_ += bytes;
        bool is_complete = false;
        std::string_view rest = input_;
        while (const std::size_t size = message_size(rest)) {
            if (awaited_ != Awaited::nothing &&
                ends_reply(rest.substr(packet_head, size - packet_head))) {
                is_complete = true;
                awaited_ = Awaited::nothing;
            }
            rest.remove_prefix(size);
        }
        input_.erase(0, input_.size() - rest.size());
        return is_complete ? std::optional(std::exchange(reply_, {})) : std::nullopt;
    }

private:
    enum class Awaited : std::uint8_t { nothing, any_packet, statement_id, result, columns, rows };

    bool ends_reply(std::string_view packet) {
        const std::size_t kind = sim::little_endian(packet.substr(0, 1));
        if (awaited_ == Awaited::statement_id && kind == ok && !packet.empty())
            statements_[sim::little_endian(packet.substr(1, 4))] = statements_[last_statement];
        if (kind == error) reply_.summary = "error";
        if (kind == error || awaited_ == Awaited::any_packet || awaited_ == Awaited::statement_id)
            return true;
        if (awaited_ == Awaited::result) {
            is_sending_file_ = kind == local_file;
            if (kind != ok) awaited_ = Awaited::columns;
            if (kind != ok || packet.empty()) return is_sending_file_;
            packet.remove_prefix(1);
            const bool has_written = take_number(packet) > 0;
            take_number(packet);
            has_uncommitted_writes_ |= has_written;
            reply_ = {"OK", reply_.changed_data || has_written};
            return ends_with(sim::little_endian(packet.substr(0, 2)));
        }
        constexpr std::size_t eof_size = 5;
        if (kind != end_of_rows || packet.size() != eof_size) {
            reply_.summary = awaited_ == Awaited::rows ? "rows" : "no rows";
            return false;
        }
        const std::size_t status = sim::little_endian(packet.substr(3));
        if (awaited_ == Awaited::rows || (status & has_cursor) != 0) return ends_with(status);
        awaited_ = Awaited::rows;
        return false;
    }

    bool ends_with(std::size_t status) {
        is_in_transaction_ = (status & in_transaction) != 0;
        if (!is_in_transaction_)
            reply_.changed_data |= std::exchange(has_uncommitted_writes_, false);
        awaited_ = Awaited::result;
        return (status & more_results) == 0;
    }

    std::string input_;
    Awaited awaited_ = Awaited::nothing;
    Reply reply_;
    std::map<std::size_t, std::string> statements_;
    bool has_greeting_ = false;
    bool removes_password_;
    bool has_login_ = false;
    bool is_in_transaction_ = false;
    bool has_uncommitted_writes_ = false;
    bool is_sending_file_ = false;
};

}  // namespace

std::unique_ptr<Namer> mysql_namer(MysqlPassword password) {
    return std::make_unique<MysqlNamer>(password);
}

void skip_mysql_account_statement(std::string& packet) {
    if (packet.size() <= packet_head || packet[3] != 0 ||
        (packet[packet_head] != query && packet[packet_head] != prepare))
        return;
    std::string_view text = std::string_view(packet).substr(packet_head + 1);
    // Clients pass on the comments of a migration.
    while (true) {
        text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n"), text.size()));
        if (!text.starts_with("--") && !text.starts_with('#') && !text.starts_with("/* ")) break;
        const std::string_view end = text.front() == '/' ? "*/" : "\n";
        if (!text.contains(end)) return;
        text.remove_prefix(text.find(end) + end.size());
    }
    if (text.find(';') < text.find_last_not_of("; \t\r\n")) return;
    std::string verb;
    std::string object;
    constexpr std::size_t longest_start = 64;
    std::istringstream(sim::upper_case(text.substr(0, longest_start))) >> verb >> object;
    const bool is_about_account = (verb == "CREATE" || verb == "ALTER" || verb == "DROP") &&
                                  (object == "USER" || object == "ROLE");
    using namespace std::string_view_literals;
    // Each of these statements also commits.
    if (is_about_account || verb == "GRANT" || verb == "REVOKE" ||
        (verb == "FLUSH" && object.starts_with("PRIVILEGES")))
        packet = std::string("\7\0\0\0"sv) + packet[packet_head] + "COMMIT";
}

bool is_mysql_greeting(std::string_view bytes) {
    return bytes.size() > packet_head && message_size(bytes) == bytes.size() && bytes[3] == 0 &&
           bytes[packet_head] == protocol_version;
}

}  // namespace redeliver::tester
