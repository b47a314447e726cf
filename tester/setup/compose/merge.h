#pragma once

#include <deque>
#include <string>
#include <vector>

#include "tester/setup/compose/document.h"
#include "tester/setup/compose/variables.h"

namespace redeliver::tester::compose {

/// Where the relative paths of a file start, and which variables it sees.
struct Scope {
    Path folder;
    Variables variables;
};

struct Merged {
    /// A service's `build`, `depends_on`, `environment` and `networks` are mappings, and its
    /// `env_file` is a list.
    Node root = {};
    /// The first is that of the project.
    std::deque<Scope> scopes = {};
    /// Sentences about what could not be read.
    std::vector<std::string> checks = {};

    Text text_of(const Node& node);
    std::string value_of(const Node& node) { return text_of(node).value(); }
    /// A relative path in that node, from the current folder.
    Path path_in(const Node& node, const std::string& path) const;
};

/// Reads compose files with all that they include or extend, and merges each into those before it.
/// See `read_project` for the other arguments. Throws scenarios::BadInput.
Merged read_merged(const std::vector<std::string>& files, const Values& shell,
                   const Path& first_dot_env = {});

}  // namespace redeliver::tester::compose
