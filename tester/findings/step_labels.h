#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "tester/evidence/record.h"

namespace redeliver::tester {

/// The SQL of a request without its parameters. Empty for any other request.
std::string sql_of(const Event& event);
/// The first few columns of that SQL. The text of a long statement is cut off.
std::vector<std::string> columns_of(const Event& event);
/// The first words of the SQL at which the trial's first fault has fired, without any values.
std::string statement_at_fault(const Record& record);

/// Names steps for a reader. Plans and files know a statement by its verb and its table. If a
/// service has different statements with one such name, each also gets its columns: `UPDATE letters
/// (position)`.
class StepLabels {
public:
    /// For a step that two records have, the first one counts.
    void add(const Record& record);

    std::string of(const Step& step) const;
    /// The text of any event, with the label in place of its step's name.
    std::string of(const Event& event) const;
    /// The label of the step with this name that the event belongs to.
    std::string of(const std::string& command, const Event& event) const;
    /// Which of the steps with its label this is, from 1.
    std::uint32_t occurrence_of(const Step& step) const;
    /// Empty unless the step is a statement.
    std::string sql(const Step& step) const;

private:
    using Columns = std::vector<std::string>;
    struct Statement {
        std::string sql;
        Columns columns;
    };

    std::string suffix(const std::string& name, const Columns& columns) const;

    std::map<Step, Statement> statements_;
    /// By `Step::name`.
    std::map<std::string, std::set<Columns>> variants_;
};

StepLabels labels_of(const Record& baseline, const Record& trial);

}  // namespace redeliver::tester
