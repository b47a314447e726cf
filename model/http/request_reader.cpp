#include "model/http/request_reader.h"

#include <cctype>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>

#include "model/http/fields.h"

namespace redeliver::model::http {
namespace {

namespace beast = boost::beast::http;

Request request_of(beast::request<beast::string_body> message, const ReaderOptions& options) {
    Request request = {.method = std::string(message.method_string()),
                       .target = std::string(message.target()),
                       .fields = fields_of(message),
                       .body = std::move(message.body()),
                       .keeps_alive = message.keep_alive()};
    if (const auto scheme = request.target.find("://");
        !request.target.starts_with('/') && scheme != std::string::npos) {
        const auto path = request.target.find('/', scheme + 3);
        request.target = path == std::string::npos ? "/" : request.target.substr(path);
    }
    const auto inflates = [&] {
        std::string plain = options.inflate != nullptr ? options.inflate(request.body) : "";
        if (plain.empty()) return false;
        request.body = std::move(plain);
        return true;
    };
    // Several transfer codings, as in `Transfer-Encoding: gzip, chunked`, mean a compressed body.
    if (message[beast::field::transfer_encoding].find(',') != std::string_view::npos) inflates();
    if (request.fields.contains("content-encoding") && inflates())
        request.fields.erase("content-encoding");
    // RFC 9112, sections 3.2 and 6.3.
    constexpr unsigned http_1_1 = 11;
    if (options.needs_host && message.version() == http_1_1 &&
        message.count(beast::field::host) != 1)
        request.error = "it needs exactly one Host header";
    if (message.count(beast::field::transfer_encoding) > 0 && !message.chunked())
        request.error = "its last transfer coding is not chunked";
    return request;
}

}  // namespace

struct RequestReader::Parser {
    explicit Parser(std::size_t max_body_bytes) {
        http.header_limit(max_header_bytes);
        http.body_limit(max_body_bytes);
    }

    beast::request_parser<beast::string_body> http;
    bool has_continued = false;
};

RequestReader::RequestReader(const ReaderOptions& options)
    : options_(options), parser_(std::make_unique<Parser>(options.max_body_bytes)) {}
RequestReader::RequestReader(RequestReader&&) noexcept = default;
RequestReader::~RequestReader() = default;

std::optional<Request> RequestReader::next() {
    auto& parser = parser_->http;
    if (!parser.got_some()) {
        if (buffer_.starts_with("\x16\x03"))
            throw ProtocolViolation(
                fmt::format("calls {} with TLS: add --tls, or use the http:// address in {}",
                            options_.server, options_.address_variable));
        // Some clients send an empty line after a body.
        buffer_.erase(0, buffer_.find_first_not_of("\r\n"));
    }
    boost::beast::error_code error;
    std::size_t used = 0;
    while (error_.empty() && !error && !parser.is_done() && used < buffer_.size())
        used +=
            parser.put(boost::asio::buffer(buffer_.data() + used, buffer_.size() - used), error);
    buffer_.erase(0, used);
    // Beast consumes a chunk's size line only when it is complete, and sets no limit on its length.
    // So we limit the buffer here.
    const bool needs_more = error == beast::error::need_more;
    if (error == beast::error::header_limit || (needs_more && buffer_.size() > max_header_bytes))
        throw ProtocolViolation(
            fmt::format("sent {} a header or a chunk size of more than 64 KiB, which is the limit",
                        options_.server));
    if (error == beast::error::body_limit)
        throw ProtocolViolation(
            fmt::format("sent {} a body of more than {} MiB, which is the limit", options_.server,
                        options_.max_body_bytes >> 20U));
    if (!error_.empty() || needs_more || (!error && !parser.is_done())) return {};
    Request request =
        error ? Request{.error = error.message()} : request_of(parser.release(), options_);
    error_ = request.error;
    parser_ = std::make_unique<Parser>(options_.max_body_bytes);
    return request;
}

bool RequestReader::take_expectation() {
    const auto& parser = parser_->http;
    return parser.is_header_done() &&
           boost::beast::iequals(parser.get()[beast::field::expect], "100-continue") &&
           !std::exchange(parser_->has_continued, true);
}

std::string RequestReader::unparsed() const {
    return error_.empty() ? "" : fmt::format("a malformed HTTP request ({})", error_);
}

std::string plain_bytes(const Request& request) {
    static const std::set<std::string_view> framing = {
        "connection", "content-length",    "expect",  "keep-alive",    "te",
        "trailer",    "transfer-encoding", "upgrade", "http2-settings"};
    std::string bytes = fmt::format("{} {} HTTP/1.1\r\n", request.method, request.target);
    if (!request.fields.contains("host")) bytes += "Host: localhost\r\n";
    for (const auto& [name, value] : request.fields) {
        if (framing.contains(name)) continue;
        char before = '-';
        for (const char c : name)
            bytes += std::exchange(before, c) == '-'
                         ? static_cast<char>(std::toupper(static_cast<unsigned char>(c)))
                         : c;
        bytes += fmt::format(": {}\r\n", value);
    }
    return fmt::format("{}{}Content-Length: {}\r\n\r\n{}", bytes,
                       request.keeps_alive ? "" : "Connection: close\r\n", request.body.size(),
                       request.body);
}

}  // namespace redeliver::model::http
