#pragma once

#include <string>
#include <vector>

#include "reports/campaign/exploration.h"
#include "reports/text/titled_table.h"

/// What is told of an exploration, in a terminal and on a page.
namespace redeliver::reports {

struct Fact {
    std::string label;
    std::string text;
    bool is_detail = false;  ///< A summary leaves it out.
};

/// `as expected`, `FAIL` or `UNPROVEN`.
std::string outcome_word(const ExplorationJudgement& judgement, const Look& look);

/// The promises that the story expects to hold, and that did. An author's own come first.
std::string held_promises(const Explored& explored);

/// What was tried, how complete that is, and how much came of it.
std::vector<Fact> facts_of(const Explored& explored);

/// What the trials did to each promise. The first row is the heading.
Columns promises_table(const explore::Exploration& result);

/// Every operation, point and kind of fault; effective hits, if faults are drawn.
std::vector<TitledTable> tables_of(const explore::Exploration& result);

}  // namespace redeliver::reports
