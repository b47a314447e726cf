#include "tester/setup/accept/known.h"

#include <algorithm>
#include <array>
#include <set>
#include <vector>

#include <fmt/format.h>

#include "scenarios/json/as_saved.h"
#include "scenarios/json/printable.h"
#include "sim/ascii.h"
#include "tester/evidence/excuses/questions.h"
#include "tester/setup/accept/accept_line.h"
#include "tester/setup/accept/accept_migration.h"

namespace redeliver::tester {

std::string Acceptance::text() const {
    std::string text = windows.empty() ? "" : "\n";
    for (const AcceptedWindow& each : windows) text += each.text();
    for (const AcceptedFinding& each : findings) text += each.text();
    return text;
}

KnownBreaches::KnownBreaches(std::string_view text, const std::string& file) {
    read_all(text, file);
}

void KnownBreaches::read_all(std::string_view text, const std::string& file) {
    if (scenarios::json::is_utf16(text))
        throw scenarios::BadInput({file, 1, 0}, *scenarios::json::unreadable_as_a_whole(text));
    const std::string newest = migrated_accept_file(text);
    text = newest;
    if (text.starts_with(byte_order_mark)) text.remove_prefix(byte_order_mark.size());
    std::uint32_t number = 0;
    while (!text.empty()) {
        const auto end = std::min(text.find_first_of("\r\n"), text.size());
        read(text.substr(0, end), {file, ++number, 0});
        text.remove_prefix(end);
        text.remove_prefix(text.starts_with("\r\n") ? 2 : text.empty() ? 0 : 1);
    }
    findings_.check_last();
}

void KnownBreaches::read(std::string_view line, const scenarios::Place& place) {
    line = sim::trimmed(line);
    if (line.empty() || line.front() == '#') return;
    const std::string_view content = without_comment(line);
    if (constexpr std::string_view version = "version";
        is_same_text(content.substr(0, version.size()), version)) {
        const std::string_view number = sim::trimmed(content.substr(version.size()));
        if (number != std::to_string(accept_file_version))
            throw scenarios::BadInput(
                place, fmt::format("found version '{}', expected 1 to {}",
                                   scenarios::printable(number, 60), accept_file_version));
        return;
    }
    if (windows_.read(line, place) || findings_.read(line, place) || endings_.read(line, place) ||
        read_answer(line, place, answers_))
        return;
    for (const Rule& rule : parse(line, place)) all_.emplace(rule, line);
}

std::vector<KnownBreaches::Rule> KnownBreaches::parse(std::string_view line,
                                                      const scenarios::Place& place) {
    std::vector<Rule> rules;
    while (rules.empty() || take_words(line, "or")) {
        Rule& rule = rules.emplace_back();
        rule.promise = take_name(line, every_promise(), &PromiseInfo::breach, place).promise;
        for (const std::string_view condition : {failed_request_words, in_table_words})
            if (take_words(line, condition)) rule.condition = condition;
    }
    for (Rule& rule : rules) {
        rule.is_for_poison = is_name_or_has_comment(line, poison_words);
        if (!rule.is_for_poison) rule.faults = FaultPattern(line, place);
        if (rule.faults.empty() && is_about_process(rule.promise))
            throw scenarios::BadInput(
                place, fmt::format("found '{}', expected a fault and a step after {}",
                                   without_comment(line), info_of(rule.promise).breach));
    }
    return rules;
}

bool KnownBreaches::Rule::matches(const Breach& breach, const TrialPlan& plan) const {
    const bool meets_condition =
        condition.empty() ||
        (condition == in_table_words ? breach.is_stranded : breach.ending.has_failed);
    return breach.promise == promise && meets_condition &&
           (!is_for_poison || breach.is_about_poison) && faults.matches(plan);
}

std::string KnownBreaches::Rule::text() const {
    return fmt::format("{}{}{}  {}", info_of(promise).breach, condition.empty() ? "" : " ",
                       condition, is_for_poison ? std::string(poison_words) : faults.text());
}

bool KnownBreaches::has(const Breach& breach, const TrialPlan& plan) const {
    return (!breach.damage.empty() && windows_.open_damage(breach).empty()) ||
           findings_.has(breach, plan) || endings_.has(breach.ending) ||
           std::ranges::any_of(all_,
                               [&](const auto& each) { return each.first.matches(breach, plan); });
}

Damage KnownBreaches::new_damage(const Breach& breach, const TrialPlan& plan) const {
    return has(breach, plan) ? Damage() : windows_.open_damage(breach);
}

Likeness KnownBreaches::likeness_of(const Breach& breach, const TrialPlan& plan) const {
    const Likeness likeness = findings_.likeness_of(breach, plan);
    const bool is_like_window = !breach.ending.rows.empty() && windows_.have_damage_of(breach);
    return likeness == Likeness::none && is_like_window ? Likeness::same_damage : likeness;
}

void KnownBreaches::add(const Acceptance& lines) {
    for (const AcceptedWindow& each : lines.windows) windows_.add(each);
    for (const AcceptedFinding& each : lines.findings) findings_.add(each);
}

bool KnownBreaches::can_accept(const Breach& breach, const TrialPlan& plan) {
    return plan.fault || !is_about_process(breach.promise);
}

void KnownBreaches::add(const Breach& breach, const TrialPlan& plan) {
    if (!breach.ending.rows.empty()) return endings_.add(breach.ending, plan);
    const Rule rule = {.promise = breach.promise,
                       .is_for_poison = !plan.fault && breach.is_about_poison,
                       .faults = {plan, FaultPattern::Variants::any}};
    all_.emplace(rule, rule.text());
}

std::vector<std::string> KnownBreaches::unmatched(
    const std::vector<std::pair<Breach, TrialPlan>>& seen) const {
    std::set<std::string> matched;
    std::set<std::string> lines;
    for (const auto& entry : all_) {
        const auto fits = [&](const auto& each) {
            return entry.first.matches(each.first, each.second);
        };
        (std::ranges::any_of(seen, fits) ? matched : lines).insert(entry.second);
    }
    std::erase_if(lines, [&](const std::string& line) { return matched.contains(line); });
    std::set<Ending> endings;
    for (const auto& [breach, plan] : seen) endings.insert(breach.ending);
    lines.merge(endings_.unmatched(endings));
    lines.merge(findings_.unmatched(seen));
    lines.merge(windows_.unmatched(seen));
    return {lines.begin(), lines.end()};
}

std::vector<Promise> KnownBreaches::given_up() const {
    std::vector<Promise> promises;
    for (const auto& [rule, line] : all_)
        if (rule.faults.empty() && !rule.is_for_poison && rule.condition.empty())
            promises.push_back(rule.promise);
    return promises;
}

std::string KnownBreaches::text(bool is_proposal) const {
    std::string text = "# Accepted violations, one on each line: finding, fault, step.\n";
    if (windows_.size() + findings_.size() > 0)
        text =
            "# Accepted findings. Each covers only its damage, inside its window or under its "
            "faults.\n"
            "# Read each one, and delete it when you have fixed its bug.\n";
    else if (endings_.size() > 0)
        text =
            "# Accepted violations. An ending compares the data with the baseline, and is "
            "valid under\n# any fault. Read each one, and delete those that are wrong. * stands "
            "for any text.\n";
    text += fmt::format("version {}\n", accept_file_version);
    text += windows_.text();
    for (const auto& [rule, line] : all_) text += rule.text() + "\n";
    for (const auto& [claim, is_true] : answers_) {
        if (is_proposal && claim_in(claim)->needs_reading) text += "# ";
        text += answer_line(claim, is_true) + "\n";
    }
    return text + findings_.text() + endings_.text();
}

void add_answers_about_workers(const KnownBreaches& file, KnownBreaches& known) {
    constexpr std::array kinds = {
        Claim::written_twice,   Claim::best_effort, Claim::may_be_dropped,  Claim::may_overtake,
        Claim::real_work,       Claim::unchecked,   Claim::idempotency_key, Claim::remembers_keys,
        Claim::counts_attempts, Claim::is_log};
    for (const auto& [claim, is_true] : file.answers())
        if (std::ranges::contains(kinds, claim_in(claim)->claim)) known.answer(claim, is_true);
}

}  // namespace redeliver::tester
