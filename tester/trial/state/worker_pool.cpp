#include "tester/trial/state/worker_pool.h"

#include <algorithm>
#include <csignal>
#include <thread>
#include <utility>

#include <fmt/format.h>

#include "tester/trial/flows/sender.h"
#include "tester/world/process/not_testable.h"
#include "tester/world/process/process_tree.h"

namespace redeliver::tester {
namespace {

NotTestable beyond_reach(const Worker& worker) {
    return NotTestable(
        fmt::format("{} would survive SIGKILL, because it runs outside the command's own "
                    "processes, as behind 'docker run' or 'sudo'. Run redeliver inside the "
                    "container: docker run -v \"$(command -v redeliver)\":/usr/local/bin/redeliver "
                    "IMAGE redeliver test -- COMMAND",
                    worker.name));
}

}  // namespace

void Worker::next_trial() {
    last_turn = 0;
    overshoot = {};
    last_work = {};
    deaf_for.reset();
    if (!account.is_paying()) account = {};
    in_hand.clear();
    touched.clear();
    cut_off.clear();
    senders.clear();
    is_retrying = is_disturbed = must_read_again = has_taken_probe = was_woken = is_armed = false;
}

WorkerPool::WorkerPool(SharedTime& time, Gate& gate, const Topology& topology,
                       const ServerSet& servers, PrivateNetwork& network, Options options)
    : time_(time),
      gate_(gate),
      topology_(topology),
      servers_(servers),
      network_(network),
      options_(std::move(options)) {
    if (!has_clock()) time_.run();
    for (const Service& service : topology_.services) {
        const std::size_t broker = servers_.index_of(service.broker);
        const model::DeliveryStyle& style = servers_.style_of(servers_.at(broker));
        const bool needs_spare = service.is_request ? service.name == request_name
                                                    : style.has_groups || options_.is_application;
        for (std::uint32_t i = 0; i < service.replicas + (needs_spare ? 1 : 0); ++i) {
            Worker& worker = workers_.emplace_back();
            worker.service = service.name;
            worker.index = workers_.size() - 1;
            worker.broker = broker;
            worker.style = style;
            worker.replica = i;
            worker.is_request = service.is_request;
            worker.is_spare = i == service.replicas || service.is_request;
        }
    }
    restore_names();
}

Child::Command WorkerPool::command_for(std::vector<std::string> words, ClientId client,
                                       NetworkFence* fence, const model::Server& broker,
                                       Texts placeholders) {
    // A process that is killed would take its buffered output with it.
    Child::Command command = {.words = std::move(words),
                              .environment = {{"PYTHONUNBUFFERED", "1"}},
                              .fence = fence,
                              .without_variables = topology_.hidden_variables};
    // Its own broker comes first, and so gets the names that several servers offer, such as {port}.
    std::vector<model::Server*> servers = servers_.all();
    std::ranges::stable_partition(servers,
                                  [&](const model::Server* each) { return each == &broker; });
    for (model::Server* const server : servers) {
        const std::uint16_t port = gate_.listen(client, *server, fence);
        command.environment.merge(server->environment(port));
        placeholders.merge(server->placeholders(port));
    }
    // A relay has no other address than its server's, and comes before the built-in servers.
    for (const bool has_variables : {false, true})
        for (model::Server* const server : servers)
            if (fence && server->environment(0).empty() != has_variables)
                for (const std::uint16_t port : server->usual_ports())
                    gate_.add_listener(client, *server, fence->listen_at(port), port);
    for (std::string& word : command.words)
        for (const auto& [placeholder, value] : placeholders)
            word = replaced(std::move(word), placeholder, value);
    return command;
}

void WorkerPool::start_service(Worker& worker, std::string_view reason) {
    start(worker);
    ++starts_;
    worker.start_reason = reason;
    options_.start_log->add(worker.service, reason, worker.log);
}

void WorkerPool::start(Worker& worker, Texts placeholders, const std::optional<std::string>& script,
                       const HttpCall* call) {
    static_cast<ProcessState&>(worker) = {};
    static_cast<WorkerProcess&>(worker) = {};
    worker.log = std::make_shared<WorkerLog>(worker.name);
    worker.fence = make_fence();
    worker.client = gate_.add_client(worker.log);
    const Service& service = *std::ranges::find(topology_.services, worker.service, &Service::name);
    placeholders["{name}"] = worker.name;
    std::vector<std::string> words = service.command;
    if (script) words.back() = *script;
    const std::string key = placeholders.contains("{key}") ? placeholders.at("{key}") : "";
    Child::Command command =
        command_for(std::move(words), worker.client, worker.fence.get(),
                    servers_.at(servers_.index_of(service.broker)), std::move(placeholders));
    command.environment.insert(service.environment.begin(), service.environment.end());
    if (!key.empty()) command.environment["REDELIVER_KEY"] = key;
    if (call != nullptr) {
        std::uint16_t port = 0;
        Descriptor socket = worker.fence->listen(port);
        gate_.add_listener(worker.client, *servers_.all().back(), std::move(socket), port,
                           network_.number_of(PrivateNetwork::Route{call->service, call->port}));
        worker.recorded_request = std::make_unique<MemoryFile>("request", call->bytes);
        command.environment[sender_variable] = worker.recorded_request->path();
        command.words = {"/proc/self/exe", std::string(sender_argument), std::to_string(port)};
    }
    if (options_.on_line) command.output = Child::Output::terminal;
    network_.admit(worker.client, command, worker.service);
    const Elapsed lead = time_.stands() ? worker.replica * timing::start_interval : Elapsed();
    worker.clock = make_clock(lead);
    if (worker.clock) command.environment.merge(worker.clock->environment());
    topology_.add_variables(command.environment);
    if (logs_stacks_ && !worker.is_request)
        (worker.stack_log = std::make_unique<StackLog>())->install(command.environment);
    worker.child = std::make_unique<Child>(command);
    worker.state = Worker::State::starting;
    worker.started = worker.heard = time_.now() + lead;
}

void WorkerPool::resolve(HttpCall& call) const {
    const PrivateNetwork::Route route = network_.route_of(call.route).value();
    call.service = route.service;
    call.port = route.port;
}

void WorkerPool::stop(Worker& worker) {
    worker.state = Worker::State::ended;
    // A process that could not be started has left its clock.
    if (!worker.child) return worker.clock.reset();
    find_other_servers(worker, false);
    const bool is_gone =
        worker.child->kill() && gate_.await_disconnect(worker.client, timing::disconnect);
    read_output(worker);
    if (options_.on_line) options_.on_line(std::exchange(worker.partial_line, {}));
    worker.child.reset();
    worker.clock.reset();
    worker.waiting.clear();
    worker.in_hand.clear();
    gate_.remove_client(worker.client);
    worker.fence.reset();
    if (!is_gone) throw beyond_reach(worker);
}

bool WorkerPool::share_ports(Worker& worker) {
    // While time stands still, a look has just read its CPU time.
    if (const Elapsed used = worker.child->threads().cpu_time();
        time_.stands() && !worker.is_awake && std::exchange(worker.ports_checked_at, used) == used)
        return false;
    // Reading its descriptors at every look would slow down a process that is starting.
    if (worker.is_awake && !worker.is_ready && real_now() < worker.next_port_check) return false;
    worker.next_port_check = real_now() + timing::port_check;
    const std::vector<pid_t> family = worker.child->processes();
    std::set<std::string> sockets = sockets_of(family);
    if (std::ranges::includes(worker.checked_sockets, sockets)) return false;
    worker.checked_sockets = std::move(sockets);
    const std::set<std::uint16_t> ports = socket_use_of(family).listening_ports;
    // A service may have tried the port before anything listened there.
    for (const std::uint16_t port : ports)
        for (const char* const host : {"127.0.0.1", "[::1]"})
            other_servers_.erase(Peer{host, port}.text());
    network_.add_ports(worker.client, ports);
    return !ports.empty();
}

std::optional<ServerSocket> WorkerPool::connect_to_service(std::uint16_t route) {
    const auto target = network_.route_of(route);
    if (!target) return {};
    called_services_.insert(target->service);
    for (std::size_t i = 0; i < workers_.size(); ++i) {
        const Worker& worker = workers_[prefers_last_replica_ ? workers_.size() - 1 - i : i];
        if (!worker.child || worker.service != target->service) continue;
        if (Descriptor socket = worker.fence->connect(target->port); socket.is_open())
            return ServerSocket(std::move(socket));
    }
    return {};
}

pid_t WorkerPool::sender_of(const Worker& worker, const Gate::Connection& connection) {
    // Children inherit the sockets of their parent, which comes first.
    pid_t& sender = worker.senders[connection.client_port];
    for (const pid_t process : sender == 0 ? worker.child->processes() : std::vector<pid_t>())
        if (sender == 0 && owns_connection(process, connection.client_port, connection.server_port))
            sender = process;
    return sender;
}

bool WorkerPool::is_sent_by_child(const Worker& worker, const Gate::Connection& connection) {
    const std::vector<pid_t> family = worker.child->processes();
    const auto first = std::ranges::find_if_not(family, is_shell);
    if (first == family.end() || first + 1 == family.end()) return false;
    const pid_t sender = sender_of(worker, connection);
    return sender != 0 && std::ranges::count(descendants_of(*first), sender) > 0;
}

std::string WorkerPool::port_hint() const {
    std::string text;
    for (const auto& [service, port] : network_.ports())
        text +=
            fmt::format("; {} listens on port {}", service.empty() ? "the worker" : service, port);
    return text;
}

void WorkerPool::set_broker(const std::string& service, const model::Server& broker) {
    for (Worker& worker : workers_) {
        if (worker.service != service) continue;
        worker.broker = servers_.index_of(broker);
        worker.style = servers_.style_of(broker);
    }
}

bool WorkerPool::promote_spare(Worker& slot) {
    const auto spare = std::ranges::find_if(workers_, [&](const Worker& each) {
        return each.is_spare && each.child && each.service == slot.service;
    });
    if (spare == workers_.end()) return false;
    std::swap<ProcessState>(slot, *spare);
    std::swap<WorkerProcess>(slot, *spare);
    std::swap(slot.state, spare->state);
    std::swap(slot.name, spare->name);
    return true;
}

void WorkerPool::rename(Worker& worker) {
    if (worker.is_request) {
        worker.name = worker.replica == 0 ? worker.service : std::string(rival_name);
        return;
    }
    worker.name = fmt::format("{}-{}", worker.service.empty() ? "worker" : worker.service,
                              ++last_names_[worker.service]);
}

void WorkerPool::restore_names() {
    last_names_.clear();
    for (Worker& worker : workers_) rename(worker);
}

std::vector<pid_t> WorkerPool::clients_of(const Worker& worker) const {
    std::vector<pid_t> clients = worker.child->processes();
    std::erase_if(clients, [&](pid_t process) {
        return std::ranges::none_of(gate_.connections_of(worker.client), [&](ConnectionId id) {
            const Gate::Connection& connection = gate_.at(id);
            return owns_connection(process, connection.client_port, connection.server_port);
        });
    });
    return clients;
}

void WorkerPool::check_clock() {
    for (const Worker& worker : workers_) {
        if (!worker.clock || worker.is_request) continue;
        const std::vector<pid_t> family = worker.child->processes();
        // Launchers and helpers, such as a compiler, have no timers that matter.
        std::vector<pid_t> clients = clients_of(worker);
        if (clients.empty() && !family.empty()) clients.push_back(family.back());
        for (const pid_t process : clients) {
            if (is_go_program(process)) worker.clock->add_go_process(process);
            if (const std::string why = worker.clock->why_ignored_by(process); !why.empty())
                return use_real_time(worker.service_text() + " " + why);
        }
    }
}

void WorkerPool::check_waits() {
    for (const Worker& worker : workers_) {
        if (!worker.clock || worker.is_request) continue;
        std::vector<pid_t> clients = clients_of(worker);
        // A worker that backs off has no connection, and a launcher has children.
        if (clients.empty())
            for (const pid_t process : worker.child->processes())
                if (descendants_of(process).empty()) clients.push_back(process);
        // It may be between two reads right now.
        const bool awaits_reply = !worker.waiting.empty() || worker.has_read_since_jump;
        for (const pid_t process : clients)
            if (const std::string why = worker.clock->why_left_behind(process, awaits_reply);
                !why.empty())
                return use_real_time(worker.service_text() + " " + why);
    }
}

void WorkerPool::watch_sockets() {
    constexpr int share = 20;
    const Moment began = real_now();
    const bool is_due = began >= next_socket_watch_;
    find_other_servers(is_due);
    if (is_due) next_socket_watch_ = began + share * (real_now() - began);
}

void WorkerPool::find_other_servers(bool looks_at_sockets) {
    for (Worker& worker : workers_)
        if (worker.child) find_other_servers(worker, looks_at_sockets);
}

void WorkerPool::find_other_servers(Worker& worker, bool looks_at_sockets) {
    if (worker.clock && !looks_at_sockets && worker.clock->peer_count() == worker.peer_count)
        return;
    const std::size_t peer_count = worker.clock ? worker.clock->peer_count() : 0;
    std::set<Peer> peers = worker.clock ? worker.clock->peers() : std::set<Peer>();
    // An address is counted before it is written.
    if (peers.size() == peer_count) worker.peer_count = peer_count;
    std::optional<SocketUse> use;
    if (looks_at_sockets && (!worker.clock || worker.clock->has_go_process())) {
        const std::vector<pid_t> family = worker.child->processes();
        const std::set<std::string> before = std::exchange(worker.sockets, sockets_of(family));
        if (!std::ranges::includes(before, worker.sockets)) use = socket_use_of(family);
        if (use) peers.merge(use->connected);
    }
    for (const Peer& peer : peers) {
        const bool is_ours = (peer.is_loopback() && gate_.has_listened_on(peer.port)) ||
                             (worker.fence && OutsideNetwork::has_address(peer.host));
        if (is_ours || (peer.port == 0 && network_.is_private_socket(peer.host)) ||
            !worker.peers.insert(peer).second)
            continue;
        if (!use) use = socket_use_of(worker.child->processes());
        if (!use->is_own_server(peer) && !peer.is_name_service())
            other_servers_.insert(peer.text());
    }
}

void WorkerPool::add_to_clock(Worker& worker, const Gate::Connection& connection) const {
    if (!worker.clock || !has_clock()) return;
    for (const pid_t process : worker.child->processes())
        if (!worker.clock->has_tried(process) && is_go_program(process) &&
            owns_connection(process, connection.client_port, connection.server_port))
            worker.clock->add_go_process(process);
}

void WorkerPool::add_all_to_clock(Worker& worker) {
    for (const pid_t process : worker.clock ? worker.child->processes() : std::vector<pid_t>())
        if (!worker.clock->has_tried(process) && is_go_program(process))
            worker.clock->add_go_process(process);
}

std::unique_ptr<NetworkFence> WorkerPool::make_fence() const {
    return network_.make_fence(options_.allowed_ports);
}

std::vector<pid_t> WorkerPool::processes() const {
    std::vector<pid_t> all;
    for (const Worker& worker : workers_)
        if (worker.child) std::ranges::copy(worker.child->processes(), std::back_inserter(all));
    return all;
}

std::unique_ptr<WorkerClock> WorkerPool::make_clock(Elapsed lead) const {
    return has_clock() ? std::make_unique<WorkerClock>(time_, lead) : nullptr;
}

void WorkerPool::use_real_time(std::string why) {
    options_.why_real_time = std::move(why);
    time_.run();
}

void WorkerPool::read_output() {
    for (Worker& worker : workers_)
        if (worker.child && gate_.has_found(worker.child->descriptors())) read_output(worker);
}

void WorkerPool::read_output(Worker& worker) const {
    constexpr std::size_t longest_line = 65'536;
    const std::string bytes = worker.child->read_output();
    worker.log->append(bytes);
    if (!options_.on_line && !line_watcher_) return;
    for (const char c : bytes) {
        if (c == '\n') {
            const std::string line = std::exchange(worker.partial_line, {});
            if (options_.on_line) options_.on_line(line);
            if (line_watcher_) line_watcher_(worker, line);
        } else if (worker.partial_line.size() < longest_line) {
            worker.partial_line += c;
        }
    }
}

std::vector<int> WorkerPool::descriptors() const {
    std::vector<int> all;
    for (const Worker& worker : workers_)
        if (worker.child)
            for (const int descriptor : worker.child->descriptors()) all.push_back(descriptor);
    return all;
}

void WorkerPool::check_reach(Worker& worker, const Gate::Connection& connection) {
    if (worker.is_request || std::exchange(has_checked_reach_, true)) return;
    // The second look rules out a worker that handed the socket to a new child during the first.
    for (int look = 0; look < 2; ++look)
        if (has_connection(worker.child->processes(), connection.client_port,
                           connection.server_port) != false)
            return;
    // Launchers pass SIGTERM on, so this is the last chance to stop what they have started.
    for (Worker& each : workers_)
        if (each.child) each.child->signal(SIGTERM);
    std::this_thread::sleep_for(timing::signal_relay);
    throw beyond_reach(worker);
}

}  // namespace redeliver::tester
