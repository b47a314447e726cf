#include "tester/setup/compose/databases.h"

#include <fmt/format.h>

#include "tester/setup/compose/paths.h"

namespace redeliver::tester::compose {
namespace {

/// By their names in the container, in whose order the images run them.
std::map<Path, Path> init_files(const Container& container) {
    const Path folder = "/docker-entrypoint-initdb.d";
    std::map<Path, Path> files;
    for (const Mount& mount : container.stage.mounts) {
        if (mount.inside.parent_path() == folder) files[mount.inside.filename()] = mount.local;
        if (mount.inside != folder) continue;
        for (const Path& file : entries_of(mount.local)) files[file.filename()] = file;
    }
    return files;
}

class DatabaseSetUp {
public:
    DatabaseSetUp(const Project& project, SavedValues& values)
        : project_(project), values_(values) {}

    std::vector<Command> commands() {
        for (const Container& container : project_.containers) {
            if (container.is_server("postgres")) add_postgres(container);
            if (container.is_server("mysql")) add_mysql(container);
            if (container.is_server("mongodb")) add_mongodb(container);
        }
        return commands_;
    }

private:
    Text setting(const Container& container, const std::vector<std::string>& names, Text fallback) {
        for (const std::string& name : names)
            if (const auto text = container.variable(name); text && !text->value().empty())
                return values_.save(name, *text);
        return fallback;
    }

    /// The server accepts any password, but only for a role that exists.
    void add_postgres(const Container& container) {
        const Text user =
            setting(container, {"POSTGRES_USER", "POSTGRESQL_USERNAME"}, Text("postgres"));
        const Text database = setting(container, {"POSTGRES_DB", "POSTGRESQL_DATABASE"}, user);
        if (roles_.insert(user.value()).second)
            commands_.push_back({"createuser -s -- " + user.word()});
        if (postgres_databases_.insert(database.value()).second)
            commands_.push_back(
                {fmt::format("createdb -O {} -- {}", user.word(), database.word())});
        for (const char* const extension : {"postgis", "pgvector", "timescaledb"})
            if (const std::string image = container.image.value() + container.stage.base_image;
                image.contains(extension))
                commands_.push_back(
                    {"",
                     {fmt::format("The image of {} has {}. Install that for this machine's "
                                  "PostgreSQL, and create the extension if the image does.",
                                  container.name, extension)}});
        add_files(
            container, ".sql",
            fmt::format("psql -Xq -v ON_ERROR_STOP=1 -U {} -d {}", user.word(), database.word()),
            fmt::format("POSTGRES_USER={0} POSTGRES_DB={1} PGDATABASE={1} ", user.word(),
                        database.word()));
    }

    /// The server accepts any user.
    void add_mysql(const Container& container) {
        const Text database =
            setting(container, {"MARIADB_DATABASE", "MYSQL_DATABASE"}, Text("app"));
        if (mysql_databases_.insert(database.value()).second)
            commands_.push_back({"mysqladmin create -- " + database.word()});
        add_files(container, ".sql", "mysql -D " + database.word(), "");
    }

    /// The server creates databases and users when a client first names them.
    void add_mongodb(const Container& container) {
        const Text database = setting(container, {"MONGO_INITDB_DATABASE"}, Text("test"));
        add_files(container, ".js",
                  "mongosh --quiet " + Text("localhost:27017/").append(database).word(), "");
    }

    void add_files(const Container& container, const std::string& ending, const std::string& client,
                   const std::string& script_variables) {
        for (const auto& [name, file] : init_files(container)) {
            Command command;
            if (name.extension() == ending) {
                command.text = fmt::format("{} {} {}", client, ending == ".js" ? "--file" : "<",
                                           path_word(file));
            } else if (name.string().ends_with(".sql.gz")) {
                command.text = fmt::format("gzip -dc {} | {}", path_word(file), client);
            } else if (name.extension() == ".sh") {
                command = environment_of(container, project_, values_);
                command.text =
                    fmt::format("({}{}bash {})", command.text, script_variables, path_word(file));
                command.checks.push_back(
                    fmt::format("{} was written to run in the container of {}.", file.string(),
                                container.name));
            } else if (name.stem().extension() == ending) {
                command.checks.push_back(fmt::format("Unpack and load {}.", file.string()));
            }
            if (!is_file(file) && !is_folder(file))
                command.checks.push_back(fmt::format("{} is missing.", file.string()));
            commands_.push_back(command);
        }
    }

    const Project& project_;
    SavedValues& values_;
    std::vector<Command> commands_;
    // An empty server has these already.
    std::set<std::string> roles_ = {"postgres", "redeliver"};
    std::set<std::string> postgres_databases_ = {"postgres", "app"};
    std::set<std::string> mysql_databases_ = {"mysql", "app"};
};

}  // namespace

std::vector<Command> database_set_up(const Project& project, SavedValues& values) {
    return DatabaseSetUp(project, values).commands();
}

}  // namespace redeliver::tester::compose
