#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>

#include "scenarios/json/bad_input.h"
#include "tester/compose/files.h"
#include "tester/compose/text.h"

namespace redeliver::tester::compose {

using Values = std::map<std::string, std::string>;

/// Whether a test sets this variable for each service, so that a reference gets redeliver's value.
bool is_set_by_test(std::string_view name);
/// Whether it is also a host, port, user or database name. A draft copies those, but never a URL.
bool must_be_copied(std::string_view name);

struct EnvFile {
    Path path;
    Values values = {};
    /// Whether a shell would read the same values from it as Compose, and would run nothing.
    bool suits_shell = false;
    /// Whether it has a form such as `$NAME`, which Compose expands and --env-file does not.
    bool needs_compose = false;
};

/// Compose's interpolation: `$A`, `${A}`, `$$`, and `${A:-b}`, `${A:?b}` and `${A:+b}`, each also
/// without the colon. Everything here throws scenarios::BadInput, which never shows a value.
class Variables {
public:
    explicit Variables(Values shell) : shell_(std::move(shell)) {}

    /// Adds the variables that the shell lacks.
    void read_dot_env(const Path& file) { dot_env_ = read_env_file(file); }
    EnvFile read_env_file(const Path& file) const;

    Text interpolate(std::string_view text, const scenarios::Place& place);
    /// Null if the variable is not set.
    const std::string* find(const std::string& name);

    /// The `.env` file, if a lookup has named one of its variables.
    const EnvFile* used_dot_env() const { return is_dot_env_used_ ? &dot_env_ : nullptr; }
    /// The variables that were used without a value or a default.
    const std::set<std::string>& unset() const { return unset_; }
    /// The variables with a value of the user's, which the test will replace.
    const std::set<std::string>& replaced() const { return replaced_; }

private:
    struct Level {
        const scenarios::Place& place;
        int depth = 0;
        /// False in a default that does not apply, where `${A:?b}` is no error.
        bool applies = true;
    };

    Text take_text(std::string_view& rest, const Level& level);
    Text take_braced(std::string_view& rest, const Level& level);
    Text plain_reference(const std::string& name, const Level& level);
    Text refer(const std::string& name, const std::string& suffix, const Text& result,
               const Level& level);

    Values shell_;
    EnvFile dot_env_;
    bool is_dot_env_used_ = false;
    std::size_t expanded_bytes_ = 0;
    std::set<std::string> unset_;
    std::set<std::string> replaced_;
};

}  // namespace redeliver::tester::compose
