#pragma once

#include <sys/types.h>

#include <vector>

#include "tester/world/sandbox/private_files.h"

namespace redeliver::tester {

/// Brings a sandbox to a saved state, which may be that of another sandbox. No service may be
/// running. Sockets and named pipes are recreated without their other end. Throws NotTestable.
void reset_files(const PrivateFiles& files, const FileState& state);

/// The same while these processes run. They keep their sockets, and new files that they use as
/// memory or as locks. Returns false, perhaps halfway, if one relies on a file that must change.
bool restore_files(const PrivateFiles& files, const FileState& state,
                   const std::vector<pid_t>& processes);

/// Whether the processes have left more than logs and what `restore_files` lets them keep.
bool have_left_files(const PrivateFiles& files, const FileState& state,
                     const std::vector<pid_t>& processes);

}  // namespace redeliver::tester
