#pragma once

#include <functional>
#include <string>
#include <vector>

#include "tester/world/process/descriptor.h"
#include "tester/world/sandbox/view_mounts.h"

namespace redeliver::tester {

/// The namespaces that all processes of a sandbox share. They need no process to stay alive, and
/// vanish with redeliver.
struct Namespaces {
    /// Closed if redeliver has the privileges to do without.
    Descriptor user = Descriptor();
    Descriptor mounts = Descriptor();
    Descriptor ipc = Descriptor();
    /// The root folder inside.
    Descriptor root = Descriptor();
    /// As in `MountedView`.
    Descriptor stage = Descriptor();
    std::vector<Region> regions = {};
};

/// Throws NotTestable, with the cure if the system denies them.
Namespaces create_namespaces(const ViewPlan& plan, const std::string& own_folder,
                             const std::function<void()>& attend);

}  // namespace redeliver::tester
