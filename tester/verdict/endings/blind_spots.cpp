#include "tester/verdict/endings/blind_spots.h"

#include <algorithm>

#include <fmt/format.h>

#include "tester/durations.h"
#include "tester/verdict/endings/comparison.h"

namespace redeliver::tester {
namespace {

/// The mutations of one baseline.
class Mutations {
public:
    Mutations(const Reference& reference, TrialWrites trial, BlindSpots& spots)
        : reference_(reference), trial_(std::move(trial)), spots_(spots) {
        const std::vector<bool> counts = reference.background().subtract(trial_);
        changes_ = net_changes(trial_, counts, reference_.roles());
        usual_ = ending_of(compare_changes(reference_, trial_, changes_), false);
    }

    void try_all() {
        // Of thousands of rows, a few of each shape stand for the rest.
        constexpr int most_per_shape = 3;
        constexpr int most_per_place = 100;
        std::map<std::string, int> tried;
        for (std::size_t i = 0; i < changes_.size(); ++i) {
            const Change change = changes_[i];
            if (std::ssize(changes_) > most_per_place &&
                (++tried[shape_of(change)] > most_per_shape ||
                 ++tried[change.place] > most_per_place))
                continue;
            if (change.operation != Operation::update) try_row(i);
            for (std::size_t n = 0; n < std::min<std::size_t>(change.writes.size(), most_per_place);
                 ++n)
                if (const Write& write = trial_.writes[change.writes[n]];
                    write.before && write.after && change.operation != Operation::remove)
                    try_update(i, change.writes[n]);
        }
    }

private:
    bool is_noticed(const std::vector<Change>& changes) const {
        return ending_of(compare_changes(reference_, trial_, changes), false) != usual_;
    }

    void try_row(std::size_t index) {
        const Change& change = changes_[index];
        const bool is_insert = change.operation == Operation::insert;
        std::vector<Change> fewer = changes_;
        fewer.erase(fewer.begin() + static_cast<std::ptrdiff_t>(index));
        std::vector<Change> more = changes_;
        more.push_back(change);
        if (!is_noticed(fewer) ||
            (is_insert && change.kind != Write::Kind::message && !is_noticed(more)))
            (is_insert && change.kind == Write::Kind::row ? spots_.serious : spots_.others)
                .insert(change.place);
    }

    void try_update(std::size_t index, std::size_t position) {
        const std::optional<Change> alone = change_of(trial_, {position}, reference_.roles());
        if (!alone) return;
        std::vector<std::size_t> positions = changes_[index].writes;
        std::erase(positions, position);
        const bool misses_loss = hides(index, positions);
        for (const auto& [column, cell] : alone->cells) {
            if (!cell.old) continue;
            const auto net = changes_[index].cells.find(column);
            const bool is_reference =
                net != changes_[index].cells.end() && net->second.is_reference;
            const auto step = is_reference ? std::nullopt : increment_of(cell);
            if (misses_loss || (step && hides_repeat(index, position, column, *step)))
                (step ? spots_.serious : spots_.others)
                    .insert(fmt::format("{}.{}", alone->place, column));
            // A sum may hold several increments, and its rough size does not show a small one.
            constexpr Number small_share = 0.01L;
            if (step && trial_.writes[position].cause == Write::Cause::unknown &&
                hides_repeat(index, position, column, *step * small_share))
                spots_.others.insert(fmt::format("{}.{}", alone->place, column));
        }
    }

    bool hides_repeat(std::size_t index, std::size_t position, const std::string& column,
                      Number step) {
        Write again = trial_.writes[position];
        Row& after = again.after.value();
        if (!after.contains(column)) return false;
        std::vector<std::size_t> positions = changes_[index].writes;
        const auto at = std::ranges::find(positions, position);
        // A store without a log would show both writes as one.
        if (again.cause == Write::Cause::unknown) {
            *at = trial_.writes.size();
        } else {
            again.before = after;
            positions.insert(at + 1, trial_.writes.size());
        }
        after[column] = number_text(number_in(after[column]).value() + step);
        trial_.writes.push_back(std::move(again));
        return hides(index, positions);
    }

    /// Whether these writes leave the row with other values, and the comparison does not notice.
    bool hides(std::size_t index, const std::vector<std::size_t>& positions) const {
        const Change& original = changes_[index];
        std::vector<Change> changes = changes_;
        std::optional<Change> mutated =
            positions.empty() ? std::nullopt : change_of(trial_, positions, reference_.roles());
        if (!mutated) {
            changes.erase(changes.begin() + static_cast<std::ptrdiff_t>(index));
            return !is_noticed(changes);
        }
        std::size_t equal_cells = 0;
        for (auto& [column, cell] : mutated->cells)
            if (original.cells.contains(column) && original.cells.at(column).value == cell.value) {
                cell.parent = original.cells.at(column).parent;
                cell.parents = original.cells.at(column).parents;
                ++equal_cells;
            }
        if (equal_cells == std::max(original.cells.size(), mutated->cells.size())) return false;
        changes[index] = std::move(*mutated);
        return !is_noticed(changes);
    }

    const Reference& reference_;
    TrialWrites trial_;
    BlindSpots& spots_;
    std::vector<Change> changes_;
    Ending usual_;
};

/// The inserts and increments of a baseline that were taken for the background, and may not be.
std::set<std::string> hidden_by_background(const Reference& reference, const TrialWrites& trial) {
    TrialWrites cut = trial;
    const std::vector<bool> counts = reference.background().subtract(cut);
    std::set<std::string> names;
    for (const Change& change :
         net_changes(trial, std::vector(counts.size(), true), reference.roles()))
        for (const std::size_t i : change.writes) {
            const Write& write = trial.writes[i];
            const auto alone = change_of(trial, {i}, reference.roles());
            if (!alone || write.kind != Write::Kind::row ||
                (counts[i] && cut.writes[i].after == write.after))
                continue;
            for (const auto& [column, cell] : alone->cells)
                if ((!write.before || increment_of(cell)) &&
                    reference.background().may_hide(write, cell.span.from))
                    names.insert(write.before ? fmt::format("{}.{}", write.place, column)
                                              : write.place);
        }
    return names;
}

/// The places that only one baseline has written, long after its request and without its key. A
/// nightly job does that to whichever baseline passes midnight.
std::set<std::string> places_of_rare_jobs(const std::vector<TrialWrites>& baselines) {
    std::map<std::string, std::set<const TrialWrites*>> writers;
    std::set<std::string> of_request;
    for (const TrialWrites& trial : baselines)
        for (const Write& write : trial.writes) {
            writers[write.place].insert(&trial);
            const auto has_key = [&](const auto& cell) { return cell.second.contains(trial.key); };
            if (write.clock.value_or(trial.began) < trial.began + timing::long_timer ||
                std::ranges::any_of(write.after.value_or(Row()), has_key))
                of_request.insert(write.place);
        }
    std::set<std::string> places;
    for (const auto& [place, trials] : writers)
        if (trials.size() == 1 && !of_request.contains(place)) places.insert(place);
    return places;
}

}  // namespace

BlindSpots blind_spots_of(const Reference& reference) {
    BlindSpots spots;
    const std::vector<TrialWrites>& baselines = reference.evidence().baselines;
    std::map<std::string, std::size_t> hidden;
    for (const TrialWrites& trial : baselines) {
        Mutations(reference, trial, spots).try_all();
        for (const std::string& name : hidden_by_background(reference, trial))
            if (++hidden[name] == baselines.size()) spots.serious.insert(name);
    }
    for (const std::string& place : places_of_rare_jobs(baselines))
        std::erase_if(spots.serious, [&](const std::string& name) {
            const bool is_of_job = name == place || name.starts_with(place + ".");
            if (is_of_job) spots.others.insert(name);
            return is_of_job;
        });
    std::erase_if(spots.others,
                  [&](const std::string& name) { return spots.serious.contains(name); });
    return spots;
}

}  // namespace redeliver::tester
