#pragma once

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <iterator>
#include <sstream>
#include <string>

#include "tests/cli/program.h"

namespace redeliver::cli {

/// A test that writes stories into a folder of its own, and runs commands there.
class StoryFolder : public testing::Test {
protected:
    /// A pipeline that charges a card. Without the key, a crash makes it charge twice.
    static std::string charge_story(const std::string& name, const std::string& key = "message") {
        return R"({"name": ")" + name + R"(", "story": "A worker charges a card.",
            "system": {"kind": "pipeline", "broker": "sqs", "queues": {"orders": {}},
                "services": {"card": {"honours_keys": true}},
                "handlers": {"billing": {"on": "orders",
                                         "steps": [{"call": "card", "key": ")" +
               key + R"("}, "ack"]}},
                "promises": {"card": ["exactly_once", "at_least_once"]}},
            "workload": {"runs": 1}, "seeds": 2})";
    }

    /// Joins the lines that the program has wrapped.
    static std::string on_one_line(const std::string& text) {
        std::istringstream words(text);
        std::string line;
        for (std::string word; words >> word;) line += word + " ";
        return line;
    }

    Finished command(const std::string& line) const {
        return run_program({.arguments = arguments_of("redeliver " + line), .folder = path("")});
    }

    std::filesystem::path path(const std::string& name) const { return folder_.path() / name; }

    void write(const std::string& name, const std::string& text) const {
        create_directories(path(name).parent_path());
        folder_.write(name, text);
    }

    std::string text(const std::string& name) const {
        std::ifstream in(path(name), std::ios::binary);
        return {std::istreambuf_iterator<char>(in), {}};
    }

    std::vector<std::string> files() const { return folder_.files(); }

private:
    TemporaryFolder folder_;
};

}  // namespace redeliver::cli
