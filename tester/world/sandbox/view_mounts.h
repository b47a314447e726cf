#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tester/world/process/descriptor.h"
#include "tester/world/sandbox/view_plan.h"

namespace redeliver::tester {

/// A mount of a sandbox. It covers its path, except for the mounts below that.
struct Region {
    enum class Kind : std::uint8_t { overlay, read_only, real };

    Kind kind = Kind::overlay;
    std::string path = {};
};

struct MountedView {
    /// The upper folder of the overlay at index N is `N/upper` in `stage`.
    std::vector<Region> regions = {};
    Descriptor stage = Descriptor();
    /// The first step that failed, and its errno.
    std::string failure = {};
    int reason = 0;
};

/// Gives the calling process a new root, in which overlays cover the machine's folders. An overlay
/// also cuts off the sockets and named pipes below it, even those that appear later.
///
/// The process must have a new mount namespace. `own_folder` stays real, and holds the stage.
MountedView mount_view(const ViewPlan& plan, const std::string& own_folder);

}  // namespace redeliver::tester
