// Which kinds of fault `redeliver test` injects, given its options and the age of its files.

#include "cli/test_faults.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "cli/test_file.h"
#include "scenarios/json/bad_input.h"
#include "tests/cli/program.h"

namespace redeliver::cli {
namespace test_faults_test {

using processes::Fault;
using testing::AllOf;
using testing::Contains;
using testing::Each;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsSupersetOf;
using testing::Not;
using testing::ThrowsMessage;
using testing::Truly;

TestOptions file_with(const std::string& members) {
    const TemporaryFolder folder;
    return read_test_file(folder.write("worker.json", R"({"command": ["true"], )" + members + "}"));
}

FaultChoice choice_with(const std::string& members) {
    return choose_faults(file_with(R"("worker_file": 3, )" + members));
}

TEST(ChooseFaults, HasOutagesAndDuplicatesByDefault) {
    const FaultChoice choice = choose_faults({});
    EXPECT_THAT(choice.faults, IsSupersetOf({Fault::killed_before, Fault::short_outage,
                                             Fault::long_outage, Fault::published_twice}));
    EXPECT_THAT(choice.faults, Not(Contains(Fault::empty_restart)));
    EXPECT_EQ(choice.left_out, "");
    EXPECT_EQ(choice_with("").faults, choice.faults);
}

TEST(ChooseFaults, AddsAndRemovesKinds) {
    const FaultChoice choice =
        choice_with(R"("with": ["empty restart", "paused"], "without": ["outage"])");
    EXPECT_THAT(choice.faults,
                AllOf(Contains(Fault::empty_restart), Contains(Fault::paused).Times(1),
                      Not(Contains(Fault::short_outage)), Not(Contains(Fault::long_outage))));
    EXPECT_THAT(choice.left_out, HasSubstr("--without leaves out: short outage, long outage"));
    EXPECT_THAT(
        choice_with(R"("only": ["outage"], "with": ["slow"], "without": ["long outage"])").faults,
        ElementsAre(Fault::short_outage, Fault::slow));
}

TEST(ChooseFaults, GivesOlderFilesOnlyTheNewKindsThatTheyName) {
    for (const char* const version : {"", R"("worker_file": 2)"}) {
        const FaultChoice choice = choose_faults(file_with(version));
        EXPECT_THAT(choice.faults,
                    AllOf(Contains(Fault::paused), Each(Not(Truly(processes::is_new_kind)))));
        EXPECT_THAT(choice.left_out, HasSubstr(R"(worker.json has no "worker_file": 3)"));
    }
    EXPECT_THAT(choose_faults(file_with(R"("with": ["outage"])")).faults,
                AllOf(Contains(Fault::long_outage), Not(Contains(Fault::published_twice))));
    EXPECT_THAT(choose_faults(file_with(R"("only": ["published twice"])")).faults,
                ElementsAre(Fault::published_twice));
}

TEST(WorkerFile, IsWrittenInVersion3AndReadAgain) {
    TestOptions options = file_with(R"("with": ["empty restart"], "without": ["outage"], "jobs": 3,
                                       "horizon_s": 60, "real_time": true)");
    const std::string text = test_file_text(options);
    EXPECT_THAT(text, HasSubstr("\n  \"worker_file\": 5,\n"));
    const TemporaryFolder folder;
    options = read_test_file(folder.write("worker.json", text));
    EXPECT_THAT(options.with, ElementsAre(Fault::empty_restart));
    EXPECT_THAT(options.without, ElementsAre(Fault::short_outage, Fault::long_outage));
    EXPECT_EQ(options.jobs, 3U);
    EXPECT_EQ(options.setup.horizon, std::chrono::seconds{60});
    EXPECT_TRUE(options.setup.is_real_time);
    EXPECT_EQ(options.old_file, "");
}

TEST(WorkerFile, RefusesANewerVersionAndAnUnknownKind) {
    EXPECT_THAT([] { file_with(R"("worker_file": 6)"); },
                ThrowsMessage<scenarios::BadInput>(HasSubstr("/worker_file")));
    EXPECT_THAT(
        [] { file_with(R"("without": ["outag"])"); },
        ThrowsMessage<scenarios::BadInput>(AllOf(HasSubstr("/without"), HasSubstr("'outage'"))));
}

}  // namespace test_faults_test
}  // namespace redeliver::cli
