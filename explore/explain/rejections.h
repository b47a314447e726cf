#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "explore/trial/trial.h"
#include "sim/fault.h"

/// The changes that the search for a fix has rejected, so that a `no fix` report can say why.
namespace redeliver::explore {

/// Why a change is not offered. It has no settings, so no report can print a command for it.
struct Rejection {
    /// The check that rejected the change. The later the check, the closer the change is to a fix.
    enum class Stage : std::uint8_t {
        no_effect,      ///< The failing trial still does not keep its promise.
        healthy_work,   ///< Messages lose their work although nothing has gone wrong.
        failing_trial,  ///< The failing trial passes only by luck, or breaks another promise.
        whole_story,
        single_fault,
        half_done  ///< The promises hold, but a message keeps one effect and loses the next.
    };
    Stage stage = Stage::no_effect;
    std::string reason;  ///< For example `no_run_lost still breaks in seed 7`.
    /// The injected fault, if the change was rejected under a single fault.
    std::optional<sim::Fault> fault = {};
    std::string change = {};  ///< `worker.claim=never`, or the sentence of a named repair.
};

/// Builds the rejection for a change with which the failing trial still breaks `promise`.
Rejection still_breaks(const std::string& promise);

/// Compares the failing trial `before` and `after` a change. Returns nothing if the change keeps
/// the promise there, and newly breaks no other promise that the story expects to hold.
std::optional<Rejection> failure_in(const TrialResult& after, const TrialResult& before,
                                    const Scenario& story, const std::string& promise);

/// Keeps one rejection for each change. All values of a numeric setting, and all strengths of a
/// repair, share a `family` and count as one change.
class Rejections {
public:
    void add(const std::string& family, std::string change, Rejection rejection);
    /// Takes the family off the list, because one of its members is offered.
    void accept(const std::string& family);

    /// The few rejections that came closest to a fix, the closest first. Changes that do not even
    /// help the failing trial are listed only if no change helps it.
    std::vector<Rejection> closest() const;

private:
    std::vector<std::pair<std::string, Rejection>> by_family_;
    std::vector<std::string> accepted_;
};

}  // namespace redeliver::explore
