#include "cli/own/death.h"

#include <fmt/format.h>

#include <cstddef>
#include <cstdlib>
#include <filesystem>

#include "cli/io/files.h"
#include "cli/own/watchdog.h"
#include "explore/shrink/moves.h"
#include "explore/trial/trial.h"
#include "reports/steps/faults.h"
#include "reports/text/words.h"
#include "scenarios/format/codec.h"
#include "sim/ensure.h"

namespace redeliver::own {

namespace {

using explore::MoveKind;
using scenarios::Case;

/// The most candidates to try while shrinking a case. Each costs a fork and a trial.
constexpr int most_tries = 100;

SubprocessResult run_once(const Case& dying) {
    return run_in_subprocess(
        [&] {
            const Watchdog watchdog;
            explore::TrialRunner runner;
            runner.run(dying.scenario, dying.plan, dying.seed, explore::Level::ledger);
            return std::string("lived");
        },
        {});
}

/// Shrinks the case: removes faults and messages as long as the program still dies in the same way,
/// in the same actor.
Case least_of(const Case& dying, const Death& death) {
    const auto still_dies = [&](const Case& candidate) {
        const SubprocessResult apart = run_once(candidate);
        return apart.death && apart.death->how == death.how && apart.death->who == death.who;
    };
    if (death.is_explained) {
        // The watchdog needs seconds to detect an endless loop, so make only one attempt: without
        // any faults.
        Case calm = dying;
        calm.plan.faults.clear();
        return !dying.plan.faults.empty() && still_dies(calm) ? calm : dying;
    }
    Case best = dying;
    int tries = most_tries;
    const auto get_smaller = [&] {
        for (const MoveKind kind :
             {MoveKind::keep_few, MoveKind::drop_fault, MoveKind::drop_message})
            for (const explore::Move& move : moves_of(best, kind)) {
                if (tries-- == 0) return false;
                Case candidate = best;
                move.make(candidate);
                if (!still_dies(candidate)) continue;
                best = std::move(candidate);
                return true;
            }
        return false;
    };
    while (get_smaller()) {}
    return best;
}

std::string write_down(const Case& dying, const std::string& name, const std::string& replay) {
    const std::string file = path_of(name + ".json");
    cli::write_file(std::filesystem::absolute(file), write_case(dying));
    std::string text;
    for (const sim::Fault& fault : dying.plan.faults)
        text += fmt::format("  fault   {}\n", reports::fault_text(fault));
    if (dying.plan.faults.empty()) text += "  fault   none\n";
    return text + fmt::format("  replay  REDELIVER_CASE={} gdb --args {}",
                              reports::shell_word(file), replay);
}

}  // namespace

std::string path_of(const std::string& file_name) {
    const char* const out = std::getenv("REDELIVER_OUT");
    return (std::filesystem::path(out == nullptr ? "." : out) / file_name)
        .lexically_normal()
        .string();
}

std::string tell_of_death(const Death& death, const std::string& trial, const std::string& name,
                          const std::string& replay) {
    std::string text = death.last_words;
    if (!death.is_explained || text.empty()) {
        text = death.who.empty() ? fmt::format("{}: the program ended", name)
                                 : fmt::format("{} ended the program at {} of a trial", death.who,
                                               reports::moment(death.at));
        text += " with " + death.how;
        if (!death.last_words.empty()) text += "\n  said    " + death.last_words;
    }
    if (trial.empty()) return text;
    const Case dying = scenarios::read_case(trial, "the trial");
    return text + "\n" + write_down(least_of(dying, death), name, replay);
}

std::string tell_of_failure(const std::string& trial, const std::string& name,
                            const std::string& replay) {
    std::string text = "an expectation of the test itself failed in a trial; it is printed above";
    if (trial.empty()) return text;
    return text + "\n" + write_down(scenarios::read_case(trial, "the trial"), name, replay);
}

}  // namespace redeliver::own
