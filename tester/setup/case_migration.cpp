#include "tester/setup/case_migration.h"

#include <algorithm>

#include "tester/setup/accept/renamed_steps.h"
#include "tester/setup/file_version.h"
#include "tester/setup/option_table.h"

namespace redeliver::tester {
namespace {

using scenarios::json::Value;

Value* member_of(Value& object, std::string_view key) {
    const auto found = std::ranges::find(object.children, key, &Value::key);
    return found == object.children.end() ? nullptr : &*found;
}

void rename_step(Value& fault, const OlderNames& older, bool is_first) {
    Value* const command = member_of(fault, "command");
    if (command == nullptr || command->kind != Value::Kind::text || fault.find("pattern")) return;
    const RenamedStep step = renamed_step(command->text, older);
    command->text = step.text;
    if (!step.is_pattern) return;
    // The stored occurrence has counted only some of the steps that match.
    if (Value* const occurrence = member_of(fault, "occurrence");
        occurrence != nullptr && step.matches_more && is_first)
        occurrence->text = "0";
    put(fault, "pattern", {.kind = Value::Kind::boolean, .text = "true"});
}

}  // namespace

Value migrated_case(Value document) {
    // Versions 2 to 16 only added members. Releases wrote the lowest version that could hold a
    // case, so a low version does not prove that a name is old.
    constexpr std::uint32_t first_with_patterns = 17;
    const std::uint32_t version = version_in(document, "worker_case").value_or(first_with_patterns);
    if (version >= first_with_patterns) return document;
    const OlderNames older = {.may_lack_host = document.find("hosts") != nullptr,
                              .may_lack_table = version < 16,
                              .may_have_other_queue = version < 12};
    if (Value* const fault = member_of(document, "fault")) rename_step(*fault, older, true);
    if (Value* const then = member_of(document, "then"))
        for (Value& fault : then->children) rename_step(fault, older, false);
    return document;
}

}  // namespace redeliver::tester
