// The story that somebody begins with.

#include "scenarios/catalog/starter.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>
#include <vector>

#include "scenarios/format/codec.h"

namespace redeliver::scenarios {
namespace starter_test {

using testing::HasSubstr;

std::vector<std::string> lines_of(const std::string& text) {
    std::istringstream stream(text);
    std::vector<std::string> lines;
    for (std::string line; std::getline(stream, line);) lines.push_back(line);
    return lines;
}

/// A value of its own, and neither an object that goes on nor what a story has to have.
bool is_setting(const std::string& line) {
    return line.find("\": ") != std::string::npos && !line.ends_with('{') &&
           line.find("//") == std::string::npos && line.find("\"name\"") == std::string::npos &&
           line.find("\"story\"") == std::string::npos;
}

TEST(Starter, NeedsOnlyTheLinesThatItSaysToKeep) {
    const std::vector<std::string> lines = lines_of(starter_story("mine", chat_system()));
    const auto without = [&](std::size_t left_out) {
        std::string text;
        for (std::size_t at = 0; at < lines.size(); ++at)
            if (at != left_out) text += lines[at] + "\n";
        return write_scenario(read_scenario(text, "mine.json"));
    };
    const std::string whole = without(lines.size());
    std::size_t settings = 0;
    for (std::size_t at = 0; at < lines.size(); ++at) {
        if (!is_setting(lines[at])) continue;
        ++settings;
        std::string comment;
        for (std::size_t above = at - 1; lines[above].find("//") != std::string::npos; --above)
            comment = lines[above].substr(lines[above].find("//") + 2) + comment;
        EXPECT_EQ(without(at) != whole, comment.find("Keep this line") != std::string::npos)
            << lines[at];
    }
    EXPECT_GT(settings, 30u);
    Scenario usual;
    usual.name = "mine";
    usual.story = "Our system as it is.";
    usual.system.republisher.republish = Republish::by_age_when_idle;
    usual.system.database.replication = Replication::synchronous;
    EXPECT_EQ(whole, write_scenario(usual));
}

TEST(Starter, SaysWhatASettingStandsForAndWhatIsAllowed) {
    EXPECT_THAT(starter_story("mine", chat_system()),
                HasSubstr("      // min-idle-time of your XAUTOCLAIM. Allowed: a duration.\n"
                          "      \"idle_threshold\": \"30s\",\n"));
}

}  // namespace starter_test
}  // namespace redeliver::scenarios
