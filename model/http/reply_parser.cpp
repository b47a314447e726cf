#include "model/http/reply_parser.h"

#include <array>
#include <limits>

#include <boost/beast/http/buffer_body.hpp>
#include <boost/beast/http/parser.hpp>

#include "model/http/fields.h"

namespace redeliver::model::http {

struct ReplyParser::Parser {
    boost::beast::http::response_parser<boost::beast::http::buffer_body> http;
};

ReplyParser::ReplyParser(std::string_view method) : parser_(std::make_unique<Parser>()) {
    parser_->http.header_limit(2 * max_header_bytes);
    parser_->http.body_limit(std::numeric_limits<std::uint64_t>::max());
    parser_->http.skip(method == "HEAD");
}

ReplyParser::~ReplyParser() = default;

bool ReplyParser::is_done() const { return parser_->http.is_done(); }

bool ReplyParser::ends_at_close() const { return reply_ && parser_->http.need_eof(); }

/// HTTP clients accept lines that end without CR, and a status line with no space after the code.
/// Beast rejects both, so it gets a corrected copy of the header.
std::size_t ReplyParser::put_head(std::string_view bytes) {
    constexpr std::string_view version = "HTTP/1.";
    constexpr std::size_t shortest_status_line = std::string_view("HTTP/1.1 200").size();
    std::size_t used = std::min(bytes.find_first_not_of("\r\n"), bytes.size());
    if (!version.starts_with(bytes.substr(used, version.size()))) error_ = "no status line";
    std::string head;
    while (error_.empty() && !head.ends_with("\r\n\r\n")) {
        const std::size_t end = bytes.find('\n', used);
        if (std::min(end, bytes.size()) > max_header_bytes) error_ = "a header of more than 64 KiB";
        if (end == std::string_view::npos) return 0;
        head += bytes.substr(used, end - used - (bytes[end - 1] == '\r' ? 1 : 0));
        head += head.size() == shortest_status_line ? " \r\n" : "\r\n";
        used = end + 1;
    }
    boost::beast::error_code error;
    if (error_.empty()) parser_->http.put(boost::asio::buffer(head), error);
    if (error) error_ = error.message();
    if (!error_.empty()) return 0;
    reply_ = std::make_shared<Reply>(
        Reply{parser_->http.get().result_int(), fields_of(parser_->http.get())});
    return used;
}

std::size_t ReplyParser::put(std::string_view bytes) {
    if (!reply_) return put_head(bytes);
    std::array<char, 16'384> block;
    auto& body = parser_->http.get().body();
    body.data = block.data();
    body.size = block.size();
    boost::beast::error_code error;
    const std::size_t used =
        parser_->http.put(boost::asio::buffer(bytes.data(), bytes.size()), error);
    reply_->body.append(block.data(), std::min(block.size() - body.size,
                                               max_kept_body_bytes - reply_->body.size()));
    using Error = boost::beast::http::error;
    if (error == Error::need_more && bytes.size() - used > max_header_bytes)
        error_ = "a chunk size of more than 64 KiB";
    else if (error && error != Error::need_more && error != Error::need_buffer)
        error_ = error.message();
    return error_.empty() ? used : 0;
}

}  // namespace redeliver::model::http
