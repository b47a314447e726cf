#include "tester/evidence/secrets/secret_names.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <filesystem>

#include "sim/ascii.h"
#include "tester/evidence/values/values.h"

namespace redeliver::tester {
namespace {

/// A command's names say more than those in data, where a `token` or a `key` is often an id.
enum class TextKind : std::uint8_t { data, command };

/// In any case.
bool ends_with_any(std::string_view text, std::initializer_list<std::string_view> words) {
    return std::ranges::any_of(words, [&](std::string_view word) {
        return text.size() >= word.size() &&
               std::ranges::equal(text.substr(text.size() - word.size()), word, {},
                                  sim::lower_letter);
    });
}

/// `access_token` and `accessToken` are the same name.
bool names_password(std::string_view name) {
    constexpr std::size_t longest = 24;
    std::string letters(name.substr(name.size() - std::min(name.size(), longest)));
    std::erase(letters, '_');
    return ends_with_any(name, {"_pwd", "_pass"}) ||
           ends_with_any(letters, {"password", "password1", "password2", "passwd", "passphrase",
                                   "secret", "secretkey", "accesskey", "apikey", "accesstoken",
                                   "apitoken", "authtoken", "refreshtoken", "sessiontoken"});
}

/// A header, whose value may have blanks.
bool names_credential(std::string_view name) {
    return ends_with_any(
        name, {"authorization", "cookie", "api-key", "subscription-key", "-token", "-auth"});
}

/// `STRIPE_KEY` and `DB_PASSWORD_2` do, but `ROUTING_KEY` and `TOKEN_URL` do not.
bool names_secret_variable(std::string_view name) {
    const std::string upper = sim::upper_case(name);
    const std::vector<std::string_view> words = words_in(upper, "");
    const auto has_any = [&](std::initializer_list<std::string_view> wanted) {
        return std::ranges::find_first_of(words, wanted) != words.end();
    };
    if (ends_with_any(name, {"_file", "_path", "_dir", "_url", "_uri", "_host", "_port", "_name",
                             "_user", "_username", "_prefix", "_header", "_type", "_algorithm"}))
        return false;
    return names_password(name) || ends_with_any(name, {"token", "_auth", "_salt"}) ||
           has_any({"TOKEN", "TOKENS", "SECRET", "SECRETS", "PASSWORD", "PASSPHRASE", "CREDENTIAL",
                    "CREDENTIALS", "AUTHORIZATION", "BEARER", "COOKIE"}) ||
           (has_any({"KEY", "KEYS"}) &&
            !has_any({"ROUTING", "BINDING", "PARTITION", "STREAM", "QUEUE", "CACHE", "LOCK", "SORT",
                      "PRIMARY", "PUBLIC", "IDEMPOTENCY"}));
}

bool is_no_secret(std::string_view value) {
    constexpr std::array<std::string_view, 9> flags = {"",  "NULL", "null", "true", "false",
                                                       "t", "f",    "0",    "1"};
    // `$PASSWORD`, `${TOKEN}` and `$1` are only names.
    const std::string_view last = value.substr(value.rfind(' ') + 1);
    const bool is_variable = last.starts_with('$') &&
                             last.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_{}", 1) ==
                                 std::string_view::npos;
    return is_variable || std::ranges::count(flags, value) > 0;
}

/// The value at the start of the text: up to its closing quote, or else up to one of `ends`.
std::string_view value_at_start(std::string_view text, std::string_view ends) {
    text.remove_prefix(std::min(text.find_first_not_of(' '), text.size()));
    for (const std::string_view quote : {"\\\"", "\"", "'"}) {
        if (!text.starts_with(quote)) continue;
        text.remove_prefix(quote.size());
        std::size_t end = 0;
        while (end < text.size() && text[end] != '\n' && !text.substr(end).starts_with(quote))
            end += text[end] == '\\' ? 2U : 1U;
        return text.substr(0, end);
    }
    return text.substr(0, text.find_first_of(ends));
}

std::string_view last_word(std::string_view text) {
    const auto start = std::find_if_not(text.rbegin(), text.rend(), [](char c) {
        return sim::is_alphanumeric(c) || c == '_' || c == '-' || c == '.';
    });
    return {start.base(), text.end()};
}

/// `TOKEN=x`, `?token=x` and `--token x`
bool names_secret_argument(std::string_view word) {
    return word == sim::upper_case(word) ? names_secret_variable(word)
                                         : ends_with_any(word, {"token"});
}

std::string_view password_in(std::string_view login) {
    const std::size_t colon = login.find(':');
    return colon == std::string_view::npos ? std::string_view() : login.substr(colon + 1);
}

constexpr std::string_view value_ends = " \t\r\n\"'\\&,;)";

/// The secret in an argument, such as the one after `curl -u`.
FoundSecret secret_after_blank(std::string_view before, std::string_view rest, TextKind kind) {
    const std::string_view word = last_word(before);
    if (ends_with_any(before, {" -u", " --user"}))
        return {password_in(value_at_start(rest, " \n")), "PASSWORD"};
    const bool is_option = kind == TextKind::command && word.starts_with("--") &&
                           !rest.starts_with('-') && names_secret_variable(variable_name(word)) &&
                           word != "--key";
    if (is_option || ends_with_any(before, {"--password", "bearer"}))
        return {value_at_start(rest, value_ends), variable_name(word)};
    if (!ends_with_any(before, {" -b", " --cookie"})) return {};
    const std::string_view cookie = value_at_start(rest, " \n");
    // Otherwise it is the name of a file.
    return {cookie.contains('=') ? cookie : std::string_view(), "COOKIE"};
}

/// The secret that follows the blank, colon or equals sign at this position, if any.
FoundSecret secret_after(std::string_view text, std::size_t at, TextKind kind) {
    const std::string_view rest = text.substr(at + 1);
    std::string_view name = text.substr(0, at);
    if (text[at] == ' ') return secret_after_blank(name, rest, kind);
    if (rest.starts_with("//")) {
        const std::string_view host = rest.substr(0, rest.find_first_of("/ \n\"", 2));
        const std::size_t end = host.rfind('@');
        if (end == std::string_view::npos) return {};
        const std::string_view login = host.substr(2, end - 2);
        return {!login.contains(':') && looks_random(login) ? login : password_in(login),
                variable_name(last_word(name)) + "_PASSWORD"};
    }
    name = name.substr(0, name.find_last_not_of(" \"'\\]") + 1);
    if (names_credential(name) && !names_password(name))
        return {value_at_start(
                    rest, text[at] == ':' || kind == TextKind::data ? "\r\n\"'\\" : value_ends),
                variable_name(last_word(name))};
    if (names_password(name) ||
        (kind == TextKind::command && text[at] == '=' && names_secret_argument(last_word(name))))
        return {value_at_start(rest, value_ends), variable_name(last_word(name))};
    return {};
}

std::string_view lead_of(std::string_view value, std::string_view text) {
    const std::string_view before(text.begin(), value.begin());
    const auto word_end = std::find_if(before.rbegin(), before.rend(), sim::is_alphanumeric);
    const auto word = std::find_if_not(word_end, before.rend(), sim::is_alphanumeric);
    return {word.base(), before.end()};
}

/// As in `password=x`, `"password": "x"`, `Cookie: x`, `curl -u ann:x` and `amqp://ann:x@host`.
std::vector<FoundSecret> named_secrets_in(std::string_view text, TextKind kind) {
    std::vector<FoundSecret> found;
    for (std::size_t at = 0; (at = text.find_first_of(" :=", at)) != std::string_view::npos;) {
        FoundSecret secret = secret_after(text, at++, kind);
        if (secret.value.empty()) continue;
        at = static_cast<std::size_t>(secret.value.end() - text.begin());
        secret.lead = lead_of(secret.value, text);
        if (!is_no_secret(secret.value)) found.push_back(std::move(secret));
    }
    // `$token` could also be a password in quotes, unless the text sets that variable.
    std::erase_if(found, [&](const FoundSecret& each) {
        const std::size_t sign = each.value.rfind('$');
        return sign != std::string_view::npos &&
               std::ranges::contains(words_in(text, "_$"), each.value.substr(sign + 1));
    });
    return found;
}

/// A webhook's URL has its secret in the path.
void add_random_segments(std::string_view url, const std::string& name,
                         std::vector<FoundSecret>& found) {
    if (!url.starts_with("http://") && !url.starts_with("https://") &&
        !url.starts_with("{service}/"))
        return;
    for (const std::string_view segment : path_segments(url))
        if (looks_random(segment)) found.push_back({segment, name + "_PATH"});
}

}  // namespace

std::vector<FoundSecret> secrets_in_data(std::string_view name, std::string_view text) {
    // A table may count its cookies.
    if (!names_password(name) && (!names_credential(name) || number_in(text)))
        return named_secrets_in(text, TextKind::data);
    if (is_no_secret(text)) return {};
    return {{text, variable_name(name)}};
}

std::vector<FoundSecret> secrets_in_command(std::string_view text) {
    std::vector<FoundSecret> found = named_secrets_in(text, TextKind::command);
    for (const std::string_view word : words_in(text, "-_=+./:{}@%"))
        if (const std::size_t equals = word.find('='); equals != std::string_view::npos)
            add_random_segments(word.substr(equals + 1), variable_name(word.substr(0, equals)),
                                found);
    // A placeholder makes another value in each trial, and the shell expands `$TOKEN` by itself.
    std::erase_if(found, [](const FoundSecret& each) {
        return std::ranges::any_of(std::array{"{key", "{n}", "{n:", "{k}", "{secret-", "$(", "${"},
                                   [&](const char* mark) { return each.value.contains(mark); });
    });
    return found;
}

std::vector<FoundSecret> secrets_in_variable(std::string_view name, std::string_view value) {
    std::vector<FoundSecret> found = named_secrets_in(value, TextKind::command);
    for (FoundSecret& each : found)
        each.name = variable_name(name) + each.name.substr(each.name.rfind('_') + 1).insert(0, "_");
    add_random_segments(value, variable_name(name), found);
    std::error_code error;
    if (names_secret_variable(name) && !is_no_secret(value) &&
        !(value.contains('/') && std::filesystem::exists(value, error)))
        found.push_back({value, variable_name(name)});
    return found;
}

bool looks_random(std::string_view text) {
    // A JWT or a key in base64 has dots or slashes between long parts. A path starts with one.
    if (text.find_first_of("./") != std::string_view::npos) {
        constexpr std::size_t long_part = 16;
        const std::vector<std::string_view> parts = words_in(text, "-_=+");
        return text.find_first_of("./") > 0 && text.find_first_of(" :") == std::string_view::npos &&
               std::ranges::any_of(parts, [](std::string_view part) {
                   return part.size() >= long_part && looks_random(part);
               });
    }
    constexpr std::size_t shortest = 8;
    constexpr int fewest_changes = 3;
    if (text.size() < shortest) return false;
    const auto is_digit = [](char c) { return c >= '0' && c <= '9'; };
    // A name such as `sendInvoiceMailNow` has a few capitals too, so they count only in a long
    // word.
    constexpr std::size_t long_word = 20;
    int changes = 0;
    for (std::size_t i = 0; i < text.size(); ++i) {
        const char c = text[i];
        if (!sim::is_alphanumeric(c) && !std::string_view("-_=+:").contains(c)) return false;
        if (i == 0 || !sim::is_alphanumeric(c) || !sim::is_alphanumeric(text[i - 1])) continue;
        const auto is_capital = [&](std::size_t at) { return text[at] >= 'A' && text[at] <= 'Z'; };
        const bool has_two_capitals = i > 1 && is_capital(i - 2) && is_capital(i - 1);
        if (is_digit(c) != is_digit(text[i - 1]) ||
            (text.size() >= long_word && has_two_capitals && !is_capital(i)))
            ++changes;
    }
    return changes >= fewest_changes;
}

std::vector<std::string_view> path_segments(std::string_view url) {
    url = url.substr(0, url.find_first_of("?#"));
    if (const std::size_t scheme = url.find("://"); scheme != std::string_view::npos)
        url.remove_prefix(scheme + 3);
    std::vector<std::string_view> segments;
    for (std::size_t at = 0; (at = url.find('/', at)) != std::string_view::npos;) {
        const std::string_view rest = url.substr(++at);
        segments.push_back(rest.substr(0, rest.find('/')));
    }
    return segments;
}

std::string variable_name(std::string_view name) {
    std::string upper = sim::upper_case(sim::trimmed(name, "-._@"));
    std::ranges::replace_if(
        upper, [](char c) { return !sim::is_alphanumeric(c); }, '_');
    return upper.empty() ? "SECRET" : upper;
}

}  // namespace redeliver::tester
