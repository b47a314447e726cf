#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "scenarios/own/own_kind.h"
#include "scenarios/own/system.h"

namespace redeliver {

/// What came of a check. Where something is wrong, `text` says what, why, and how to see it again.
struct CheckResult {
    bool holds = true;
    std::string text;
};

/// The result of one trial, for tests that choose their own seeds, such as RapidCheck properties.
class TrialVerdicts {
public:
    /// Whether the trial has tested the promise, and it held. Both functions throw
    /// std::invalid_argument if the system has no promise of this name.
    bool holds(std::string_view promise) const;
    bool breaks(std::string_view promise) const;

    /// The seed, each violation, and the command that replays the trial. `program` is the path of
    /// the program that calls `redeliver::main` for this system.
    std::string report(const std::string& program) const;

private:
    friend class Check;
    struct Promise {
        std::string name;
        bool holds = false;
        /// `run-2 has a second row in replies`. Empty unless the promise is violated.
        std::string violation;
    };

    const Promise& find(std::string_view promise) const;

    std::vector<Promise> promises_;
    std::uint64_t seed_ = 0;
    std::string replay_arguments_;
};

/// Tries a system of one's own: first without any fault, then with what it is told to. The first
/// promise that breaks is made small and explained.
///
/// All of it runs in a process of its own, so that code that crashes, hangs or keeps something in a
/// static variable leaves the test alive; under a debugger, and where the program has other
/// threads, in this one.
///
/// `REDELIVER_OUT` names the folder for cases and pages, the current one otherwise. With
/// `REDELIVER_CASE=FILE` nothing is searched: the trial of that case runs once, in this process and
/// on this thread, so that breakpoints are met.
class Check {
public:
    explicit Check(const own::OwnKind& kind) : kind_(kind) {}

    /// So many, each with faults of its own; 100 unless told otherwise.
    Check& seeds(std::uint64_t count);
    /// Every kind of fault at every step of one trial, one at a time.
    Check& every_single_fault();
    /// Every pair of faults of these kinds, at every two steps: many trials, so few kinds.
    Check& every_pair_of(std::vector<std::string> faults);
    /// Leaves out a kind of fault, by the name that `explore --only` has for it. Call it for each
    /// that your system does not promise to survive.
    Check& without(std::string fault);
    /// As on the command line: `idle_threshold=5m`.
    Check& set(std::string setting);
    /// Of its files and of the command that replays them; a test is named by itself.
    Check& named(std::string name, std::string replay);
    /// Asks after every trial whether an expectation within the code under test has failed.
    Check& heeding(std::function<bool()> has_failed);

    CheckResult run() const;
    /// In place of `run`: runs the one trial of this seed in this process, with the settings of
    /// `set`. Throws std::invalid_argument for a wrong setting.
    TrialVerdicts run_seed(std::uint64_t seed) const;

private:
    /// In this process.
    CheckResult run_here(const scenarios::Scenario& story) const;

    const own::OwnKind& kind_;
    std::uint64_t seeds_ = 100;
    bool tries_singles_ = false;
    std::vector<std::string> pairs_;
    std::vector<std::string> left_out_;
    std::vector<std::string> settings_;
    std::string name_;
    std::string replay_;
    std::function<bool()> has_failed_;
};

namespace own {

/// The kind that stands for a class, made known to whoever reads files.
template <class S>
OwnKind& kind_for() {
    static OwnKind& kind = [&]() -> OwnKind& {
        scenarios::add_system(kind_of<S>());
        return kind_of<S>();
    }();
    return kind;
}

}  // namespace own

/// `check<Payments>().seeds(100).every_single_fault()`
template <class S>
Check check() {
    return Check(own::kind_for<S>());
}

}  // namespace redeliver
