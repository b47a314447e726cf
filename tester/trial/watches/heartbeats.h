#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

#include "tester/trial/state/ledger.h"

namespace redeliver::tester {

/// Connections that a broker closes because their worker has missed its heartbeats.
class Heartbeats {
public:
    Heartbeats(TrialState& trial, Timeline& timeline, Ledger& ledger)
        : trial_(trial), timeline_(timeline), ledger_(ledger) {}

    /// Heartbeats follow the workers' clock, because the broker's stands still while they work.
    void pass_time(Elapsed time);
    /// Ends the trial if one message makes its worker miss them again and again.
    void note_missed();

private:
    TrialState& trial_;
    Timeline& timeline_;
    Ledger& ledger_;
    /// The processes that have just missed them.
    std::vector<ClientId> silent_;
    std::map<std::uint32_t, std::uint32_t> lost_attempts_;
};

}  // namespace redeliver::tester
