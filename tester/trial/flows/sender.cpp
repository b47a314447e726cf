#include "tester/trial/flows/sender.h"

#include <netinet/in.h>
#include <sys/socket.h>

#include <array>
#include <cstdlib>
#include <fstream>
#include <sstream>

#include <fmt/format.h>

#include "tester/evidence/messages/cells.h"
#include "tester/trial/flows/http_call.h"
#include "tester/world/process/descriptor.h"

namespace redeliver::tester {
namespace {

using model::http::ReplyParser;

constexpr std::size_t most_printed = 2000;

bool read_reply(const Descriptor& socket, std::string& input, ReplyParser& parser) {
    while (true) {
        const std::size_t used = input.empty() ? 0 : parser.put(input);
        input.erase(0, used);
        if (parser.is_done() || !parser.error().empty()) return parser.error().empty();
        if (used > 0) continue;
        std::array<char, 65'536> block{};
        const ::ssize_t size = ::recv(socket.get(), block.data(), block.size(), 0);
        if (size <= 0) return parser.ends_at_close();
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
        ReplyParser parser(bytes.substr(0, bytes.find(' ')));
        if (!read_reply(socket, input, parser)) return EXIT_FAILURE;
        const model::http::Reply& reply = *parser.reply();
        if (reply.is_interim()) continue;
        fmt::print("HTTP {}\n{}\n", reply.status, plain_body(reply).substr(0, most_printed));
        return is_error_reply(reply) ? EXIT_FAILURE : EXIT_SUCCESS;
    }
}

}  // namespace redeliver::tester
