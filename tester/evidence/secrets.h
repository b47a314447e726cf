#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace redeliver::tester {

/// Finds passwords, cookies and authorisation headers, and replaces them with keyed checksums.
/// Equal secrets get equal checksums, so the verdict stays the same. Show it all texts before the
/// first call of `hidden`, because a secret that has a name in one may have none in another.
class Secrets {
public:
    /// Draws a key, which is never stored.
    Secrets();

    /// The `{key}` of the trial whose texts follow.
    void set_request_key(std::string key) { request_key_ = std::move(key); }
    /// `name` is that of its column, header or variable, if it has one.
    void learn(std::string_view name, std::string_view text);
    std::string hidden(std::string_view name, std::string_view text) const;

private:
    std::vector<std::string_view> secrets_in(std::string_view name, std::string_view text) const;
    std::string checksum(std::string_view secret) const;
    void add(std::string_view secret);
    std::string without_known(std::string_view text) const;

    std::string key_;
    std::string request_key_;
    /// The replacement of each, and the lengths of those that start with the same few bytes.
    std::map<std::string, std::string, std::less<>> known_;
    std::unordered_map<std::string_view, std::set<std::size_t, std::greater<>>> lengths_;
};

/// Whether `hidden` may have made the second text from the first.
bool may_be_hidden_as(const std::string& plain, std::string_view hidden);

}  // namespace redeliver::tester
