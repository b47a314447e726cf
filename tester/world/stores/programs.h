#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "tester/world/sandbox/sandbox.h"
#include "tester/world/stores/store.h"

/// The servers and client programs of databases. Every function may throw NotTestable.
namespace redeliver::tester {

/// A larger database is refused. Every trial reads all of a store without a change log, and every
/// job loads all of one that has it.
inline constexpr std::size_t most_compared_bytes = std::size_t{32} << 20U;
inline constexpr std::size_t most_logged_bytes = std::size_t{1} << 30U;

/// Runs the programs of one kind of store, and words their errors.
class StorePrograms {
public:
    /// `option` starts each error, and `packages` says what to install.
    StorePrograms(std::string option, std::string packages, const StoreContext& context)
        : option_(std::move(option)),
          packages_(std::move(packages)),
          attend_(context.attend),
          sandbox_(context.sandbox) {}

    /// Null with --no-isolation.
    Sandbox* sandbox() const { return sandbox_; }
    /// The command, inside the sandbox if there is one.
    Child::Command confined(Child::Command command) const;

    /// The path of one of these programs, in the first of PATH, /usr/sbin and `folders` to have
    /// any.
    std::string find(const std::vector<std::string>& names,
                     const std::vector<std::string>& folders = {}) const;
    /// Returns what it has printed. If it fails, the error says that redeliver cannot do `task`.
    std::string run(Child::Command command, std::string_view task) const;
    /// Runs a program that prints a dump, which may be large, and appends that to `dump`.
    void append_dump(Child::Command command, const PrivateFolder& folder, std::string_view task,
                     std::string& dump) const;
    /// Runs a program that reads a dump from its standard input.
    void load_dump(Child::Command command, const PrivateFolder& folder,
                   const std::string& dump) const;
    bool succeeds(Child::Command command) const;
    /// Returns when `is_ready` does.
    std::unique_ptr<Child> start(const Child::Command& command,
                                 const std::function<bool()>& is_ready) const;

    void check_size(std::size_t bytes, std::size_t limit = most_compared_bytes) const;
    const std::string& option() const { return option_; }
    [[noreturn]] void fail(const std::string& why) const;
    void attend() const { attend_(); }

private:
    void check_exit(const Printed& printed, std::string_view task) const;

    std::string option_;
    std::string packages_;
    std::function<void()> attend_;
    Sandbox* sandbox_;
};

/// Splits each line into a name and a value.
std::map<std::string, std::string> settings_in(const std::string& lines, char separator);

/// The paths of a socket of this name: in these folders, and wherever the machine has one.
std::set<std::string> socket_paths(const std::string& name,
                                   const std::vector<std::string>& folders);

}  // namespace redeliver::tester
