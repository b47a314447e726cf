#include "scenarios/own/sql_cache.h"

#include <array>
#include <utility>

namespace redeliver::own {

namespace {

/// Limits the size of the caches. A system that formats values into its SQL produces an unbounded
/// number of different statements.
constexpr std::size_t most_cached = 500;

}  // namespace

std::shared_ptr<SqlCache> SqlCache::of(std::string_view tables, SqlClient client) {
    thread_local std::array<std::map<std::string, std::shared_ptr<SqlCache>, std::less<>>, 2>
        by_client;
    auto& caches = by_client[std::to_underlying(client)];
    if (const auto known = caches.find(tables); known != caches.end()) return known->second;
    if (caches.size() == most_cached) caches.clear();
    return caches.emplace(tables, std::make_shared<SqlCache>(tables, client)).first->second;
}

const Query& SqlCache::query(std::string_view sql,
                             std::span<const model::database::Value> parameters) {
    const auto known = parsed_.find(sql);
    if (known != parsed_.end() && parameters.size() >= known->second.parameters) {
        rebind(known->second.query, tables_, parameters);
        return known->second.query;
    }
    uncached_ = read_query(tables_, sql, parameters);
    if (parsed_.size() < most_cached)
        parsed_.emplace(sql, Parsed{uncached_, own::parameter_count(sql)});
    return uncached_;
}

std::size_t SqlCache::parameter_count(std::string_view sql) const {
    const auto known = parsed_.find(sql);
    return known != parsed_.end() ? known->second.parameters : own::parameter_count(sql);
}

}  // namespace redeliver::own
