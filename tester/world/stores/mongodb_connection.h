#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tester/world/process/server_socket.h"
#include "tester/world/stores/programs.h"

/// redeliver talks to MongoDB directly, because its shell is a separate download that takes a
/// second to start.
namespace redeliver::tester::mongodb {

using Documents = std::vector<std::string>;

std::string command(const std::string& database, const std::string& fields);
std::string name_in(std::string_view document);
/// Commands that insert the documents, each well below the server's limit of 16 MiB.
Documents inserts(const std::string& database, const std::string& collection,
                  const Documents& documents);
/// `it` of `n,,n=it,r=nonce`, for the key `n`.
std::string scram_attribute(std::string_view message, char key);

/// Every member may throw NotTestable.
class Connection {
public:
    /// Errors call the server `what`.
    Connection(std::optional<ServerSocket> socket, const StorePrograms& programs, std::string what);

    /// With SCRAM-SHA-256, as a user of this database.
    void log_in(const std::string& database, const std::string& user, const std::string& password);

    std::string ask(const std::string& request);
    /// All results of a command that returns a cursor.
    Documents list(const std::string& database, const std::string& fields);
    /// Without the server's own.
    std::vector<std::string> databases();
    Documents collections(const std::string& database);
    /// The commands that rebuild the database.
    std::string dump(const std::string& database);
    /// The same for all users. Empty if this user may not read them.
    std::string dump_users();

private:
    [[noreturn]] void fail(const std::string& why) const;

    std::optional<ServerSocket> socket_;
    const StorePrograms& programs_;
    std::string what_;
};

}  // namespace redeliver::tester::mongodb
