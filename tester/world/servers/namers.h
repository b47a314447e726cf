#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "model/http/reply_parser.h"
#include "model/http/request_reader.h"
#include "model/protocol.h"

namespace redeliver::tester {

/// Cuts the bytes of one relayed connection into requests and replies, and names the requests.
class Namer {
public:
    struct Request {
        std::size_t size = 0;
        /// `INSERT orders`. Empty for a login, a ping, or anything else that is no step.
        std::string name = {};
        /// The request for people, without credentials.
        std::string line = {};
        bool has_reply = true;
        bool continues_transaction = false;
        /// What the server gets in place of the request, unless this is empty.
        std::string replacement = {};
        /// Only in HTTP/1.
        std::optional<model::http::Request> http = {};
        /// See `model::Request`.
        model::Access access = model::Access::unknown;
        bool locks_rows = false;
    };
    struct Reply {
        /// Equal for two replies of the same kind: `no rows`, `200`.
        std::string summary = {};
        bool changed_data = false;
        /// Only in HTTP/1.
        std::shared_ptr<const model::http::Reply> http = {};
    };

    virtual ~Namer() = default;

    /// The request at the start of the bytes, or nothing while it is incomplete. The bytes start
    /// with the same request until it is returned. Throws model::ProtocolViolation.
    virtual std::optional<Request> next(std::string_view bytes) = 0;
    /// Sees all that the server sends, in order, and may change it or keep some of it for the
    /// next call. Returns the reply to the last request when it is complete.
    virtual std::optional<Reply> hear(std::string& bytes) = 0;
    /// False if only a pause shows that a request gets no reply.
    virtual bool knows_replies() const { return true; }
    /// What the client must get before it sends the rest of its request.
    virtual bool owes_interim_reply() const { return false; }
    virtual std::string take_interim_reply() { return {}; }
    /// `GET /live`, if client and server have agreed to leave the protocol with that request.
    virtual std::string tunnel() const { return {}; }
    /// For `model::Server::unparsed`.
    const std::string& unparsed() const { return unparsed_; }

protected:
    /// The first one stays, because it may have caused the others.
    void note_unparsed(std::string what) {
        if (unparsed_.empty()) unparsed_ = std::move(what);
    }

private:
    std::string unparsed_;
};

std::unique_ptr<Namer> http_namer();

/// A server that accepts any password still asks for it under RSA, which some clients refuse.
enum class MysqlPassword : std::uint8_t { passed_on, removed };
/// Also for MariaDB. It must hear the server's greeting.
std::unique_ptr<Namer> mysql_namer(MysqlPassword password = MysqlPassword::passed_on);
std::unique_ptr<Namer> mongodb_namer();

/// Makes a statement about users or privileges do nothing. A server without grant tables, where
/// every user may do everything, would refuse it.
void skip_mysql_account_statement(std::string& packet);

/// Whether a server's first bytes are MySQL's greeting.
bool is_mysql_greeting(std::string_view bytes);
/// Chooses by a client's first bytes: HTTP/1, HTTP/2, Redis or MongoDB. In any other protocol,
/// whatever the client sends in one turn is a request. Null while the bytes are too few to tell.
std::unique_ptr<Namer> namer_for(std::string_view bytes);

}  // namespace redeliver::tester
