#include "reports/trial/repair_stories.h"

#include <fmt/format.h>

#include <array>

#include "reports/text/paragraph.h"
#include "scenarios/catalog/repair_crashes.h"

namespace redeliver::reports {

std::span<const RepairStory> repair_stories() {
    static constexpr auto all = std::to_array<RepairStory>({
        {"crash-before-xack", "work_is_executed_once", "done-run-is-skipped",
         "work_is_executed_once",
         "under this crash, because it skips a run that is done. A crash during the work still "
         "repeats the work. At-least-once delivery cannot avoid that, so make the effect "
         "idempotent, as the unique key of the replies does here."},
        {"order-breaks-in-a-group", "replies_keep_session_order", "shards-keep-order",
         "written_in_order",
         "with several workers: all messages of a user go to one shard, which has one owner."},
        {"order-breaks-in-a-group", "replies_keep_session_order", "users-on-shards",
         "written_in_order",
         "with the same design, under random crashes, pauses and network faults."},
        {"order-breaks-in-a-group", "replies_keep_session_order", "one-worker-keeps-order",
         "replies_keep_session_order", "with a single worker, as long as nothing fails."},
    });
    return all;
}

std::string repair_story_lines(std::string_view story, std::string_view promise, const Look& look) {
    constexpr std::size_t indent = 12;
    constexpr std::string_view label = "repaired in";
    std::string text;
    for (const RepairStory& repair : repair_stories()) {
        if (repair.broken_story != story || repair.broken_promise != promise) continue;
        text += paragraph(
            painted(Tone::good, label, look), label, indent,
            fmt::format("{}, which keeps {} {} It {}.", repair.name, repair.keeps, repair.how,
                        scenarios::crash_result_of(repair.name).value_or("was not explored")),
            look);
        text += fmt::format("{:{}}redeliver run {}\n", "", indent, repair.name);
    }
    return text.empty() ? text : "\n" + text;
}

}  // namespace redeliver::reports
