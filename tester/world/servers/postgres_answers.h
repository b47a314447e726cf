#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "model/protocol.h"

namespace redeliver::tester {

struct PostgresMessage {
    char type = 0;
    std::string_view body;
    /// The type, the length and the body.
    std::string_view bytes;
    /// False if the input ends before the body does.
    bool is_complete = false;
};

/// Removes the first message from `bytes`, even if its body is cut off. Returns nothing if `bytes`
/// is too short for a type and a length.
std::optional<PostgresMessage> take_postgres_message(std::string_view& bytes);

/// Follows what a PostgreSQL server sends, to know when a request is answered and what it did.
/// Source: postgresql.org/docs/15/protocol-flow.html.
class PostgresAnswers {
public:
    /// Call with the complete messages that are sent to the server.
    void expect(std::string_view request);
    /// Takes bytes as they arrive, cut anywhere. Returns the complete messages for the client.
    std::string feed(std::string_view bytes);
    /// The start of a message that is not complete.
    std::string take_rest() { return std::exchange(buffer_, {}); }
    std::size_t buffered() const { return buffer_.size(); }

    /// Whether the server has said that it is ready outside a transaction, and got nothing since.
    bool is_idle() const { return is_idle_; }
    /// Call it when redeliver sends an idle server a Sync. The client does not get the answer.
    void expect_own_sync() { ++own_syncs_; }
    bool awaits_own_sync() const { return own_syncs_ > 0; }

    bool is_complete() const { return due_.empty() || awaits_data_; }
    /// The values of the rows since the last call, and whether anything was written.
    model::Response take_result();

    bool is_in_transaction() const { return status_ != 'I' || has_unsynced_; }
    /// Whether statements have run outside BEGIN and COMMIT, and no Sync has followed yet.
    bool commits_at_sync() const { return status_ == 'I' && has_unsynced_; }
    std::uint32_t backend_pid() const { return backend_pid_; }

private:
    void hear(char kind);
    void read_body(char kind, std::string_view body);

    std::string buffer_;
    /// The type of each message that is still to come.
    std::deque<char> due_;
    char status_ = 'I';
    /// The server waits for the data of a COPY.
    bool awaits_data_ = false;
    /// After an error, the server skips everything up to the next Sync.
    bool is_skipping_ = false;
    bool is_idle_ = false;
    std::size_t own_syncs_ = 0;
    bool has_unsynced_ = false;
    bool has_uncommitted_writes_ = false;
    std::uint32_t backend_pid_ = 0;
    model::Response result_;
};

}  // namespace redeliver::tester
