#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace redeliver::bridge {

struct HttpRequest {
    std::string method = {};
    /// The path and the query, also if the client sent a whole URL.
    std::string target = {};
    /// By their names in lower case.
    std::map<std::string, std::string> fields = {};
    /// Without gzip or deflate.
    std::string body = {};
    bool keeps_alive = false;
    /// Why it is malformed, if it is. Nothing follows such a request.
    std::string error = {};
};

/// Cuts what an HTTP/1.1 client sends into requests.
class HttpRequestReader {
public:
    HttpRequestReader();
    HttpRequestReader(HttpRequestReader&&) noexcept;
    ~HttpRequestReader();

    void feed(std::string_view bytes) { buffer_ += bytes; }
    std::size_t buffered() const { return buffer_.size(); }

    /// Nothing while bytes are missing. Throws model::ProtocolViolation for TLS, and for a request
    /// that is too large.
    std::optional<HttpRequest> next();
    /// True once for a client that waits for `100 Continue` before it sends its body.
    bool take_expectation();

private:
    /// Keeps Boost.Beast out of this header.
    struct Parser;

    std::string buffer_;
    std::unique_ptr<Parser> parser_;
    bool is_broken_ = false;
};

}  // namespace redeliver::bridge
