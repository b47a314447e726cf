#include "tester/world/process/namespace_advice.h"

#include <algorithm>
#include <array>
#include <fstream>
#include <string_view>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace redeliver::tester {

std::string namespace_advice(const std::string& root) {
    struct Switch {
        std::string_view name;
        std::string_view denies;
        std::string_view allows;
    };
    // The first is Ubuntu's since 24.04, and the second is Debian's.
    constexpr std::array switches = {
        Switch{"kernel.apparmor_restrict_unprivileged_userns", "1", "0"},
        Switch{"kernel.unprivileged_userns_clone", "0", "1"},
        Switch{"user.max_user_namespaces", "0", "10000"},
        Switch{"user.max_mnt_namespaces", "0", "10000"},
        Switch{"user.max_ipc_namespaces", "0", "10000"},
        Switch{"user.max_pid_namespaces", "0", "10000"},
        Switch{"user.max_net_namespaces", "0", "10000"}};
    std::vector<std::string> changes;
    for (const auto& [name, denies, allows] : switches) {
        std::string path(name);
        std::ranges::replace(path, '.', '/');
        std::string value;
        std::ifstream(fmt::format("{}/proc/sys/{}", root, path)) >> value;
        if (value == denies) changes.push_back(fmt::format("{}={}", name, allows));
    }
    const std::string sysctl = fmt::format("run 'sudo sysctl -w {}'", fmt::join(changes, " "));
    const std::string flags =
        "start the container with '--security-opt seccomp=unconfined --security-opt "
        "apparmor=unconfined'";
    if (std::ifstream(root + "/.dockerenv") || std::ifstream(root + "/run/.containerenv"))
        return changes.empty() ? flags : fmt::format("{}, and {} on its host", flags, sysctl);
    return changes.empty()
               ? "it needs Linux 5.12 or later, and root or user namespaces; in Docker, " + flags
               : sysctl;
}

}  // namespace redeliver::tester
