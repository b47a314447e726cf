#include "tester/verdict/schedules/schedule_check.h"

#include <fmt/format.h>
#include <algorithm>
#include <map>
#include <ranges>
#include <set>
#include "tester/evidence/excuses/questions.h"
#include "tester/evidence/excuses/rules.h"
#include "tester/evidence/messages/request_history.h"
#include "tester/evidence/record.h"
#include "tester/evidence/values/values.h"

namespace redeliver::tester {
namespace {

/// A column, and the position of a word in it.
using WordPosition = std::pair<std::string, std::size_t>;
using EntryTimes = std::vector<Milliseconds>;

/// Tells the effects of one run apart by the words that every run has.
///
/// `customer=7 invoice=1041` has a new invoice number each time, so two such effects are equal if
/// their customers are. `pid=12` is the same each time, so `pid=13` is another effect.
class EffectIdentity {
public:
    explicit EffectIdentity(const Series& usual) {
        const auto words_of = [&](const Series::Run& run) {
            std::map<WordPosition, std::set<std::string_view>> words;
            for (std::size_t i = run.first; i < run.first + run.count; ++i)
                for (const auto& [column, value] : usual.entries[i].cells)
                    for (std::size_t at = 0; const std::string_view word : words_in(value))
                        words[{masked(column), at++}].insert(word);
            return words;
        };
        auto first = words_of(usual.runs.at(0));
        for (const Series::Run& run : usual.runs)
            for (const auto& [position, words] : words_of(run))
                if (!std::ranges::includes(first[position], words)) varying_.insert(position);
        for (const Series::Run& run : usual.runs) {
            std::map<Row, std::size_t> counts;
            for (std::size_t i = run.first; i < run.first + run.count; ++i)
                per_run_ = std::max(per_run_, ++counts[of(usual.entries[i])]);
        }
    }

    Row of(const Series::Entry& entry) const {
        Row cells;
        for (const auto& [column, value] : entry.cells) {
            std::string& text = cells[masked(column)] = value;
            const std::vector<std::string_view> words = words_in(value);
            for (std::size_t at = words.size(); at-- > 0;)
                if (varying_.contains({masked(column), at}))
                    text.replace(static_cast<std::size_t>(words[at].data() - value.data()),
                                 words[at].size(), "*");
        }
        return cells;
    }

    std::map<Row, EntryTimes> times_in(const Series& series, Milliseconds until) const {
        std::map<Row, EntryTimes> times;
        for (const Series::Entry& entry : series.entries)
            if (entry.at <= until) times[of(entry)].push_back(entry.at);
        return times;
    }

    /// How many equal effects a run has.
    std::size_t per_run() const { return per_run_; }

private:
    std::set<WordPosition> varying_;
    std::size_t per_run_ = 1;
};

/// Two schedules with the same period are at most half a period apart.
std::size_t periods_with_repeats(const EntryTimes& times, std::size_t per_run,
                                 Milliseconds period) {
    const Milliseconds near = period * 11 / 20;
    std::size_t count = 0;
    Milliseconds next{0};
    for (std::size_t i = per_run; i < times.size(); ++i) {
        if (times[i] < next || times[i] - times[i - per_run] > near) continue;
        ++count;
        next = times[i] + near;
    }
    return count;
}

constexpr int watched_periods = 3;

Milliseconds repeat_window(Milliseconds period) {
    return watched_periods * period + period / 4 + timing::around_run;
}

bool adds_to_number(const Row::value_type& cell) {
    return cell.second.starts_with("old+") || cell.second.starts_with("old-");
}

/// A counter or a gauge may describe a process, and a fixed amount does not.
bool may_belong_to_replica(const Series& usual, const Row& effect) {
    if (usual.kind == Write::Kind::mail) return false;
    const auto is_amount = [](const auto& cell) {
        return adds_to_number(cell) && cell.second != "old+1" &&
               cell.second.find('*') == std::string::npos;
    };
    return usual.is_frequent() || usual.has_heartbeat_name() ||
           is_named_like(usual.place, usual.kind == Write::Kind::row
                                          ? "log job_run task_run cache snapshot"
                                          : "log token login") ||
           (usual.operation == Operation::update && std::ranges::none_of(effect, is_amount));
}

bool names_host(const Row& effect, const std::string& host) {
    return std::ranges::any_of(effect, [&](const auto& cell) {
        // Not the domain of a mail address.
        return !host.empty() && without_key(cell.second, host) != cell.second &&
               !cell.second.ends_with("@" + host);
    });
}

std::string effect_name(const Series& series) {
    if (series.kind == Write::Kind::call) return series.place;
    if (series.kind == Write::Kind::mail) return "mail";
    return fmt::format("{} to {}", series.kind == Write::Kind::message ? "message" : "write",
                       series.place);
}

void add_schedule_difference(const Series& usual, RowDifference::How how, const Row& effect,
                             const std::string& sentence, Comparison& result) {
    using Kind = TableDifference::Kind;
    const Kind kind = how == RowDifference::How::extra ? Kind::repeated : Kind::lost;
    auto table = std::ranges::find_if(result.differences, [&](const TableDifference& each) {
        return each.table == usual.place && each.kind == kind;
    });
    if (table == result.differences.end())
        table = result.differences.insert(
            table, {.table = usual.place, .kind = kind, .sentence = sentence});
    table->details.push_back({how, usual.operation, usual.place, effect});
    result.lacks_writes |= kind == Kind::lost;
}

/// A new process may catch up on one run, so only repeats in several periods count.
void check_repeats(const Series& usual, const Series& found, const KnownSchedule& known,
                   const std::string& host, Comparison& result) {
    if (usual.operation != Operation::insert &&
        std::ranges::none_of(usual.entries.front().cells, adds_to_number))
        return;
    const Milliseconds period = usual.period.value();
    const Milliseconds window = repeat_window(period);
    const EffectIdentity identity(usual);
    const std::map<Row, EntryTimes> usual_times = identity.times_in(usual, window);
    // As with a job at :00 and :10, or one that waits for a random time.
    std::size_t most_usual = 0;
    for (const auto& [effect, times] : usual_times) most_usual = std::max(most_usual, times.size());
    const std::size_t allowed =
        std::max(identity.per_run() * (watched_periods + 1), most_usual * 3 / 2);
    const std::map<Row, EntryTimes> all = identity.times_in(found, window);
    if (all.size() > usual_times.size()) excuse(result, Rule::own_process, usual.place);
    for (const auto& [effect, times] : all) {
        if (times.size() <= allowed || periods_with_repeats(times, identity.per_run(), period) < 2)
            continue;
        const std::string sentence =
            fmt::format("the {} that is due {} comes {} times in {}", effect_name(usual),
                        period_text(period), times.size() / identity.per_run(), time_text(window));
        const std::string claim = claim_text(Claim::per_replica, usual.place);
        if (usual.kind != Write::Kind::mail && names_host(effect, host))
            excuse(result, Rule::own_process, usual.place);
        else if (known.answers.contains(claim) ? known.answers.at(claim)
                                               : may_belong_to_replica(usual, effect))
            result.assumptions.insert({usual.place, claim, sentence});
        else
            add_schedule_difference(usual, RowDifference::How::extra, effect, sentence, result);
    }
}

/// A job that runs once at the start, and never again, has stopped too. A new process may write a
/// random name.
bool has_stopped(const Series& usual, const AllSeries& found, const AllSeries& recurring,
                 Milliseconds last_fault) {
    return std::ranges::none_of(found, [&](const Series& each) {
        const bool is_renamed =
            each.place == usual.place && series_like(each, recurring).entries.empty();
        return (each.shape == usual.shape || is_renamed) &&
               each.entries.back().at > last_fault + usual.period.value();
    });
}

bool has_equal_entries(const Series& series) {
    const auto all = series.entries | std::views::transform(&Series::Entry::cells);
    return std::ranges::to<std::set>(all).size() < series.entries.size();
}

/// Whether the trial never has more runs than the baseline would have, given the same time. Then a
/// run that is close to the next one is late, and no repeat.
bool is_never_ahead(const Series& baseline, const Series& found, std::size_t per_run,
                    Milliseconds period) {
    if (baseline.entries.size() < per_run ||
        (has_equal_entries(found) && !has_equal_entries(baseline)))
        return false;
    EntryTimes due(std::from_range, baseline.entries | std::views::transform(&Series::Entry::at));
    while (due.size() < found.entries.size()) due.push_back(due[due.size() - per_run] + period);
    return std::ranges::all_of(std::views::zip(found.entries, due), [&](const auto& each) {
        return std::get<0>(each).at >= std::get<1>(each) - period / 4;
    });
}

/// How many runs the trial lacks. Nothing unless its runs are whole, are apart or late, and go on
/// to the end.
std::optional<std::ptrdiff_t> whole_runs_missing(const Series& usual, const Series& baseline,
                                                 const Series& found, Milliseconds length) {
    if (found.entries.empty()) return {};
    const Milliseconds period = usual.period.value();
    const auto per_run = static_cast<std::ptrdiff_t>(usual.runs.at(1).count);
    const std::ptrdiff_t missing = std::ssize(baseline.entries) - std::ssize(found.entries);
    if (missing % per_run != 0 || length - found.entries.back().at > 3 * period / 2) return {};
    if (is_never_ahead(baseline, found, usual.runs.at(1).count, period)) return missing / per_run;
    const EffectIdentity identity(usual);
    const auto repeats_in = [&](const Series& series) {
        std::size_t count = 0;
        for (const auto& [effect, times] : identity.times_in(series, length))
            count += periods_with_repeats(times, identity.per_run(), period);
        return count;
    };
    return repeats_in(found) > repeats_in(baseline) ? std::nullopt
                                                    : std::optional(missing / per_run);
}

bool are_of_one_job(const Series& one, const Series& other) {
    return abs(one.period.value() - other.period.value()) < one.period.value() / 4 &&
           abs(one.runs.back().began - other.runs.back().began) < timing::around_run;
}

Milliseconds longest_period(const AllSeries& recurring) {
    return recurring.empty() ? Milliseconds()
                             : std::ranges::max(recurring, {}, &Series::period).period.value();
}

}  // namespace

Milliseconds time_to_see_repeats(const AllSeries& recurring) {
    return repeat_window(longest_period(recurring));
}

Milliseconds time_to_see_a_stop(const AllSeries& recurring, Milliseconds horizon) {
    return std::max(time_to_see_repeats(recurring), horizon + 2 * longest_period(recurring));
}

Comparison check_schedule(const KnownSchedule& known, const TrialWrites& trial,
                          Milliseconds last_fault) {
    Comparison result;
    const AllSeries found = series_in(trial, known.ignored);
    for (const Series& usual : known.recurring) {
        if (!has_stopped(usual, found, known.recurring, last_fault)) {
            check_repeats(usual, series_like(usual, found), known, trial.host, result);
            continue;
        }
        add_schedule_difference(usual, RowDifference::How::missing,
                                EffectIdentity(usual).of(usual.entries.front()),
                                fmt::format("the {} that is due {} no longer comes",
                                            effect_name(usual), period_text(usual.period.value())),
                                result);
    }
    return result;
}

void excuse_skipped_runs(const KnownSchedule& known, const TrialWrites& baseline,
                         const TrialWrites& trial, Comparison& result) {
    if (result.differences.empty()) return;
    const AllSeries usual = series_in(baseline, known.ignored);
    const AllSeries found = series_in(trial, known.ignored);
    std::map<const Series*, std::ptrdiff_t> missing;
    std::map<std::string, std::ptrdiff_t> most_rows;
    for (const Series& each : known.recurring) {
        const auto runs = whole_runs_missing(each, series_like(each, usual),
                                             series_like(each, found), length_of(trial));
        if (!runs) return;
        // A run that has charged Ann and not Bob is half done.
        for (const auto& [other, its_runs] : missing)
            if (its_runs != *runs && are_of_one_job(each, *other)) return;
        missing[&each] = *runs;
        most_rows[each.place] +=
            std::abs(*runs) * static_cast<std::ptrdiff_t>(each.runs.at(1).count);
    }
    // No later run stands in for work that is due only once.
    for (const Series& each : usual)
        if (series_like(each, known.recurring).entries.empty() &&
            series_like(each, found).entries.size() != each.entries.size())
            most_rows.erase(each.place);
    std::erase_if(result.differences, [&](const TableDifference& each) {
        const bool is_explained = most_rows[each.table] >= std::ssize(each.details);
        if (is_explained) excuse(result, Rule::skipped_run, each.table);
        return is_explained;
    });
    if (!result.differences.empty()) return;
    result.lacks_writes = false;
    result.other_values.clear();
}

}  // namespace redeliver::tester
