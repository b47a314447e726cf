#include "tester/setup/compose/keys.h"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "tester/setup/compose/files.h"

namespace redeliver::tester::compose {
namespace {

/// The names have blanks between them.
struct KnownKeys {
    std::string_view read;
    std::string_view harmless;
};

constexpr KnownKeys top_keys = {.read = "include services",
                                // A service that uses a secret or a config has that key itself.
                                .harmless = "configs name networks secrets version volumes"};

constexpr KnownKeys service_keys = {
    .read =
        "build command container_name depends_on deploy entrypoint env_file environment expose "
        "extends hostname image links networks ports profiles restart scale volumes working_dir",
    // Limits, privileges, and how the engine runs or watches the container.
    .harmless =
        "annotations attach blkio_config cap_add cap_drop cgroup cgroup_parent cpu_count "
        "cpu_percent cpu_period cpu_quota cpu_rt_period cpu_rt_runtime cpu_shares cpus cpuset "
        "develop dns dns_opt dns_search group_add healthcheck init isolation label_file labels "
        "logging mac_address mem_limit mem_reservation mem_swappiness memswap_limit "
        "oom_kill_disable oom_score_adj pids_limit platform privileged pull_policy read_only "
        "runtime security_opt shm_size stdin_open storage_opt sysctls tmpfs tty ulimits user "
        "userns_mode"};

constexpr std::array<std::pair<std::string_view, KnownKeys>, 2> nested_keys = {
    {{"build",
      {.read = "args context dockerfile dockerfile_inline target",
       // They concern only the building, which the user does.
       .harmless = "cache_from cache_to entitlements extra_hosts isolation labels network no_cache "
                   "platforms privileged provenance pull sbom secrets shm_size ssh tags ulimits"}},
     {"deploy",
      {.read = "replicas restart_policy",
       .harmless = "endpoint_mode labels placement resources rollback_config update_config"}}}};

void add_unused(const Node& map, const KnownKeys& keys, const std::string& prefix,
                std::vector<std::string>& unused) {
    const auto is_in = [](const Node& member, std::string_view list) {
        return std::ranges::count(fields_of(list, " "), member.key) > 0;
    };
    for (const Node& member : map.members())
        if (!member.is_null() && !member.key.starts_with("x-") && !is_in(member, keys.read) &&
            !is_in(member, keys.harmless))
            unused.push_back(prefix + member.key);
}

}  // namespace

std::vector<std::string> unused_service_keys(const Node& service) {
    std::vector<std::string> unused;
    add_unused(service, service_keys, "", unused);
    for (const auto& [name, keys] : nested_keys)
        add_unused(service[name], keys, std::string(name) + ".", unused);
    return unused;
}

std::vector<std::string> unused_top_keys(const Node& root) {
    std::vector<std::string> unused;
    add_unused(root, top_keys, "", unused);
    return unused;
}

}  // namespace redeliver::tester::compose
