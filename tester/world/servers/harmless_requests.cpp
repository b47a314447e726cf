#include "tester/world/servers/harmless_requests.h"

#include <algorithm>
#include <array>
#include <set>

#include "sim/ascii.h"

namespace redeliver::tester {
namespace {

bool is_plain_statement(const model::Request& request) {
    static const std::set<std::string, std::less<>> verbs = {
        "BEGIN", "DELETE", "INSERT", "RELEASE", "SAVEPOINT", "SELECT", "UPDATE"};
    // No log shows these, and no rollback takes a sequence back.
    const auto has_side_effect = [](std::string text) {
        text = sim::lower_case(text);
        return std::ranges::any_of(std::array{"notify", "_lock", "nextval", "setval", "dblink"},
                                   [&](const char* word) { return text.contains(word); });
    };
    return verbs.contains(request.name.substr(0, request.name.find(' '))) &&
           std::ranges::none_of(request.texts, has_side_effect) &&
           std::ranges::none_of(request.shape, has_side_effect);
}

}  // namespace

bool leaves_no_trace(std::string_view server, const model::Request& request,
                     const model::Response& reply, bool is_log_empty) {
    using namespace std::string_view_literals;
    static const std::set<std::string, std::less<>> redis_reads = {
        "EXISTS", "GET",  "HEXISTS", "HGET", "HGETALL",   "HMGET",    "LLEN",  "LRANGE",
        "MGET",   "PING", "PTTL",    "TTL",  "SISMEMBER", "SMEMBERS", "ZSCORE"};
    if (request.role != model::Request::Role::ordinary) return !reply.changed_data;
    if (server == "Redis") return redis_reads.contains(request.name);
    // The last message of PostgreSQL's reply says whether a transaction is open.
    const bool is_uncommitted = server == "PostgreSQL" && reply.bytes.ends_with("Z\0\0\0\5T"sv) &&
                                !reply.bytes.contains("COMMIT");
    return (is_log_empty || is_uncommitted) && is_plain_statement(request);
}

}  // namespace redeliver::tester
