#include "tester/evidence/messages/request_history.h"

#include <algorithm>
#include <functional>

#include "sim/ascii.h"

namespace redeliver::tester {
namespace {

/// A worker that never sends the same request twice must not fill the memory.
constexpr std::size_t max_remembered = 100'000;
constexpr std::size_t id_length = 16;

bool has_digit(std::string_view text) {
    return text.find_first_of("0123456789") != std::string_view::npos;
}

}  // namespace

std::string masked(std::string_view text) {
    std::string plain;
    while (!text.empty()) {
        const auto size = static_cast<std::size_t>(
            std::ranges::find_if_not(text, sim::is_alphanumeric) - text.begin());
        const std::string_view token = text.substr(0, std::max<std::size_t>(size, 1));
        text.remove_prefix(token.size());
        // A group of a UUID may happen to have no digit.
        const bool is_hex = (plain.ends_with("*-") || (size == 8 && text.starts_with('-'))) &&
                            token.find_first_not_of("abcdef") == std::string_view::npos;
        if (!has_digit(token) && !is_hex && size < 2 * id_length)
            plain += token;
        else if (plain.ends_with("*-") || plain.ends_with("*."))
            plain.pop_back();
        else
            plain += '*';
    }
    return plain;
}

std::size_t path_start(std::string_view name) {
    if (const std::size_t blank = name.find(" /"); blank != std::string_view::npos)
        return blank + 1;
    for (const char* const method : {"GET ", "HEAD ", "POST ", "PUT ", "PATCH ", "DELETE "})
        if (name.starts_with(method)) return name.find('/');
    return std::string_view::npos;
}

std::string without_path_ids(std::string_view name) {
    const auto path = path_start(name);
    if (path == std::string_view::npos) return std::string(name);
    std::string plain(name.substr(0, path));
    for (std::size_t at = path, end = 0; at < name.size(); at = end) {
        end = std::min(name.find('/', at + 1), name.size());
        const std::string_view segment = name.substr(at + 1, end - at - 1);
        // A single digit is usually the version of an API.
        const bool is_number =
            segment.size() > 1 && segment.find_first_not_of("0123456789") == std::string_view::npos;
        plain += '/';
        plain += is_number || !ids_in(segment).empty() ? "{id}" : segment;
    }
    return plain;
}

std::string shape_of(const model::Request& request) {
    constexpr std::size_t longest_part = 1000;
    std::string shape;
    std::string previous;
    for (const std::string& part : request.shape) {
        const bool is_data = part.size() > longest_part || std::ranges::any_of(part, [](char c) {
                                 return c < ' ' && c != '\n' && c != '\t';
                             });
        std::string next = is_data ? "*" : masked(part);
        // A list of ids has the same shape at any length.
        if (next != previous) shape += next + ' ';
        previous = std::move(next);
    }
    return shape;
}

std::string kind_of_reply(const std::string& shape, const model::Response& reply) {
    // A function that finds no job may return one row of NULLs.
    const bool is_empty =
        std::ranges::all_of(reply.texts, [](const std::string& text) { return text.empty(); });
    return shape + (reply.changed_data ? "\nchanged " : "\n") +
           (is_empty ? masked(reply.content) : "data");
}

std::string inferred_name(const model::Request& request) {
    constexpr std::size_t longest = 40;
    const bool is_plain =
        std::ranges::all_of(request.target, [](char c) { return c > ' ' && c < 127; });
    if (request.target.empty() || !is_plain) return without_path_ids(request.name);
    return request.name + " " + masked(request.target).substr(0, longest);
}

std::vector<std::string> ids_in(std::string_view text) {
    const auto is_part = [](char c) { return sim::is_alphanumeric(c) || c == '-' || c == '_'; };
    std::vector<std::string> ids;
    while (!text.empty()) {
        const auto size =
            static_cast<std::size_t>(std::ranges::find_if_not(text, is_part) - text.begin());
        const std::string_view word = text.substr(0, size);
        if (size >= id_length && size <= 8 * id_length && has_digit(word)) ids.emplace_back(word);
        text.remove_prefix(std::min(size + 1, text.size()));
    }
    return ids;
}

void RequestHistory::add_background(const model::Request& request) {
    if (background_.size() < max_remembered) background_.insert(shape_of(request));
    if (common_ids_.size() >= max_remembered) return;
    if (!request.target.empty()) common_ids_.insert(request.target);
    for (const std::string& text : request.texts)
        for (std::string& id : ids_in(text)) common_ids_.insert(std::move(id));
}

void RequestHistory::add_idle_reply(const std::string& shape, const model::Response& reply) {
    if (idle_replies_.size() < max_remembered) idle_replies_.insert(kind_of_reply(shape, reply));
}

bool RequestHistory::is_idle_reply(const std::string& shape, const model::Response& reply) const {
    return idle_replies_.contains(kind_of_reply(shape, reply));
}

void RequestHistory::add_scheduled(const std::string& shape) {
    background_.erase(shape);
    scheduled_.insert(shape);
}

bool RequestHistory::is_new(const model::Request& request, const model::Response& reply) {
    std::string exchange = request.name;
    for (const std::string& text : request.texts) exchange += '\0' + text;
    exchange += '\1' + reply.content;
    if (exchanges_.size() >= max_remembered) exchanges_.clear();
    return exchanges_.insert(std::hash<std::string>()(exchange)).second;
}

bool RequestHistory::is_inferred_step(const std::string& name) const {
    const auto found = inferred_.find(name);
    return found != inferred_.end() && found->second >= 2;
}

void RequestHistory::add_skipped(const std::string& name, Skipped reason) {
    constexpr std::size_t max_names = 1000;
    if (skipped_.size() >= max_names) return;
    Skipped& known = skipped_.emplace(name, reason).first->second;
    known = std::max(known, reason);
}

}  // namespace redeliver::tester
