#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cli/files.h"
#include "tests/cli/program.h"

namespace redeliver::cli {
namespace compose_draft_test {

using testing::HasSubstr;
using testing::Not;

class InitFromCompose : public testing::Test {
protected:
    InitFromCompose() {
        folder.write("compose.yaml",
                     "services:\n  queue: {image: redis}\n  api: {build: ., command: serve}\n");
    }

    Finished call(const std::vector<std::string>& arguments) const {
        return run_program({.arguments = arguments, .folder = folder.path()});
    }
    std::string written(const char* name = "worker.json") const {
        return read_file(folder.path() / name);
    }

    TemporaryFolder folder;
};

TEST_F(InitFromCompose, AddsTypedOptionsAndOverwritesNothing) {
    EXPECT_EQ(call({"init", "worker", "--host", "pay.test:443", "--seconds", "9"}).exit_code, 0);
    EXPECT_EQ(call({"init", "worker"}).exit_code, 64);
    for (const char* const part : {"queue:6379", "pay.test:443", "\"seconds\": 9", "// \"flows\""})
        EXPECT_THAT(written(), HasSubstr(part));
}

TEST_F(InitFromCompose, KeepsTheValuesOfEnvFilesInAPrivateFile) {
    folder.write("compose.yaml", "services: {api: {build: ., command: serve, env_file: .env}}");
    folder.write(".env", "KEY='se\"$cret'\n");
    EXPECT_EQ(call({"init", "worker"}).exit_code, 0);
    EXPECT_THAT(written(), Not(HasSubstr("cret")));
    EXPECT_EQ(written(".env.redeliver/worker.env"), "ENV_KEY=\"se\\\"\\$cret\"\n");
    EXPECT_EQ(written(".env.redeliver/.gitignore"), "*\n");
    using std::filesystem::perms;
    EXPECT_EQ(status(folder.path() / ".env.redeliver/worker.env").permissions(),
              perms::owner_read | perms::owner_write);
}

TEST_F(InitFromCompose, YieldsToACommandOrAProcfileUnlessNamed) {
    call({"init", "worker", "a.json", "--", "true"});
    folder.write("Procfile", "web: true\n");
    call({"init", "worker", "b.json"});
    call({"init", "worker", "--compose", "compose.yaml", "c.json"});
    EXPECT_THAT(written("a.json") + written("b.json"), Not(HasSubstr("queue:6379")));
    EXPECT_THAT(written("c.json"), HasSubstr("queue:6379"));
}

TEST_F(InitFromCompose, FailsOnABadFileOnlyIfItWasNamed) {
    folder.write("compose.yaml", "services: 5\n");
    EXPECT_EQ(call({"init", "worker", "--compose", "compose.yaml"}).exit_code, 64);
    EXPECT_FALSE(exists(folder.path() / "worker.json"));
    const Finished found = call({"init", "worker"});
    EXPECT_EQ(found.exit_code, 0);
    EXPECT_THAT(found.out, HasSubstr("compose.yaml:1: services: found '5', expected a mapping"));
}

TEST_F(InitFromCompose, IsWhatTestAdvises) {
    for (const Finished& each : {call({"test"}), call({"test", "compose.yaml"}),
                                 call({"test", "--procfile", "compose.yaml"}),
                                 call({"test", "--compose", "compose.yaml"})}) {
        EXPECT_EQ(each.exit_code, 64);
        EXPECT_THAT(each.err, HasSubstr("with: redeliver init worker\n"));
    }
    call({"init", "worker"});
    EXPECT_THAT(call({"test"}).err, HasSubstr("redeliver test worker.json"));
}

}  // namespace compose_draft_test
}  // namespace redeliver::cli
