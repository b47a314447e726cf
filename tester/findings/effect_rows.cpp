#include "tester/findings/effect_rows.h"

#include <algorithm>
#include <map>
#include <ranges>
#include <span>

#include "tester/evidence/excuses/questions.h"
#include "tester/evidence/excuses/rules.h"
#include "tester/findings/step_sources.h"

namespace redeliver::tester {
namespace {

using RowOutcome = EffectRow::Outcome;

RowOutcome outcome_without_damage(const Tried& tried) {
    if (tried.outcome == Tried::Outcome::not_reached) return RowOutcome::not_tried;
    if (tried.outcome == Tried::Outcome::undecided) return RowOutcome::undecided;
    if (tried.outcome == Tried::Outcome::question) return RowOutcome::question;
    const auto hides_damage = [](const Excuse& excuse) {
        const auto rule = std::ranges::find(every_rule(), excuse.rule, &RuleInfo::name);
        return rule != every_rule().end() && (rule->tolerates.loss || rule->tolerates.repeat);
    };
    const auto allows_damage = [](const Assumption& each) {
        const Tolerated tolerates = claim_in(each.claim)->tolerates;
        return tolerates.loss || tolerates.repeat;
    };
    return std::ranges::any_of(tried.excused, hides_damage) ||
                   std::ranges::any_of(tried.assumptions, allows_damage)
               ? RowOutcome::allowed
               : RowOutcome::safe;
}

void add_outcome(EffectRow& row, const EffectRow& part) {
    row.damage.insert_range(part.damage);
    if (part.outcome <= row.outcome) return;
    row.outcome = part.outcome;
    row.plan = part.plan;
    row.events = part.events;
}

/// By `row_key`.
std::map<std::string, EffectRow> outcomes_of_kills(const std::vector<Tried>& trials) {
    std::map<std::string, EffectRow> rows;
    for (const Tried& tried : trials) {
        const TrialPlan plan = plan_of(tried);
        if (!tried.site.course || !is_plain_kill(faults_of(plan).back())) continue;
        const auto row_at = [&](const FaultSite& site) -> EffectRow& {
            return rows[row_key(*site.course, site.position)];
        };
        add_outcome(row_at(tried.site), {.outcome = outcome_without_damage(tried), .plan = plan});
        for (const Breach& breach : tried.breaches)
            add_outcome(
                row_at(breach.site.course ? breach.site : tried.site),
                {.outcome = breach.new_damage.empty() ? RowOutcome::accepted : RowOutcome::damaged,
                 .damage = breach.damage,
                 .plan = plan});
    }
    return rows;
}

/// The length of a round, and the number of rounds, of the loop with which these rows begin.
std::pair<std::size_t, std::size_t> loop_at(std::span<const EffectRow> rows) {
    constexpr std::size_t longest_round = 12;
    constexpr std::size_t fewest_rounds = 3;
    for (std::size_t length = 1; length <= longest_round; ++length) {
        std::size_t end = length;
        while (end < rows.size() && rows[end].name == rows[end - length].name) ++end;
        if (end / length >= fewest_rounds) return {length, end / length};
    }
    return {1, 1};
}

std::vector<EffectRow> folded(std::span<const EffectRow> rows) {
    std::vector<EffectRow> all;
    while (!rows.empty()) {
        const auto [length, rounds] = loop_at(rows);
        const std::size_t first = all.size();
        all.append_range(rows.first(length));
        for (std::size_t i = length; i < length * rounds; ++i) {
            add_outcome(all[first + i % length], rows[i]);
            all[first + i % length].positions.push_back(rows[i].positions.front());
        }
        rows = rows.subspan(length * rounds);
    }
    return all;
}

}  // namespace

std::vector<EffectRow> effect_rows(const EffectTable& table, const std::vector<Tried>& trials) {
    std::map<std::string, EffectRow> kills = outcomes_of_kills(trials);
    std::vector<EffectTable::CoursePointer> courses = table.courses;
    std::ranges::stable_sort(courses, {}, &Course::number);
    std::vector<EffectRow> all;
    for (const EffectTable::CoursePointer& course : courses) {
        std::vector<EffectRow> rows;
        for (std::uint32_t position = 0; position <= course->effects.size(); ++position) {
            const std::string key = row_key(*course, position);
            EffectRow row = kills[key];
            if (position == 0 && row.damage.empty()) continue;
            row.course = course.get();
            row.positions = {position};
            row.name = course->name_before(position);
            if (table.kills.contains(key)) row.events = table.kills.at(key);
            if (position > 0) {
                const Effect& effect = course->effects[position - 1];
                row.name = course->steps[effect.steps.back()].name;
                row.source = table.source_of(course.get(),
                                             course->steps[statement_of(effect, *course)].step);
            }
            rows.push_back(std::move(row));
        }
        all.append_range(folded(rows));
    }
    return all;
}

}  // namespace redeliver::tester
