#pragma once

#include <cstdint>
#include <functional>

#include "scenarios/own/backstage.h"
#include "scenarios/pipeline/design.h"
#include "scenarios/pipeline/history.h"

namespace redeliver::pipeline {

/// What the promises of a trial look at. All of it must outlive them.
struct Evidence {
    const Design& design;
    own::Backstage& backstage;
    const History& history;
    /// The place of a message among those of its session, from 1.
    std::function<std::uint32_t(MessageId)> version_of;
};

/// Adds the promise to the book of the trial. `is_excused` is as in own::PromiseTerms.
void add_promise(const Promise& promise, const Evidence& evidence,
                 std::function<bool(MessageId)> is_excused);

}  // namespace redeliver::pipeline
