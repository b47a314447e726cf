#pragma once

#include <set>
#include <string>
#include <vector>

#include "tester/setup/compose/variables.h"
#include "tester/setup/env_file.h"

namespace redeliver::tester {
struct Options;
}  // namespace redeliver::tester

namespace redeliver::tester::compose {

/// The env file that `init worker` writes. Any variable may be secret, so a worker file has only
/// references to this file, as in `env TOKEN="${ENV_TOKEN}" python3 api.py`.
///
/// The prefix keeps the variables of one command from the others, and keeps the user's shell from
/// overriding them. A second value of `TOKEN` is called `ENV2_TOKEN`.
class SavedValues {
public:
    /// `copies` are those of a compose project. `user_file` has the variables of the user's own
    /// --env-file. A test reads only one env file, so the new one repeats them.
    explicit SavedValues(const Values& copies = {}, std::vector<EnvVariable> user_file = {});

    /// Returns a text with the same value, but without literal parts.
    Text save(const std::string& name, const Text& value);

    /// Saves the secrets that are no variables, such as the token in a header. The commands get
    /// marks in their place, which a test fills in from the env file.
    void save_secrets(Options& options);

    /// The text of the env file for a worker file. Empty if that refers to no saved value.
    std::string file_for(const std::string& worker_file) const;

private:
    std::vector<EnvVariable> user_file_;
    /// The values as they stand between double quotes in the file.
    Values lines_;
    /// The names of the lines that refer to other variables, and so must come last.
    std::set<std::string> composed_;
};

}  // namespace redeliver::tester::compose
