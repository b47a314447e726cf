#include "tester/flows/other_operation.h"

#include <algorithm>
#include <cctype>
#include <map>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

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
    /// The 5 of `order_id: 5` is not that of `quantity: 5`. A long token is the same anywhere.
    static std::string name_at(const std::vector<std::string_view>& tokens, std::size_t i) {
        constexpr std::size_t shortest_unique = 8;
        return fmt::format(
            "{} {}", i == 0 || tokens[i].size() >= shortest_unique ? "" : tokens[i - 1], tokens[i]);
    }

    std::map<std::string, std::string> values_;
};

/// As far as the two paths are alike, the ids become those of the request under test.
void aim_at_same_row(std::string& request_line, const FlowRequest& other, const FlowRequest& own,
                     const HttpCall& live) {
    std::vector<std::string> path = HttpCall{.bytes = request_line}.path();
    const std::vector<std::string> its_name = segments_of(other.name);
    const std::vector<std::string> own_name = segments_of(own.name);
    for (std::size_t i = 0;
         i < std::min(its_name.size(), own_name.size()) && its_name[i] == own_name[i]; ++i)
        path.at(i) = live.path().at(i);
    const std::size_t start = request_line.find('/');
    request_line.replace(start, request_line.find_first_of(" ?", start) - start,
                         fmt::format("{}", fmt::join(path, "/")));
}

}  // namespace

HttpCall adapted_call(const FlowRequest& other, const FlowRequest& own, const FlowRun& live,
                      const std::vector<FlowRun>& recorded) {
    const bool has_come = other.flow == own.flow && live.position_of(other) < live.calls.size();
    const FlowRun& source = has_come ? live : recorded.at(other.flow);
    HttpCall call = source.calls.at(source.position_of(other));
    Renewals renewals;
    for (std::size_t i = 0; i < std::min(source.calls.size(), live.calls.size()); ++i) {
        if (source.calls[i].method() != live.calls[i].method()) break;
        // Two flows may begin alike, and differ from their operations on.
        if (other.flow != own.flow &&
            (i + 1 == live.calls.size() || i == source.position_of(other)))
            break;
        renewals.learn(source.calls[i].reply, live.calls[i].reply);
        renewals.learn(source.calls[i].bytes, live.calls[i].bytes);
    }
    const auto renewed = [&](std::string_view text) {
        return renewals.applied_to(text, source.key, live.key);
    };
    const std::string body = renewed(call.body());
    std::vector<std::string> lines = head_lines(call);
    const std::vector<std::string> own_lines = head_lines(live.calls.back());
    for (std::string& line : lines) {
        const std::string old = std::exchange(line, renewed(line));
        const auto same = std::ranges::find(own_lines, header_name(old), header_name);
        if (header_name(old) == "content-length")
            line = fmt::format("Content-Length: {}", body.size());
        else if (other.flow != own.flow && line == old && is_credential(old) &&
                 same != own_lines.end())
            line = *same;
    }
    aim_at_same_row(lines.front(), other, own, live.calls.back());
    call.bytes = fmt::format("{}\r\n\r\n{}", fmt::join(lines, "\r\n"), body);
    return call;
}

}  // namespace redeliver::tester
