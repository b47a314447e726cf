#include "model/http/response.h"

#include <array>
#include <ctime>
#include <string>

#include <fmt/format.h>

namespace redeliver::model::http {
namespace {

/// The current time in the format of the Date header (RFC 9110, section 5.6.7).
std::string http_date() {
    const std::time_t now = std::time(nullptr);
    std::tm utc{};
    ::gmtime_r(&now, &utc);
    std::array<char, 32> text{};
    return {text.data(),
            std::strftime(text.data(), text.size(), "%a, %d %b %Y %H:%M:%S GMT", &utc)};
}

}  // namespace

Response response(const Request& request, std::string_view status, std::string_view body,
                  std::string_view fields) {
    const bool is_json = body.starts_with('{') || body.starts_with('[');
    if (fields.empty())
        fields = is_json ? "Content-Type: application/json\r\n" : "Content-Type: text/plain\r\n";
    const bool closes = !request.keeps_alive || !request.error.empty();
    return {
        .bytes = fmt::format("HTTP/1.1 {}\r\nDate: {}\r\n"
                             "{}Content-Length: {}\r\nConnection: {}\r\n\r\n{}",
                             status, http_date(), fields, body.size(),
                             closes ? "close" : "keep-alive", request.method == "HEAD" ? "" : body),
        .content = std::string(status),
        .closes = closes,
        .line = std::string(status)};
}

}  // namespace redeliver::model::http
