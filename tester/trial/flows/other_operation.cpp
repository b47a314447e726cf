#include "tester/trial/flows/other_operation.h"

#include <algorithm>
#include <cctype>
#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "tester/evidence/messages/cells.h"

namespace redeliver::tester {
namespace {

std::vector<std::string_view> tokens_in(std::string_view text) {
    const auto is_in_token = [](unsigned char c) {
        return std::isalnum(c) != 0 || c == '_' || c == '-' || c == '.' || c == '%';
    };
    std::vector<std::string_view> tokens;
    for (const auto* at = text.begin();
         (at = std::find_if(at, text.end(), is_in_token)) != text.end();) {
        const auto* const end = std::find_if_not(at, text.end(), is_in_token);
        tokens.emplace_back(std::exchange(at, end), end);
    }
    return tokens;
}

/// What the ids and secrets of a recorded run have become in this one.
class Renewals {
public:
    void learn(std::string_view recorded, std::string_view live) {
        const std::vector<std::string_view> before = tokens_in(recorded);
        const std::vector<std::string_view> now = tokens_in(live);
        for (std::size_t i = 0; before.size() == now.size() && i < now.size(); ++i)
            if (before[i] != now[i]) values_[name_at(before, i)] = now[i];
    }

    void learn(const HttpCall& recorded, const HttpCall& live) {
        if (recorded.reply && live.reply) {
            learn(recorded.reply->fields, live.reply->fields);
            learn(plain_body(*recorded.reply), plain_body(*live.reply));
        }
        learn(recorded.request.target, live.request.target);
        learn(recorded.request.fields, live.request.fields);
        learn(recorded.request.body, live.request.body);
    }

    std::string applied_to(std::string_view text, const std::string& old_key,
                           const std::string& key) const {
        const std::vector<std::string_view> tokens = tokens_in(text);
        std::string result;
        const auto* rest = text.begin();
        for (std::size_t i = 0; i < tokens.size(); ++i) {
            const auto found = values_.find(name_at(tokens, i));
            result.append(std::exchange(rest, tokens[i].end()), tokens[i].begin());
            result += found != values_.end() ? found->second
                                             : replaced(std::string(tokens[i]), old_key, key);
        }
        return result.append(rest, text.end());
    }

private:
    using Fields = std::map<std::string, std::string>;

    void learn(const Fields& recorded, const Fields& live) {
        for (const auto& [name, value] : recorded)
            if (live.contains(name) && name != "date" && name != "content-length")
                learn(fmt::format("{}: {}", name, value),
                      fmt::format("{}: {}", name, live.at(name)));
    }

    /// The 5 of `order_id: 5` is not that of `quantity: 5`. A long token is the same anywhere.
    static std::string name_at(const std::vector<std::string_view>& tokens, std::size_t i) {
        constexpr std::size_t shortest_unique = 8;
        return fmt::format(
            "{} {}", i == 0 || tokens[i].size() >= shortest_unique ? "" : tokens[i - 1], tokens[i]);
    }

    std::map<std::string, std::string> values_;
};

/// As far as the two paths are alike, the ids become those of the request under test.
void aim_at_same_row(HttpCall& call, const FlowRequest& other, const FlowRequest& own,
                     const HttpCall& live) {
    std::vector<std::string> path = call.path();
    const std::vector<std::string> its_name = segments_of(other.name);
    const std::vector<std::string> own_name = segments_of(own.name);
    for (std::size_t i = 0;
         i < std::min(its_name.size(), own_name.size()) && its_name[i] == own_name[i]; ++i)
        path.at(i) = live.path().at(i);
    std::string& target = call.request.target;
    target.replace(0, target.find('?'), fmt::format("{}", fmt::join(path, "/")));
}

void add_tokens(const HttpCall& call, std::set<std::string, std::less<>>& tokens) {
    std::string text = call.request.target + " " + call.request.body;
    for (const auto& [name, value] : call.request.fields) text += " " + value;
    if (call.reply) {
        text += " " + plain_body(*call.reply);
        for (const auto& [name, value] : call.reply->fields) text += " " + value;
    }
    for (const std::string_view token : tokens_in(text)) tokens.emplace(token);
}

/// It keeps the key of the run, or else its form, as a UUID or a time must.
std::string other_token(std::string token, const std::string& key) {
    const std::size_t digit = token.find_last_of("0123456789");
    if (token.contains(key) || digit == std::string::npos) return token + "-2";
    token[digit] = token[digit] == '1' ? '0' : '1';
    return token;
}

}  // namespace

HttpCall with_new_keys(const FlowRun& live, const FlowRun& recorded) {
    std::set<std::string, std::less<>> known;
    for (const HttpCall& each : recorded.calls) add_tokens(each, known);
    for (std::size_t i = 0; i + 1 < live.calls.size(); ++i) add_tokens(live.calls[i], known);
    const auto renewed = [&](std::string_view text, bool is_key) {
        std::string result;
        const auto* rest = text.begin();
        for (const std::string_view token : tokens_in(text)) {
            result.append(std::exchange(rest, token.end()), token.begin());
            result += is_key || !known.contains(token) ? other_token(std::string(token), live.key)
                                                       : std::string(token);
        }
        return result.append(rest, text.end());
    };
    HttpCall call = live.calls.back();
    model::http::Request& request = call.request;
    request.target = renewed(request.target, false);
    if (!request.fields.contains("content-encoding")) request.body = renewed(request.body, false);
    for (auto& [name, value] : request.fields)
        if (name.contains("idempotency"))
            value = renewed(value, true);
        else if (name.ends_with("-id") && !is_credential(name))
            value = renewed(value, false);
    call.bytes = plain_bytes(request);
    return call;
}

HttpCall adapted_call(const FlowRequest& other, const FlowRequest& own, const FlowRun& live,
                      const std::vector<FlowRun>& recorded) {
    const bool has_come = other.flow == own.flow && live.position_of(other) < live.calls.size();
    const FlowRun& source = has_come ? live : recorded.at(other.flow);
    HttpCall call = source.calls.at(source.position_of(other));
    Renewals renewals;
    for (std::size_t i = 0; i < std::min(source.calls.size(), live.calls.size()); ++i) {
        if (source.calls[i].request.method != live.calls[i].request.method) break;
        // Two flows may begin alike, and differ from their operations on.
        if (other.flow != own.flow &&
            (i + 1 == live.calls.size() || i == source.position_of(other)))
            break;
        renewals.learn(source.calls[i], live.calls[i]);
    }
    const auto renewed = [&](std::string_view text) {
        return renewals.applied_to(text, source.key, live.key);
    };
    model::http::Request& request = call.request;
    request.target = renewed(request.target);
    if (!request.fields.contains("content-encoding")) request.body = renewed(request.body);
    const std::map<std::string, std::string>& own_fields = live.calls.back().request.fields;
    for (auto& [name, value] : request.fields) {
        const std::string line = renewed(fmt::format("{}: {}", name, value));
        const std::string old = std::exchange(value, line.substr(line.find(": ") + 2));
        if (other.flow != own.flow && value == old && is_credential(name) &&
            own_fields.contains(name))
            value = own_fields.at(name);
    }
    aim_at_same_row(call, other, own, live.calls.back());
    call.bytes = plain_bytes(request);
    return call;
}

}  // namespace redeliver::tester
