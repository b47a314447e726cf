#include "explore/processes/known.h"

#include <algorithm>
#include <vector>

#include <fmt/format.h>

#include "scenarios/json/nearest.h"
#include "scenarios/json/printable.h"

namespace redeliver::processes {
namespace {

constexpr std::string_view blanks = " \t\r";
constexpr std::string_view next_mark = ", then ";

std::string_view trimmed(std::string_view text) {
    const auto begin = text.find_first_not_of(blanks);
    if (begin == std::string_view::npos) return {};
    return text.substr(begin, text.find_last_not_of(blanks) - begin + 1);
}

/// Takes the name that the line begins with.
template <class Infos, class Name>
auto take(std::string_view& line, const Infos& infos, Name name, const scenarios::Place& place) {
    std::vector<std::string_view> valid;
    for (const auto& info : infos) {
        const std::string_view each = info.*name;
        if (line == each || line.starts_with(std::string(each) + " ") ||
            line.starts_with(std::string(each) + "\t")) {
            line = trimmed(line.substr(each.size()));
            return info;
        }
        valid.push_back(each);
    }
    throw scenarios::BadInput(place, fmt::format("found '{}'{}", scenarios::printable(line, 200),
                                                 scenarios::json::advice(line, valid)));
}

}  // namespace

KnownBreaches::KnownBreaches(std::string_view text, const std::string& file) {
    // Editors on Windows start a file with a byte order mark.
    if (text.starts_with("\xEF\xBB\xBF")) text.remove_prefix(3);
    std::uint32_t number = 0;
    while (!text.empty()) {
        const auto end = std::min(text.find('\n'), text.size());
        read(text.substr(0, end), {file, ++number, 0});
        text.remove_prefix(std::min(end + 1, text.size()));
    }
}

void KnownBreaches::read(std::string_view line, const scenarios::Place& place) {
    line = trimmed(line);
    if (line.empty() || line.front() == '#') return;
    if (constexpr std::string_view version = "version"; line.starts_with(version)) {
        const std::string_view number = trimmed(line.substr(version.size()));
        if (number != "1" && number != "2")
            throw scenarios::BadInput(place, fmt::format("found version '{}', expected 1 or 2",
                                                         scenarios::printable(number, 60)));
        knows_new_kinds_ = number == "2";
        return;
    }
    const Promise promise = take(line, every_promise(), &PromiseInfo::breach, place).promise;
    Culprits culprits;
    while (culprits.empty() || !line.empty()) {
        const Fault fault = take(line, every_fault(), &FaultInfo::name, place).fault;
        const auto end = std::min(line.find(next_mark), line.size());
        const std::string_view command = trimmed(line.substr(0, end));
        if (command.empty())
            throw scenarios::BadInput(place, "the step is missing, expected one such as XACK");
        culprits.emplace_back(fault, command);
        line.remove_prefix(std::min(end + next_mark.size(), line.size()));
    }
    all_.emplace(promise, std::move(culprits));
}

KnownBreaches::Culprits KnownBreaches::culprits_of(const TrialPlan& plan) {
    Culprits culprits;
    for (const PlannedFault& each : faults_of(plan))
        culprits.emplace_back(each.fault, each.at.command);
    return culprits;
}

bool KnownBreaches::has(Promise promise, const PlannedFault& fault) const {
    return has(promise, TrialPlan{.fault = fault});
}

bool KnownBreaches::has(Promise promise, const TrialPlan& plan) const {
    const auto is_within = [&](const Culprits& known) {
        auto next = known.begin();
        for (const PlannedFault& each : faults_of(plan))
            if (next != known.end() && each.fault == next->first &&
                (each.at.command == next->second ||
                 std::ranges::count(each.former_names, next->second) > 0))
                ++next;
        return next == known.end();
    };
    return std::ranges::any_of(
        all_, [&](const auto& each) { return each.first == promise && is_within(each.second); });
}

void KnownBreaches::add(Promise promise, const PlannedFault& fault) {
    add(promise, TrialPlan{.fault = fault});
}

void KnownBreaches::add(Promise promise, const TrialPlan& plan) {
    all_.emplace(promise, culprits_of(plan));
}

std::string KnownBreaches::text(bool covers_new_kinds) const {
    std::string text = "# Accepted violations, one on each line: finding, fault, step.\n";
    if (covers_new_kinds) text += "version 2\n";
    for (const auto& [promise, culprits] : all_) {
        std::string faults;
        for (const auto& [fault, command] : culprits)
            faults += fmt::format("{}{}  {}", faults.empty() ? "" : next_mark, info_of(fault).name,
                                  command);
        text += fmt::format("{}  {}\n", info_of(promise).breach, faults);
    }
    return text;
}

}  // namespace redeliver::processes
