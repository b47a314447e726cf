#include "tester/setup/accept/fault_pattern.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "sim/ascii.h"
#include "tester/evidence/rows.h"
#include "tester/setup/accept/accept_line.h"
#include "tester/setup/accept/step_pattern.h"

namespace redeliver::tester {
namespace {

constexpr std::string_view next_mark = ", then ";

std::string variant_of(const PlannedFault& planned) {
    if (planned.cause) return std::string(planned.cause->name);
    if (planned.fault != Fault::requests_overlap) return {};
    return std::string(rival_names.at(static_cast<std::size_t>(planned.rival)));
}

std::string text_of(const Step& step) {
    return Step{.command = pattern_of_step(step.command), .service = step.service}.name();
}

std::string take_variant(std::string_view& line) {
    const std::size_t end = line.find(')');
    if (!line.starts_with('(') || end == std::string_view::npos) return {};
    std::string variant(line.substr(1, end - 1));
    line = sim::trimmed(line.substr(end + 1));
    return variant;
}

/// The mark before the next fault. In a comment, no fault needs to follow those words.
std::ranges::subrange<std::string_view::iterator> find_next_fault(std::string_view text) {
    const auto mark = std::ranges::search(text, next_mark, is_same_letter);
    const bool is_after_hash =
        std::cmp_greater(mark.begin() - text.begin(), without_comment(text).size());
    const auto is_next = [&](const Fault& fault) {
        std::string_view rest(mark.end(), text.end());
        return take_words(rest, fault.name) && !rest.empty();
    };
    if (is_after_hash && std::ranges::none_of(every_fault(), is_next))
        return {text.end(), text.end()};
    return mark;
}

}  // namespace

FaultPattern::FaultPattern(const TrialPlan& plan, Variants variants) {
    for (const PlannedFault& each : faults_of(plan))
        parts_.push_back(
            {each.fault, text_of(each.at), variants == Variants::exact ? variant_of(each) : ""});
}

FaultPattern::FaultPattern(std::string_view text, const scenarios::Place& place) {
    if (is_name_or_has_comment(text, no_fault)) return;
    while (parts_.empty() || !text.empty()) {
        const Fault fault = take_name(text, every_fault(), &Fault::name, place);
        std::string variant = take_variant(text);
        const auto mark = find_next_fault(text);
        const std::string_view step = sim::trimmed({text.begin(), mark.begin()});
        if (step.empty())
            throw scenarios::BadInput(place, "the step is missing, expected one such as XACK");
        parts_.push_back({fault, with_key_masked(step), std::move(variant)});
        text = sim::trimmed({mark.end(), text.end()});
    }
}

bool FaultPattern::Part::matches(const PlannedFault& planned) const {
    const std::string service = Step{.command = {}, .service = planned.at.service}.name();
    const std::string_view written = without_comment(step);
    const std::size_t size = written.size() - std::min(written.size(), service.size());
    const auto fits = [&](const std::string& command) {
        return is_name_or_has_comment(step, pattern_of_step(command) + service) ||
               (is_same_text(written.substr(size), service) &&
                fits_step_pattern(written.substr(0, size), command));
    };
    const auto is_step = [&](const std::string& command) {
        return fits(command) || fits(with_key_masked(command));
    };
    return planned.includes(fault) &&
           (variant.empty() || is_same_text(variant, variant_of(planned))) &&
           (is_step(planned.at.command) || std::ranges::any_of(planned.batch_names, is_step));
}

bool FaultPattern::matches(const TrialPlan& plan) const {
    auto next = parts_.begin();
    for (const PlannedFault& each : faults_of(plan))
        if (next != parts_.end() && next->matches(each)) ++next;
    return next == parts_.end();
}

std::string FaultPattern::text() const {
    std::string text;
    for (const auto& [fault, step, variant] : parts_)
        text += fmt::format("{}{}{}  {}", text.empty() ? "" : next_mark, fault.name,
                            variant.empty() ? "" : " (" + variant + ")", step);
    return text.empty() ? std::string(no_fault) : text;
}

}  // namespace redeliver::tester
