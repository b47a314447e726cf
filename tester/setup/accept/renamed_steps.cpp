#include "tester/setup/accept/renamed_steps.h"

#include <algorithm>
#include <initializer_list>

#include <fmt/format.h>

#include "sim/ascii.h"
#include "tester/evidence/messages/request_history.h"

namespace redeliver::tester {
namespace {

bool is_among(std::string_view word, std::initializer_list<std::string_view> words) {
    return std::ranges::contains(words, word);
}

RenamedStep with_any_end(std::string_view start, bool matches_more) {
    return {fmt::format("{} *", start), true, matches_more};
}

/// Release 0.2 named a script after the words of its first line. If that line is a comment, today's
/// name has those words too.
RenamedStep renamed_script(std::string_view words) {
    const bool is_code =
        is_among(sim::upper_case(words.substr(0, words.find(' '))),
                 {"ARGV", "COPYRIGHT", "FOR", "IF", "KEYS", "LOCAL", "REDIS", "RETURN", "WHILE"});
    return with_any_end(is_code ? "EVAL" : fmt::format("EVAL ({}", words), true);
}

}  // namespace

RenamedStep renamed_step(std::string_view name, const OlderNames& older) {
    const std::size_t blank = std::min(name.find(' '), name.size());
    const std::string verb = sim::upper_case(name.substr(0, blank));
    const std::string_view rest = sim::trimmed(name.substr(blank));
    if (path_start(name) != std::string_view::npos) {
        std::string call = without_path_ids(name);
        const bool has_any_host = older.may_lack_host && rest.starts_with('/');
        if (has_any_host) call.insert(call.find('/'), "*");
        return {call, has_any_host};
    }
    if (rest.empty()) {
        if (verb.starts_with("EVAL")) return with_any_end("EVAL", true);
        if (is_among(verb, {"EXEC", "FCALL", "SCRIPT", "XGROUP", "XINFO"}))
            return with_any_end(verb, false);
        if (verb == "SELECT" && older.may_lack_table) return with_any_end(verb, true);
    } else if (verb == "EVAL" && !rest.starts_with('(') && rest.contains(' ')) {
        return renamed_script(rest);
    } else if (rest == "public" && is_among(verb, {"DELETE", "INSERT", "SELECT", "UPDATE"})) {
        // Release 0.2 took the schema of "public"."orders" for the table.
        return {fmt::format("{} public.*", verb), true, true};
    } else if (older.may_have_other_queue &&
               is_among(verb, {"BLPOP", "BRPOP", "BZPOPMAX", "BZPOPMIN"})) {
        return with_any_end(verb, true);
    }
    return {std::string(name)};
}

}  // namespace redeliver::tester
