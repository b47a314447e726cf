#pragma once

#include <cstddef>
#include <memory>

#include "properties/chat/ledger.h"
#include "properties/chat/rare_paths.h"
#include "properties/checking/property.h"
#include "properties/checking/run_places.h"
#include "sim/recorder.h"

namespace redeliver::properties {

/// Groups the observers of a chat trial: the ledger (what happened to each message), the counters
/// of rare paths and all promises. One panel is reused from trial to trial.
///
/// Each observer gives the same result as it would alone, but the group is faster. The observers
/// share their per-message storage and the ledger's view of the streams, and a single virtual call
/// passes a step to all that handle its kind.
class Panel {
public:
    explicit Panel(const Terms& terms);
    ~Panel();
    Panel(const Panel&) = delete;
    Panel& operator=(const Panel&) = delete;

    /// Resets all observers and subscribes them to `recorder`. The recorder must stay alive until
    /// the last call of `conclude`.
    void watch(sim::Recorder& recorder, const RarePaths::Servers& servers);
    /// Like `watch`, but resets and subscribes only the ledger. Use it if you need no verdicts.
    void keep_ledger(sim::Recorder& recorder);

    const Ledger& ledger() const { return ledger_; }
    const RarePaths& paths() const { return paths_; }
    /// Returns the verdict of the promise at this index of `promises()`. Call it once per promise,
    /// after the last step.
    Verdict conclude(std::size_t promise, sim::Ending ending);

private:
    class Dispatcher;

    RunPlaces places_;
    Ledger ledger_{&places_};
    RarePaths paths_{&places_, &ledger_.streams()};
    std::unique_ptr<Dispatcher> seats_;
};

}  // namespace redeliver::properties
