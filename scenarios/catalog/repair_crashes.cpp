#include "scenarios/catalog/repair_crashes.h"

#include "scenarios/json/parse.h"
#include "scenarios/story/embedded.h"

namespace redeliver::scenarios {

std::span<const EmbeddedFile> embedded_repair_crashes();

std::optional<std::string> crash_result_of(std::string_view repair) {
    static const json::Value results =
        json::parse(embedded_repair_crashes().front().text, "repair_crashes.json");
    const json::Value* const result = results.find(repair);
    if (result == nullptr) return {};
    return result->text;
}

}  // namespace redeliver::scenarios
