#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "explore/trial/trial.h"
#include "sim/fault.h"

/// The changes that a search for a fix has turned down, so that `no fix` can say why.
namespace redeliver::scenarios {

/// Why a change is not offered. It has no settings, so no report can print a command for it.
struct Rejection {
    /// The check that the change failed. A later one is closer to a fix.
    enum class Stage : std::uint8_t {
        no_effect,      ///< The failing trial does not keep its promise with the change either.
        healthy_work,   ///< Messages lose their work although nothing has gone wrong.
        failing_trial,  ///< The promise holds there, but by luck or at the cost of another.
        whole_story,
        single_fault,
        half_done  ///< The promises hold, but a message keeps one effect and loses the next.
    };
    Stage stage = Stage::no_effect;
    std::string reason;  ///< `no_run_lost still breaks in seed 7`
    /// The fault under which `reason` happens, if it is a single one.
    std::optional<sim::Fault> fault = {};
    std::string change = {};  ///< `worker.claim=never`, or the sentence of a named repair.
};

/// The rejection of a change with which the failing trial breaks its promise as before.
Rejection still_breaks(const std::string& promise);

/// Compares the failing trial `before` and `after` a change. Returns nothing if the change keeps
/// the promise there, and breaks no other that the story requires.
std::optional<Rejection> failure_in(const TrialResult& after, const TrialResult& before,
                                    const Scenario& story, const std::string& promise);

/// Keeps one rejection for each change. The values of an amount and the strengths of a repair share
/// a `family`, and count as one change.
class Rejections {
public:
    void add(const std::string& family, std::string change, Rejection rejection);
    /// Takes the family off the list, because one of its members is offered.
    void accept(const std::string& family);

    /// A few, the closest first. Changes that do not even help the failing trial are listed only if
    /// no change does.
    std::vector<Rejection> closest() const;

private:
    std::vector<std::pair<std::string, Rejection>> by_family_;
    std::vector<std::string> accepted_;
};

}  // namespace redeliver::scenarios
