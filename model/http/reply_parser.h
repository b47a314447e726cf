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
    /// By their names in lower case.
    std::map<std::string, std::string> fields = {};
    /// Up to `max_kept_body_bytes`, without the framing of chunks. It may be compressed.
    std::string body = {};

    /// Another reply to the same request follows (RFC 9110, section 15.2).
    bool is_interim() const { return status / 100 == 1 && status != 101; }
};

/// Reads one reply of an HTTP/1 server, whose body may be endless.
class ReplyParser {
public:
    /// `method` is that of the request, which decides whether the reply has a body.
    explicit ReplyParser(std::string_view method);
    ReplyParser(const ReplyParser&) = delete;
    ReplyParser& operator=(const ReplyParser&) = delete;
    ~ReplyParser();

    /// Returns how many of the bytes it has used: the whole head, or a part of the body. Returns 0
    /// if it needs more, or has an error.
    std::size_t put(std::string_view bytes);

    /// Null until the head is complete. Its body grows with later calls.
    std::shared_ptr<const Reply> reply() const { return reply_; }
    bool is_done() const;
    /// Whether the end of the connection is the end of the body.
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
