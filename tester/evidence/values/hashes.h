#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace redeliver::tester {

/// SHA-256, SHA-1 and MD5, each in hexadecimal and in both alphabets of base64 without padding.
std::vector<std::string> hashes_of(std::string_view text);
bool may_be_hash(std::string_view value);
/// Whether a stored value has the hash of a word of the text, such as the token in a reset link.
bool is_hash_of_a_word(std::string_view value, std::string_view text);

}  // namespace redeliver::tester
