// tests/workers/test_sandbox.py has the tests of the sandbox that need root or servers.

#include <gtest/gtest.h>

#include <cstdlib>

#include "tests/cli/program.h"
#include "tests/tester/namespaces.h"

namespace redeliver::cli {
namespace sandbox_test {

TEST(SandboxFiles, AReadOnlyMapShowsLaterWrites) {
    if (!tester::machine_allows_namespaces()) GTEST_SKIP() << "this machine denies namespaces";
    const TemporaryFolder project;
    project.write("flag", "old");
    project.write("api.py", R"(
import mmap, os, socket
view = mmap.mmap(os.open("flag", os.O_RDONLY), 0, prot=mmap.PROT_READ)
server = socket.create_server(("127.0.0.1", int(os.environ["PORT"])))
redis = socket.create_connection(("127.0.0.1", 6379))
while True:
    with server.accept()[0] as caller, open("flag", "r+b", 0) as file:
        file.write(caller.recv(3))
        redis.send(b"*3\r\n$3\r\nSET\r\n$1\r\na\r\n$1\r\nb\r\n")
        redis.recv(5)
        caller.send(view[:3])
)");
    project.write("request.sh", R"(
exec 3<>/dev/tcp/127.0.0.1/5000
printf new >&3
read -n 3 answer <&3
test "$answer" = new
)");
    const Finished run =
        run_program({.arguments = {"test", "--service", "api: python3 -S api.py", "--request",
                                   "bash request.sh {key}", "--compare-file", "flag", "--only",
                                   "request-repeated", "--jobs", "1"},
                     .environment = {std::string("PATH=") + std::getenv("PATH")},
                     .folder = project.path()});
    EXPECT_EQ(run.exit_code, 0) << run.out << run.err;
}

}  // namespace sandbox_test
}  // namespace redeliver::cli
