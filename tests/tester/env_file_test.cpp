#include "tester/setup/env_file.h"

#include <gtest/gtest.h>

namespace redeliver::tester {
namespace env_file_test {

using Variables = std::map<std::string, std::string>;

Variables read(std::string_view text, Variables environment = {}) {
    add_unset_variables(parse_env_file(text), environment);
    return environment;
}

TEST(EnvFile, ReadsValuesAsPeopleWriteThem) {
    const Variables values = {
        {"KEY=a=b#c # comment\r\n", "a=b#c"},
        {"# KEY=no\nnot a variable\n\n  export KEY = two words ", "two words"},
        {"KEY= # nothing", ""},
        {R"(KEY="^o-\d+\.\b$")", R"(^o-\d+\.\b$)"},
        {R"(KEY="a\tb\\n\${KEY}")", "a\tb\\n${KEY}"},
        {R"(KEY=a\tb)", R"(a\tb)"},
        {"KEY=a\nKEY=${NOT_SET:-${NOR_THIS:-${KEY}}b}${KEY:-${KEY}c}", "aba"},
        {"KEY=\nKEY=${KEY-a}${KEY:-b}${NOT_SET-c}", "bc"},
        {"KEY=${KEY%.*} ${KEY:-${KEY}", "${KEY%.*} ${KEY:-${KEY}"},
        {R"(KEY="a\n\"b\" # c")", "a\n\"b\" # c"},
        {"KEY='a\r\n${KEY}\\n'", "a\n${KEY}\\n"},
        {"KEY=\"open", "\"open"},
        {"KEY=a\nKEY=${KEY}b${NOT_SET:-c}$(date)", "abc$(date)"}};
    for (const auto& [text, value] : values)
        EXPECT_EQ(read(text), (Variables{{"KEY", value}})) << text;
}

TEST(EnvFile, LosesToVariablesThatAreSet) {
    EXPECT_EQ(read("PATH=none\nOURS=file\nKEY=${OURS}", {{"OURS", "set"}}),
              (Variables{{"OURS", "set"}, {"KEY", "set"}}));
}

}  // namespace env_file_test
}  // namespace redeliver::tester
