#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/protocol.h"
#include "tester/world/servers/postgres_channels.h"

namespace redeliver::tester {

/// Cuts what a PostgreSQL client sends into requests that the server answers as a whole: up to a
/// simple query, a Sync, a Flush or the end of a COPY.
/// Source: postgresql.org/docs/15/protocol-flow.html, protocol-message-formats.html.
class PostgresReader {
public:
    struct Batch {
        /// Its name is empty if it executes no statement.
        model::Request request = {};
        std::string bytes = {};
        bool has_sync = false;
        PostgresChannels channels = {};
        /// The database of the connection.
        std::string database = {};
        /// Only the first batch has them: the names and values that the client has connected with.
        std::string start_up = {};
    };

    /// Takes bytes as they arrive, cut anywhere. Throws model::ProtocolViolation, as `next` does.
    void feed(std::string_view bytes);
    std::size_t buffered() const { return buffer_.size() + batch_.bytes.size(); }

    /// Nothing while bytes are missing.
    std::optional<Batch> next();

    /// What the server gets at once, as nobody has to wait for it: who connects, passwords,
    /// good-bye.
    std::string take_greeting();
    /// Whether the client asks for encryption, and waits for one letter. Says so once.
    bool wants_encryption();
    /// Whether it has asked for that and for nothing since.
    bool has_only_asked_for_encryption() const { return has_asked_for_encryption_ && !has_begun_; }

private:
    struct Bound {
        std::string sql;
        std::vector<std::string> values;
        /// The start of each value as it was sent, which is enough for a name. NULL is empty.
        std::vector<std::string> names = {};
    };

    void begin(std::uint32_t code, std::string_view message);
    void take(char kind, std::string_view message);
    void bind(std::string_view body);
    void execute(const Bound& bound);
    Batch finish();

    std::string buffer_;
    std::string greeting_;
    std::string database_;
    bool wants_encryption_ = false;
    bool has_asked_for_encryption_ = false;
    bool has_begun_ = false;

    std::map<std::string, std::string> statements_;
    std::map<std::string, Bound> portals_;
    /// The request that is being read, and its distinct statements.
    Batch batch_;
    std::vector<std::string> executed_;
    /// The first parameters of those statements, for reports.
    std::vector<std::string> values_;
    /// The last statement, to which the rows of a COPY belong.
    std::string last_statement_;
    std::string copied_rows_;
    bool is_whole_ = false;
    char last_kind_ = 0;
    /// Copied data ends with its last message, or with the Sync behind that.
    bool copies_by_query_ = false;
};

}  // namespace redeliver::tester
