#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace redeliver::tester {

/// The fields of a trial's messages. `{n}` stands for a number that no other message has had, so
/// that a worker's database never takes a new message for an old one; `{n:12}` pads it with zeros.
/// `{k}` stands for a number that all messages of a trial share, and requires them to take effect
/// in order.
class MessageTemplate {
public:
    using Fields = std::vector<std::pair<std::string, std::string>>;

    /// `order=o-{n} cents=999`. A value with spaces goes in single or double quotes. A JSON
    /// object is the one field `@value`, and `@hex` is that field in hexadecimal. Throws
    /// std::invalid_argument, which says what was found and what is allowed.
    explicit MessageTemplate(std::string_view text, const std::optional<std::string>& key = {});

    const std::string& text() const { return text_; }
    Fields fields(std::uint64_t number) const;
    /// The chosen word with `{n}`, or else the first, by which a message is recognised: `o-17`.
    std::string key(std::uint64_t number) const;
    /// What chooses the partition: the word around `{k}`, or else the key.
    std::string partition_key(std::uint64_t number) const;
    /// `o-{n}`
    const std::string& key_pattern() const { return key_; }
    /// All words with `{n}`, each of which could be the key.
    const std::vector<std::string>& numbered_words() const { return numbered_words_; }
    /// The numbers of everything in a text that looks like a key.
    std::vector<std::uint64_t> numbers_in(std::string_view text) const;

    /// The name of a key or a URL with `{id}` for each word that fits one of the message's other
    /// words with `{n}` or `{k}`, such as `cus_17` for `cus_{n}`.
    std::string without_other_words(std::string name) const;

    bool is_ordered() const;
    /// Gives `{k}` a new value, for the trial whose first message has this number.
    void begin_anew(std::uint64_t first_number) { first_number_ = first_number; }

private:
    std::string text_;
    Fields fields_;
    std::vector<std::string> numbered_words_;
    std::string key_;
    /// What stands before and after the number in each of those other words, the longest first.
    std::vector<std::pair<std::string, std::string>> other_words_;
    std::uint64_t first_number_ = 1;
};

/// Whether the text has the field `@file=PATH`.
bool names_a_file(std::string_view text);
/// The text with `@hex` and what `read` returns in place of `@file`. Throws std::invalid_argument.
std::string with_file_content(std::string_view text,
                              const std::function<std::string(const std::string& path)>& read);

}  // namespace redeliver::tester
