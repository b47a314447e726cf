#include "tester/topology/setup.h"

#include "tester/messages/message_template.h"

namespace redeliver::tester {

std::string shown_key(const Setup& setup, std::uint32_t message) {
    return MessageTemplate(setup.poison && message == 1 ? *setup.poison : setup.message)
        .key(message);
}

std::string replaced(std::string text, std::string_view placeholder, const std::string& value) {
    for (auto at = text.find(placeholder); at != std::string::npos;
         at = text.find(placeholder, at + value.size()))
        text.replace(at, placeholder.size(), value);
    return text;
}

}  // namespace redeliver::tester
