#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "tester/world/stores/store.h"

namespace redeliver::tester {

/// A store without a change log. It finds writes by reading all of its data again.
class ComparedStore : public Store {
public:
    void begin() final;
    std::vector<Write> take_writes() final;
    bool undo() final;
    std::string undo_failure() const final { return undo_failure_; }
    void reset(const std::string& dump) final;
    bool has_write_log() const final { return false; }

protected:
    struct StoredTable {
        std::vector<std::string> columns = {};
        std::vector<std::string> key = {};
        /// In the store's own encoding.
        std::multiset<std::string> rows = {};
        Columns declared = {};
    };
    using Contents = std::map<std::string, StoredTable>;

    virtual Contents read() = 0;
    virtual Row row_of(const StoredTable& table, const std::string& stored) const = 0;
    /// `changed` are the stored rows that the table has lost or gained.
    virtual Columns columns_of(const StoredTable& table,
                               const std::vector<std::string>& /*changed*/) const {
        return table.declared;
    }
    /// Rolls back the transactions that can outlive their client, before the next trial meets them.
    virtual void drop_leftovers() {}
    /// Replaces the rows of these tables while clients stay connected. False if that fails.
    virtual bool restore(const Contents& tables) = 0;
    /// Whether a connected client may see `restore` in a change feed.
    virtual bool has_followers() const { return false; }
    virtual void after_reset() {}
    void set_undo_failure(const std::string& why) { undo_failure_ = why; }

private:
    bool go_back(bool may_write);
    static const StoredTable& table_in(const Contents& contents, const std::string& name);
    static std::set<std::string> changed_tables(const Contents& before, const Contents& after);
    std::vector<Row> rows_only_in(const StoredTable& table, const StoredTable& other) const;

    /// The data at the first `begin`, at the last one, and when writes were last taken.
    std::shared_ptr<const Contents> first_;
    std::shared_ptr<const Contents> begun_;
    std::shared_ptr<const Contents> taken_;
    std::string undo_failure_;
};

}  // namespace redeliver::tester
