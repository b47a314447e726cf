#include "tester/world/process/namespace_advice.h"

#include <filesystem>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tester/world/process/private_folder.h"

namespace redeliver::tester {
namespace namespace_advice_test {

TEST(NamespaceAdvice, FitsUbuntuAndDocker) {
    const PrivateFolder root;
    const std::string restriction = "proc/sys/kernel/apparmor_restrict_unprivileged_userns";
    std::filesystem::create_directories(root / "proc/sys/kernel");
    root.write(restriction, "1\n");
    EXPECT_EQ(namespace_advice(root.path()),
              "run 'sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0'");

    root.write(".dockerenv", "");
    EXPECT_THAT(namespace_advice(root.path()),
                testing::MatchesRegex(".*seccomp=unconfined.*sysctl.* on its host"));

    root.write(restriction, "0\n");
    EXPECT_THAT(namespace_advice(root.path()), testing::EndsWith("apparmor=unconfined'"));
}

}  // namespace namespace_advice_test
}  // namespace redeliver::tester
