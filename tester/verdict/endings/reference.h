#pragma once

#include <set>
#include <string>
#include <vector>

#include "tester/evidence/call_ids.h"
#include "tester/verdict/endings/background.h"
#include "tester/verdict/endings/details.h"

namespace redeliver::tester {

/// What a request must change, learnt from trials without faults.
class Reference {
public:
    struct Evidence {
        /// At least two.
        std::vector<TrialWrites> baselines = {};
        /// Later trials without faults, which have shown more of what varies.
        std::vector<TrialWrites> controls = {};
        /// Without any request: while the services are idle, and when they restart.
        std::vector<TrialWrites> idle = {};
        IgnoreList ignored = {};
        /// False if the baselines send a request twice, so that equal rows are to be expected.
        bool doubts_repeats = true;
        /// Those of the baseline's steps.
        std::vector<std::string> commands = {};
        bool has_fixed_clock = false;
    };

    /// A random value that is stored in a row, and sent in a mail, call or message.
    struct Link {
        /// Each is an index of `required`, with a column.
        std::size_t row = 0;
        std::string row_column;
        std::size_t sent = 0;
        std::string sent_column;
        /// The row has only a hash of the value.
        bool is_hashed = false;

        bool holds(const Change& stored, const Change& message) const;
    };

    explicit Reference(Evidence evidence);

    /// Without the background, and without what is ignored.
    std::vector<Change> changes_of(TrialWrites trial) const;

    const Evidence& evidence() const { return evidence_; }
    const ColumnRoles& roles() const { return roles_; }
    const Details& details() const { return details_; }
    const CallIds& call_ids() const { return call_ids_; }
    const Background& background() const { return background_; }
    /// Each must match one change of a trial.
    const std::vector<RowPattern>& required() const { return required_; }
    /// Changes that only some trials without faults have. Each matches any number.
    const std::vector<RowPattern>& optional() const { return optional_; }
    const std::vector<Link>& links() const { return links_; }
    /// Tables and columns that are not compared by value, because they differ without any fault.
    std::set<std::string> unstable() const;
    /// Places where a baseline adds equal rows, and nothing shows who wrote them.
    const std::set<std::string>& doubtful() const { return doubtful_; }

private:
    std::vector<Change> without_repeats(const TrialWrites& trial);

    Evidence evidence_;
    ColumnRoles roles_;
    Background background_;
    Details details_;
    CallIds call_ids_;
    std::vector<RowPattern> required_;
    std::vector<RowPattern> optional_;
    std::vector<Link> links_;
    std::set<std::string> doubtful_;
};

}  // namespace redeliver::tester
