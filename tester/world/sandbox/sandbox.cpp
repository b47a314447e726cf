#include "tester/world/sandbox/sandbox.h"

#include <fcntl.h>

#include <algorithm>
#include <array>
#include <filesystem>

#include <fmt/format.h>

#include "scenarios/json/printable.h"
#include "tester/world/process/not_testable.h"
#include "tester/world/process/outside_network.h"
#include "tester/world/sandbox/open_files.h"

namespace redeliver::tester {
namespace {

constexpr std::string_view own_servers_advice =
    "point it at redeliver's HTTP stub ($REDELIVER_SERVICE_URL), a built-in broker (--broker) or a "
    "copy of the database (--postgres)";

/// A path that the user can paste into a shell.
std::string path_word(const std::string& path) {
    const auto is_plain = [](char c) {
        return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '/' || c == '.' ||
               c == '_' || c == '-';
    };
    if (std::ranges::all_of(path, is_plain)) return path;
    std::string word = "'";
    for (const char c : scenarios::printable(path)) word += c == '\'' ? "'\\''" : std::string(1, c);
    return word + "'";
}

}  // namespace

Sandbox::Sandbox(const ViewPlan& plan, const std::vector<std::uint16_t>& real_ports,
                 const std::function<void()>& attend)
    : namespaces_(create_namespaces(plan, folder_.path(), attend)),
      network_(real_ports, namespaces_.user.get()),
      open_ports_(real_ports.begin(), real_ports.end()) {
    std::array<int, 2> ends{};
    if (::pipe2(ends.data(), O_CLOEXEC | O_NONBLOCK) != 0)
        throw NotTestable("cannot open a pipe: " + system_error_text());
    report_reader_ = Descriptor(ends[0]);
    report_writer_ = Descriptor(ends[1]);
    ::fcntl(ends[0], F_SETPIPE_SZ, 1 << 20);
    confinement_ = {.user_namespace = namespaces_.user.get(),
                    .mount_namespace = namespaces_.mounts.get(),
                    .ipc_namespace = namespaces_.ipc.get(),
                    .reports = report_writer_.get()};
}

void Sandbox::admit(Child::Command& command, std::string name) const {
    command.confinement = &confinement_;
    command.name = std::move(name);
    known_servers_[command.name] = servers_.size();
    if (command.fence) return;
    command.fence = &network_;
    for (const ServerAddress& server : servers_)
        for (const std::string& path : server.usual_sockets)
            command.mounts.push_back({.source = server.socket, .target = path, .is_socket = true});
}

void Sandbox::add_server(ServerAddress server) {
    if (server.port != 0 && open_ports_.insert(server.port).second)
        network_.forward(server.port, server.socket);
    for (const std::string& usual : std::exchange(server.usual_sockets, {})) {
        const std::string path = canonical_path(usual);
        std::error_code error;
        if (files_.kind_of(path) == Region::Kind::overlay)
            server.usual_sockets.insert(path);
        else if (files_.kind_of(path) == Region::Kind::real && std::filesystem::exists(path, error))
            throw NotTestable(fmt::format(
                "--allow-path: found a path that includes {}, expected none that leads to the "
                "original database",
                path));
        files_.leave_out(path);
    }
    servers_.push_back(std::move(server));
}

std::vector<Sandbox::Refusal> Sandbox::take_refusals(
    const std::function<bool(std::uint16_t)>& is_served) {
    constexpr std::size_t most_remembered = 10'000;
    constexpr int most_at_once = 1000;
    std::vector<Refusal> refusals;
    Access access;
    for (int i = 0; i<most_at_once&& ::read(report_reader_.get(), &access, sizeof access)> 0; ++i) {
        const bool connects = access.kind == Access::Kind::connect;
        const std::optional<Peer> peer = peer_of(access.address);
        if (connects && (!peer || (peer->is_this_machine() && is_served(peer->port)))) continue;
        const bool has_port = connects && access.address.ss_family != AF_UNIX;
        const std::string target = has_port ? peer->text()
                                            : (std::filesystem::path(access.folder.data()) /
                                               (connects ? peer->host : access.path.data()))
                                                  .string();
        if (checked_.size() == most_remembered) checked_.clear();
        if (!checked_.insert(connects && !has_port ? access.program.data() + target : target)
                 .second)
            continue;
        if (auto refusal = has_port   ? check_port(access, *peer)
                           : connects ? check_socket(access, canonical_path(target))
                                      : check_write(access, target))
            refusals.push_back(std::move(*refusal));
    }
    return refusals;
}

std::optional<std::string> Sandbox::take_stale_map(
    const std::function<std::vector<pid_t>()>& processes) const {
    std::vector<std::string> copies;
    for (const auto& [path, file] : files_.list())
        if (S_ISREG(file.status.st_mode) && ::access(path.c_str(), F_OK) == 0 &&
            copied_files_.insert(path).second)
            copies.push_back(path);
    if (copies.empty()) return {};
    const OpenFiles open(processes());
    for (const std::string& path : copies)
        if (open.is_mapped_to_read(path)) return path;
    return {};
}

std::optional<Sandbox::Refusal> Sandbox::check_write(const Access& access,
                                                     const std::string& path) const {
    // Links such as /dev/stdout would lead to redeliver's own files here.
    if ((is_within(path, "/dev") && !is_within(path, "/dev/shm")) ||
        (is_within(path, "/proc") && !is_within(path, "/proc/sys")))
        return {};
    std::string real = canonical_path(path);
    struct ::stat status {};
    if (::lstat(real.c_str(), &status) != 0)
        real = parent_of(real);
    else if (access.kind == Access::Kind::make_folder)
        return {};
    // A write that fails on the machine too is not the sandbox's doing.
    const Region::Kind kind = files_.kind_of(real);
    if (kind == Region::Kind::real || ::access(real.c_str(), W_OK) != 0) return {};
    bool is_refused = kind == Region::Kind::read_only;
    for (std::string each = real; !is_refused && each != "/" && !files_.has_own(each);
         each = parent_of(each))
        is_refused = ::lstat(each.c_str(), &status) == 0 && is_foreign(status);
    if (!is_refused) return {};
    return Refusal{
        scenarios::printable(canonical_path(path)),
        fmt::format("{} may not write {}, which cannot be made private: "
                    "--allow-path {} allows real writes there",
                    access.program.data(), path_word(canonical_path(path)), path_word(real)),
        true};
}

std::optional<Sandbox::Refusal> Sandbox::check_socket(const Access& access,
                                                      const std::string& path) const {
    for (std::size_t index = 0; index < servers_.size(); ++index) {
        if (!servers_[index].usual_sockets.contains(path)) continue;
        const auto known = known_servers_.find(access.program.data());
        if (known == known_servers_.end() || index < known->second) return {};
        return Refusal{scenarios::printable(path),
                       fmt::format("{} may not connect to the original's socket {}: use "
                                   "localhost:{}, which leads to the copy",
                                   known->first, path_word(path), servers_[index].port)};
    }
    std::error_code error;
    if (!std::filesystem::is_socket(path, error) || Peer{path}.is_name_service() ||
        files_.kind_of(path) == Region::Kind::real || files_.has_own(path))
        return {};
    return Refusal{scenarios::printable(path),
                   fmt::format("{0} may not connect to the real socket {1}: {2}; --allow-path {1} "
                               "makes real writes",
                               access.program.data(), path_word(path), own_servers_advice)};
}

std::optional<Sandbox::Refusal> Sandbox::check_port(const Access& access, const Peer& peer) const {
    constexpr std::uint16_t dns_port = 53;
    if (peer.port == dns_port || OutsideNetwork::has_address(peer.host)) return {};
    if (!peer.is_this_machine())
        return Refusal{peer.text(), fmt::format("{} may not connect to {}: give it a host name, "
                                                "and serve that with --host",
                                                access.program.data(), peer.text())};
    if (open_ports_.contains(peer.port) || is_port_in_use(access.keeper, peer.port)) return {};
    if (!is_port_in_use(::gettid(), peer.port)) {
        // A program may connect to itself at a port that it has closed by now.
        constexpr std::uint16_t first_temporary_port = 32'768;
        if (peer.port >= first_temporary_port) return {};
        return Refusal{fmt::format("127.0.0.1:{}", peer.port), ""};
    }
    return Refusal{fmt::format("127.0.0.1:{}", peer.port),
                   fmt::format("{0} may not connect to the real server at port {1}: {2}; "
                               "--allow-port {1} makes real writes",
                               access.program.data(), peer.port, own_servers_advice)};
}

PrivateFolder folder_in(const Sandbox* sandbox, std::string_view name, std::optional<uid_t> owner) {
    return sandbox ? PrivateFolder(sandbox->folder(), name, owner) : PrivateFolder(owner);
}

}  // namespace redeliver::tester
