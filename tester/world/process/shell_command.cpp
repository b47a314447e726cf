#include "tester/world/process/shell_command.h"

#include <poll.h>

#include <fmt/format.h>

#include "model/protocol.h"
#include "tester/world/process/child.h"
#include "tester/world/process/not_testable.h"

namespace redeliver::tester {

Printed run_shell(const ShellCommand& command, std::chrono::seconds timeout,
                  const std::function<void()>& attend) {
    Child::Command shell = {.words = {"/bin/sh", "-c", command.text},
                            .environment = command.environment};
    if (command.prepare) command.prepare(shell);
    return run_program(std::move(shell), command.name, timeout, attend);
}

Printed run_program(Child::Command command, const std::string& name, std::chrono::seconds timeout,
                    const std::function<void()>& attend) {
    command.output = Child::Output::two_pipes;
    Child shell(command);
    const auto deadline = std::chrono::steady_clock::now() + timeout;
    Printed printed;
    while (true) {
        const auto end = shell.end();
        printed.text += shell.read_output();
        printed.errors += shell.read_errors();
        if (printed.text.size() + printed.errors.size() > model::max_input_bytes)
            throw NotTestable(fmt::format("{} printed more than {} MiB, which is the limit", name,
                                          model::max_input_bytes >> 20U));
        if (end) {
            printed.exit_code = end->signal == 0 ? end->code : 128 + end->signal;
            return printed;
        }
        if (std::chrono::steady_clock::now() > deadline)
            throw NotTestable(
                fmt::format("{} did not finish within {} s: if it needs longer, raise --patience",
                            name, timeout.count()));
        if (attend) attend();
        std::vector<::pollfd> events;
        for (const int descriptor : shell.descriptors()) events.push_back({descriptor, POLLIN, 0});
        ::poll(events.data(), events.size(), 1);
    }
}

}  // namespace redeliver::tester
