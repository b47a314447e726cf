#pragma once

#include <memory>

#include "properties/delivery/fold.h"
#include "scenarios/pipeline/promises.h"

namespace redeliver::pipeline {

/// The fold of a promise about state. It checks the whole history when the trial is over.
std::unique_ptr<properties::DeliveryPromise> make_end_state_promise(const Promise& promise,
                                                                    const Evidence& evidence);

}  // namespace redeliver::pipeline
