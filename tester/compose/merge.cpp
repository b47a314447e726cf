#include "tester/compose/merge.h"

#include <algorithm>

#include <fmt/format.h>

#include "tester/compose/files.h"

namespace redeliver::tester::compose {
namespace {

constexpr std::size_t most_containers = 200;
constexpr int longest_extension = 16;

/// `[A=b, C]` becomes `{A: b, C: null}`.
void turn_into_map(Node& node) {
    if (node.kind == Node::Kind::text) node.reject("a list or a mapping");
    if (node.kind != Node::Kind::list) return;
    node.kind = Node::Kind::map;
    for (Node& item : node.children) {
        if (item.kind != Node::Kind::text) item.reject("NAME or NAME=value");
        const std::size_t equals = item.text.find('=');
        item.key = item.text.substr(0, equals);
        item.text = equals == std::string::npos ? "" : item.text.substr(equals + 1);
        if (equals == std::string::npos) item.kind = Node::Kind::null;
    }
}

/// `build: api` becomes `build: {context: api}`.
void wrap_string(Node& node, Node::Kind kind, const char* key) {
    if (node.kind != Node::Kind::text) return;
    node.children = {
        {.kind = Node::Kind::text, .place = node.place, .key = key, .text = node.text}};
    node.kind = kind;
}

void use_long_forms(Node& service) {
    if (!service.is_map()) return;
    for (Node& member : service.children) {
        const std::string& key = member.key;
        if (key == "environment" || key == "depends_on" || key == "networks" || key == "args")
            turn_into_map(member);
        if (key == "env_file") wrap_string(member, Node::Kind::list, "env_file");
        if (key == "extends") wrap_string(member, Node::Kind::map, "service");
        if (key == "build") {
            wrap_string(member, Node::Kind::map, "context");
            use_long_forms(member);
        }
    }
}

void merge_into(Node& base, const Node& later) {
    if (later.is_null() && !base.children.empty()) return;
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

Node extended(const Node& service, const Node& services, int depth) {
    const Node& extends = service["extends"];
    if (extends.is_null() || !extends["file"].is_null()) return service;
    const Node& name = extends["service"];
    if (name.is_null()) extends.reject("the name of a service");
    if (services[name.scalar()].is_null()) name.reject("a service of this file");
    if (depth == longest_extension) name.reject("at most 16 levels of 'extends', without a circle");
    Node result = extended(services[name.text], services, depth + 1);
    merge_into(result, service);
    result.key = service.key;
    return result;
}

Node read_one(const std::string& file) {
    Node root = parse_yaml(read_text(file), file);
    if (!root.is_null() && !root.is_map()) root.reject("a compose file, with the key 'services'");
    const auto services = std::ranges::find(root.children, "services", &Node::key);
    if (services == root.children.end()) return root;
    if (services->members().size() > most_containers)
        throw scenarios::BadInput(services->place,
                                  fmt::format("found {} services, expected at most {}",
                                              services->children.size(), most_containers));
    for (Node& service : services->children) use_long_forms(service);
    std::vector<Node> resolved;
    DocumentSize size;
    for (const Node& service : services->children) {
        resolved.push_back(extended(service, *services, 0));
        size.add(resolved.back(), service.place);
    }
    services->children = std::move(resolved);
    return root;
}

}  // namespace

Node read_merged(const std::vector<std::string>& files) {
    Node root;
    for (const std::string& file : files) merge_into(root, read_one(file));
    if (root["services"].members().empty())
        throw scenarios::BadInput(
            {files.front(), 1}, "found no service, expected at least one under the key 'services'");
    return root;
}

}  // namespace redeliver::tester::compose
