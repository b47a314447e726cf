// The target for compose files and the files that they name.

#include <algorithm>
#include <array>
#include <optional>
#include <string>

#include "scenarios/json/parse.h"
#include "tester/setup/compose/draft.h"
#include "tester/setup/worker_file.h"
#include "tester/world/process/private_folder.h"
#include "tests/fuzz/target.h"

namespace redeliver::fuzz {
namespace {

/// A line `%%` ends the text of each of these files.
constexpr std::array compose_files = {"compose.yaml", ".env",       "Dockerfile",
                                      "a.env",        "other.yaml", "start.sh"};

bool fuzz_compose(std::string_view input) {
    namespace compose = tester::compose;
    static const tester::PrivateFolder folder;
    constexpr std::string_view separator = "\n%%\n";
    for (const char* const name : compose_files) {
        const std::string_view text = input.substr(0, input.find(separator));
        std::filesystem::remove(folder / name);
        folder.write(name, text);
        input.remove_prefix(std::min(input.size(), text.size() + separator.size()));
    }

    std::optional<compose::Project> project;
    try {
        project = compose::read_project({folder / "compose.yaml"}, {{"A", "a b"}, {"EMPTY", ""}});
    } catch (const scenarios::BadInput& refusal) {
        require(std::ranges::none_of(std::string_view(refusal.what()),
                                     [](unsigned char c) { return c < ' '; }),
                "a refusal is one line without control characters");
        return false;
    }
    // A draft that does not load ends the target with the loader's error.
    const compose::Draft draft =
        draft_of(*project, scenarios::json::parse(R"({"worker_file": 14})", ""),
                 compose::SavedValues(project->copies), "copies.env");
    tester::Options options = tester::read_worker_file(draft.text, "worker.json");
    check_for_file(options, [&](const std::string&) { return draft.variables; });
    return true;
}

}  // namespace

Target compose_target() { return {"compose", Input::text, fuzz_compose}; }

}  // namespace redeliver::fuzz
