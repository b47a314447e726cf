// Which lines of a failed worker's output are shown first.

#include "tester/evidence/worker_log.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace redeliver::tester {
namespace worker_log_test {

using testing::ElementsAre;

TEST(FailureLines, ShowTheCauseBelowAPythonStack) {
    EXPECT_THAT(failure_lines("Traceback (most recent call last):\n"
                              "  File \"worker.py\", line 3, in <module>\n"
                              "    fields['order']\n"
                              "KeyError: 'order'\n"),
                ElementsAre("KeyError: 'order'"));
}

TEST(FailureLines, ShowTheCauseAboveANodeStack) {
    EXPECT_THAT(failure_lines("Error: no such order\n    at pay (worker.js:3:9)\n"
                              "  code: 7,\n  retry: false\n}\n\nNode.js v20.0.0\n"),
                ElementsAre("Error: no such order", "...", "Node.js v20.0.0"));
}

TEST(FailureLines, AreOtherwiseTheLastLinesWithoutColours) {
    EXPECT_THAT(failure_lines("one\ntwo\n\n\x1b[31mthree\x1b[0m\r\nfour"),
                ElementsAre("two", "three", "four"));
    EXPECT_THAT(failure_lines(""), ElementsAre());
}

TEST(FailureLines, ShowNoPartOfALineFromALongLog) {
    std::string log;
    while (log.size() < 100'000) log += "Error: the connection is lost\n";
    EXPECT_THAT(failure_lines(log), ElementsAre("Error: the connection is lost"));
}

}  // namespace worker_log_test
}  // namespace redeliver::tester
