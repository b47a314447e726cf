#pragma once

#include <optional>
#include <string>
#include <vector>
#include "tester/durations.h"
#include "tester/evidence/values/changes.h"

namespace redeliver::tester {

/// The lasting writes of one shape in a trial without a request, such as all `POST /charges`.
struct Series {
    struct Entry {
        /// Since the start of the trial. 0 if its store does not say.
        Milliseconds at{0};
        /// An update has its key, and `old+5` for each number that it changes.
        Row cells = {};
        std::string process = {};
    };
    struct Run {
        Milliseconds began{0};
        Milliseconds ended{0};
        /// The positions of its entries.
        std::size_t first = 0;
        std::size_t count = 0;
    };

    std::string shape = {};
    std::string place = {};
    Write::Kind kind = Write::Kind::row;
    Operation operation = Operation::insert;
    std::vector<Entry> entries = {};
    /// Only if it recurs until the end of the trial: the first runs, and the longest time from one
    /// to the next.
    std::vector<Run> runs = {};
    std::optional<Milliseconds> period = {};

    bool is_frequent() const { return period && *period < timing::shortest_schedule; }
    bool has_heartbeat_name() const;
    /// Its repeats are not checked, which the result says.
    bool is_heartbeat() const;
};

using AllSeries = std::vector<Series>;

/// Leaves out time stamps, the storage of job libraries, and whatever a later write takes back.
AllSeries series_in(const TrialWrites& trial, const IgnoreList& ignored);
/// Those that recur and are no heartbeats.
AllSeries recurring_work_in(const TrialWrites& watch, const IgnoreList& ignored);
/// One without entries if there is none of that shape.
const Series& series_like(const Series& wanted, const AllSeries& all);

Milliseconds length_of(const TrialWrites& trial);
/// `every hour`, `every 5 minutes`
std::string period_text(Milliseconds period);

}  // namespace redeliver::tester
