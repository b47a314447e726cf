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

/// The tables of a database and the statements about them, parsed once for all trials of a thread.
class SqlCache {
public:
    /// The cache of this thread for these CREATE statements.
    static std::shared_ptr<SqlCache> of(std::string_view tables);

    explicit SqlCache(std::string_view tables) : tables_(read_tables(tables)) {}

    const Tables& tables() const { return tables_; }
    /// As `read_query`. The next call overwrites the result, so copy it before you block.
    const Query& query(std::string_view sql, std::span<const model::database::Value> parameters);
    /// As the function of this name.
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
