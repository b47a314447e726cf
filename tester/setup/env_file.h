#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace redeliver::tester {

/// A line of a `.env` file.
struct EnvVariable {
    std::string name;
    /// As written, without its quotes.
    std::string value;
    /// 0 if it had none. Double quotes allow escapes, and in single quotes `${NAME}` stays as it
    /// is.
    char quote = 0;
};

/// Skips the lines that it does not understand, as foreman does.
std::vector<EnvVariable> parse_env_file(std::string_view text);

/// Adds those that neither `environment` nor redeliver's own environment has.
void add_unset_variables(const std::vector<EnvVariable>& variables,
                         std::map<std::string, std::string>& environment);

}  // namespace redeliver::tester
