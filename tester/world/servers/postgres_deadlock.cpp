#include "tester/world/servers/postgres_deadlock.h"

#include <algorithm>
#include <vector>

#include "sim/byte_order.h"

namespace redeliver::tester {
namespace {

/// Each is a letter, a length of four bytes that counts itself, and a body.
std::vector<std::string_view> split_postgres_messages(std::string_view bytes) {
    std::vector<std::string_view> messages;
    while (!bytes.empty()) {
        const std::uint64_t length = sim::big_endian(bytes.substr(1, 4));
        bytes.remove_prefix(messages.emplace_back(bytes.substr(0, length + 1)).size());
    }
    return messages;
}

/// For a body of less than 124 bytes.
std::string short_postgres_message(char kind, std::string_view body) {
    return std::string{kind, 0, 0, 0, static_cast<char>(body.size() + 4)}.append(body);
}

}  // namespace

std::string with_failing_statement(std::string_view messages) {
    using namespace std::string_view_literals;
    std::string_view last;
    for (const std::string_view each : split_postgres_messages(messages))
        if (each.front() == 'Q' || each.front() == 'E') last = each;
    std::string changed(messages);
    if (last.empty()) return changed;
    // An Execute gets a portal that does not exist.
    const std::string_view body = last.front() == 'Q' ? "select 1/0\0"sv : "redeliver\0\0\0\0\0"sv;
    return changed.replace(static_cast<std::size_t>(last.data() - messages.data()), last.size(),
                           short_postgres_message(last.front(), body));
}

std::string with_deadlock_error(std::string_view messages) {
    using namespace std::string_view_literals;
    const std::string error =
        short_postgres_message('E', "SERROR\0VERROR\0C40P01\0Mdeadlock detected\0\0"sv);
    std::string changed;
    for (const std::string_view each : split_postgres_messages(messages))
        changed += each.front() == 'E' ? error : each;
    return changed;
}

}  // namespace redeliver::tester
