#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tester/setup/compose/dockerfile.h"
#include "tester/setup/compose/images.h"
#include "tester/setup/compose/variables.h"

namespace redeliver::tester::compose {

struct Port {
    std::uint16_t inside;
    std::uint16_t published = 0;  ///< 0 if the file names none.
};

/// A service of a compose file. Its local paths are relative to the current folder.
struct Container {
    std::string name;
    /// All its host names, starting with `name`.
    std::vector<std::string> host_names = {};
    Text image = {};
    /// The row of its image, or of the image that its Dockerfile starts from.
    const Image* known = nullptr;
    std::optional<Build> build = {};
    /// The Dockerfile's stage, with the compose file's command, folder and volumes applied.
    Stage stage = {};
    /// The volumes that are files or folders of this machine. They are among the stage's mounts.
    std::vector<Mount> binds = {};
    /// Where its other volumes are mounted. They have no local path.
    std::vector<Path> volumes = {};
    /// From its env files and its `environment`. One without a value is unset.
    std::map<std::string, std::optional<Text>> environment = {};
    std::vector<Port> ports = {};
    std::vector<std::string> depends_on = {};
    std::uint16_t replicas = 1;
    bool restarts = false;
    bool never_restarts = false;
    /// Whether it ends before the others begin their work, as a migration does.
    bool runs_once = false;
    /// Sentences about what could not be read.
    std::vector<std::string> checks = {};

    /// From whichever source wins.
    std::optional<Text> variable(const std::string& key) const;
    bool has_role(Image::Role role) const { return known != nullptr && known->role == role; }
    bool is_service() const { return known == nullptr || has_role(Image::Role::runtime); }
    bool is_server(std::string_view server) const {
        return has_role(Image::Role::server) && known->name == server;
    }
};

struct Project {
    Path folder;
    /// Each comes after those that it depends on.
    std::vector<Container> containers = {};
    /// The services whose profiles are not active.
    std::vector<std::string> inactive = {};
    /// See `Variables::copies`.
    Values copies = {};
    std::vector<std::string> checks = {};

    bool has_server(std::string_view server) const;
};

/// Nothing unless all of the text is a number up to 65535.
std::optional<std::uint16_t> small_number(std::string_view text);

/// The files that Compose reads in this folder if its command line names none: those of
/// COMPOSE_FILE in the shell or in `.env`, or else the `default_files`. May be empty.
std::vector<std::string> chosen_files(const Values& shell, const Path& folder = {});

/// `shell` is the user's environment. The variables of `first_dot_env`, if that exists, win over
/// those of the `.env` beside the first file. Throws scenarios::BadInput.
Project read_project(const std::vector<std::string>& files, const Values& shell,
                     const Path& first_dot_env = {});

}  // namespace redeliver::tester::compose
