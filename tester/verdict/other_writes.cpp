#include "tester/verdict/other_writes.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <ranges>

#include <fmt/format.h>

#include "tester/evidence/call_names.h"
#include "tester/evidence/excuses/best_effort_answers.h"
#include "tester/evidence/excuses/questions.h"
#include "tester/evidence/messages/message_template.h"
#include "tester/evidence/messages/message_tracker.h"
#include "tester/evidence/messages/request_history.h"

namespace redeliver::tester {
namespace {

/// `accounts.cents`. A plain key in Redis has no name but its own.
std::string cell_name_of(const Measure& measure) {
    const bool has_name =
        !measure.column.empty() && measure.column != "value" && measure.column != "*";
    return has_name ? fmt::format("{}.{}", measure.place, measure.column) : measure.place;
}

std::string difference_sentence(const Measure& measure, Number found, Number usual) {
    using enum Measure::What;
    const std::string name = cell_name_of(measure);
    const auto times = [&](std::string_view start, std::string_view noun) {
        return fmt::format("{} {} {} {}{} instead of {}", name, start, number_text(std::abs(found)),
                           noun, std::abs(found) == 1 ? "" : "s", number_text(std::abs(usual)));
    };
    const std::string_view row = measure.place.starts_with("Redis ") ? "item" : "row";
    switch (measure.what) {
    case added:
        if (measure.kind == Write::Kind::mail)
            return fmt::format("the number of mails is {} instead of {}", number_text(found),
                               number_text(usual));
        return times("gets", measure.kind == Write::Kind::row       ? fmt::format("new {}", row)
                             : measure.kind == Write::Kind::message ? "message"
                                                                    : "call");
    case removed: return times("loses", row);
    case cleared: return times("keeps", fmt::format("new {}", row));
    case total:
        return fmt::format("{} changes by {} instead of {}", name, number_text(found),
                           number_text(usual));
    case value:
        return times(fmt::format("ends as {} in", quoted_if_needed(measure.value, " ")), row);
    default: return times("is changed", "time");
    }
}

/// The names after which an application gets a question in place of a finding.
bool has_bookkeeping_name(const Measure& measure) {
    const auto suggests = [](const std::string& name, std::initializer_list<Claim> claims) {
        return std::ranges::any_of(
            claims, [&](Claim claim) { return is_named_like(name, info_of(claim).names); });
    };
    return is_named_like_bookkeeping(measure.place) || is_for_failures(measure.place) ||
           is_named_like(measure.place, "begun started deliveries") ||
           suggests(measure.place, {Claim::counts_attempts, Claim::is_log, Claim::row_per_attempt,
                                    Claim::may_remain, Claim::per_replica}) ||
           suggests(measure.column, {Claim::counts_attempts, Claim::holds_error, Claim::holds_lease,
                                     Claim::describes_attempt});
}

/// Whether the baseline changes this cell in a way that neither an amount nor its last value shows.
bool has_uncounted_change(const Measure& cell, const UsualAmounts& usual) {
    using enum Measure::What;
    if (cell.what != writes) return false;
    const Amounts& first = usual.first();
    const bool is_counted = first.contains(cell.with(moves))
                                ? std::abs(first.at(cell.with(moves))) >= first.at(cell)
                                : first.contains(cell.with(additions));
    return !is_counted && std::ranges::none_of(first | std::views::keys, [&](const Measure& each) {
        return each.what == value && each.with(writes) == cell && usual.shows_loss(each);
    });
}

/// Whether a new row at the end means that its deletion was lost. A baseline may leave one too, as
/// for its poison message.
bool shows_leftover(const Measure& cleared, const UsualAmounts& usual) {
    return usual.shows_loss(cleared) && !usual.first().contains(cleared.with(Measure::What::added));
}

/// An answer that applications are asked for, and that allows more of this measure.
std::optional<Assumption> narrow_answer(const Measure& measure, const UserAnswers& answers) {
    if (measure.kind != Write::Kind::row) return {};
    const Claim claim =
        measure.what == Measure::What::added ? Claim::is_log : Claim::counts_attempts;
    const auto answer = answers.find(claim_text(claim, cell_name_of(measure)));
    if (answer == answers.end() || !answer->second) return {};
    return Assumption{measure.place, answer->first};
}

}  // namespace

/// One trial's amounts beside the usual ones. A timer may finish the work, or may write for reasons
/// of its own, so an amount differs only if it does both with and without the writes of timers.
class OtherWrites::TrialAmounts {
public:
    TrialAmounts(const UsualAmounts& usual, const TrialWrites& writes, Workload workload)
        : usual_(usual),
          workload_(std::move(workload)),
          amounts_{usual.amounts_of(writes, {.messages = workload_.expected}),
                   usual.amounts_of(writes, {.messages = workload_.expected, .has_timers = true})} {
    }

    bool has_less(const Measure& measure) const { return is_beyond(measure, !falls(measure)); }
    bool has_more(const Measure& measure) const { return is_beyond(measure, falls(measure)); }

    /// A cell that is merely overwritten once less, or once more, is no difference.
    std::optional<Direction> direction_of(const Measure& measure) const {
        using enum Measure::What;
        if (measure.what == cleared)
            return shows_leftover(measure, usual_) && has_more(measure.with(added))
                       ? std::optional(Direction::lost)
                       : std::nullopt;
        const Measure changes = measure.with(writes);
        const bool is_alone =
            measure.what == added || measure.what == removed || measure.what == total;
        // The cells of a missing or an extra row say no more than that row does.
        if (!is_alone && (has_less(measure.with(added)) || has_more(measure.with(added))))
            return {};
        const UsualAmounts::Range range = usual_.range_of(measure, workload_);
        if (range.least == 0 && range.most == 0) return {};
        if (usual_.shows_loss(measure) && has_less(measure) && (is_alone || has_less(changes)))
            return Direction::lost;
        // A text with digits may be a measured duration, unless it is all that a URL holds.
        const bool is_changed_again =
            measure.what == value ? has_less(measure) && (masked(measure.value) == measure.value ||
                                                          replaces_content(measure.place))
                                  : has_more(measure);
        if (usual_.shows_repeat(measure) && is_changed_again && (is_alone || has_more(changes)))
            return Direction::repeated;
        return {};
    }

    std::string sentence_of(const Measure& measure) const {
        const Measure counted =
            measure.what == Measure::What::cleared ? measure.with(Measure::What::added) : measure;
        const Number found = amount_in(amounts_.back(), counted);
        const UsualAmounts::Range range = usual_.range_of(counted, workload_);
        return difference_sentence(measure, found, found < range.least ? range.least : range.most);
    }

    /// The record of a failed attempt has other values than the row of the work.
    bool has_copies(const Measure& rows) const {
        return std::ranges::all_of(usual_.measures(), [&](const Measure& each) {
            return each.what != Measure::What::value || each.with(rows.what) != rows ||
                   !usual_.shows_repeat(each) || has_more(each);
        });
    }

private:
    static Number amount_in(const Amounts& amounts, const Measure& measure) {
        return amounts.contains(measure) ? amounts.at(measure) : 0;
    }
    bool falls(const Measure& measure) const {
        return usual_.range_of(measure, workload_).most < 0;
    }
    bool is_beyond(const Measure& measure, bool is_below) const {
        const UsualAmounts::Range range = usual_.range_of(measure, workload_);
        return std::ranges::all_of(amounts_, [&](const Amounts& each) {
            const Number amount = amount_in(each, measure);
            return is_below ? is_less(amount, range.least) : is_less(range.most, amount);
        });
    }

    const UsualAmounts& usual_;
    Workload workload_;
    std::array<Amounts, 2> amounts_;
};

bool OtherWrites::is_effect(const std::string& place) const {
    return is_ignored(evidence_.facts.effect_places, place);
}

bool OtherWrites::needs_serial_trials() const {
    const Amounts& first = usual_.first();
    return std::ranges::any_of(first, [&](const auto& each) {
        const Measure& measure = each.first;
        if (!is_effect(measure.place) || replaces_content(measure.place)) return true;
        if (measure.kind != Write::Kind::row || measure.what != Measure::What::writes) return false;
        // A count of rows misses what a second write adds to a row, or to a hash in another field.
        const Measure rows = measure.with(Measure::What::added);
        return !first.contains(rows) || each.second > first.at(rows) ||
               std::ranges::any_of(evidence_.with(Purpose::planned).front()->writes().writes,
                                   [&](const Write& write) {
                                       return write.place == measure.place && write.before;
                                   });
    });
}

/// A number that only copies that of a message, such as the last version, grows like a total.
bool OtherWrites::is_cursor(const Measure& measure, const Record& record,
                            const TrialWrites& writes) const {
    if (measure.what != Measure::What::total && measure.what != Measure::What::moves) return false;
    const Measure total = measure.with(Measure::What::total);
    if (usual_.is_exact(total) && usual_.last_step_of(total) != 1) return false;
    const auto is_message_number = [&](const std::string& value) {
        return std::ranges::any_of(record.keys, [&](const std::string& key) {
            return std::ranges::contains(words_in(key, ""), value);
        });
    };
    return std::ranges::all_of(writes.writes, [&](const Write& write) {
        return write.place != measure.place || !write.after ||
               std::ranges::all_of(*write.after, [&](const auto& cell) {
                   return masked(cell.first) != measure.column || is_message_number(cell.second);
               });
    });
}

std::vector<OtherWrites::Difference> OtherWrites::differences_in(const TrialPlan& plan,
                                                                 const Record& record,
                                                                 const TrialWrites& trial) const {
    if (usual_.messages() == 0) return {};
    const TrialAmounts amounts(usual_, trial, workload_of(plan, record, setup_));
    const bool are_effects_named = setup_.effects || setup_.effects_in || setup_.effects_output;
    const bool is_ordered = MessageTemplate(setup_.message, setup_.key).is_ordered();
    std::vector<Difference> all;
    for (const Measure& measure : usual_.measures()) {
        using enum Measure::What;
        const bool is_of_effect = is_effect(measure.place);
        const bool has_cells = measure.kind == Write::Kind::row || replaces_content(measure.place);
        // The trial has counted the rows of its effects itself.
        if (measure.what == added || measure.what == removed ? is_of_effect : !has_cells) continue;
        const std::optional<Direction> direction = amounts.direction_of(measure);
        if (!direction) continue;
        const bool is_repeat = direction == Direction::repeated;
        if ((is_repeat || measure.what == moves) && is_cursor(measure, record, trial)) continue;
        // A right worker may skip a message that a newer one has overtaken.
        const bool may_be_skipped = is_ordered && !is_repeat;
        if (may_be_skipped && measure.what == additions) continue;
        // A total that grows by 1 may only count messages.
        const bool is_clear = measure.what == total ? std::abs(usual_.last_step_of(measure)) != 1
                              : measure.what == added
                                  ? measure.is_named && (!is_repeat || amounts.has_copies(measure))
                              : measure.what == value && is_repeat
                                  ? measure.is_named && replaces_content(measure.place)
                                  : measure.is_named;
        // Only the user knows whether a row that was left behind does harm.
        const bool is_leftover = measure.what == cleared;
        const bool is_hinted = is_of_effect ? has_bookkeeping_name({.column = measure.column})
                                            : are_effects_named || has_bookkeeping_name(measure);
        all.push_back({measure, *direction, amounts.sentence_of(measure),
                       is_clear && !is_hinted && !may_be_skipped && !is_leftover});
    }
    // Only the first difference of a place is shown, and a total says the most.
    std::ranges::stable_sort(all, {}, [](const Difference& each) {
        return std::pair(!each.is_damage, each.measure.what != Measure::What::total);
    });
    return all;
}

/// Nothing if the difference is a violation.
std::optional<Assumption> OtherWrites::question_about(const Difference& difference) const {
    const std::string& place = difference.measure.place;
    const UserAnswers& answers = setup_.claims;
    const bool is_repeat = difference.direction == Direction::repeated;
    const Assumption twice = {place, claim_text(Claim::written_twice, place)};
    const auto answer = is_repeat ? answers.find(twice.claim) : answers.end();
    std::optional<Assumption> question = best_effort_answer(answers, place);
    if (!question && is_repeat) question = narrow_answer(difference.measure, answers);
    if (!question && answer != answers.end()) {
        if (answer->second) question = twice;
    } else if (!question && !difference.is_damage && !denies_best_effort(answers, place)) {
        question =
            best_effort_question(answers, place)
                .value_or(is_repeat ? twice
                                    : Assumption{place, claim_text(Claim::best_effort, place)});
    }
    if (question) question->seen = difference.seen;
    return question;
}

/// Rows may name no message. Then the one that the fault has hit is the likeliest.
std::uint32_t OtherWrites::message_of(const Difference& difference, const TrialPlan& plan,
                                      const Record& record, const TrialWrites& writes) const {
    const std::uint32_t hit = plan.fault ? plan.fault->at.message : 0;
    const auto rank_of = [&](std::uint32_t message) {
        const auto own = std::ranges::count_if(writes.writes, [&](const Write& write) {
            return setup_.inputs.empty() && write.place == difference.measure.place &&
                   std::ranges::contains(write.messages, message);
        });
        return std::pair(difference.direction == Direction::lost ? own : -own, message != hit);
    };
    return std::ranges::min(workload_of(plan, record, setup_).expected, {}, rank_of);
}

std::optional<std::uint32_t> OtherWrites::lacking_message(const TrialPlan& plan,
                                                          const Record& record,
                                                          const TrialWrites& writes) const {
    for (const Difference& each : differences_in(plan, record, writes))
        if (each.direction == Direction::lost &&
            !best_effort_answer(setup_.claims, each.measure.place))
            return message_of(each, plan, record, writes);
    return {};
}

void OtherWrites::check(const TrialPlan& plan, Record& record) const {
    const std::set<std::uint32_t> expected = workload_of(plan, record, setup_).expected;
    if (!record.writes || expected.empty() || record.ending == Record::Ending::undecided ||
        record.is_cut_short || record.only_measures() || plan.has(Fault::always_fails) ||
        !record.given_up.empty())
        return;
    // If an effect itself is missing or repeated, then so is all that goes with it.
    const auto is_done = [&](std::uint32_t message) {
        const auto has_it = [&](const Effects& effects) { return effects.contains(message); };
        return has_it(record.effects) && !std::ranges::contains(record.left, message) &&
               std::ranges::all_of(record.effects_by_place | std::views::values, has_it);
    };
    const bool lacks_effect = !std::ranges::all_of(expected, is_done);
    const bool repeats_effect =
        std::ranges::any_of(record.effects, [](const auto& each) { return each.second > 1; });
    std::set<std::pair<std::string, Direction>> reported;
    for (const Difference& each : differences_in(plan, record, *record.writes)) {
        const bool is_loss = each.direction == Direction::lost;
        if (is_loss ? lacks_effect : repeats_effect) continue;
        std::optional<Assumption> question = question_about(each);
        // An answer about one column must not hide another.
        const bool is_allowed = question && setup_.claims.contains(question->claim);
        if (!is_allowed && !reported.emplace(each.measure.place, each.direction).second) continue;
        if (question)
            record.assumptions.insert(*std::move(question));
        else
            (is_loss ? record.lost_writes : record.repeated_writes)
                .try_emplace(message_of(each, plan, record, *record.writes),
                             WrongWrite{each.measure.place, each.seen});
    }
}

OtherWrites::Coverage OtherWrites::coverage() const {
    Coverage coverage;
    if (evidence_.with(Purpose::planned).empty()) return coverage;
    const Observation& first = *evidence_.with(Purpose::planned).front();
    for (const Measure& measure : usual_.measures()) {
        if (is_effect(measure.place) || (measure.what == Measure::What::moves &&
                                         is_cursor(measure, first.record, first.writes())))
            continue;
        if (measure.what == Measure::What::cleared && !shows_leftover(measure, usual_)) continue;
        if (usual_.shows_loss(measure)) coverage.with_losses.insert(measure.place);
        if (usual_.shows_repeat(measure)) coverage.with_repeats.insert(measure.place);
        // Messages can lose each other's updates only if there are several.
        if (measure.what == Measure::What::moves && usual_.messages() > 1 &&
            usual_.shows_repeat(measure))
            coverage.varying_totals.insert(measure.place);
    }
    for (const std::string& place : coverage.varying_totals) coverage.with_losses.erase(place);
    for (const auto& [measure, amount] : usual_.first())
        if (!coverage.with_losses.contains(measure.place) ||
            (!coverage.with_repeats.contains(measure.place) &&
             measure.kind != Write::Kind::message))
            coverage.unchecked.insert(measure.place);
    for (const auto& [measure, amount] : usual_.first())
        if (!is_effect(measure.place) && !coverage.unchecked.contains(measure.place) &&
            has_uncounted_change(measure, usual_))
            coverage.unchecked.insert(cell_name_of(measure));
    for (const auto& [measure, amount] : usual_.first())
        if (measure.what == Measure::What::cleared
                ? !shows_leftover(measure, usual_)
                : measure.what == Measure::What::removed && !usual_.shows_loss(measure))
            coverage.unchecked.insert(measure.place);
    for (const std::string& place : first.writes().temporary_places)
        if (!usual_.is_left_out(place)) coverage.unchecked.insert(place);
    std::erase_if(coverage.unchecked, [&](const std::string& place) { return is_effect(place); });
    return coverage;
}

}  // namespace redeliver::tester
