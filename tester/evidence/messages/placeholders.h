#pragma once

#include <string>
#include <string_view>

namespace redeliver::tester {

/// The text with `value` in place of every `placeholder`.
inline std::string replaced(std::string text, std::string_view placeholder,
                            const std::string& value) {
    for (auto at = text.find(placeholder); at != std::string::npos;
         at = text.find(placeholder, at + value.size()))
        text.replace(at, placeholder.size(), value);
    return text;
}

}  // namespace redeliver::tester
