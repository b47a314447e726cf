#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "explore/search/campaign.h"
#include "reports/text/look.h"
#include "scenarios/story/scenario.h"

namespace redeliver::reports {

/// What a story came to, as a table shows it. What there is none of is `-`.
struct StoryCells {
    std::string seeds;
    std::string lost;    ///< Messages, of all seeds.
    std::string twice;   ///< Answered twice.
    std::string redone;  ///< Worked on twice.
    std::string half;    ///< How long half of them waited for their answer, at most.
    std::string most;    ///< How long 99 of 100 did.
    std::string behaviours;
    std::string rate;     ///< Trials a second.
    std::string paths;    ///< `2/3`: rare paths that were reached, of those that must be.
    std::string outcome;  ///< What held and what broke as expected, or what is not as expected.
};
StoryCells cells_of(const scenarios::Scenario& story, const explore::StoryResult& result);

/// One line per story as `run` finishes it. The columns are fixed by what is going to run, so that
/// each line can be printed as soon as its story is done and all align.
class StoryLines {
public:
    /// The stories that will run, and the largest number of seeds.
    StoryLines(const std::vector<scenarios::Scenario>& stories, std::uint64_t seeds,
               const Look& look);

    std::string heading() const;
    std::string line(const scenarios::Scenario& story, const explore::StoryResult& result) const;
    /// Below the line.
    std::string notes(const std::vector<std::string>& sentences) const;

private:
    std::string row(const std::vector<std::string>& cells, const std::string& outcome,
                    Tone tone) const;

    std::size_t name_width_ = 5;
    std::size_t seeds_width_ = 5;
    Look look_;
};

/// What all stories came to together.
struct RunTotals {
    std::uint64_t stories = 0;
    std::uint64_t trials = 0;
    std::uint64_t wrong = 0;     ///< Stories.
    std::uint64_t unproven = 0;  ///< Stories in which something was merely not shown.
    std::uint64_t fingerprint = 0;
    double seconds = 0;
    /// The run was interrupted or is still going on, so it cannot be as expected.
    bool is_unfinished = false;

    void add(const explore::StoryResult& result);
    bool as_expected() const { return wrong == 0 && unproven == 0 && !is_unfinished; }
};

/// `all as expected`, or `1 FAIL, 2 UNPROVEN, not finished`.
std::string totals_outcome(const RunTotals& totals, const Look& look);

/// `All 43 stories gave their expected results`, or how many did not.
std::string totals_sentence(const RunTotals& totals);

/// `43 stories, 8,600 trials, all as expected in 12.3 s, fingerprint 0123456789abcdef`.
std::string summary_line(const RunTotals& totals, const Look& look);

}  // namespace redeliver::reports
