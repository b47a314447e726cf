#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "tests/cli/story_folder.h"

namespace redeliver::cli {

/// A test that writes one script, `s.js`, and runs commands on it.
class ScriptFolder : public StoryFolder {
protected:
    /// Runs the script without faults. A second workload() would be refused.
    Finished replay(const std::string& script) const {
        write("s.js", script + "\nworkload({runs: 1});");
        return command("replay s.js --set faults={}");
    }

    /// Runs the body of a request's handler, and returns what it has passed to `log`.
    std::string logged_by(const std::string& body, const std::string& declarations = "") const {
        const Finished ran = replay(declarations + R"(
            service("log", {state: {lines: []}, time: "1ms"}, (line, state) => void state.lines.push(line));
            const log = (line) => http("log", line);
            promise.each("shows", (m, {log}) => `<<${log.lines.join(" ")}>>`);
            onRequest(async (m) => {)" +
                                    body + "});");
        const std::string text = on_one_line(ran.out);
        const std::size_t start = text.find("<<");
        return start == std::string::npos ? ran.out + ran.err
                                          : text.substr(start + 2, text.find(">>") - start - 2);
    }

    /// The names of the promises that `explore` has broken.
    std::vector<std::string> broken_by(const std::string& arguments) const {
        const Finished ran = command("explore " + arguments + " --no-hints --json");
        EXPECT_EQ(ran.err, "");
        std::vector<std::string> names;
        const auto result = nlohmann::json::parse(ran.out);
        for (const auto& promise : result["promises"])
            if (promise["verdicts"]["violated"] > 0) names.push_back(promise["name"]);
        EXPECT_EQ(ran.exit_code, names.empty() ? 0 : 1) << arguments;
        return names;
    }
};

}  // namespace redeliver::cli
