#include "tester/trial/flows/http_call.h"

#include <algorithm>
#include <array>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "model/protocol.h"
#include "sim/ascii.h"
#include "tester/evidence/messages/cells.h"

namespace redeliver::tester {
namespace {

std::vector<std::string> pieces_of(std::string_view text, std::string_view separator) {
    std::vector<std::string> pieces;
    for (std::size_t end = 0; end != std::string_view::npos;) {
        end = text.find(separator);
        pieces.emplace_back(text.substr(0, end));
        if (end != std::string_view::npos) text.remove_prefix(end + separator.size());
    }
    return pieces;
}

constexpr std::uint32_t first_error = 400;

bool has_error_in_body(const model::http::Reply& reply) {
    const nlohmann::json body = nlohmann::json::parse(plain_body(reply), nullptr, false);
    if (!body.is_object()) return false;
    const auto member = [&](const char* name) { return body.value(name, nlohmann::json()); };
    if (member("ok") == false || member("success") == false) return true;
    if (body.contains("jsonrpc")) return !member("error").is_null();
    // Beside any result, errors are only about a part of the reply or of a batch.
    const auto is_result = [](const auto& each) {
        return each.key() != "errors" && each.key() != "extensions" &&
               !std::ranges::all_of(each.value(), &nlohmann::json::is_null);
    };
    const auto members = body.items();
    return member("errors").is_array() && !member("errors").empty() &&
           std::none_of(members.begin(), members.end(), is_result);
}

}  // namespace

std::vector<std::string> segments_of(std::string_view path) {
    return pieces_of(path.substr(std::min(path.find('/'), path.size())), "/");
}

std::vector<std::string> HttpCall::path() const {
    return segments_of(request.target.substr(0, request.target.find('?')));
}

bool HttpCall::is_safe() const {
    return model::access_of_http(request.method) == model::Access::reads;
}

bool HttpCall::has_failed() const { return !reply || is_error_reply(*reply); }

bool is_error_reply(const model::http::Reply& reply) {
    return reply.status >= first_error || has_error_in_body(reply);
}

std::string status_text(const model::http::Reply& reply) {
    const bool is_hidden = reply.status < first_error && has_error_in_body(reply);
    return fmt::format("{}HTTP {}", is_hidden ? "an error in a reply with " : "", reply.status);
}

bool HttpCall::has_name(const std::string& name) const {
    const auto fits = [](const std::string& wanted, const std::string& found) {
        return wanted == found || (wanted == any_id && !found.empty());
    };
    return name.starts_with(request.method + " ") &&
           std::ranges::equal(segments_of(name), path(), fits);
}

std::size_t FlowRun::position_of(const FlowRequest& request) const {
    std::uint32_t seen = 0;
    for (std::size_t i = 0; i < calls.size(); ++i)
        if (calls[i].has_name(request.name) && ++seen == request.occurrence) return i;
    return calls.size();
}

std::size_t FlowRun::failures_before(const FlowRequest& request) const {
    std::size_t count = 0;
    for (std::size_t i = position_of(request); i-- > 0;)
        count += !calls[i].is_safe() && calls[i].has_failed() ? 1U : 0U;
    return count;
}

bool is_credential(const std::string& name) {
    return std::ranges::any_of(
        std::array{"authorization", "cookie", "token", "csrf", "session", "api-key", "user-id"},
        [&](const char* part) { return name.contains(part); });
}

bool is_idempotent(const HttpCall& call, const std::string& key) {
    const model::http::Request& request = call.request;
    if (request.method == "PUT" || request.method == "DELETE") return true;
    const auto has_key = [&](std::string_view text) {
        return text.contains(key) || sim::lower_case(text).contains("idempotency");
    };
    // A key in the middle of the path or in a token says whose request it is, and not which.
    const std::string& target = request.target;
    return has_key(request.body) ||
           has_key(target.substr(std::min(target.find('?'), target.size()))) ||
           has_key(call.path().back()) ||
           std::ranges::any_of(request.fields, [&](const auto& field) {
               const auto& [name, value] = field;
               return !is_credential(name) && name != "referer" &&
                      (has_key(name) || has_key(value));
           });
}

}  // namespace redeliver::tester
