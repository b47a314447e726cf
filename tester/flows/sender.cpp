#include "tester/flows/sender.h"

#include <netinet/in.h>
#include <sys/socket.h>

#include <array>
#include <cstdlib>
#include <fstream>
#include <sstream>

#include <fmt/format.h>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>

#include "model/protocol.h"
#include "tester/process/descriptor.h"

namespace redeliver::tester {
namespace {

using ReplyParser = boost::beast::http::response_parser<boost::beast::http::string_body>;

constexpr std::size_t most_printed = 2000;

bool read_reply(const Descriptor& socket, std::string& input, ReplyParser& parser) {
    parser.eager(true);
    parser.header_limit(model::max_input_bytes);
    parser.body_limit(model::max_input_bytes);
    while (true) {
        boost::beast::error_code error;
        if (!input.empty()) input.erase(0, parser.put(boost::asio::buffer(input), error));
        if (parser.is_done()) return true;
        if (error && error != boost::beast::http::error::need_more) return false;
        std::array<char, 65'536> block{};
        const ::ssize_t size = ::recv(socket.get(), block.data(), block.size(), 0);
        if (size <= 0) return parser.is_header_done() && parser.need_eof();
        input.append(block.data(), static_cast<std::size_t>(size));
    }
}

}  // namespace

int send_recorded_request(const char* port) {
    const char* const file = std::getenv(sender_variable);
    if (file == nullptr) return EXIT_FAILURE;
    std::ostringstream request;
    request << std::ifstream(file, std::ios::binary).rdbuf();
    const std::string bytes = request.str();
    const Descriptor socket(::socket(AF_INET, SOCK_STREAM, 0));
    const ::sockaddr_in address = {
        AF_INET,
        htons(static_cast<std::uint16_t>(std::strtoul(port, nullptr, 10))),
        {htonl(INADDR_LOOPBACK)},
        {}};
    if (::connect(socket.get(), reinterpret_cast<const ::sockaddr*>(&address), sizeof address) != 0)
        return EXIT_FAILURE;
    for (std::string_view rest = bytes; !rest.empty();) {
        const ::ssize_t sent = ::send(socket.get(), rest.data(), rest.size(), MSG_NOSIGNAL);
        if (sent <= 0) break;
        rest.remove_prefix(static_cast<std::size_t>(sent));
    }
    for (std::string input;;) {
        ReplyParser parser;
        parser.skip(bytes.starts_with("HEAD "));
        if (!read_reply(socket, input, parser)) return EXIT_FAILURE;
        const unsigned status = parser.get().result_int();
        if (status == 100 || status == 102 || status == 103) continue;
        fmt::print("HTTP {}\n{}\n", status, parser.get().body().substr(0, most_printed));
        return status < 400 ? EXIT_SUCCESS : EXIT_FAILURE;
    }
}

}  // namespace redeliver::tester
