#pragma once

#include <optional>
#include <string>
#include <vector>

#include "tester/stores/change_log.h"
#include "tester/stores/store.h"

namespace redeliver::tester {

/// A store whose server logs its changes, so that a trial costs only what it writes.
class LoggedStore : public Store {
public:
    void begin() final;
    std::vector<Write> take_writes() final;
    bool undo() final;
    void reset(const std::string& dump) final;
    bool has_write_log() const final { return true; }

protected:
    virtual ChangeLog& log() = 0;
    /// Loads the dump, but lets sequences go on counting.
    virtual void reload(const std::string& dump) = 0;

    /// Reads the log, and keeps its writes for `take_writes`.
    void collect();

private:
    struct Savepoint {
        Schema schema;
        TableBalances changed_since = {};
    };

    bool go_back_to(Savepoint& savepoint);
    void drop_all_but(const Schema& wanted);

    /// The first `begin` since the dump was loaded, and the last one.
    std::optional<Savepoint> first_;
    Savepoint begun_;
    std::vector<Write> writes_;
};

}  // namespace redeliver::tester
