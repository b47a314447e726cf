#pragma once

#include <set>
#include "tester/evidence/messages/request_history.h"
#include "tester/evidence/record.h"
#include "tester/verdict/schedules/series.h"

namespace redeliver::tester {

/// The runs that --scheduled tests, as one watch without faults has shown them. Everything that
/// also happens between them is background.
class ScheduledRuns {
public:
    ScheduledRuns(const Record& watch, const TrialWrites& writes, const IgnoreList& ignored);

    bool is_empty() const { return spans_.empty(); }
    /// Whether each job has come again, even if it then found nothing to do.
    bool have_recurred() const { return have_recurred_; }

    /// Nothing unless each job has recurred.
    std::optional<Milliseconds> longest_period() const;

    /// A trial has the first run of each job, and time to recover. It ends between two runs.
    Staging staging(Milliseconds horizon) const;
    /// Lets the requests of the runs become steps.
    void mark_requests(const Record& watch, RequestHistory& history) const;
    /// The writes of the watch, or of a start, that no run makes.
    TrialWrites background_of(TrialWrites writes) const;

private:
    struct Job {
        /// The end of its first run, and the start of a later one.
        Milliseconds first{0};
        Milliseconds later{0};
        std::optional<Milliseconds> period = {};
        /// Its later runs have no effect.
        bool has_single_run = false;
    };

    void add_spans(const Series& series);
    bool is_during_run(Milliseconds time) const;
    static Job job_of_single_run(const Series& series, const Record& watch);

    std::vector<Job> jobs_;
    /// The end of each run, by its start. They do not overlap.
    std::map<Milliseconds, Milliseconds> spans_;
    std::set<std::string> own_writes_;
    bool have_recurred_ = true;
};

/// Five seconds past a minute such as :01 or :11, so that no usual cron job is due during the
/// start.
TimeOfDay quiet_time_after(TimeOfDay now);
/// Gives the writes of each run their own `Write::call`, because two runs may well add equal rows.
void number_runs(TrialWrites& trial);
/// Leaves the faults to the first of all runs that have the same steps.
void mark_later_runs(Record& baseline);

}  // namespace redeliver::tester
