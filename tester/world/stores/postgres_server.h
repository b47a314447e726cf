#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "tester/world/stores/programs.h"
#include "tester/world/stores/store_clock.h"

namespace redeliver::tester {

/// The process and files of a private PostgreSQL. Every member may throw NotTestable.
class PostgresServer {
public:
    static constexpr const char* administrator = "redeliver";
    /// Runs a query in the original, and returns a line for each row.
    using Query = std::function<std::string(const std::string& statements)>;

    explicit PostgresServer(const StorePrograms& programs);
    ~PostgresServer();
    PostgresServer(const PostgresServer&) = delete;
    PostgresServer& operator=(const PostgresServer&) = delete;

    /// Starts it empty, with the locale and the settings of the original, if there is one.
    void start(std::uint16_t port, const Query& original);

    /// The path of a program of the same installation.
    std::string program(const char* name) const { return bin_ / name; }
    /// It holds the server's socket.
    const PrivateFolder& folder() const { return folder_; }
    StoreClock& clock() { return clock_; }
    /// How it differs from the original.
    const std::vector<std::string>& notes() const { return notes_; }

private:
    using Settings = std::map<std::string, std::string>;

    void choose_installation();
    void create(Settings locale);
    void start_with(std::uint16_t port, const Settings& settings);
    bool accepts(const Settings& settings) const;
    Child::Command command(const char* name, std::vector<std::string> arguments,
                           const Settings& settings = {}) const;

    const StorePrograms& programs_;
    std::filesystem::path bin_;
    PrivateFolder folder_;
    std::string data_ = folder_ / "data";
    StoreClock clock_;
    std::vector<std::string> notes_;
    std::unique_ptr<Child> process_;
};

}  // namespace redeliver::tester
