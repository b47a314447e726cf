#include "bridge/http/response.h"

#include <array>
#include <ctime>
#include <string>

#include <fmt/format.h>

namespace redeliver::bridge {
namespace {

/// RFC 9110, section 5.6.7.
std::string http_date() {
    const std::time_t now = std::time(nullptr);
    std::tm utc{};
    ::gmtime_r(&now, &utc);
    std::array<char, 32> text{};
    return {text.data(),
            std::strftime(text.data(), text.size(), "%a, %d %b %Y %H:%M:%S GMT", &utc)};
}

}  // namespace

model::Response http_response(const HttpRequest& request, std::string_view status,
                              std::string_view body) {
    const bool is_json = body.starts_with('{') || body.starts_with('[');
    const bool closes = !request.keeps_alive || !request.error.empty();
    return {.bytes = fmt::format(
                "HTTP/1.1 {}\r\nDate: {}\r\n"
                "Content-Type: {}\r\nContent-Length: {}\r\nConnection: {}\r\n\r\n{}",
                status, http_date(), is_json ? "application/json" : "text/plain", body.size(),
                closes ? "close" : "keep-alive", request.method == "HEAD" ? "" : body),
            .content = std::string(status),
            .closes = closes,
            .line = std::string(status)};
}

}  // namespace redeliver::bridge
