#include "model/redis/wire/step_names.h"

#include <algorithm>
#include <functional>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "model/redis/resp/command_table.h"
#include "sim/ascii.h"

namespace redeliver::model::redis::wire {
namespace {

bool is_letter(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }

/// Splits a text into words. Any character that is not a letter is a separator.
std::vector<std::string> words_in(std::string_view text) {
    std::vector<std::string> words;
    for (std::size_t at = 0; at < text.size(); ++at) {
        if (!is_letter(text[at])) continue;
        if (at == 0 || !is_letter(text[at - 1])) words.emplace_back();
        words.back() += text[at];
    }
    return words;
}

/// Joins as many words as fit into `width`, each with a space before it.
std::string first_words(const std::vector<std::string>& words, std::size_t width) {
    std::string text;
    for (const std::string& word : words) {
        if (text.size() + word.size() > width) break;
        text += " " + word;
    }
    return text;
}

std::string in_brackets(const std::vector<std::string>& words) {
    constexpr std::size_t width = 28;
    if (words.empty()) return "";
    const std::string shown = first_words(words, width);
    if (shown.empty()) return fmt::format(" ({})", words.front());
    const bool is_cut = shown != first_words(words, std::string::npos);
    return fmt::format(" ({}{})", shown.substr(1), is_cut ? " ..." : "");
}

/// Returns the distinct commands. Read-only ones are left out, unless all are read-only.
std::vector<std::string> main_commands(const std::vector<std::string>& commands) {
    const bool has_writes = !std::ranges::all_of(commands, is_read_only);
    std::vector<std::string> distinct;
    for (const std::string& command : commands)
        if (!(has_writes && is_read_only(command)) && std::ranges::count(distinct, command) == 0)
            distinct.push_back(command);
    return distinct;
}

/// The words of the first comment line, if the script starts with a comment about itself.
std::vector<std::string> title_of(std::string_view source) {
    const auto start = source.find_first_not_of(" \t\r\n");
    if (start == std::string_view::npos || !source.substr(start).starts_with("--")) return {};
    const std::string head = sim::upper_case(source.substr(0, 600));
    for (const char* const legal : {"COPYRIGHT", "LICENSE", "LICENCE"})
        if (head.contains(legal)) return {};
    const std::string_view text = source.substr(
        static_cast<std::size_t>(std::ranges::find_if(source, is_letter) - source.begin()));
    const std::string_view line = text.substr(0, text.find('\n'));
    // A list of parameters says nothing about the purpose.
    if (line.starts_with("KEYS") || line.starts_with("ARGV") || line.starts_with("local"))
        return {};
    return words_in(line);
}

/// Returns the commands that a script calls as `redis.call('NAME', ...)`. Any function whose name
/// ends in `call` counts, such as `pcall` or `rcall`.
std::vector<std::string> commands_called_by(std::string_view source) {
    std::vector<std::string> commands;
    const std::string text = sim::upper_case(source);
    constexpr std::string_view call = "CALL(";
    for (auto at = text.find(call); at != std::string::npos; at = text.find(call, at + 1)) {
        const auto quote = text.find_first_not_of(" \t\r\n", at + call.size());
        if (quote == std::string::npos || (text[quote] != '\'' && text[quote] != '"')) continue;
        const std::vector<std::string> words = words_in(text.substr(quote, 24));
        if (!words.empty()) commands.push_back(words.front());
    }
    return commands;
}

}  // namespace

std::string command_name(const Words& words) {
    std::string name = sim::upper_case(words.front());
    if (words.size() > 1 && (resp::is_container(words.front()) || name == "SCRIPT"))
        name = fmt::format("{} {}", name, sim::upper_case(words[1]));
    return name;
}

bool is_read_only(std::string_view command) {
    // clang-format off
    static const std::set<std::string, std::less<>> reads = {
        "DBSIZE", "EXISTS", "GET", "HEXISTS", "HGET", "HGETALL", "HKEYS", "HLEN", "HMGET", "HSCAN",
        "HVALS", "KEYS", "LINDEX", "LLEN", "LPOS", "LRANGE", "MGET", "PTTL", "SCAN", "SCARD",
        "SISMEMBER", "SMEMBERS", "SSCAN", "STRLEN", "TIME", "TTL", "TYPE", "WATCH", "XLEN",
        "XPENDING", "XRANGE", "XREAD", "XREVRANGE", "ZCARD", "ZCOUNT", "ZRANGE", "ZRANGEBYSCORE",
        "ZRANK", "ZREVRANGE", "ZREVRANGEBYSCORE", "ZSCAN", "ZSCORE"};
    // clang-format on
    return reads.contains(command) || command.starts_with("XINFO");
}

std::string transaction_name(const std::vector<std::string>& queued) {
    return "EXEC" + in_brackets(main_commands(queued));
}

std::string script_name(std::string_view source, const Words& call) {
    if (const std::vector<std::string> title = title_of(source); !title.empty())
        return "EVAL" + in_brackets(title);
    const auto keys = static_cast<std::size_t>(std::max<std::int64_t>(leading_number(call[2]), 0));
    const std::size_t first_argument = 3 + keys;
    if (first_argument < call.size()) {
        const std::string& word = call[first_argument];
        const bool is_name =
            !word.empty() && word.size() < 24 &&
            std::ranges::all_of(word, [](char c) { return is_letter(c) || c == '_'; });
        for (const char quote : {'"', '\''})
            if (is_name && source.contains(fmt::format("== {0}{1}{0}", quote, word)))
                return "EVAL " + word;
    }
    return "EVAL" + in_brackets(main_commands(commands_called_by(source)));
}

}  // namespace redeliver::model::redis::wire
