#include "sim/fast_path.h"

#include "sim/world.h"

namespace redeliver::sim {

bool FastPath::finish_sleep(Process& self) {
    return run(self, [&] {
        const Agenda::Event* const next = loop_.agenda().soon();
        const bool is_own_wake = next != nullptr && next->index == self.index_ &&
                                 next->extra == self.wait_generation_ &&
                                 kind_of(*next) == EventKind::wake;
        if (!is_own_wake || !advance_to(next->at)) return false;
        loop_.agenda().take_soon();
        return true;
    });
}

}  // namespace redeliver::sim
