#pragma once

#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "explore/processes/fault.h"
#include "explore/processes/judgement.h"
#include "scenarios/json/bad_input.h"

namespace redeliver::processes {

/// What is known to break, and accepted: at-least-once delivery lets many workers do a message
/// twice, and whoever lives with that wants to hear of what is new. As a file it has a line for
/// each: `TWICE  killed before  XACK`. What takes several faults has all of them, with `, then `
/// between.
class KnownBreaches {
public:
    KnownBreaches() = default;
    /// Lines that begin with # say nothing. Throws scenarios::BadInput.
    KnownBreaches(std::string_view text, const std::string& file);
    /// One line, which stands there. Throws the same.
    void read(std::string_view line, const scenarios::Place& place);

    bool has(Promise promise, const PlannedFault& fault) const;
    /// Whether some of these faults are known to break it.
    bool has(Promise promise, const TrialPlan& plan) const;
    void add(Promise promise, const PlannedFault& fault);
    void add(Promise promise, const TrialPlan& plan);
    /// Whether the file has the line `version 2`. An older file knows nothing of newer kinds of
    /// fault, so they are not injected unless an option names them.
    bool knows_new_kinds() const { return knows_new_kinds_; }
    bool empty() const { return all_.empty(); }
    std::size_t size() const { return all_.size(); }

    std::string text(bool covers_new_kinds = true) const;

private:
    /// A fault at a command, whichever message it is about.
    using Culprit = std::pair<Fault, std::string>;
    using Culprits = std::vector<Culprit>;

    static Culprits culprits_of(const TrialPlan& plan);

    std::set<std::pair<Promise, Culprits>> all_;
    bool knows_new_kinds_ = false;
};

}  // namespace redeliver::processes
