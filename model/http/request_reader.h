#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "model/protocol.h"

namespace redeliver::model::http {

struct Request {
    std::string method = {};
    /// The path and the query, also if the client sent a whole URL.
    std::string target = {};
    /// The headers, keyed by lower-case name.
    std::map<std::string, std::string> fields = {};
    /// The body without chunk framing. If `ReaderOptions::inflate` has decompressed it, the header
    /// Content-Encoding is removed from `fields`.
    std::string body = {};
    bool keeps_alive = false;
    /// Why the request is malformed, or empty. The reader returns no more requests after a bad one.
    std::string error = {};
};

struct ReaderOptions {
    /// For error messages: the server's name, and the environment variable that holds its address.
    std::string_view server;
    std::string_view address_variable;
    std::size_t max_body_bytes = max_input_bytes;
    /// Decompresses a body. Returns an empty string for data that it cannot decode.
    std::string (*inflate)(std::string_view) = nullptr;
    /// Whether an HTTP/1.1 request must have a Host header. A proxy leaves this check to the server
    /// behind it.
    bool needs_host = true;
};

/// Serializes a request in the simplest framing: with a Content-Length, and with no Expect or
/// Upgrade header.
std::string plain_bytes(const Request& request);

inline constexpr std::string_view continue_bytes = "HTTP/1.1 100 Continue\r\n\r\n";

/// Splits the byte stream from an HTTP/1.1 client into requests.
class RequestReader {
public:
    explicit RequestReader(const ReaderOptions& options);
    RequestReader(RequestReader&&) noexcept;
    ~RequestReader();

    void feed(std::string_view bytes) { buffer_ += bytes; }
    std::size_t buffered() const { return buffer_.size(); }

    /// Returns the next request, or nothing if it is incomplete. Throws ProtocolViolation if the
    /// client starts a TLS handshake, or if the request is too large.
    std::optional<Request> next();
    /// Whether the client waits for `100 Continue` before it sends its body. Returns true only once
    /// per request.
    bool take_expectation();
    /// Describes the malformed request, if there was one. Used to implement `Server::unparsed`.
    std::string unparsed() const;

private:
    /// Keeps Boost.Beast out of this header.
    struct Parser;

    ReaderOptions options_;
    std::string buffer_;
    std::unique_ptr<Parser> parser_;
    /// The parse error of the last request, or empty.
    std::string error_;
};

}  // namespace redeliver::model::http
