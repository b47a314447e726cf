#include "tester/setup/compose/draft.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "tester/setup/application.h"
#include "tester/setup/compose/addresses.h"
#include "tester/setup/compose/databases.h"
#include "tester/setup/compose/paths.h"
#include "tester/setup/compose/sheet.h"
#include "tester/setup/setup.h"

namespace redeliver::tester::compose {
namespace {

// The limits of --service and --host.
constexpr std::ptrdiff_t most_drafted_services = 20;
constexpr std::ptrdiff_t most_drafted_hosts = 100;
constexpr std::size_t longest_drafted_name = 36;

/// Such as a second Kafka container that only creates topics.
bool is_client_job(const Container& container, const Project& project) {
    if (container.runs_once) return true;
    const Stage& stage = container.stage;
    const std::vector<Text>& words = stage.entrypoint.empty() ? stage.command : stage.entrypoint;
    if (words.empty() || !words.front().value().ends_with("sh") || !container.ports.empty())
        return false;
    return std::ranges::any_of(project.containers, [&](const Container& other) {
        return other.known == container.known &&
               std::ranges::count(container.depends_on, other.name) > 0;
    });
}

/// If not, the images that we do not know are probably the application's.
bool builds_a_service(const Project& project) {
    return std::ranges::any_of(
        project.containers, [](const Container& each) { return each.build && each.is_service(); });
}

/// How likely it is that this service owns the database's tables. Higher is likelier.
int migration_rank(const Container& container, const Project& project) {
    const bool has_script = is_file(LocalPaths::working_folder(container, project) / "manage.py");
    const bool names_database = std::ranges::any_of(container.environment, [](const auto& each) {
        return std::ranges::any_of(
            std::array{"DATABASE", "DB_", "POSTGRES", "PGHOST", "MYSQL"},
            [&](const char* word) { return each.first.find(word) != std::string::npos; });
    });
    return (names_database ? 2 : 0) + (has_script ? 1 : 0);
}

class Drafter {
public:
    Drafter(const Project& project, const scenarios::json::Value& typed, SavedValues values)
        : project_(project),
          typed_(typed),
          values_(std::move(values)),
          checks_(project.checks),
          set_up_(database_set_up(project, values_)) {}

    Draft draft(const Path& env_file) {
        add_typed_lists();
        for (const Container& container : project_.containers) add(container);
        if (active_in("services") == 0)
            entries("services")
                .push_back(
                    {json_string(fmt::format("app: {}", missing_command)),
                     {project_.inactive.empty()
                          ? "The compose file has only servers. Write such a line for each service."
                          : "No service of yours is active. Set COMPOSE_PROFILES, and draft "
                            "again."}});
        for (const auto& [server, names] : servers_)
            if (names.size() > 1 && server != "kafka")
                checks_.push_back(fmt::format(
                    "{} are one server in the test, so equal names in them mean the same data.",
                    fmt::join(names, ", ")));
        add_typed_values();
        add_set_up();
        const std::string variables = add_env_file(env_file);
        if (entries("flows").empty() && entries("request").empty())
            entries("flows") = {{R"(["sh flow.sh"])",
                                 {"Name the scripts that use the application over HTTP. They reach "
                                  "the published ports on localhost."},
                                 true}};
        return {heading() + object_text(members_), lacking_, variables};
    }

private:
    Member& member(const std::string& key) {
        const auto found = std::ranges::find(members_, key, &Member::key);
        return found == members_.end() ? members_.emplace_back(Member{key}) : *found;
    }

    std::vector<Entry>& entries(const std::string& key) { return member(key).entries; }

    std::ptrdiff_t active_in(const std::string& key) {
        return std::ranges::count(entries(key), false, &Entry::is_commented_out);
    }

    void add(const Container& container) {
        switch (container.known == nullptr ? Image::Role::runtime : container.known->role) {
        case Image::Role::server: add_server(container); break;
        case Image::Role::runtime: add_service(container); break;
        case Image::Role::tool: tools_.push_back(container.name); break;
        case Image::Role::lacking:
            lacking_.push_back(fmt::format("{} ({})", container.known->name, container.name));
            break;
        case Image::Role::proxy:
            checks_.push_back(fmt::format(
                "The web server {} is left out. Send your requests to the services behind it.",
                container.name));
        }
    }

    void add_server(const Container& container) {
        if (is_client_job(container, project_)) {
            checks_.push_back(fmt::format(
                R"({} is left out. If it creates topics or data, use "topics" or "set_up".)",
                container.name));
            return;
        }
        const std::string server(container.known->name);
        servers_[server].push_back(container.name);
        for (const std::string& check : container.checks)
            checks_.push_back(fmt::format("{}: {}", container.name, check));
        if (server == "postgres" || server == "mysql" || server == "mongodb")
            entries(server) = {{json_string("empty")}};
        if (server == "mongodb" && container.variable("MONGO_INITDB_ROOT_USERNAME"))
            entries(server).front().checks = {
                "MongoDB checks passwords. Put the login into the mongodb:// URL, or set "
                "REDELIVER_SCRAM_PASSWORD if there is no URL."};
        if (server == "smtp") entries("smtp") = {{"true"}};
        if (server == "sqs")
            entries("broker") = {{json_string("sqs"),
                                  {"Of AWS, the test has only SQS. List your queues in 'queues', "
                                   "unless the services create them."}}};
        for (const Mount& mount : container.stage.mounts)
            if (server == "rabbitmq" && mount.inside.extension() == ".json")
                entries("definitions") = {
                    {json_string(mount.local),
                     {"Use this line if RabbitMQ loads its queues from this file."},
                     true}};
        add_hosts(server_addresses(container, project_), server, false);
    }

    /// A name that --service accepts, and that --host does not take for a server.
    std::string free_name(const std::string& wanted) {
        std::string stem = wanted.substr(0, longest_drafted_name);
        for (char& c : stem)
            if (std::isalnum(static_cast<unsigned char>(c)) == 0 && c != '_') c = '-';
        std::string name = stem;
        for (int number = 2; is_server_name(name) || !names_.insert(name).second; ++number)
            name = fmt::format("{}_{}", stem, number);
        return name;
    }

    /// Empty for a service that runs.
    std::string reason_to_leave_out(const Container& container) {
        if (!container.build && container.known == nullptr && builds_a_service(project_))
            return fmt::format(
                "redeliver cannot run the image '{}'. If you have its program, use this line and "
                "its hosts.",
                container.image.shown());
        if (container.replicas == 0) return "It has 0 replicas.";
        if (container.name == "flower" ||
            std::ranges::count(container.stage.command, "flower", &Text::value) > 0)
            return "The test needs no dashboard.";
        if (!container.runs_once && active_in("services") >= most_drafted_services)
            return fmt::format("A test has at most {} services.", most_drafted_services);
        return {};
    }

    void add_service(const Container& container) {
        if (typed_services_.contains(container.name))
            return add_hosts(service_addresses(container, container.name, project_), container.name,
                             false);
        Command command = command_of(container, project_, values_);
        const std::string reason = reason_to_leave_out(container);
        const bool is_left_out = !reason.empty();
        if (container.runs_once && is_left_out) {
            set_up_.push_back(
                {"", {fmt::format("Add what {} does before the services start.", container.name)}});
            return;
        }
        if (container.runs_once) {
            set_up_.push_back(
                {"(" + command.text + ")",
                 {fmt::format("{}: {}", container.name, fmt::join(command.checks, " "))}});
            return;
        }
        const std::string name = free_name(container.name);
        if (name != container.name)
            command.checks.push_back(
                fmt::format("Its name in the compose file is '{}'.", container.name));
        for (const std::string& check : port_checks(container, project_))
            command.checks.push_back(check);
        if (is_left_out) command.checks.insert(command.checks.begin(), reason);
        entries("services")
            .push_back({json_string(fmt::format("{}: {}", name, command.text)),
                        {fmt::to_string(fmt::join(command.checks, " "))},
                        is_left_out});
        add_hosts(service_addresses(container, name, project_), name, is_left_out);
        if (is_left_out) return;
        running_.push_back(&container);
        if (container.restarts)
            entries("restarts") = {
                {"true",
                 {"This restarts every service that exits, also one without a restart policy."}}};
        if (container.replicas > 1) {
            // The last entry for a service wins, and that must be the typed one.
            std::vector<Entry>& replicas = entries("replicas");
            replicas.insert(
                replicas.begin(),
                Entry{json_string(fmt::format(
                    "{}={}", name, std::min<std::uint32_t>(container.replicas, most_workers)))});
        }
    }

    void add_hosts(const std::vector<std::string>& addresses, const std::string& target,
                   bool is_left_out) {
        for (const std::string& address : addresses) {
            if (!addresses_.insert(address).second) continue;
            Entry entry = {json_string(fmt::format("{}={}", address, target)), {}, is_left_out};
            if (active_in("hosts") >= most_drafted_hosts) {
                entry.checks = {fmt::format("A test has at most {} hosts.", most_drafted_hosts)};
                entry.is_commented_out = true;
            }
            entries("hosts").push_back(entry);
        }
    }

    /// Returns the text of the file.
    std::string add_env_file(const Path& file) {
        std::string text = values_.file_for(object_text(members_));
        if (!text.empty())
            entries("env_file") = {
                {json_string(file),
                 {"This file has the values of all variables, and git ignores it. If a value "
                  "changes, edit it there or draft again."}}};
        return text;
    }

    void add_set_up() {
        Entry entry;
        std::vector<std::string> commands;
        for (const Command& command : set_up_) {
            if (!command.text.empty()) commands.push_back(command.text);
            entry.checks.insert(entry.checks.end(), command.checks.begin(), command.checks.end());
        }
        entry.json = json_string(fmt::to_string(fmt::join(commands, " && ")));
        const bool has_tables = project_.has_server("postgres") || project_.has_server("mysql");
        if (commands.empty()) {
            if (!has_tables && entry.checks.empty()) return;
            Entry example = migration_example({});
            example.checks.insert(example.checks.begin(), entry.checks.begin(), entry.checks.end());
            entries("set_up") = {example};
            return;
        }
        entries("set_up") = {entry};
        if (has_tables) entries("set_up").push_back(migration_example(commands));
    }

    /// A `set_up` that is commented out, and runs a migration after these commands. Without a
    /// service's variables, the migration would fill the database `app`, and not the service's.
    Entry migration_example(std::vector<std::string> commands) {
        std::string check =
            commands.empty() ? "Add your migrations, unless a service creates the tables."
                             : "Add your migrations, unless that command or a service creates the "
                               "tables. To do so, use this line in place of that one.";
        std::string command = "python3 manage.py migrate";
        if (!running_.empty()) {
            const Container& owner = **std::ranges::max_element(
                running_, {},
                [&](const Container* each) { return migration_rank(*each, project_); });
            command = fmt::format("({}{})", context_of(owner, project_, values_), command);
            check += fmt::format(" This example has the variables of {}.", owner.name);
        }
        commands.push_back(command);
        return {json_string(fmt::to_string(fmt::join(commands, " && "))), {check}, true};
    }

    void add_typed_lists() {
        for (const auto& option : typed_.children)
            for (const auto& item : option.children) {
                member(option.key).is_list = true;
                entries(option.key).push_back({json_string(item.text)});
                if (option.key == "hosts")
                    addresses_.insert(item.text.substr(0, item.text.find('=')));
                if (option.key == "services")
                    typed_services_.insert(item.text.substr(0, item.text.find(':')));
            }
    }

    void add_typed_values() {
        using Kind = scenarios::json::Value::Kind;
        for (const auto& option : typed_.children) {
            if (option.key == "set_up")  // The line break ends a comment.
                set_up_.push_back({"(" + option.text + "\n)"});
            else if (option.kind != Kind::list)
                entries(option.key) = {
                    {option.kind == Kind::text ? json_string(option.text) : option.text}};
        }
    }

    std::string heading() const {
        std::string text =
            "// Options for `redeliver test`, drafted from a compose file. Its paths start at the "
            "folder where\n"
            "// you drafted it. redeliver runs no containers: each service is a process on this "
            "machine.\n";
        const auto add_list = [&](std::string_view title, const std::vector<std::string>& names) {
            if (!names.empty())
                text += comment_lines(fmt::format("{}: {}.", title, fmt::join(names, ", ")));
        };
        add_list("Left out, because a test does not need them", tools_);
        add_list("Left out, because COMPOSE_PROFILES names none of their profiles",
                 project_.inactive);
        add_list("CHECK: redeliver lacks these servers, so add each that you need as a service",
                 lacking_);
        for (const std::string& check : checks_) text += comment_lines("CHECK: " + check);
        return text;
    }

    const Project& project_;
    const scenarios::json::Value& typed_;
    SavedValues values_;
    std::vector<std::string> checks_;
    std::vector<Command> set_up_;
    std::vector<Member> members_ = {{"worker_file"},
                                    {"flows"},
                                    {"services", {}, true},
                                    {"replicas", {}, true},
                                    {"hosts", {}, true}};
    std::set<std::string> names_ = {"", "http", std::string(request_name), std::string(rival_name),
                                    std::string(prepare_name)};
    /// The containers that have become services.
    std::vector<const Container*> running_;
    std::set<std::string> typed_services_;
    std::set<std::string> addresses_;
    std::map<std::string, std::vector<std::string>> servers_;
    std::vector<std::string> tools_;
    std::vector<std::string> lacking_;
};

}  // namespace

Draft draft_of(const Project& project, const scenarios::json::Value& typed, SavedValues values,
               const Path& env_file) {
    return Drafter(project, typed, std::move(values)).draft(env_file);
}

}  // namespace redeliver::tester::compose
