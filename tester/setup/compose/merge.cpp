#include "tester/setup/compose/merge.h"

#include <algorithm>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "scenarios/json/printable.h"
#include "sim/ascii.h"
#include "tester/setup/compose/files.h"

namespace redeliver::tester::compose {
namespace {

constexpr std::size_t most_containers = 200;
constexpr int longest_chain = 16;
constexpr std::size_t most_compose_files = 200;

/// The first `=` outside a `${...}`.
std::size_t end_of_name(std::string_view text) {
    int open = 0;
    for (std::size_t at = 0; at < text.size(); ++at) {
        if (text[at] == '=' && open == 0) return at;
        if (text.substr(at, 2) == "${") ++open;
        if (text[at] == '}' && open > 0) --open;
    }
    return std::string_view::npos;
}

/// `[A=b, C]` becomes `{A: b, C: null}`. Only in this form may a name have variables.
void turn_into_map(Node& node, Merged& merged) {
    if (node.kind == Node::Kind::text) node.reject("a list or a mapping");
    if (node.kind != Node::Kind::list) return;
    node.kind = Node::Kind::map;
    for (Node& item : std::exchange(node.children, {})) {
        if (item.kind != Node::Kind::text) item.reject("NAME or NAME=value");
        const std::size_t equals = end_of_name(item.text);
        const std::string value = equals == std::string::npos ? "" : item.text.substr(equals + 1);
        item.text = item.text.substr(0, equals);
        item.key = merged.value_of(item);
        item.text = value;
        if (equals == std::string::npos) item.kind = Node::Kind::null;
        std::erase_if(node.children, [&](const Node& earlier) { return earlier.key == item.key; });
        node.children.push_back(std::move(item));
    }
}

/// `build: api` becomes `build: {context: api}`.
void wrap_string(Node& node, Node::Kind kind, const char* key) {
    if (node.kind != Node::Kind::text) return;
    node.children = {{.kind = Node::Kind::text,
                      .place = node.place,
                      .key = key,
                      .text = node.text,
                      .scope = node.scope}};
    node.kind = kind;
}

void use_long_forms(Node& service, Merged& merged) {
    if (!service.is_map()) return;
    for (Node& member : service.children) {
        const std::string& key = member.key;
        const bool is_environment_list = key == "environment" && !member.is_map();
        if (key == "environment" || key == "depends_on" || key == "networks" || key == "args")
            turn_into_map(member, merged);
        // Elsewhere, Compose looks up a name without a value only in the main project.
        for (Node& each : member.children)
            if (each.is_null() && !is_environment_list) each.scope = 0;
        if (key == "env_file") wrap_string(member, Node::Kind::list, "env_file");
        if (key == "extends") wrap_string(member, Node::Kind::map, "service");
        if (key == "build") {
            wrap_string(member, Node::Kind::map, "context");
            use_long_forms(member, merged);
        }
    }
}

void merge_into(Node& base, const Node& later) {
    if (later.is_null() && !base.children.empty() && later.key != "command" &&
        later.key != "entrypoint")
        return;
    const bool is_command =
        !later.is_map() && (later.key == "command" || later.key == "entrypoint");
    if (base.kind != later.kind || later.kind == Node::Kind::text || later.tag == "!override" ||
        is_command) {
        base = later;
        return;
    }
    for (const Node& child : later.children) {
        const auto old = later.is_map() ? std::ranges::find(base.children, child.key, &Node::key)
                                        : base.children.end();
        const bool is_reset = child.tag == "!reset";
        if (old == base.children.end()) {
            if (!is_reset) base.children.push_back(child);
        } else if (is_reset) {
            base.children.erase(old);
        } else {
            merge_into(*old, child);
        }
    }
}

void set_scope(Node& node, std::size_t scope) {
    node.scope = scope;
    for (Node& child : node.children) set_scope(child, scope);
}

/// One string, or a list of them.
std::vector<Node> one_or_more(const Node& node) {
    return node.kind == Node::Kind::text ? std::vector{node} : node.items();
}

/// COMPOSE_PROJECT_NAME, or else the last `name` in the files, or else the name of the folder.
std::string project_name(const std::vector<std::string>& files, Scope& project) {
    if (const std::string* const set = project.variables.find(project_name_variable);
        set != nullptr && !set->empty())
        return *set;
    Node written;
    for (const std::string& file : files)
        if (const Node root = parse_yaml(read_text(file), file);
            root.is_map() && !root["name"].text.empty())
            written = root["name"];
    std::string name = project.variables.interpolate(written.text, written.place).value();
    if (name.empty()) name = normal(absolute(project.folder)).filename();
    name = sim::lower_case(name);
    std::erase_if(name, [](char c) {
        return (c < 'a' || c > 'z') && (c < '0' || c > '9') && c != '_' && c != '-';
    });
    return name.erase(0, name.find_first_not_of("_-"));
}

class Merger {
public:
    explicit Merger(Merged& merged) : merged_(merged) {}

    Node read_all(const std::vector<Path>& files, std::size_t scope, int depth) {
        Node root;
        for (const Path& file : files) {
            Node own = read_one(file, scope);
            for (const Node& item : own["include"].items()) merge_into(root, included(item, depth));
            const auto services = std::ranges::find(own.children, "services", &Node::key);
            if (services != own.children.end()) {
                std::vector<Node> resolved;
                for (const Node& service : services->children) {
                    resolved.push_back(extended(service, *services, 0));
                    size_.add(resolved.back(), service.place);
                }
                services->children = std::move(resolved);
            }
            merge_into(root, own);
            check_count(root["services"]);
        }
        return root;
    }

private:
    static void check_count(const Node& services) {
        if (services.members().size() > most_containers)
            throw scenarios::BadInput(services.place,
                                      fmt::format("found {} services, expected at most {}",
                                                  services.children.size(), most_containers));
    }

    Node read_one(const Path& file, std::size_t scope) {
        if (++files_ > most_compose_files)
            throw scenarios::BadInput({file}, "found more than the 200 files that are allowed");
        Node root = parse_yaml(read_text(file), file);
        if (!root.is_null() && !root.is_map())
            root.reject("a compose file, with the key 'services'");
        set_scope(root, scope);
        check_count(root["services"]);
        for (Node& member : root.children)
            if (member.key == "services")
                for (Node& service : member.children) use_long_forms(service, merged_);
        return root;
    }

    Path existing_file(const Node& node) {
        const Path file = merged_.path_in(node, merged_.value_of(node));
        if (!is_file(file)) node.reject("a file that exists");
        return file;
    }

    std::size_t add_scope(const Path& folder, const Node& parent) {
        merged_.scopes.push_back({normal(folder), merged_.scopes.at(parent.scope).variables});
        return merged_.scopes.size() - 1;
    }

    /// It is a project of its own, whose variables add to those of the including one.
    Node included(const Node& item, int depth) {
        static const Node nothing;
        const Node& options = item.is_map() ? item : nothing;
        if (depth == longest_chain) item.reject("at most 16 levels of 'include', without a circle");
        std::vector<Path> files;
        for (const Node& path : one_or_more(item.is_map() ? item["path"] : item)) {
            if (path.scalar().contains("://") || path.text.starts_with("git@")) {
                merged_.checks.push_back(fmt::format(
                    "Line {} of {} includes a remote file, which was not read. Download it, and "
                    "name it with --compose.",
                    path.place.line, path.place.file));
                return {};
            }
            files.push_back(existing_file(path));
        }
        if (files.empty()) item.reject("the path of a compose file");
        const Node& folder = options["project_directory"];
        const std::size_t scope =
            add_scope(folder.is_null() ? files.front().parent_path()
                                       : merged_.path_in(folder, merged_.value_of(folder)),
                      item);
        Scope& own = merged_.scopes.at(scope);
        std::vector<Path> env_files;
        for (const Node& path : one_or_more(options["env_file"]))
            env_files.push_back(existing_file(path));
        if (const Path usual = normal(own.folder / ".env"); env_files.empty() && is_file(usual))
            env_files.push_back(usual);
        own.variables.read_dot_env(env_files);
        return read_all(files, scope, depth + 1);
    }

    const Node& services_in(const Node& file) {
        const Path path = existing_file(file);
        const std::pair key(path, file.scope);
        if (!extended_files_.contains(key))
            extended_files_[key] = read_one(path, add_scope(path.parent_path(), file));
        return extended_files_.at(key)["services"];
    }

    Node extended(const Node& service, const Node& own_services, int depth) {
        const Node& extends = service["extends"];
        if (extends.is_null()) return service;
        const Node& name = extends["service"];
        if (name.is_null()) extends.reject("the name of a service");
        if (depth == longest_chain) name.reject("at most 16 levels of 'extends', without a circle");
        const Node& file = extends["file"];
        const Node& services = file.is_null() ? own_services : services_in(file);
        const Node& base = services[merged_.value_of(name)];
        if (base.is_null())
            name.reject(file.is_null() ? "a service of this file"
                                       : "a service of " + scenarios::printable(file.text, 100));
        Node result = extended(base, services, depth + 1);
        merge_into(result, service);
        result.key = service.key;
        return result;
    }

    Merged& merged_;
    DocumentSize size_;
    std::size_t files_ = 0;
    std::map<std::pair<Path, std::size_t>, Node> extended_files_;
};

}  // namespace

Text Merged::text_of(const Node& node) {
    return scopes.at(node.scope).variables.interpolate(node.scalar(), node.place);
}

Path Merged::path_in(const Node& node, const std::string& path) const {
    return normal(scopes.at(node.scope).folder / path);
}

Merged read_merged(const std::vector<std::string>& files, const Values& shell,
                   const Path& first_dot_env) {
    Merged merged;
    Scope& project = merged.scopes.emplace_back(
        Scope{normal(Path(files.front()).parent_path()), Variables(shell)});
    for (const Path& file : {first_dot_env, normal(project.folder / ".env")})
        if (is_file(file)) project.variables.read_dot_env({file});
    project.variables.set_project_name(project_name(files, project));
    merged.root = Merger(merged).read_all({files.begin(), files.end()}, 0, 0);
    if (merged.root["services"].members().empty())
        throw scenarios::BadInput(
            {files.front(), 1}, "found no service, expected at least one under the key 'services'");
    return merged;
}

}  // namespace redeliver::tester::compose
