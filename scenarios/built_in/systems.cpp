// The list of built-in systems. To add a system, add a line here.

#include <array>

#include "scenarios/checkout/checkout.h"
#include "scenarios/delays/delays.h"
#include "scenarios/jobs/jobs.h"
#include "scenarios/orders/orders.h"
#include "scenarios/own/own_kind.h"
#include "scenarios/pipeline/kind.h"
#include "scenarios/script/kind.h"
#include "scenarios/shards/shards.h"
#include "scenarios/story/system_kind.h"
#include "scenarios/streams/streams.h"

namespace redeliver::scenarios {

std::span<const SystemKind* const> built_in_systems() {
    static const auto all = std::to_array<const SystemKind*>({
        &chat_system(),
        &own::kind_of<orders::Orders>(),
        &jobs::kind(),
        &delays::kind(),
        &checkout::kind(),
        &shards::kind(),
        &streams::kind(),
        &pipeline::kind(),
        &script::kind(),
    });
    return all;
}

}  // namespace redeliver::scenarios
