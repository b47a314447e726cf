// The systems that the program comes with. A new one adds a line here.

#include <array>

#include "scenarios/jobs/jobs.h"
#include "scenarios/orders/orders.h"
#include "scenarios/own/own_kind.h"
#include "scenarios/story/system_kind.h"

namespace redeliver::scenarios {

std::span<const SystemKind* const> built_in_systems() {
    static const auto all = std::to_array<const SystemKind*>({
        &chat_system(),
        &own::kind_of<orders::Orders>(),
        &own::kind_of<jobs::Jobs>(),
    });
    return all;
}

}  // namespace redeliver::scenarios
