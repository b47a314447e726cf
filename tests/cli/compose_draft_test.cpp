#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>

#include "cli/io/files.h"
#include "tests/cli/program.h"
#include "tests/tester/namespaces.h"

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

    /// What the programs of a worker file print in a test. They must exit at once.
    std::string printed_by(const char* file) const {
        const Finished run = run_program(
            {.arguments = {"test", file, "--jobs", "1"},
             .environment = {std::string("PATH=") + std::getenv("PATH"), "MODE=of-the-shell"},
             .folder = folder.path()});
        return run.out + run.err;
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

TEST_F(InitFromCompose, KeepsEveryOtherValueThereToo) {
    folder.write("Dockerfile", "FROM python\nARG NPM\nENV SIGNING=zq1 FROM_ARG=$NPM\n");
    folder.write("compose.yaml", R"(services:
  api:
    build: {context: ., args: {NPM: "${NPM}"}}
    command: serve --token ${TOKEN}
    environment: {WRITTEN: zq2, URL: "postgres://zq3:${PASSWORD}@db"}
)");
    folder.write("compose.override.yaml", "services: {api: {environment: {PAYMENT: zq4}}}");
    folder.write(".env", "NPM=zq5\nTOKEN=zq6\nPASSWORD=zq7\n");
    const Finished init = call({"init", "worker", "--request", "PAYMENT=zq8 pay"});
    EXPECT_THAT(init.out + init.err + written(), Not(HasSubstr("zq")));
    for (char digit = '1'; digit <= '8'; ++digit)
        EXPECT_THAT(written(".env.redeliver/worker.env"), HasSubstr(std::string("zq") + digit));
}

TEST_F(InitFromCompose, SavesTheVariablesOfATypedWorker) {
    call({"init", "worker", "--workers", "1", "--", "env", "MODE=zq1", "URL=smtp://u:zq2@{name}",
          "printenv", "MODE", "URL"});
    EXPECT_THAT(written(), Not(HasSubstr("zq")));
    if (!tester::machine_allows_namespaces()) GTEST_SKIP() << "this machine denies namespaces";
    const std::string printed = printed_by("worker.json");
    EXPECT_THAT(printed, HasSubstr("zq1"));
    EXPECT_THAT(printed, HasSubstr("@worker-1"));
}

TEST_F(InitFromCompose, SavesTheVariablesOfEveryTypedCommandButOfNoQuery) {
    const Finished init =
        call({"init", "worker", "--service", "a: KEY=zq1 a", "--service", "b: KEY=zq2 b", "--flow",
              "buy: A=zq3 buy", "--set-up", "export B=zq4; migrate", "--check", "C=zq5 check",
              "--check", "select 1 from t where (n=1)", "--postgres", "empty"});
    EXPECT_EQ(init.exit_code, 0) << init.err;
    EXPECT_THAT(written(), Not(HasSubstr("zq")));
    for (const char* const part :
         {R"("a: KEY=\"${ENV_KEY}\" a", "b: KEY=\"${ENV2_KEY}\" b")", "\"buy: A=", "(n=1)"})
        EXPECT_THAT(written(), HasSubstr(part));
}

TEST_F(InitFromCompose, KeepsTheEnvFileOfAProcfileInEffect) {
    folder.write("Procfile", "web: MODE=zq1 sh -c 'echo $MODE $ROLE $ENV_MODE $OPEN'\n");
    folder.write(".env", "ROLE=${MODE}\nENV_MODE='$own'\nOPEN=\"a\n");
    EXPECT_THAT(call({"init", "worker", "--request", "true"}).out, HasSubstr("copied      .env"));
    EXPECT_THAT(written(), Not(HasSubstr("zq")));
    if (!tester::machine_allows_namespaces()) GTEST_SKIP() << "this machine denies namespaces";
    EXPECT_THAT(printed_by("worker.json"), HasSubstr("zq1 of-the-shell $own \"a"));
}

TEST_F(InitFromCompose, NeverReplacesTheValuesOfAnotherWorkerFile) {
    call({"init", "worker", "a/w.json", "--", "env", "KEY=a", "true"});
    call({"init", "worker", "b/w.json", "--", "env", "KEY=b", "true"});
    call({"init", "worker", "c/w.json", "--", "env", "KEY=a", "true"});
    EXPECT_EQ(written(".env.redeliver/w.env"), "ENV_KEY=\"a\"\n");
    EXPECT_THAT(written("b/w.json"), HasSubstr(".env.redeliver/w-2.env"));
    EXPECT_THAT(written("c/w.json"), HasSubstr(".env.redeliver/w.env"));
}

TEST_F(InitFromCompose, YieldsToACommandOrAProcfileUnlessNamed) {
    call({"init", "worker", "a.json", "--", "true"});
    folder.write("Procfile", "web: true\n");
    call({"init", "worker", "b.json"});
    call({"init", "worker", "--compose", "compose.yaml", "c.json"});
    EXPECT_THAT(written("a.json") + written("b.json"), Not(HasSubstr("queue:6379")));
    EXPECT_THAT(written("c.json"), HasSubstr("queue:6379"));
}

TEST_F(InitFromCompose, RefusesAFileThatItCannotParse) {
    for (const char* const yaml : {"\nservices: 5\n", "services:\n\tapi: {build: .}\n"}) {
        folder.write("compose.yaml", yaml);
        for (const Finished& each :
             {call({"init", "worker", "--compose", "compose.yaml"}), call({"init", "worker"})}) {
            EXPECT_EQ(each.exit_code, 64);
            EXPECT_THAT(each.out + each.err,
                        testing::MatchesRegex("redeliver: compose.yaml:2: [^\n]+\n"));
            EXPECT_THAT(folder.files(), testing::ElementsAre("compose.yaml"));
        }
    }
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
