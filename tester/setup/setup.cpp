#include "tester/setup/setup.h"

#include <fmt/core.h>

#include <algorithm>
#include <cctype>
#include <stdexcept>

namespace redeliver::tester {

bool Setup::has_keyed_request() const {
    for (std::size_t request = 0; request < request_count(); ++request)
        if (has_key(request)) return true;
    return false;
}

std::string flow_name(const std::string& flow) {
    const std::string start = flow.substr(0, flow.find(": "));
    const auto is_plain = [](unsigned char c) {
        return std::isalnum(c) != 0 || c == '_' || c == '-';
    };
    return !start.empty() && std::ranges::all_of(start, is_plain) ? start : flow;
}

std::string flow_command(const std::string& flow) {
    return flow_name(flow) == flow ? flow : flow.substr(flow.find(": ") + 2);
}

std::string input_name(const std::string& input) { return input.substr(0, input.find(' ')); }

MessageTemplate input_template(const std::string& input) {
    const std::size_t blank = input.find(' ');
    if (blank == 0 || blank == std::string::npos)
        throw std::invalid_argument(fmt::format(
            "found '{}', expected a name and fields, such as 'refunds refund=r-{{n}}'", input));
    return MessageTemplate(input.substr(blank + 1));
}

std::uint32_t message_count_of(const Setup& setup) {
    return setup.messages * static_cast<std::uint32_t>(setup.inputs.size() + 1) +
           (setup.poison ? 1 : 0);
}

std::size_t input_of(const Setup& setup, std::uint32_t message) {
    const std::uint32_t first = setup.poison ? 2 : 1;
    // Later messages are probes.
    return message < first || message > message_count_of(setup)
               ? 0
               : (message - first) / setup.messages;
}

std::string shown_key(const Setup& setup, std::uint32_t message) {
    if (setup.is_scheduled) return "the scheduled run";
    if (setup.has_request() && !setup.has_keyed_request()) return "the request";
    if (setup.poison && message == 1) return MessageTemplate(*setup.poison).key(message);
    const std::size_t input = input_of(setup, message);
    return (input == 0 ? MessageTemplate(setup.message, setup.key)
                       : input_template(setup.inputs[input - 1]))
        .key(message);
}

}  // namespace redeliver::tester
