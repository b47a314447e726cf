// Processes that somebody else wrote, and what is left of them.

#include "tester/world/process/child.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <chrono>
#include <csignal>
#include <fstream>
#include <thread>

#include "tester/world/process/not_testable.h"
#include "tests/cli/program.h"

namespace redeliver::tester {
namespace child_test {

using namespace std::chrono_literals;
using testing::HasSubstr;
using testing::ThrowsMessage;

class ChildTest : public testing::Test {
protected:
    cli::TemporaryFolder folder;

    static Child::Command shell(const std::string& script) {
        return {.words = {"/bin/sh", "-c", script}};
    }
    /// What a process has written into a file of the folder, once it has.
    std::string read(const std::string& name) const {
        std::string line;
        for (int i = 0; i < 5000 && line.empty(); ++i) {
            std::ifstream file(folder.path() / name);
            std::getline(file, line);
            std::this_thread::sleep_for(1ms);
        }
        return line;
    }
    std::string in_folder(const std::string& name) const { return (folder.path() / name).string(); }
};

Child::End await_end(Child& child) {
    for (int i = 0; i < 5000; ++i) {
        if (const auto end = child.end()) return *end;
        std::this_thread::sleep_for(1ms);
    }
    ADD_FAILURE() << "it goes on";
    return {};
}

bool is_alive(const std::string& pid) { return ::kill(std::stoi(pid), 0) == 0; }

TEST_F(ChildTest, TellsWhoWaitsForOneAnswerAndDoesNothingElse) {
    const auto waits_for_one = [&](const std::string& how) {
        std::filesystem::remove(in_folder("ready"));
        const std::string program =
            "import asyncio, socket, threading\n"
            "door = socket.create_server(('127.0.0.1', 0))\n"
            "line = socket.create_connection(door.getsockname())\n"
            "print('now', file=open('" +
            in_folder("ready") + "', 'w'))\n" + how;
        const Child child({.words = {"python3", "-c", program}});
        read("ready");
        for (int i = 0; i < 200; ++i) {
            if (child.activity().awaits_one_reply) return true;
            std::this_thread::sleep_for(1ms);
        }
        return false;
    };
    EXPECT_TRUE(waits_for_one("line.recv(1)"));
    EXPECT_TRUE(waits_for_one("line.settimeout(60)\nline.recv(1)"));
    // These may have something else in hand.
    EXPECT_FALSE(waits_for_one("asyncio.run(asyncio.sleep(60))"));
    EXPECT_FALSE(
        waits_for_one("threading.Thread(target=line.recv, args=[1]).start()\nline.recv(1)"));
}

TEST_F(ChildTest, TellsHowItEndedAndWhatItPrinted) {
    Child child(shell("echo one; echo two >&2; echo; echo three; exit 3"));
    EXPECT_EQ(text(await_end(child)), "exit code 3");
    EXPECT_EQ(child.read_output(), "one\ntwo\n\nthree\n");
}

TEST_F(ChildTest, SaysWhyACommandDoesNotStart) {
    EXPECT_THAT([&] { Child({.words = {"no-such-program"}}); },
                ThrowsMessage<NotTestable>(
                    HasSubstr("cannot start no-such-program: No such file or directory")));
}

TEST_F(ChildTest, LeavesNobodyBehindWhoeverIsStopped) {
    std::string child_pid;
    std::string other_pid;
    {
        // One in its group, and one that has left it.
        Child child(shell("sleep 1000 & echo $! > " + in_folder("child") +
                          "; setsid sleep 1000 & echo $! > " + in_folder("other") + "; wait"));
        child_pid = read("child");
        other_pid = read("other");
        ASSERT_TRUE(is_alive(child_pid));
        ASSERT_TRUE(is_alive(other_pid));
        child.signal(SIGSTOP);
    }
    EXPECT_FALSE(is_alive(child_pid));
    EXPECT_FALSE(is_alive(other_pid));
}

TEST_F(ChildTest, TakesItsOwnChildrenAlongWhenItEnds) {
    Child child(shell("sleep 1000 & echo $! > " + in_folder("child")));
    EXPECT_EQ(await_end(child).code, 0);
    const std::string pid = read("child");
    for (int i = 0; i < 5000 && is_alive(pid); ++i) std::this_thread::sleep_for(1ms);
    EXPECT_FALSE(is_alive(pid));
}

TEST_F(ChildTest, IsBusyWhileItSleepsOrComputes) {
    Child sleeper(shell("echo > " + in_folder("asleep") + "; exec sleep 1000"));
    Child reader(shell("read line < " + in_folder("pipe") + " || mkfifo " + in_folder("pipe") +
                       "; echo ready > " + in_folder("ready") + "; read line < " +
                       in_folder("pipe")));
    EXPECT_EQ(read("ready"), "ready");
    const auto comes_to_be = [](const Child& child, bool wanted) {
        for (int i = 0; i < 5000; ++i) {
            const Activity activity = child.activity();
            if ((activity.runs || activity.sleeps) == wanted) return true;
            std::this_thread::sleep_for(1ms);
        }
        return false;
    };
    EXPECT_TRUE(comes_to_be(sleeper, true));
    EXPECT_TRUE(comes_to_be(reader, false));
    EXPECT_TRUE(comes_to_be(sleeper, true));
}

}  // namespace child_test
}  // namespace redeliver::tester
