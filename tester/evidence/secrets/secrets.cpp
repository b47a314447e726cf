#include "tester/evidence/secrets/secrets.h"

#include <fnmatch.h>

#include <algorithm>
#include <random>

#include <fmt/format.h>
#include <boost/algorithm/hex.hpp>

#include "model/sqs/wire/encoding.h"
#include "sim/ascii.h"
#include "tester/evidence/messages/decoding.h"
#include "tester/evidence/messages/placeholders.h"
#include "tester/evidence/record.h"
#include "tester/evidence/values/hashes.h"
#include "tester/evidence/values/values.h"

namespace redeliver::tester {
namespace {

constexpr std::size_t checksum_digits = 20;
constexpr std::string_view mark_start = "{secret-";
/// A shorter secret is replaced only where it has a name, because it is a part of many other texts.
constexpr std::size_t shortest_known = 6;

/// The size of the mark or the checksum at the start of the text, or 0.
std::size_t mark_size(std::string_view text) {
    if (text.starts_with(secret_prefix))
        return std::min(secret_prefix.size() + checksum_digits, text.size());
    if (!text.starts_with(mark_start)) return 0;
    const std::size_t end =
        text.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_", mark_start.size());
    return end != std::string_view::npos && text[end] == '}' ? end + 1 : 0;
}

/// What the secret looks like in hexadecimal, and inside a longer text in base64.
std::vector<std::string> encodings_of(const std::string& secret) {
    std::vector<std::string> all = {boost::algorithm::hex(secret),
                                    boost::algorithm::hex_lower(secret)};
    for (std::size_t offset = 0; offset < 3; ++offset) {
        const std::string whole = model::sqs::wire::to_base64(std::string(offset, ' ') + secret);
        // The digits at both ends also have bits of the bytes around the secret.
        const std::size_t first = (8 * offset + 5) / 6;
        std::string digits = whole.substr(first, 8 * (offset + secret.size()) / 6 - first);
        all.push_back(digits);
        std::ranges::replace(digits, '+', '-');
        std::ranges::replace(digits, '/', '_');
        all.push_back(std::move(digits));
    }
    return all;
}

/// The token of `Bearer TOKEN` or `session=TOKEN` is also in a query or a row.
std::vector<FoundSecret> tokens_in(const FoundSecret& secret) {
    std::vector<FoundSecret> tokens;
    const std::string_view value = secret.value;
    for (std::size_t at = 0; (at = value.find_first_of(" =", at)) != std::string_view::npos;) {
        const std::string_view rest = value.substr(++at);
        const std::string_view token = rest.substr(0, rest.find_first_of(" ;,"));
        if (token.size() >= shortest_known && (value[at - 1] == '=' || token == rest))
            tokens.push_back({token, secret.name});
    }
    return tokens;
}

/// `Bearer` is no part of the secret, so a variable need hold only the token.
FoundSecret without_scheme(FoundSecret secret) {
    for (const std::string_view scheme : {"Bearer ", "Basic ", "Token "})
        if (secret.value.starts_with(scheme) && secret.value.size() > scheme.size()) {
            secret.lead = scheme;
            secret.value.remove_prefix(scheme.size());
        }
    return secret;
}

}  // namespace

Secrets::Secrets(std::string_view own_text, std::string own_paths)
    : own_text_(own_text), own_paths_(std::move(own_paths)) {
    constexpr int words = 8;
    std::random_device random;
    for (int i = 0; i < words; ++i) key_ += std::to_string(random()) + " ";
}

void Secrets::add_variable(std::string_view name, std::string_view value) {
    for (const FoundSecret& secret : secrets_in_variable(name, value)) add_given(secret);
    // The path of a webhook, for example, may come from a variable with any name.
    if (looks_random(value) && !own_paths_.contains(value) && !own_text_.contains(value))
        add_given({value, variable_name(name)});
}

void Secrets::add_command(std::string_view command) {
    commands_.append(command).append("\n");
    for (const FoundSecret& secret : secrets_in_command(command)) add_given(without_scheme(secret));
}

void Secrets::add_given(const FoundSecret& secret) {
    if (const auto known = marks_.find(secret.value); known != marks_.end())
        return add_leads(secret, known->second);
    std::string name = secret.name;
    for (int number = 2; !by_name_.emplace(name, secret.value).second; ++number)
        name = fmt::format("{}_{}", secret.name, number);
    add(secret, mark_with_name(name));
}

void Secrets::add_seen(const FoundSecret& secret) {
    if (secret.value == request_key_ || mark_size(secret.value) > 0) return;
    if (is_distinctive(secret.value) && commands_.contains(secret.value)) return add_given(secret);
    const std::string mark = mark_of(secret.value);
    add(secret, mark);
    if (secret.value.size() >= shortest_known && !is_distinctive(secret.value))
        in_data_.add({std::string(secret.value), mark});
}

void Secrets::add(const FoundSecret& secret, const std::string& mark) {
    add_leads(secret, mark);
    const std::string value(secret.value);
    if (!marks_.emplace(value, mark).second || value.size() < shortest_known) return;
    // A stored hash must still fit the password that was mailed.
    const std::vector<std::string> from = hashes_of(value);
    const std::vector<std::string> to = hashes_of(mark);
    for (std::size_t i = 0; i < from.size(); ++i) {
        everywhere_.add({.text = from[i], .replacement = to[i], .overrides = true});
        marks_.insert_or_assign(from[i], to[i]);
        // It hides its secret, also in a column with a name such as `token`.
        marks_.emplace(to[i], to[i]);
    }
    if (!is_distinctive(value)) return;
    for (const std::string& plain : {value, percent_decoded(value)}) {
        if (!is_distinctive(plain)) continue;
        everywhere_.add({plain, mark});
        for (std::string& encoded : encodings_of(plain))
            everywhere_.add({std::move(encoded), mark});
    }
}

void Secrets::add_leads(const FoundSecret& secret, const std::string& mark) {
    if (!sightings_.emplace(secret.name, secret.lead, secret.value).second ||
        is_distinctive(secret.value))
        return;
    std::vector<std::string> leads = {std::string(secret.lead)};
    // The name of a variable or a column is written before its value in several ways.
    if (secret.lead.empty())
        for (const std::string& name : {secret.name, sim::lower_case(secret.name)})
            for (const char* const separator : {"=", "=\"", " ", ": ", "\": \"", "\", \"", "\",\""})
                leads.push_back(name + separator);
    for (const std::string& lead : leads)
        if (!lead.empty() && !own_text_.contains(lead + std::string(secret.value)))
            everywhere_.add({.text = lead + std::string(secret.value),
                             .replacement = mark,
                             .kept = lead.size(),
                             .ends_word = true});
}

bool Secrets::is_distinctive(std::string_view secret) const {
    // A report has many numbers of its own, and none has this many digits.
    constexpr std::size_t longest_number = 20;
    if (secret.size() < shortest_known || (secret.size() <= longest_number && number_in(secret)))
        return false;
    constexpr std::size_t longest_word = 40;
    return secret.size() > longest_word || looks_random(secret) || !own_text_.contains(secret);
}

std::string Secrets::mark_of(std::string_view secret) const {
    if (const auto known = marks_.find(secret); known != marks_.end()) return known->second;
    // `pw-{key}` must stay the same in all trials.
    const std::string hash =
        hashes_of(key_ + without_key(std::string(secret), request_key_)).front();
    return std::string(secret_prefix) + hash.substr(0, checksum_digits);
}

void Secrets::learn(std::string_view name, std::string_view text) {
    for (const FoundSecret& found : secrets_in_data(name, text)) {
        const FoundSecret secret = without_scheme(found);
        // Most of them come again in every trial.
        if (sightings_.contains(Sighting(secret.name, secret.lead, secret.value))) continue;
        add_seen(secret);
        for (const FoundSecret& token : tokens_in(secret)) add_seen(token);
    }
}

/// A webhook's secret has no name in the path. A random segment is an id if it comes from the
/// trial's data, and otherwise a part of the program's settings.
void Secrets::learn_from_path(std::string_view request, const Record& record) {
    constexpr std::size_t shortest_token = 20;
    request.remove_prefix(std::min(request.find(' ') + 1, request.size()));
    for (const std::string_view segment : path_segments(request.substr(0, request.find(' ')))) {
        const auto has_it = [&](const Event& event) {
            return event.reply.contains(segment) ||
                   (event.server != "HTTP" && event.request.contains(segment));
        };
        const auto is_its_key = [&](const std::string& key) { return segment.contains(key); };
        if (segment.size() >= shortest_token && looks_random(segment) &&
            masked(segment) == segment && std::ranges::none_of(record.events, has_it) &&
            std::ranges::none_of(record.keys, is_its_key))
            add_seen({segment, "URL_PATH"});
    }
}

/// A stored token may have its name only in a reply, which a killed service never sends.
void Secrets::learn_from_column(const std::string& place, const std::string& column,
                                const std::string& value) {
    constexpr std::size_t shortest_token = 16;
    if (value.size() < shortest_token || value.contains(' ')) return;
    if (const auto known = marks_.find(value); known != marks_.end()) {
        if (known->second.starts_with(secret_prefix)) secret_columns_.emplace(place, column);
    } else if (secret_columns_.contains({place, column})) {
        add_seen({value, column});
    }
}

void Secrets::learn_from(const Record& record) {
    const TrialWrites* const data =
        record.application ? record.application->writes.get() : record.writes.get();
    set_request_key(data != nullptr ? data->key : "");
    for (const Event& event : record.events) {
        learn("", event.request);
        learn("", event.reply);
        for (const auto& [name, value] : event.headers) learn(name, value);
        if (event.server == "HTTP") learn_from_path(event.request, record);
        if (event.server != "Redis") continue;
        // As in `HSET account password x`.
        const std::vector<std::string_view> words = words_in(event.request, "-_.:@+/=!#$%&*?^~");
        for (std::size_t i = 3; i < words.size() && words[0].starts_with('H'); i += 2)
            learn(words[i - 1], words[i]);
    }
    for (const OutputLine& line : record.output) learn("", line.text);
    if (data == nullptr) return;
    const auto learn_row = [&](const Row& row) {
        for (const auto& [column, value] : row) learn(column, value);
    };
    for (const Write& write : data->writes) {
        if (write.before) learn_row(*write.before);
        if (write.after) learn_row(*write.after);
        learn_row(write.headers);
    }
    for (const Answer& answer : data->answers) learn_row(answer.cells);
    for (const Write& write : data->writes)
        if (write.after)
            for (const auto& [column, value] : *write.after)
                learn_from_column(write.place, column, value);
}

std::string Secrets::masked_data(std::string_view name, std::string_view text) const {
    const std::string known = masked(text);
    std::string result;
    const char* rest = known.data();
    for (const FoundSecret& found : secrets_in_data(name, known)) {
        const std::string_view secret = without_scheme(found).value;
        if (secret == request_key_ || mark_size(secret) > 0) continue;
        result += in_data_.applied_to({rest, secret.data()}) + mark_of(secret);
        rest = secret.data() + secret.size();
    }
    return result + in_data_.applied_to({rest, known.data() + known.size()});
}

std::string mark_with_name(std::string_view name) {
    return fmt::format("{}{}}}", mark_start, name);
}

std::set<std::string> secret_names_in(std::string_view text) {
    std::set<std::string> names;
    for (std::size_t at = 0; (at = text.find(mark_start, at)) != std::string_view::npos; ++at)
        if (const std::size_t size = mark_size(text.substr(at)); size > 0)
            names.emplace(text.substr(at + mark_start.size(), size - mark_start.size() - 1));
    return names;
}

std::string with_secrets(std::string text, const std::map<std::string, std::string>& by_name) {
    for (const std::string& name : secret_names_in(text))
        if (const auto secret = by_name.find(name); secret != by_name.end())
            text = replaced(std::move(text), mark_with_name(name), secret->second);
    return text;
}

std::string with_secrets_as_stars(std::string_view text) {
    std::string result;
    while (!text.empty()) {
        const std::size_t size = mark_size(text);
        result += size > 0 ? '*' : text.front();
        text.remove_prefix(std::max<std::size_t>(size, 1));
    }
    return result;
}

bool may_be_masked_as(const std::string& plain, std::string_view masked) {
    std::string glob;
    while (!masked.empty()) {
        const std::size_t size = mark_size(masked);
        glob += size > 0 ? std::string("*") : std::string{'\\', masked.front()};
        masked.remove_prefix(std::max<std::size_t>(size, 1));
    }
    return ::fnmatch(glob.c_str(), plain.c_str(), 0) == 0;
}

}  // namespace redeliver::tester
