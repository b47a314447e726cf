#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "tester/evidence/record.h"

namespace redeliver::tester {

/// Chooses faults around the effects of an application, and orders them. It depends only on the
/// steps of two baselines: one with fresh processes, and one with processes that have served a
/// request.
///
/// An effect changes something outside its process for good: a commit, a publish, a call, the fetch
/// of a job or its acknowledgement. A stretch is what a service does between two effects.
class EffectPlan {
public:
    using Faults = std::vector<PlannedFault>;

    /// `points` has the steps that can get a fault.
    EffectPlan(const Record& points, const Record& fresh, const Record& kept);

    /// A part of `all`, in the same order. It keeps every fault of the `complete` kinds.
    Faults sample(const Faults& all, const std::vector<Fault>& complete) const;
    /// The cheap faults that find the most, in the order in which to try them: an error and a kill
    /// at each effect, one retry and one overlap.
    Faults search(const Faults& faults) const;
    /// Whether nothing lasting has happened when this fault makes the request fail.
    bool precedes_all_effects(const PlannedFault& fault) const;

    /// A smaller sample gets more failures of reads, and a larger one leaves out known bookkeeping.
    static constexpr std::size_t roomy_sample = 100;

private:
    struct Point {
        Step step;
        StepTraits traits;
        bool is_effect = false;
        /// It is an effect in the middle of a loop, or in the stretch before one.
        bool is_repeat = false;
        /// Only a new process has it, for example to fill a cache.
        bool is_warm_up = false;
        /// A job's step in its broker that is no part of the work, and that an earlier job had too.
        bool is_known_bookkeeping = false;

        bool is_inner() const { return !traits.is_fetch && !traits.settles && !traits.is_late; }
    };
    /// The steps of one service for one request.
    using Course = std::vector<Point>;
    class Choice;

    Faults choose(const std::vector<Course>& courses, const Faults& all) const;
    Faults choose_fewer(const Faults& all) const;
    void add_failed_reads(Faults& chosen) const;
    static void mark_bookkeeping(Course& course);
    static void mark_repeats(Course& course);
    static std::size_t widest_window(const Course& course);
    /// The steps in the order in which a fault that comes only once tries them.
    static Course best_first(const Course& course);
    void choose_effects(const Course& course, Choice& choice) const;
    static void choose_stretches(const Course& course, Choice& choice);
    static void choose_overlaps(const Course& course, Choice& choice);
    static void choose_once(const Course& course, Fault kind, Choice& choice);

    std::vector<Course> courses_;
    /// Those up to the first effect of all, which is the last of them.
    std::vector<Step> first_steps_;
    /// The application also writes where no step shows it, as in SQLite or a file.
    bool has_unseen_writes_ = false;
};

}  // namespace redeliver::tester
