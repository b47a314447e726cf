#pragma once

#include <sched.h>
#include <sys/mount.h>
#include <sys/wait.h>
#include <unistd.h>

namespace redeliver::tester {

/// Asks the kernel, and not the code under test, so that a broken sandbox fails its tests.
inline bool machine_allows_namespaces() {
    const pid_t child = ::fork();
    if (child == 0) {
        constexpr int kinds = CLONE_NEWNS | CLONE_NEWIPC | CLONE_NEWNET;
        const bool has_them = ::unshare(kinds) == 0 || ::unshare(kinds | CLONE_NEWUSER) == 0;
        // AppArmor may grant a namespace, and deny all capabilities in it.
        ::_exit(has_them && ::mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) == 0 ? 0
                                                                                              : 1);
    }
    int status = 0;
    if (child > 0) ::waitpid(child, &status, 0);
    return status == 0;
}

}  // namespace redeliver::tester
