#include "tester/campaign/running/user_commands.h"

#include <algorithm>
#include <sstream>

#include <fmt/format.h>

#include "scenarios/json/printable.h"
#include "tester/evidence/messages/statements.h"

namespace redeliver::tester {
namespace {

/// Returns whether a request was executed or answered.
bool serve(Gate& gate, ClientId client) {
    using State = Gate::Connection::State;
    bool has_served = false;
    for (const ConnectionId id : gate.connections_of(client)) {
        if (gate.at(id).state == State::answered) {
            gate.answer(id);
            has_served = true;
        } else if (const model::Request* const request = gate.request(id);
                   request && request->role != model::Request::Role::waiting) {
            gate.execute(id);
            has_served = true;
        }
    }
    return has_served;
}

/// Points a command of the user's at the private copies, inside the sandbox if there is one.
ShellCommand command_for_copies(ShellCommand command, const Topology& topology,
                                const ServerSet& servers, const Sandbox* sandbox) {
    const std::string command_name = command.name;
    for (const Store* const store : servers.stores()) command = store->directed(std::move(command));
    command.name = command_name;
    if (sandbox) {
        for (const Sandbox::ServerAddress& address : sandbox->servers()) {
            const model::Server& server = servers.at(servers.index_of(address.name));
            command.environment.merge(server.environment(server.usual_ports().front()));
        }
        command.prepare = [sandbox, name = command.name](Child::Command& shell) {
            sandbox->admit(shell, name);
        };
    }
    topology.add_variables(command.environment);
    return command;
}

/// With several SQL databases, the query is for the first that can run it.
std::vector<std::string> selected_rows(const ServerSet& servers, const std::string& query) {
    std::string why = "a query needs --postgres, --mysql or --sqlite";
    for (Store* const store : servers.stores()) try {
            if (auto rows = store->select(query)) return std::move(*rows);
        } catch (const NotTestable& error) {
            why = error.what();
        }
    throw NotTestable(fmt::format("--check '{}': {}", scenarios::printable(query, 60), why));
}

}  // namespace

std::vector<Gate::Input> run_set_up(const Setup& setup, const ServerSet& servers, Gate& gate,
                                    WorkerPool& pool, const std::function<void()>& attend) {
    const auto log = std::make_shared<WorkerLog>("the --set-up command");
    const auto fence = pool.make_fence();
    const ClientId client = gate.add_client(log);
    gate.record_input(client);
    Child::Command shell = pool.command_for({"/bin/sh", "-c", setup.set_up.value()}, client,
                                            fence.get(), servers.entry(), {});
    shell.name = log->worker();
    pool.network().admit(client, shell);
    pool.topology().add_variables(shell.environment);
    Child command(shell);
    const auto timeout =
        std::max(timing::set_up_timeout, setup.start_timeout.value_or(timing::set_up_timeout));
    const Moment began = real_now();
    std::optional<Child::End> end;
    for (bool is_busy = false; !end || is_busy;) {
        attend();
        end = command.end();
        gate.poll(is_busy || end ? Milliseconds() : timing::quiet_poll, command.descriptors());
        log->append(command.read_output());
        const sim::WallTime now(std::chrono::duration_cast<sim::Duration>(
            std::chrono::system_clock::now().time_since_epoch()));
        for (model::Server* const broker : servers.brokers()) broker->set_time(now);
        is_busy = serve(gate, client);
        if (real_now() - began > timeout)
            throw NotTestable(fmt::format("the --set-up command did not finish within {} s: if it "
                                          "needs longer, raise --start-timeout",
                                          timeout.count()),
                              log);
    }
    // The command's last refusal may be the reason for its failure.
    attend();
    if (end->code != 0 || end->signal != 0)
        throw NotTestable("the --set-up command failed with " + text(*end) +
                              " (a Procfile's release line is part of it)",
                          log);
    std::vector<Gate::Input> input = gate.take_input(client);
    gate.remove_client(client);
    return input;
}

std::optional<ShellCommand> effects_command(const Setup& setup, const Topology& topology,
                                            const ServerSet& servers, const Sandbox* sandbox) {
    if (!setup.effects) return {};
    return command_for_copies({.text = *setup.effects, .name = "the --effects command"}, topology,
                              servers, sandbox);
}

std::vector<ApplicationResult::FailedCheck> run_user_checks(const TrialContext& context,
                                                            const Sandbox* sandbox,
                                                            const std::string& key) {
    std::vector<ApplicationResult::FailedCheck> failed;
    for (const std::string& check : context.setup.checks) {
        const std::string text = replaced(check, "{key}", key);
        if (is_query(text)) {
            if (const auto rows = selected_rows(context.servers, text); !rows.empty())
                failed.push_back(
                    {check,
                     fmt::format("returns {} row{}", rows.size(), rows.size() > 1 ? "s" : ""),
                     rows});
            continue;
        }
        const ShellCommand command =
            command_for_copies({.text = text, .name = "the --check command"}, context.topology,
                               context.servers, sandbox);
        const Printed printed =
            run_shell(command, context.setup.start_timeout.value_or(timing::start_timeout),
                      [&] { context.attend(command.name); });
        if (printed.exit_code == 0) continue;
        std::vector<std::string> lines;
        std::istringstream output(printed.text + printed.errors);
        for (std::string line; std::getline(output, line);) lines.push_back(line);
        constexpr int not_executable = 126;
        constexpr int not_found = 127;
        if ((printed.exit_code == not_executable || printed.exit_code == not_found) &&
            !lines.empty())
            throw NotTestable(
                fmt::format("--check '{}': {}", scenarios::printable(check, 60), lines.back()));
        failed.push_back({check, fmt::format("fails with exit code {}", printed.exit_code), lines});
    }
    return failed;
}

}  // namespace redeliver::tester
