#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>

namespace redeliver::model::http {

inline constexpr std::size_t max_kept_body_bytes = 65'536;

struct Reply {
    std::uint32_t status = 0;
    /// The headers, keyed by lower-case name.
    std::map<std::string, std::string> fields = {};
    /// The first `max_kept_body_bytes` of the body, without chunk framing. It may be compressed.
    std::string body = {};

    /// Whether this is a 1xx reply that another reply will follow (RFC 9110, section 15.2).
    bool is_interim() const { return status / 100 == 1 && status != 101; }
};

/// Reads one reply of an HTTP/1 server, whose body may be endless.
class ReplyParser {
public:
    /// `method` is the request's method. The parser needs it because a reply to HEAD has no body.
    explicit ReplyParser(std::string_view method);
    ReplyParser(const ReplyParser&) = delete;
    ReplyParser& operator=(const ReplyParser&) = delete;
    ~ReplyParser();

    /// Parses the whole header or a part of the body, and returns the number of bytes consumed.
    /// Returns 0 if more input is needed, or after an error.
    std::size_t put(std::string_view bytes);

    /// Null until the header is complete. Later calls of `put` append to the reply's body.
    std::shared_ptr<const Reply> reply() const { return reply_; }
    bool is_done() const;
    /// Whether the body has no declared length, and so ends when the connection closes.
    bool ends_at_close() const;
    /// Why the reply is malformed, if it is.
    const std::string& error() const { return error_; }

private:
    /// Keeps Boost.Beast out of this header.
    struct Parser;

    std::size_t put_head(std::string_view bytes);

    std::unique_ptr<Parser> parser_;
    std::shared_ptr<Reply> reply_;
    std::string error_;
};

}  // namespace redeliver::model::http
