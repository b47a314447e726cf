#pragma once

#include <cstdint>
#include <functional>

#include "scenarios/own/system_context.h"
#include "scenarios/pipeline/design.h"
#include "scenarios/pipeline/history.h"

namespace redeliver::pipeline {

/// The data that the promises of a trial check. Everything it refers to must outlive the promises.
struct Evidence {
    const Design& design;
    own::SystemContext& system_context;
    const History& history;
    /// Returns a message's sequence number within its session, from 1. Use it only if the design
    /// has a keyed table.
    std::function<std::uint32_t(MessageId)> version_of;
};

/// Adds the promise to the trial's PromiseBook. `is_excused` says whether a message may lack the
/// effect because it was dead-lettered.
void add_promise(const Promise& promise, const Evidence& evidence,
                 std::function<bool(MessageId)> is_excused);

}  // namespace redeliver::pipeline
