#include "cli/search/sweep.h"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <filesystem>
#include <limits>
#include <map>
#include <utility>

#include "cli/inputs/inputs.h"
#include "cli/io/errors.h"
#include "cli/io/files.h"
#include "cli/io/interruption.h"
#include "cli/io/own_files.h"
#include "cli/io/progress.h"
#include "reports/campaign/sweep.h"
#include "reports/campaign/sweep_lag.h"
#include "reports/text/words.h"
#include "scenarios/json/nearest.h"
#include "scenarios/json/printable.h"
#include "scenarios/story/system_kind.h"
#include "sim/fault_table.h"

namespace redeliver::cli {

namespace {

using scenarios::Scenario;

/// One call of `redeliver sweep`.
class Sweep {
public:
    Sweep(const SweepOptions& options, Streams& streams)
        : options_(options),
          streams_(streams),
          selected_(select_story(options.story, options.settings)),
          grid_(selected_.scenario, options.axes),
          seeds_{.first = options.first_seed, .count = options.seeds.value_or(usual_seeds(grid_))},
          overloads_(
              overloads_of(grid_, seeds_.count,
                           options.seeds ? explore::Sparing::never : explore::Sparing::allowed)),
          tried_(combinations_to_try()),
          progress_(streams.err_is_terminal ? Progress::Watched::yes : Progress::Watched::no,
                    tried_.size() * seeds_.count, streams.err_look, streams.err) {}

    ExitCode run() {
        // Leave room for twice as many seeds, because --want checks its candidates with more seeds.
        if (seeds_.first > std::numeric_limits<std::uint64_t>::max() - 2 * seeds_.count)
            throw UsageError(fmt::format("--from: '{}' is too large to leave room for {}",
                                         seeds_.first, reports::counted(seeds_.count, "seed")));
        check_totals();
        say_what_is_to_do();
        reports::Swept swept{.grid = grid_,
                             .seeds = seeds_,
                             .table = measure(),
                             .overloads = overloads_,
                             .wishes = options_.wishes,
                             .program = system_of(grid_.story()).program(),
                             .story = story_words(),
                             .per_message = options_.per_message,
                             .shows_partitions = options_.shows_partitions};
        if (!options_.wishes.empty() && !Interruption::has_come()) swept.choice = choice(swept);
        tell(swept);
        if (Interruption::has_come()) return Interruption::exit_code();
        if (tried_.empty()) return ExitCode::inconclusive;
        const bool is_found = !swept.choice || !swept.choice->fit.empty();
        return is_found ? ExitCode::as_expected : ExitCode::not_as_expected;
    }

private:
    void check_totals() const {
        const std::vector<std::string> totals = system_of(grid_.story()).totals();
        const std::vector<std::string_view> known(totals.begin(), totals.end());
        for (const std::string& total : options_.per_message)
            if (std::ranges::count(known, total) == 0)
                throw UsageError(fmt::format("--per-message: this system has no total '{}'{}",
                                             scenarios::printable(total),
                                             scenarios::json::advice(total, known)));
    }

    void say_what_is_to_do() {
        const bool is_text = options_.form == SweepOptions::Form::text;
        Output& output = is_text ? streams_.out : streams_.err;
        output.print(
            sweep_plan(grid_, seeds_, overloads_, is_text ? streams_.look : streams_.err_look));
        output.flush();
    }

    std::vector<std::size_t> combinations_to_try() const {
        std::vector<std::size_t> all;
        for (std::size_t at = 0; at < grid_.size(); ++at) {
            const auto overload = overloads_.find(at);
            if (overload == overloads_.end() || overload->second.is_tried) all.push_back(at);
        }
        return all;
    }

    explore::SweepThreads workforce() {
        return {.jobs = system_of(grid_.story()).runs_in_threads() ? options_.jobs : 1,
                .progress = [this] { progress_.update(++done_); },
                .attend =
                    [this](const explore::Whereabouts& trial) {
                        Interruption::check();
                        progress_.attend(trial);
                    }};
    }

    std::vector<explore::Measurement> measure() {
        progress_.begin(grid_.story().name);
        try {
            explore::Measured measured = measure_all(
                tried_.size(),
                [this](std::size_t at) { return grid_.story_with(grid_.settings(tried_[at])); },
                seeds_, workforce(),
                options_.wishes.empty() ? explore::Level::outcomes : explore::Level::ledger);
            progress_.end(done_);
            std::vector<explore::Measurement> table(grid_.size());
            for (std::size_t at = 0; at < tried_.size(); ++at)
                table[tried_[at]] = std::move(measured.each[at]);
            return table;
        } catch (const sim::PlanError& error) {
            progress_.end(done_);
            throw UsageError(
                fmt::format("{}: with some of these values, fault {} of its plan is invalid: {}",
                            options_.story, error.fault() + 1, error.what()));
        }
    }

    explore::Recommendation choice(const reports::Swept& swept) {
        Progress progress(streams_.err_is_terminal ? Progress::Watched::yes : Progress::Watched::no,
                          0, streams_.err_look, streams_.err);
        progress.begin("checking the candidates");
        std::atomic<std::uint64_t> done = 0;
        explore::SweepThreads checkers = workforce();
        checkers.progress = [&] { progress.update(++done); };
        explore::Recommendation choice = recommend(grid_, swept.table,
                                                   {.wishes = options_.wishes,
                                                    .left_out = options_.left_out,
                                                    .seeds = seeds_,
                                                    .workforce = std::move(checkers)});
        progress.end(done);
        return choice;
    }

    void tell(const reports::Swept& swept) {
        using Form = SweepOptions::Form;
        switch (options_.form) {
        case Form::text: streams_.out.print(sweep_text(swept, streams_.look)); break;
        case Form::csv: streams_.out.print(sweep_csv(swept)); break;
        case Form::json: streams_.out.print(sweep_document(swept)); break;
        }
        if (Interruption::has_come()) {
            streams_.err.print(
                fmt::format("redeliver: interrupted after {} of {}\n", reports::grouped(done_),
                            reports::counted(tried_.size() * seeds_.count, "trial")));
            streams_.err.flush();
        }
        if (!options_.folder) return;
        const std::filesystem::path folder(*options_.folder);
        write_output(folder / "sweep.csv", sweep_csv(swept));
        write_output(folder / "sweep.json", sweep_document(swept));
        write_output(folder / "sweep.svg", sweep_picture(swept));
        const reports::LagPlot plot = lag_plot(swept);
        write_output(folder / "lag.csv", lag_csv(swept));
        write_output(folder / "lag.svg", lag_picture(swept, plot));
        if (options_.form != Form::text) return;
        offer(folder / "sweep.svg");
        if (plot.is_worth_showing()) offer(folder / "lag.svg");
    }

    void offer(const std::filesystem::path& picture) {
        streams_.out.print(fmt::format("open        {}\n", scenarios::printable(picture.string())));
    }

    std::string story_words() const {
        std::string words = reports::shell_word(selected_.argument);
        for (const std::string& setting : options_.settings)
            words += " --set " + reports::shell_word(setting);
        return words;
    }

    const SweepOptions& options_;
    Streams& streams_;
    const Interruption interruption_;
    Selected selected_;
    explore::Grid grid_;
    explore::Seeds seeds_;
    std::map<std::size_t, explore::Overload> overloads_;
    std::vector<std::size_t> tried_;  ///< The grid indexes of the combinations to run.
    Progress progress_;
    std::atomic<std::uint64_t> done_ = 0;
};

}  // namespace

ExitCode sweep(const SweepOptions& options, Streams& streams) {
    return Sweep(options, streams).run();
}

}  // namespace redeliver::cli
