#pragma once

#include <vector>

#include "tester/trial/flows/http_call.h"

namespace redeliver::tester {

/// A request that may write. Only a trial shows whether it does.
struct Candidate {
    FlowRequest request = {};
    /// In the first run.
    const HttpCall* call = nullptr;
    /// The flow has sent the same request twice before, as a poll does.
    bool is_later_round = false;
};

/// Two runs of a flow show which segments of a path are ids. Of a loop, only the first two rounds
/// count: the second may update what the first has inserted.
std::vector<Candidate> candidates_of(std::uint32_t flow, const FlowRun& first,
                                     const FlowRun& second);

}  // namespace redeliver::tester
