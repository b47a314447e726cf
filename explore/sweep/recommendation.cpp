#include "explore/sweep/recommendation.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <limits>
#include <utility>

#include "scenarios/json/bad_input.h"
#include "scenarios/json/units.h"
#include "scenarios/story/system_kind.h"

namespace redeliver::explore {

namespace {

/// The search stops after it has found `most_fit` combinations, or checked `most_tried`.
constexpr std::size_t most_fit = 3;
constexpr std::size_t most_tried = 8;
/// With this many messages per trial, each check takes seconds, so one recommendation is enough.
constexpr std::uint64_t many_messages = 5'000;
constexpr std::size_t most_tried_of_many = 4;

/// Repeated work in whole percent of the messages. Finer differences are noise from the seeds.
std::int64_t double_work(const Measurement& measurement) {
    const auto messages =
        static_cast<std::int64_t>(std::max<std::uint64_t>(measurement.outcomes.messages, 1));
    return reading_of(measurement, Measure::worked_twice).amount * 100 / messages;
}

std::int64_t as_cost(const Measurement& measurement, Measure measure) {
    const Reading reading = reading_of(measurement, measure);
    if (reading.is == Reading::Is::never) return std::numeric_limits<std::int64_t>::max();
    return reading.amount;
}

/// The values 10 % below and above: `270s` and `330s` for `5m`. Empty for a word, and for a number
/// below 10.
std::vector<std::string> values_beside(const std::string& value) {
    std::int64_t number = 0;
    const char* const end = value.data() + value.size();
    const auto [rest, error] = std::from_chars(value.data(), end, number);
    if (error != std::errc{}) return {};
    if (rest == end) {
        const std::int64_t tenth = number / 10;
        if (tenth <= 0) return {};
        return {std::to_string(number - tenth), std::to_string(number + tenth)};
    }
    const auto time = json::parse_duration(value);
    if (!time || *time / 10 <= sim::Duration{0}) return {};
    return {json::duration_text(*time - *time / 10), json::duration_text(*time + *time / 10)};
}

/// Checks the promising combinations one by one, the cheapest first.
class Search {
public:
    Search(const Grid& grid, const std::vector<Measurement>& table,
           const RecommendationOptions& options)
        : grid_(grid),
          table_(table),
          options_(options),
          has_many_(message_count(grid.story()) >= many_messages) {}

    Recommendation run() {
        const std::size_t most_looks = has_many_ ? most_tried_of_many : most_tried;
        Recommendation choice;
        const std::vector<std::size_t> promising = cheapest_first();
        choice.promising = promising.size();
        const std::size_t most_taken = has_many_ ? 1 : most_fit;
        std::optional<Candidate> first_failure;
        std::vector<Candidate> broken_by_faults;
        for (std::size_t at = 0; at < std::min(promising.size(), most_looks); ++at) {
            Candidate candidate = look_at(promising[at]);
            const bool is_fit = candidate.fails == Candidate::Fails::nowhere;
            const bool is_over = candidate.fails == Candidate::Fails::not_checked;
            if (fails_only_under_faults(candidate)) broken_by_faults.push_back(candidate);
            if (is_fit) {
                choice.fit.push_back(std::move(candidate));
            } else if (!first_failure || is_over) {
                first_failure = std::move(candidate);
            }
            if (choice.fit.size() == most_taken || is_over) break;
        }
        if (!choice.fit.empty()) return choice;
        const bool is_interrupted =
            first_failure && first_failure->fails == Candidate::Fails::not_checked;
        if (!is_interrupted) choice.nearest = most_robust(broken_by_faults);
        choice.is_nearest_best = choice.nearest.has_value();
        if (!choice.nearest) choice.nearest = first_failure ? std::move(first_failure) : nearest();
        return choice;
    }

private:
    static bool fails_only_under_faults(const Candidate& candidate) {
        return candidate.fails == Candidate::Fails::under_single_fault &&
               !candidate.singles.by.empty() && !candidate.singles.breaks_without_fault;
    }

    /// The candidate that the fewest kinds of fault break. The cheapest wins a tie.
    std::optional<Candidate> most_robust(const std::vector<Candidate>& cheapest_first) {
        std::optional<Candidate> best;
        const auto is_better = [&](const Candidate& each) {
            return !best || each.singles.by.size() < best->singles.by.size();
        };
        for (Candidate candidate : cheapest_first) {
            if (!is_better(candidate)) continue;
            // `breaks_as_before` tried only some kinds of fault, so run the full checks.
            if (candidate.other_seeds == 0) {
                suspects_.clear();
                candidate = look_at(candidate.combination);
            }
            if (fails_only_under_faults(candidate) && is_better(candidate))
                best = std::move(candidate);
        }
        return best;
    }

    bool meets_all(const Measurement& measurement) const {
        return measurement.seeds > 0 && !measurement.first_broken(to_hold(grid_.story())) &&
               std::ranges::all_of(options_.wishes,
                                   [&](const Wish& wish) { return wish.is_met_by(measurement); });
    }

    std::vector<std::size_t> cheapest_first() const {
        using Cost = std::array<std::int64_t, 6>;
        std::vector<std::pair<Cost, std::size_t>> costs;
        for (std::size_t at = 0; at < table_.size(); ++at) {
            if (!meets_all(table_[at])) continue;
            const Scenario story = grid_.story_with(grid_.settings(at));
            const auto actors = static_cast<std::int64_t>(system_of(story).members(story).size());
            costs.push_back(
                {{actors, double_work(table_[at]), as_cost(table_[at], Measure::wait_p99),
                  as_cost(table_[at], Measure::recovery),
                  as_cost(table_[at], Measure::stream_length),
                  as_cost(table_[at], Measure::backlog)},
                 at});
        }
        std::ranges::sort(costs);
        std::vector<std::size_t> order;
        order.reserve(costs.size());
        for (const auto& [cost, at] : costs) order.push_back(at);
        return order;
    }

    /// The combination's settings, followed by each variant with one value 10 % lower or higher.
    std::vector<std::vector<std::string>> surroundings_of(std::size_t combination) const {
        const std::vector<std::string> own = grid_.settings(combination);
        std::vector<std::vector<std::string>> all = {own};
        const std::vector<std::size_t> positions = grid_.positions(combination);
        for (std::size_t axis = 0; axis < own.size(); ++axis)
            for (const std::string& value :
                 values_beside(grid_.axes()[axis].values[positions[axis]])) {
                std::vector<std::string> settings = own;
                settings[axis] = grid_.axes()[axis].path + "=" + value;
                if (is_allowed(settings)) all.push_back(std::move(settings));
            }
        return all;
    }

    bool is_allowed(const std::vector<std::string>& settings) const {
        try {
            grid_.story_with(settings);
            return true;
        } catch (const BadInput&) {
            return false;  // A value is outside of its allowed range.
        }
    }

    Candidate look_at(std::size_t combination) {
        using Fails = Candidate::Fails;
        Candidate candidate{.combination = combination, .measurement = table_[combination]};
        try {
            if (breaks_as_before(candidate)) return candidate;
        } catch (const Interrupted&) {
            return candidate;
        }
        const auto around = surroundings_of(combination);
        const Seeds others{.first = options_.seeds.first + options_.seeds.count,
                           .count = options_.seeds.count};
        const Measured measured = measure_all(
            around.size(), [&](std::size_t at) { return grid_.story_with(around[at]); }, others,
            options_.workforce, Level::ledger);
        if (!measured.is_complete) return candidate;
        candidate.other_seeds = others.count;
        candidate.neighbours = around.size() - 1;
        for (std::size_t at = 0; at < around.size(); ++at) {
            if (meets_all(measured.each[at])) continue;
            candidate.measurement = measured.each[at];
            candidate.fails = at == 0 ? Fails::with_other_seeds : Fails::beside_it;
            if (at > 0) candidate.neighbour = difference(around[0], around[at]);
            return candidate;
        }
        try {
            candidate.singles = single_faults(grid_.story_with(around[0]));
        } catch (const Interrupted&) {
            return candidate;
        }
        candidate.fails = candidate.singles.passes() ? Fails::nowhere : Fails::under_single_fault;
        return candidate;
    }

    /// Tries first the faults that broke an earlier combination, since they are likely to break
    /// this one too. Returns true, and updates `candidate`, if they do.
    bool breaks_as_before(Candidate& candidate) {
        if (suspects_.empty()) return false;
        SingleFaults some =
            try_single_faults(grid_.story_with(grid_.settings(candidate.combination)),
                              options_.wishes, suspects_, options_.workforce);
        if (some.passes()) return false;
        candidate.singles = std::move(some);
        candidate.fails = Candidate::Fails::under_single_fault;
        return true;
    }

    SingleFaults single_faults(const Scenario& story) {
        std::vector<FaultVariant> variants = variants_without(story, options_.left_out);
        if (std::ranges::none_of(options_.wishes, &Wish::forbids))
            std::erase_if(variants, loses_data);
        SingleFaults all = try_single_faults(story, options_.wishes, variants, options_.workforce);
        if (all.broke > 0) suspects_ = all.by;
        return all;
    }

    static std::string difference(const std::vector<std::string>& one,
                                  const std::vector<std::string>& other) {
        return *std::ranges::mismatch(one, other).in2;
    }

    /// The combination that misses the fewest conditions. The smallest total miss wins a tie.
    std::optional<Candidate> nearest() const {
        std::optional<std::pair<std::pair<std::size_t, std::int64_t>, std::size_t>> best;
        for (std::size_t at = 0; at < table_.size(); ++at) {
            if (table_[at].seeds == 0) continue;
            std::pair<std::size_t, std::int64_t> miss{0, 0};
            if (table_[at].first_broken(to_hold(grid_.story()))) ++miss.first;
            for (const Wish& wish : options_.wishes) {
                miss.first += wish.is_met_by(table_[at]) ? 0 : 1;
                miss.second += wish.miss_of(table_[at]);
            }
            if (!best || miss < best->first) best = {miss, at};
        }
        if (!best) return {};
        return Candidate{.combination = best->second,
                         .fails = Candidate::Fails::as_measured,
                         .measurement = table_[best->second]};
    }

    const Grid& grid_;
    const std::vector<Measurement>& table_;
    const RecommendationOptions& options_;
    bool has_many_;
    std::vector<FaultVariant> suspects_;
};

}  // namespace

Recommendation recommend(const Grid& grid, const std::vector<Measurement>& table,
                         const RecommendationOptions& options) {
    return Search(grid, table, options).run();
}

}  // namespace redeliver::explore
