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

/// The result of a check. For a failure, `text` says what is wrong, why, and how to replay it.
struct CheckResult {
    bool holds = true;
    std::string text;
};

/// The result of one trial, for tests that choose their own seeds, such as RapidCheck properties.
class TrialVerdicts {
public:
    /// `holds` is true if the trial tested the promise and it held. `breaks` is true if the trial
    /// violated it. Both throw std::invalid_argument if the system has no promise of this name.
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
        /// Such as `run-2 has a second row in replies (step 12)`. Empty unless the promise is
        /// violated.
        std::string violation;
    };

    const Promise& find(std::string_view promise) const;

    std::vector<Promise> promises_;
    std::uint64_t seed_ = 0;
    std::string replay_arguments_;
};

/// Tests a user's system: first without faults, and then with the faults that you choose here. The
/// first violation is shrunk and explained.
///
/// The trials run in a child process, so the test survives code that crashes, hangs or keeps state
/// in a static variable. If a debugger is attached, or the test has other threads, no child is
/// forked and the trials run in the test's own process.
///
/// `REDELIVER_OUT` names the folder for case files (saved trials) and HTML reports. The default is
/// the current folder. With `REDELIVER_CASE=FILE`, only the trial of that case runs, on this
/// thread, so breakpoints work.
class Check {
public:
    explicit Check(const own::OwnKind& kind) : kind_(kind) {}

    /// Sets the number of trials with random faults. The default is 100.
    Check& seeds(std::uint64_t count);
    /// Also tries each kind of fault that applies to the system at every step, each in a trial of
    /// its own.
    Check& every_single_fault();
    /// Also tries every pair of faults of these kinds. That takes many trials, so name few kinds.
    Check& every_pair_of(std::vector<std::string> faults);
    /// Leaves a kind of fault out of `every_single_fault`. Name it as for `explore --only`. This
    /// does not affect `seeds` or `every_pair_of`.
    Check& without(std::string fault);
    /// Changes a setting, as `--set` does: `idle_threshold=5m`.
    Check& set(std::string setting);
    /// Sets the name of the saved files, and the command that replays them. EXPECT_REDELIVER calls
    /// this for you.
    Check& named(std::string name, std::string replay);
    /// Sets a function that returns whether an `EXPECT_…` in your code has failed. The check calls
    /// it between trials, to find the first trial that fails. It is not called if the trials run in
    /// this process.
    Check& heeding(std::function<bool()> has_failed);

    CheckResult run() const;
    /// In place of `run`: runs the one trial of this seed in this process, with the settings of
    /// `set`. Throws std::invalid_argument for a wrong setting.
    TrialVerdicts run_seed(std::uint64_t seed) const;

private:
    /// Runs the check in this process.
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

/// Returns the kind of system for a class, and registers it so that stories can name it.
template <class S>
OwnKind& kind_for() {
    static OwnKind& kind = *[&] {
        scenarios::add_system(kind_of<S>());
        return &kind_of<S>();
    }();
    return kind;
}

}  // namespace own

/// Creates a Check of the system S: `check<Payments>().seeds(100).every_single_fault()`
template <class S>
Check check() {
    return Check(own::kind_for<S>());
}

}  // namespace redeliver
