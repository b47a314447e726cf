#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "scenarios/own/sql.h"

namespace redeliver::own {

/// Caches a parsed schema and the parsed statements on it, for all trials of one thread.
class SqlCache {
public:
    /// The cache of this thread for these CREATE statements.
    static std::shared_ptr<SqlCache> of(std::string_view tables, SqlClient client = SqlClient::cpp);

    explicit SqlCache(std::string_view tables, SqlClient client = SqlClient::cpp)
        : tables_(read_tables(tables, client)) {}

    const Tables& tables() const { return tables_; }
    /// A cached `read_query`. The next call may overwrite the result, so copy it before you block.
    const Query& query(std::string_view sql, std::span<const model::database::Value> parameters);
    /// A cached own::parameter_count.
    std::size_t parameter_count(std::string_view sql) const;

private:
    struct Parsed {
        Query query;
        std::size_t parameters = 0;
    };

    Tables tables_;
    std::map<std::string, Parsed, std::less<>> parsed_;
    Query uncached_;
};

}  // namespace redeliver::own
