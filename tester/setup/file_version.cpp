#include "tester/setup/file_version.h"

#include <charconv>

namespace redeliver::tester {

std::optional<std::uint32_t> version_in(const scenarios::json::Value& document,
                                        std::string_view key) {
    const scenarios::json::Value* const member = document.find(key);
    if (member == nullptr) return {};
    std::uint32_t version = 0;
    const char* const end = std::to_address(member->text.end());
    if (std::from_chars(member->text.data(), end, version).ptr != end) return {};
    return version;
}

}  // namespace redeliver::tester
