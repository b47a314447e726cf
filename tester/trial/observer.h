#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "tester/trial/decide/decide.h"
#include "tester/trial/timekeeper.h"
#include "tester/trial/watches/commit_watch.h"

namespace redeliver::tester {

/// Takes the snapshots of a trial.
class Observer {
public:
    struct Sources {
        Ledger& ledger;
        Requests& requests;
        CommitWatch& commits;
        const Caller& caller;
        Publisher& publisher;
        Supervisor& supervisor;
        Injector& injector;
        Timekeeper& timekeeper;
    };

    /// `serve` keeps the workers going while a command counts the effects.
    Observer(TrialState& trial, Sources sources, std::function<void(Moment began)> serve)
        : trial_(trial), from_(sources), serve_(std::move(serve)) {}

    /// Remembers the consumer groups that are there before the first message.
    void begin();
    /// With only the facts that cost nothing.
    Snapshot take(std::optional<std::string> busy_with = {});
    /// Returns false if something has happened meanwhile, so that the snapshot is of no use.
    bool add(const Look& look, Snapshot& snapshot);
    /// What `conclude` needs, after a last count. Nothing if a worker makes progress meanwhile.
    std::optional<Snapshot> take_last(const Messages& left);
    /// The next count says nothing about how late effects come.
    void forget_count() { has_counted_ = false; }

private:
    WorkerView view_of(const Worker& worker);
    std::optional<Snapshot::Running> running_request();
    model::TimeLimits time_limits() const;
    Backlog backlog() const;
    Milliseconds latest_expiry(const Backlog& backlog) const;
    void count_while_serving();
    bool count_effects(const Look& look);

    TrialState& trial_;
    Sources from_;
    std::function<void(Moment began)> serve_;
    std::set<std::string> first_groups_;
    bool has_counted_ = false;
    Moment next_count_{};
    /// The progress and the number of jumps when the effects were last counted.
    std::pair<Moment, std::uint32_t> counted_for_;
    std::optional<Milliseconds> first_effect_;
};

}  // namespace redeliver::tester
