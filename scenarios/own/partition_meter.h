#pragma once

#include <memory>

#include "properties/delivery/strain.h"

namespace redeliver::own {

/// A properties::DeliveryMeter that also follows the lag of each Kafka partition.
std::unique_ptr<properties::StrainMeter> make_partition_meter(const model::StepTable& kinds);

}  // namespace redeliver::own
