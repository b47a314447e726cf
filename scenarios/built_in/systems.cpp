// The systems that the program comes with. A new one adds a line here.

#include <array>

#include "scenarios/story/system_kind.h"

namespace redeliver::scenarios {

std::span<const SystemKind* const> built_in_systems() {
    static const std::array all = {
        &chat_system(),
    };
    return all;
}

}  // namespace redeliver::scenarios
