#include "tester/setup/accept/accept_upgrade.h"

#include <algorithm>
#include <array>
#include <ranges>

#include "sim/ascii.h"
#include "tester/setup/accept/accept_line.h"

namespace redeliver::tester {
namespace {

bool begins_with_word(std::string_view line, std::string_view word) {
    line = sim::trimmed(line);
    return take_words(line, word);
}

/// The indexes of the lines of each item that names faults.
std::vector<std::vector<std::size_t>> fault_items(const std::vector<std::string>& lines) {
    constexpr std::array<std::string_view, 4> parts = {"operation", "damage", "with", "fault"};
    std::vector<std::vector<std::size_t>> items;
    std::optional<std::size_t> finding;
    for (std::size_t i = 0; i < lines.size(); ++i) {
        const auto begins_with = [&](std::string_view word) {
            return begins_with_word(lines[i], word);
        };
        if (begins_with("finding")) {
            finding = items.size();
            items.push_back({i});
        } else if (finding && std::ranges::any_of(parts, begins_with)) {
            items[*finding].push_back(i);
        } else if (std::ranges::any_of(every_promise(), begins_with, &PromiseInfo::breach) &&
                   !row_of_ending(sim::trimmed(lines[i]), {})) {
            items.push_back({i});
        }
    }
    return items;
}

}  // namespace

std::optional<WindowsForFaults> windows_for_faults(
    const std::string& file, const Acceptance& windows,
    const std::vector<std::pair<Breach, TrialPlan>>& violations) {
    std::vector<std::string> lines;
    for (const auto line :
         file | std::views::chunk_by([](char last, char) { return last != '\n'; }))
        lines.emplace_back(std::from_range, line);
    KnownBreaches by_windows;
    by_windows.add(windows);
    WindowsForFaults result;
    std::vector<const Breach*> replaced;
    for (const std::vector<std::size_t>& item : fault_items(lines)) {
        std::string text;
        for (const std::size_t line : item) text += lines[line];
        const KnownBreaches own(text, "");
        auto accepted = violations | std::views::filter([&](const auto& each) {
                            return own.has(each.first, each.second);
                        });
        const auto is_covered = [&](const auto& each) {
            return by_windows.has(each.first, each.second);
        };
        if (accepted.empty() || !std::ranges::all_of(accepted, is_covered)) continue;
        for (const Breach& breach : accepted | std::views::keys) replaced.push_back(&breach);
        for (const std::size_t line : item)
            result.removed.emplace_back(sim::trimmed(std::exchange(lines[line], "")));
    }
    if (result.removed.empty()) return {};
    result.rest = lines | std::views::join | std::ranges::to<std::string>();
    for (const AcceptedWindow& window : windows.windows) {
        const auto needs_it = [&](const Breach* breach) {
            return std::ranges::any_of(
                breach->damage, [&](const Harm& harm) { return window.covers(*breach, harm); });
        };
        if (std::ranges::any_of(replaced, needs_it) &&
            !result.rest.contains(sim::trimmed(window.text())))
            result.added.windows.push_back(window);
    }
    return result;
}

}  // namespace redeliver::tester
