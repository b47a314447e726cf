#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "tester/evidence/ending.h"
#include "tester/trial/state/gate.h"
#include "tester/trial/state/server_set.h"
#include "tester/world/sandbox/sandbox.h"
#include "tester/world/stores/store.h"

namespace redeliver::tester {

/// The data of an application in one job: in its private stores and files, and in redeliver's own
/// servers. Every member may throw NotTestable.
class ApplicationData {
public:
    /// The data that every job starts from.
    struct Seed {
        /// One for each store.
        std::vector<std::string> dumps = {};
        /// What the set-up command has sent to the brokers.
        std::vector<Gate::Input> requests = {};
        FileState files = {};
    };

    /// Without a sandbox, files are real and are left alone.
    ApplicationData(const ServerSet& servers, const Sandbox* sandbox)
        : servers_(servers), files_(sandbox ? &sandbox->files() : nullptr) {}

    void copy_originals();
    /// Takes the stores as they are now for the seed.
    std::shared_ptr<const Seed> make_seed(std::vector<Gate::Input> requests);
    void use_seed(std::shared_ptr<const Seed> seed);

    /// Call it while no service runs, after the servers were reset. The stores get the data that
    /// they had after the first start, because a service may have created its tables then.
    void reset();
    /// Call it when the services have started.
    void begin();
    /// Goes back to the data of `begin` while the services run. False if they must start again.
    bool restore(const std::set<std::string>& used_servers, const std::vector<pid_t>& processes);
    /// The same for redeliver's own servers alone.
    bool restore_servers(const std::set<std::string>& used_servers) const;
    /// See `Store::undo_failure`, for the last `restore`.
    const std::string& undo_failure() const { return undo_failure_; }
    /// What was written since `begin` is not compared. `restore` still takes it back.
    void skip_writes();
    std::vector<Write> file_writes(const std::vector<std::string>& patterns) const;
    std::vector<std::string> changed_files() const;
    std::map<std::string, std::string> written_files() const;
    bool has_left_files(const std::vector<pid_t>& processes) const;

    std::vector<Leftover> leftovers() const;

private:
    void replay(const std::vector<Gate::Input>& requests) const;

    const ServerSet& servers_;
    const PrivateFiles* files_;
    std::shared_ptr<const Seed> seed_;
    std::optional<FileState> first_files_;
    FileState begun_files_;
    std::string undo_failure_;
    std::optional<FileState> prepared_files_;
};

}  // namespace redeliver::tester
