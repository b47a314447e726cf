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
    /// By their names in lower case.
    std::map<std::string, std::string> fields = {};
    /// Without chunks. If `ReaderOptions::inflate` has decoded it, Content-Encoding is removed.
    std::string body = {};
    bool keeps_alive = false;
    /// Why it is malformed, if it is. Nothing follows such a request.
    std::string error = {};
};

struct ReaderOptions {
    /// For messages: the server's name, and the variable that holds its address.
    std::string_view server;
    std::string_view address_variable;
    std::size_t max_body_bytes = max_input_bytes;
    /// Returns an empty text for data that it cannot decode.
    std::string (*inflate)(std::string_view) = nullptr;
    /// A proxy leaves that check to the server behind it.
    bool needs_host = true;
};

/// The same request in the simplest framing: with a Content-Length, and with no Expect or Upgrade.
std::string plain_bytes(const Request& request);

inline constexpr std::string_view continue_bytes = "HTTP/1.1 100 Continue\r\n\r\n";

/// Cuts what an HTTP/1.1 client sends into requests.
class RequestReader {
public:
    explicit RequestReader(const ReaderOptions& options);
    RequestReader(RequestReader&&) noexcept;
    ~RequestReader();

    void feed(std::string_view bytes) { buffer_ += bytes; }
    std::size_t buffered() const { return buffer_.size(); }

    /// Nothing while bytes are missing. Throws ProtocolViolation for TLS, and for a request
    /// that is too large.
    std::optional<Request> next();
    /// True once for a client that waits for `100 Continue` before it sends its body.
    bool take_expectation();
    /// For `Server::unparsed`.
    std::string unparsed() const;

private:
    /// Keeps Boost.Beast out of this header.
    struct Parser;

    ReaderOptions options_;
    std::string buffer_;
    std::unique_ptr<Parser> parser_;
    /// That of the last request.
    std::string error_;
};

}  // namespace redeliver::model::http
