#include "tester/evidence/values/hashes.h"

#include <algorithm>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <boost/uuid/detail/sha1.hpp>

#include "model/sqs/wire/encoding.h"
#include "sim/ascii.h"
#include "tester/evidence/messages/decoding.h"
#include "tester/evidence/values/values.h"

namespace redeliver::tester {
namespace {

std::string sha1_of(std::string_view text) {
    boost::uuids::detail::sha1 hash;
    hash.process_bytes(text.data(), text.size());
    boost::uuids::detail::sha1::digest_type digest;
    hash.get_digest(digest);
    // Five words, or 20 bytes in newer versions of Boost.
    return fmt::format("{:0{}x}", fmt::join(digest, ""), 2 * sizeof(digest[0]));
}

}  // namespace

std::vector<std::string> hashes_of(std::string_view text) {
    namespace wire = model::sqs::wire;
    std::vector<std::string> all;
    for (const std::string& hex : {wire::sha256(text), sha1_of(text), wire::md5(text)}) {
        all.push_back(hex);
        std::string base64 = wire::to_base64(hex_decoded(hex));
        std::erase(base64, '=');
        all.push_back(base64);
        std::ranges::replace(base64, '+', '-');
        std::ranges::replace(base64, '/', '_');
        all.push_back(base64);
    }
    return all;
}

bool may_be_hash(std::string_view value) {
    constexpr std::size_t md5_in_base64 = 22;
    return value.size() >= md5_in_base64 && !value.contains(' ');
}

bool is_hash_of_a_word(std::string_view value, std::string_view text) {
    constexpr std::size_t shortest_code = 4;
    std::set<std::string_view> words;
    // A JWT has dots, and base64 has the others.
    for (const std::string_view also : {"-_", "-_.", "+/="})
        for (const std::string_view word : words_in(text, also))
            if (word.size() >= shortest_code) words.insert(word);
    // Some languages write hexadecimal digits in capitals.
    const std::string forms = fmt::format("{} {}", value, sim::lower_case(value));
    for (const std::string_view word : words)
        for (const std::string& hash : hashes_of(word))
            if (forms.contains(hash)) return true;
    return false;
}

}  // namespace redeliver::tester
