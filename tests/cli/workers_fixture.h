#pragma once

#include <gtest/gtest.h>

#include <cstdlib>
#include <string>
#include <vector>

#include "tests/cli/program.h"
#include "tests/source_root.h"

namespace redeliver::cli {

/// Runs `redeliver test` on tests/workers/worker.py, with one of its mistakes or with "none".
class WorkersTest : public testing::Test {
protected:
    TemporaryFolder folder;

    Call call(const std::string& mistake, std::vector<std::string> options) const {
        const std::string worker = (house::source_root() / "tests/workers/worker.py").string();
        std::vector<std::string> words = {"test", "--effects", "cat done.txt"};
        words.insert(words.end(), options.begin(), options.end());
        words.insert(words.end(), {"--", "python3", worker, mistake, "{name}", "."});
        return {.arguments = std::move(words),
                .environment = {"LC_ALL=C.UTF-8", std::string("PATH=") + std::getenv("PATH")},
                .folder = folder.path()};
    }
    Finished test(const std::string& mistake, std::vector<std::string> options = {}) const {
        return run_program(call(mistake, std::move(options)));
    }
};

}  // namespace redeliver::cli
