#pragma once

#include <optional>
#include <string>
#include <vector>

#include "tester/world/stores/change_log.h"
#include "tester/world/stores/store.h"

namespace redeliver::tester {

/// A store whose server logs its changes, so that a trial costs only what it writes.
class LoggedStore : public Store {
public:
    void begin() final;
    std::vector<Write> take_writes() final;
    bool undo() final;
    std::string undo_failure() const final { return undo_failure_; }
    void spread_keys() final;
    void reset(const std::string& dump) final;
    bool has_write_log() const final { return true; }

protected:
    virtual ChangeLog& log() = 0;
    /// The committed writes since the last call that are no rows, and so need no undo.
    virtual std::vector<Write> take_messages() { return {}; }
    /// The services have started, and may have changed the schema.
    virtual void after_begin() {}

    /// Reads the log, and keeps its writes for `take_writes`.
    void collect();

private:
    struct Savepoint {
        Schema schema;
        Sequences sequences = {};
        TableBalances changed_since = {};
    };

    bool go_back_to(Savepoint& savepoint);
    bool cancel_writes(Savepoint& savepoint);
    void restore_sequences(const Sequences& earlier);
    void drop_all_but(const Schema& wanted);

    /// The first `begin` since the dump was loaded, and the last one.
    std::optional<Savepoint> first_;
    Savepoint begun_;
    std::vector<Write> writes_;
    /// The `Write::place` of each table that has been written.
    std::map<TableId, std::string> places_;
    std::string undo_failure_;
    /// Each sequence as `begin` first saw it, and how many values `spread_keys` skips in it.
    Sequences unused_sequences_;
    std::map<TableId, std::int64_t> skipped_values_;
};

}  // namespace redeliver::tester
