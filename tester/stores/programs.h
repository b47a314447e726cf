#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "tester/process/child.h"

/// The servers and client programs of databases. Every function may throw NotTestable.
namespace redeliver::tester {

/// Runs the programs of one kind of store, and words their errors.
class StorePrograms {
public:
    /// `option` starts each error, and `packages` says what to install.
    StorePrograms(std::string option, std::string packages, std::function<void()> attend)
        : option_(std::move(option)), packages_(std::move(packages)), attend_(std::move(attend)) {}

    /// The path of the first of these programs in the folders, in PATH or in /usr/sbin.
    std::string find(const std::vector<std::string>& names,
                     std::vector<std::string> folders = {}) const;
    /// Returns what it has printed. If it fails, the error says that redeliver cannot do `task`.
    std::string run(Child::Command command, std::string_view task) const;
    /// Returns when `is_ready` does.
    std::unique_ptr<Child> start(const Child::Command& command,
                                 const std::function<bool()>& is_ready) const;

    void check_size(std::size_t bytes) const;
    [[noreturn]] void fail(const std::string& why) const;
    void attend() const { attend_(); }

private:
    std::string option_;
    std::string packages_;
    std::function<void()> attend_;
};

/// Covers those of the paths that are sockets, so that nothing can connect to them.
std::vector<Mount> hiding_sockets(const std::vector<std::string>& paths);
/// The same for the usual sockets of name services, of Docker and, if asked, of all kinds of store.
/// `empty` is a folder that this creates, to cover theirs.
std::vector<Mount> hiding_server_sockets(const std::string& empty, bool hides_stores);

}  // namespace redeliver::tester
