#include "tester/findings/damage.h"

#include <algorithm>
#include <ranges>

#include "tester/evidence/messages/request_history.h"
#include "tester/evidence/shapes.h"
#include "tester/verdict/checks.h"

namespace redeliver::tester {
namespace {

Harm::Rank rank_of_place(const std::string& place, const Record& baseline) {
    if (place == "mail" || holds_calls(place) || holds_messages(place)) return Harm::Rank::sent;
    const bool is_read = std::ranges::any_of(baseline.traits, [&](const auto& each) {
        const auto& [step, traits] = each;
        const CourseStep read = {.step = step,
                                 .target = step.command.substr(step.command.find(' ') + 1)};
        return traits.access == model::Access::reads && read.touches(place);
    });
    return is_read ? Harm::Rank::read_again : Harm::Rank::only_written;
}

/// Whether the table keeps a row that the baseline adds and then deletes, as in an outbox.
bool lacks_delete(const TableDifference& table, const Record& baseline) {
    const auto writes = baseline.application ? baseline.application->writes : nullptr;
    return writes && table.baseline_rows == 0 && table.rows > 0 &&
           std::ranges::any_of(writes->writes, [&](const Write& each) {
               return each.place == table.table && !each.after;
           });
}

bool is_new_place(const TableDifference& table, const Record& baseline) {
    return baseline.application && !detail_of(table.table) && !table.details.empty() &&
           table.table != outcomes_name && table.kind == TableDifference::Kind::different &&
           !lacks_delete(table, baseline) &&
           !std::ranges::contains(baseline.application->changes, table.table, &ChangedRow::table);
}

Promise kind_of_row(const RowDifference& row, const TableDifference& table,
                    const Record& baseline) {
    using How = RowDifference::How;
    using Writes = RealValues::Writes;
    const auto has = [&](How how) {
        return std::ranges::contains(table.details, how, &RowDifference::how);
    };
    const auto has_row_with = [&](Writes writes) {
        return std::ranges::any_of(table.details, [&](const RowDifference& each) {
            return each.how == How::different && each.real.writes == writes;
        });
    };
    // What one row lacks may have gone into another, and then nothing is lost or repeated.
    if (table.kind == TableDifference::Kind::different &&
        ((has(How::extra) && has_row_with(Writes::too_few)) ||
         (has(How::missing) && has_row_with(Writes::too_many))))
        return Promise::none_different;
    if (row.how == How::different)
        return row.real.writes == Writes::too_few    ? Promise::none_lost
               : row.real.writes == Writes::too_many ? Promise::none_twice
                                                     : Promise::none_different;
    // A missing row beside an extra one may be one row with other values.
    if (row.how == How::missing)
        return table.kind == TableDifference::Kind::lost || !has(How::extra)
                   ? Promise::none_lost
                   : Promise::none_different;
    if (lacks_delete(table, baseline)) return Promise::none_lost;
    const bool has_more = table.rows > table.baseline_rows && table.baseline_rows > 0;
    return table.kind == TableDifference::Kind::repeated || has_more ? Promise::none_twice
                                                                     : Promise::none_different;
}

Damage damage_to(const TableDifference& table, const Record& baseline) {
    const Harm whole = {rank_of_place(table.table, baseline), Promise::none_different, table.table};
    Damage damage;
    const auto add = [&](Promise kind, const std::string& column) {
        // A member of a JSON object may have an id as its name.
        damage.insert(
            {whole.rank, kind, whole.place, ids_in(column).empty() ? column : masked(column)});
    };
    if (const std::optional<Detail> detail = detail_of(table.table)) {
        const bool is_missing = detail == Detail::expiry || detail == Detail::notification;
        add(is_missing ? Promise::none_lost : Promise::none_different, "");
        return damage;
    }
    if (table.table == outcomes_name) return {whole};
    for (const RowDifference& row : table.details) {
        if (row.how == RowDifference::How::same) continue;
        const Promise kind = kind_of_row(row, table, baseline);
        if (row.how != RowDifference::How::different || row.real.expected.empty()) add(kind, "");
        if (row.how == RowDifference::How::different)
            for (const std::string& column : row.real.expected | std::views::keys)
                add(kind, column);
    }
    return damage.empty() ? Damage{whole} : damage;
}

void describe_data(std::vector<Breach>& breaches, const ApplicationResult& result,
                   const Record& baseline) {
    const bool has_only_new_places = std::ranges::all_of(
        result.differences, [&](const auto& each) { return is_new_place(each, baseline); });
    Damage all;
    std::set<std::string> companions;
    for (const TableDifference& table : result.differences)
        if (is_new_place(table, baseline) && !has_only_new_places)
            companions.insert(table.table);
        else
            all.merge(damage_to(table, baseline));
    std::vector<Breach*> about_data;
    for (Breach& breach : breaches)
        if (is_about_data(breach.promise)) about_data.push_back(&breach);
    if (about_data.empty()) return;
    // Work that still waits is missing, and not lost.
    if (std::ranges::any_of(breaches, is_stall, &Breach::promise) &&
        std::ranges::all_of(
            about_data, [](const Breach* each) { return each->promise == Promise::none_twice; }))
        std::erase_if(all, [](const Harm& each) { return each.kind == Promise::none_lost; });
    for (Breach* const breach : about_data) breach->companions = companions;
    for (Harm harm : all) {
        const auto fits = [&](const Breach* each) {
            return (each->promise == Promise::none_twice) == (harm.kind == Promise::none_twice);
        };
        const auto own = std::ranges::find_if(about_data, fits);
        Breach& breach = **(own == about_data.end() ? about_data.begin() : own);
        // What a failed request leaves undone says nothing about one that has succeeded.
        if (breach.ending.has_failed && harm.kind == Promise::none_lost &&
            breach.promise != Promise::none_lost)
            harm.kind = Promise::none_half_done;
        breach.damage.insert(std::move(harm));
    }
}

/// For a trial that counts its effects.
Damage counted_damage(const Breach& breach, const Record& trial) {
    Damage damage;
    if (breach.promise != Promise::none_lost && breach.promise != Promise::none_twice)
        return damage;
    for (const auto& [place, effects] : trial.effects_by_place) {
        const std::uint32_t count =
            effects.contains(breach.message) ? effects.at(breach.message) : 0;
        if (breach.promise == Promise::none_lost ? count == 0 : count > 1)
            damage.insert({.kind = breach.promise, .place = place});
    }
    if (const WrongWrite* const write = wrong_write_of(breach, trial))
        damage.insert({.kind = breach.promise, .place = write->place});
    return damage;
}

}  // namespace

void describe_damage(std::vector<Breach>& breaches, const Record& trial, const Record& baseline) {
    if (trial.application) describe_data(breaches, *trial.application, baseline);
    for (Breach& breach : breaches) {
        if (breach.damage.empty()) breach.damage = counted_damage(breach, trial);
        if (!breach.damage.empty()) continue;
        const bool is_lost_or_repeated = rank_of(breach.promise) < rank_of(Promise::none_stuck);
        std::string place(the_work);
        if (breach.message == 0) place = breach.service.empty() ? "the worker" : breach.service;
        if (breach.is_stranded) place = trial.application.value().stranded.front().table;
        if (breach.is_about_poison) place = "the poison message";
        breach.damage = {{is_lost_or_repeated ? Harm::Rank::sent : Harm::Rank::read_again,
                          breach.promise, place}};
    }
}

}  // namespace redeliver::tester
