#include "tester/world/servers/dns.h"

#include "sim/ascii.h"

namespace redeliver::tester {

DnsAnswer answer_dns_query(std::string_view query, const FindHost& find) {
    using namespace std::string_view_literals;
    constexpr std::size_t head_size = 12;
    constexpr std::size_t longest_label = 63;
    std::string name;
    std::size_t at = head_size;
    while (at < query.size() && query[at] != 0) {
        const std::size_t size = static_cast<unsigned char>(query[at]);
        if (size > longest_label) return {};
        if (!name.empty()) name += '.';
        name += sim::lower_case(query.substr(at + 1, size));
        at += size + 1;
    }
    constexpr std::string_view address_in_internet = "\0\1\0\1"sv;
    const std::size_t end = at + 1 + address_in_internet.size();
    if (end > query.size()) return {};

    const bool is_reverse = name.ends_with(".arpa");
    const bool wants_address = query.substr(0, end).ends_with(address_in_internet) && !is_reverse;
    const std::optional<std::uint32_t> address = wants_address ? find(name) : std::nullopt;
    const bool is_unknown = is_reverse || (wants_address && !address);
    std::string answer(query.substr(0, 2));
    // An authoritative response with recursion, one question, and one record or none.
    answer += is_unknown ? "\x85\x83" : "\x85\x80";
    answer += address ? "\0\1\0\1\0\0\0\0"sv : "\0\1\0\0\0\0\0\0"sv;
    answer += query.substr(head_size, end - head_size);
    constexpr std::string_view service_in_internet = "\0\x21\0\1"sv;
    if (!address) return {answer, answer.ends_with(service_in_internet) ? name : ""};
    constexpr std::string_view name_of_question = "\xC0\x0C";
    constexpr std::string_view for_an_hour_four_bytes = "\0\0\x0E\x10\0\4"sv;
    answer.append(name_of_question).append(address_in_internet).append(for_an_hour_four_bytes);
    for (const unsigned shift : {24U, 16U, 8U, 0U}) answer += static_cast<char>(*address >> shift);
    return {answer};
}

}  // namespace redeliver::tester
