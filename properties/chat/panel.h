#pragma once

#include <cstddef>
#include <memory>

#include "properties/chat/ledger.h"
#include "properties/chat/rare_paths.h"
#include "properties/checking/property.h"
#include "properties/checking/run_places.h"
#include "sim/recorder.h"

namespace redeliver::properties {

/// The ledger, the rare paths and all promises of the chat back end, watching one trial after the
/// other.
///
/// Each comes to what it would alone. But they share the rows of the runs and the ledger's view of
/// the streams, and a step costs one call, in which it is shown to all who heed its kind.
class Panel {
public:
    explicit Panel(const Terms& terms);
    ~Panel();
    Panel(const Panel&) = delete;
    Panel& operator=(const Panel&) = delete;

    /// Forgets every step, and from now on is shown those of this recorder, which has to be there
    /// until the last verdict.
    void watch(sim::Recorder& recorder, const RarePaths::Servers& servers);
    /// The same for who will ask only the ledger.
    void keep_ledger(sim::Recorder& recorder);

    const Ledger& ledger() const { return ledger_; }
    const RarePaths& paths() const { return paths_; }
    /// Once for each, after the last step: of the promise at this place of `promises()`.
    Verdict conclude(std::size_t promise, sim::Ending ending);

private:
    class Seats;

    RunPlaces places_;
    Ledger ledger_{&places_};
    RarePaths paths_{&places_, &ledger_.streams()};
    std::unique_ptr<Seats> seats_;
};

}  // namespace redeliver::properties
