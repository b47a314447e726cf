#pragma once

#include <memory>

#include "properties/delivery/fold.h"
#include "scenarios/pipeline/promises.h"

namespace redeliver::pipeline {

/// Creates the checker for a promise about state (see is_about_state). It checks the whole history
/// when the trial ends.
std::unique_ptr<properties::DeliveryPromise> make_end_state_promise(const Promise& promise,
                                                                    const Evidence& evidence);

}  // namespace redeliver::pipeline
