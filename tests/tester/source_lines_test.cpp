#include "tester/world/sources/source_lines.h"

#include <gtest/gtest.h>

#include "tester/findings/step_sources.h"
#include "tester/world/process/shell_command.h"
#include "tester/world/sources/stack_log.h"
#include "tests/cli/program.h"

namespace redeliver::tester {
namespace source_lines_test {

/// The origin of a step whose stack has only this file.
SourceLine line_in(const std::string& file,
                   const std::filesystem::path& project = "/srv/gems/shop-2") {
    const Step step = {.command = "SET", .message = 1};
    Record record;
    record.traits[step] = {};
    record.stacks[step] = {"\t" + (project / file).string() + ":7"};
    return sources_of(record, project).lines[step];
}

TEST(SourceLines, AFolderMayHaveANameLikeThatOfALibrary) {
    for (const char* const file : {"a.rb", "shop-packages/rq/a.py", "/srv/shop-packages/a.py",
                                   "lib/python/a.py", "gems/billing/a.rb", "lib/ruby/a.rb"})
        EXPECT_EQ(line_in(file).file, file);
}

TEST(SourceLines, AreDroppedIfAStepMayBeAnotherInTheBaseline) {
    const auto step = [](const char* command, std::uint32_t occurrence) {
        return Step{.command = command, .message = 1, .occurrence = occurrence};
    };
    const auto lines_left = [&](const std::vector<Step>& baseline) {
        Sources sources = {.lines = {{step("COMMIT", 1), {"a.py", 1}},
                                     {step("INSERT", 1), {"a.py", 2}},
                                     {step("COMMIT", 2), {"a.py", 3}}}};
        drop_doubtful_lines(sources,
                            {.steps = {step("COMMIT", 1), step("INSERT", 1), step("COMMIT", 2)}},
                            {.steps = baseline});
        return sources.lines.size();
    };

    EXPECT_EQ(lines_left({step("COMMIT", 1), step("INSERT", 1), step("COMMIT", 2)}), 3U);
    EXPECT_EQ(lines_left({step("GET", 1), step("COMMIT", 1), step("INSERT", 1), step("COMMIT", 2)}),
              3U);
    EXPECT_EQ(lines_left({step("COMMIT", 1), step("COMMIT", 2), step("INSERT", 1)}), 2U);
    EXPECT_EQ(
        lines_left({step("COMMIT", 1), step("INSERT", 1), step("COMMIT", 2), step("COMMIT", 3)}),
        1U);
}

TEST(SourceLines, OfAWriteAreItsOwnAndOfACommitThoseOfItsFirstStatement) {
    const Course course = {.steps = {{.target = "tags"}, {.target = "posts"}, {.name = "COMMIT"}}};

    EXPECT_EQ(statement_of({.steps = {0, 1}}, course), 1U);
    EXPECT_EQ(statement_of({.steps = {0, 1, 2}}, course), 0U);
}

TEST(SourceLines, InstalledFilesAreNotTheUsers) {
    for (const char* const file :
         {"venv/site-packages/a.py", "/usr/lib64/python3.12/ssl.py", "node_modules/a/b.js",
          "/var/lib/gems/3.1.0/gems/redis-5.0/a.rb", "vendor/bundler/gems/a-fe12/a.rb",
          "/usr/lib/ruby/3.1.0/net/http.rb"})
        EXPECT_EQ(line_in(file).file, "");
}

TEST(SourceLines, PipSaysWhatItHasInstalledIntoTheProject) {
    const cli::TemporaryFolder project;
    std::filesystem::create_directory(project.path() / "rq-2.0.dist-info");
    project.write("rq-2.0.dist-info/RECORD", "rq/worker.py,sha256=x,1\r\n");
    EXPECT_EQ(line_in("rq/worker.py", project.path()),
              (SourceLine{.line = 7, .library = "RQ", .library_file = "rq/worker.py"}));
    EXPECT_EQ(line_in("worker.py", project.path()).file, "worker.py");
}

TEST(SourceLines, AStepBelongsToTheInnermostLibraryThatIsNoClient) {
    const auto library_of = [](const std::vector<std::string>& files) {
        const Step step = {.command = "SELECT mails", .message = 1};
        Record record;
        record.traits[step] = {};
        std::string& stack = record.stacks[step].emplace_back();
        for (const std::string& file : files) stack += "\t/venv/site-packages/" + file + ":7";
        return sources_of(record, "/srv/shop").lines[step].library;
    };
    EXPECT_EQ(library_of({"django/db/utils.py", "post_office/mail.py", "celery/app/trace.py"}),
              "post_office");
    EXPECT_EQ(library_of({"redis/client.py", "kombu/message.py", "celery/worker/loops.py"}),
              "Celery");
    EXPECT_EQ(library_of({"redis/client.py"}), "");
}

TEST(SourceLines, TheHookNeverAsksRubyForThePathOfCCode) {
    const cli::TemporaryFolder folder;
    const std::string ruby = folder.write("ruby.c", R"(
        #include <arpa/inet.h>
        #include <stdio.h>
        int ruby_native_thread_p(void) { return 1; }
        int rb_profile_frames(int start, int limit, const char** frames, int* lines) {
            frames[0] = "<cfunc>", lines[0] = 0;
            frames[1] = "job.rb", lines[1] = 7;
            return 2;
        }
        char* rb_profile_frame_absolute_path(char* frame) { return puts(frame), frame; }
        char* rb_string_value_ptr(char** text) { return *text; }
        int main(void) {
            struct sockaddr_in own = {AF_INET, 0, {htonl(INADDR_LOOPBACK)}};
            int unconnected = socket(AF_INET, SOCK_STREAM, 0);
            bind(unconnected, (struct sockaddr*)&own, sizeof own);
            send(unconnected, "", 0, MSG_NOSIGNAL);
        })");
    const StackLog log;
    ShellCommand command = {.text = R"(cc -rdynamic -o "$RUBY.out" "$RUBY" && "$RUBY.out")",
                            .environment = {{"RUBY", ruby}}};
    log.install(command.environment);
    EXPECT_EQ(run_shell(command, std::chrono::seconds{60}, [] {}).text, "job.rb\n");
}

}  // namespace source_lines_test
}  // namespace redeliver::tester
