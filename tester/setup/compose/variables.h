#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "scenarios/json/bad_input.h"
#include "tester/setup/compose/env_lines.h"
#include "tester/setup/compose/text.h"

namespace redeliver::tester::compose {

using Values = std::map<std::string, std::string>;

inline constexpr const char* project_name_variable = "COMPOSE_PROJECT_NAME";

/// Adds a variable's value under a name such as `ENV_TOKEN`, or `ENV2_TOKEN` if that name has
/// another value. Returns the name.
std::string add_copy(Values& copies, const std::string& name, const std::string& value);

/// Compose's interpolation: `$A`, `${A}`, `$$`, and `${A:-b}`, `${A:?b}` and `${A:+b}`, each also
/// without the colon. Everything here throws scenarios::BadInput, which never shows a value.
///
/// A value from the shell stays a reference to the shell's variable. A value from a file and a
/// default may be secret too, so each becomes a reference to one of the `copies`. Copies of this
/// object share those.
class Variables {
public:
    explicit Variables(Values shell) : shell_(std::move(shell)) {}

    /// Adds the variables that are not set yet.
    void read_dot_env(const std::vector<Path>& files);
    void set_project_name(std::string name) { shell_[project_name_variable] = std::move(name); }
    /// Adds the file's variables to `values`. Its references look at this object first, then at
    /// `own`, and then at `values`.
    void read_env_file(const Path& file, EnvFormat format, const Values& own, Values& values) const;

    Text interpolate(std::string_view text, const scenarios::Place& place);
    /// Null if the variable is not set.
    const std::string* find(const std::string& name) const;
    /// Its value for a name in `environment` that has none.
    std::optional<Text> inherited(const std::string& name);
    /// What a draft writes for a value from a file.
    Text copy_of(const std::string& name, const std::string& value);

    /// By names such as `ENV_SECRET_KEY`.
    const Values& copies() const { return shared_->copies; }
    /// The variables that were used without a value or a default.
    const std::set<std::string>& unset() const { return shared_->unset; }
    /// The variables of the shell that the test will replace.
    const std::set<std::string>& replaced() const { return shared_->replaced; }

private:
    struct Level {
        const scenarios::Place& place;
        int depth = 0;
        /// False in a default that does not apply, where `${A:?b}` is no error.
        bool applies = true;
    };

    struct Shared {
        Values copies;
        std::size_t expanded_bytes = 0;
        std::set<std::string> unset;
        std::set<std::string> replaced;
    };

    Text take_text(std::string_view& rest, const Level& level);
    Text take_braced(std::string_view& rest, const Level& level);
    Text plain_reference(const std::string& name, const Level& level);
    /// `modifier` is such as `:-`, or empty. `result` is today's value of the whole expression.
    Text refer(const std::string& name, const std::string& modifier, const Text& operand,
               const Text& result, const Level& level);
    Text with_copies(const std::string& name, const Text& text);

    Values shell_;
    Values dot_env_;
    std::shared_ptr<Shared> shared_ = std::make_shared<Shared>();
};

}  // namespace redeliver::tester::compose
