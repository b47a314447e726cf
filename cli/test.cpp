#include "cli/test.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cmath>
#include <cstdlib>
#include <filesystem>

#include "bridge/processes/child.h"
#include "bridge/processes/laboratory.h"
#include "bridge/processes/upstream.h"
#include "bridge/redis_server.h"
#include "cli/errors.h"
#include "cli/files.h"
#include "cli/interruption.h"
#include "cli/used_numbers.h"
#include "cli/worker_effects.h"
#include "cli/worker_findings.h"
#include "explore/processes/campaign.h"
#include "explore/processes/findings.h"
#include "explore/trial/trial.h"
#include "reports/processes/summary.h"
#include "reports/text/paragraph.h"
#include "reports/text/words.h"
#include "scenarios/json/printable.h"

namespace redeliver::cli {
namespace {

using bridge::Laboratory;
using processes::Breach;
using processes::CampaignResult;
using processes::Record;
using processes::Setup;

using Clock = std::chrono::steady_clock;

/// For what processes say while they are tried; gone with this object.
class LogFolder {
public:
    LogFolder() {
        std::string name =
            (std::filesystem::temp_directory_path() / "redeliver-test-XXXXXX").string();
        if (::mkdtemp(name.data()) == nullptr) throw OutputError("cannot make " + name, errno);
        path_ = name;
    }
    ~LogFolder() {
        std::error_code ignored;
        std::filesystem::remove_all(path_, ignored);
    }
    LogFolder(const LogFolder&) = delete;
    LogFolder& operator=(const LogFolder&) = delete;

    const std::filesystem::path& path() const { return path_; }

private:
    std::filesystem::path path_;
};

/// One call of `redeliver test`.
class Testing {
public:
    Testing(const TestOptions& options, Streams& streams)
        : options_(options),
          setup_(options.setup),
          streams_(streams),
          effects_(setup_, logs_.path()),
          used_(options.folder),
          laboratory_(
              {.command = options.command,
               .workers = setup_.workers,
               .messages = setup_.messages,
               .message = effects_.message(),
               .poison = effects_.poison(),
               .first_number = std::max(effects_.first_unused_number(), used_.next(setup_.message)),
               .stream = setup_.stream,
               .answer = setup_.answer.value_or(bridge::Service::usual_answer),
               .broker = setup_.redis ? Laboratory::Options::Broker::real_redis
                                      : Laboratory::Options::Broker::modelled,
               .publish = setup_.publish,
               .database = effects_.database(),
               .supervised = setup_.is_supervised ? Laboratory::Options::Supervised::yes
                                                  : Laboratory::Options::Supervised::no,
               .folder = logs_.path(),
               .patience = setup_.patience,
               .effects =
                   [this](const auto& keys, const auto& data, const auto& calls) {
                       return effects_.count(keys, data, calls, laboratory_.seen().stream);
                   },
               .effect_order = effects_.message().is_ordered()
                                   ? [this] { return effects_.order(); }
                                   : std::function<processes::EffectOrder()>(),
               .attend = Interruption::check}) {}

    Testing(const Testing&) = delete;
    Testing& operator=(const Testing&) = delete;
    ~Testing() {
        // What is seen in the broker or by the service is gone with them.
        if (!setup_.effects) return;
        try {
            used_.set_next(setup_.message, laboratory_.next_number());
        } catch (const OutputError& error) {
            streams_.err.print(fmt::format("redeliver: {}\n", error.what()));
        }
    }

    ExitCode try_everything() {
        const auto has_time = [&] {
            return !options_.seconds ||
                   seconds_since_begin() < static_cast<double>(*options_.seconds);
        };
        CampaignResult result;
        const auto tell_all = [&] {
            erase_progress();
            words_.seconds = seconds_since_begin();
            note_time(result);
            tell(result);
        };
        try {
            processes::try_every_fault(
                [this](const processes::TrialPlan& plan) { return laboratory_.run(plan); },
                {.faults = options_.faults,
                 .known = known(),
                 .enough_findings = options_.enough_findings,
                 .has_starts = options_.has_starts,
                 .has_pairs = options_.faults_at_a_time > 1,
                 .random = options_.random,
                 .seed = options_.seed,
                 .expected = effects_.expected(),
                 .workers = setup_.workers,
                 .has_time = has_time,
                 .tell =
                     [&](std::size_t done, std::size_t of) {
                         note_time(result);
                         tell_progress(done, of);
                     },
                 .tell_seen_again = [this](const auto& finding) { tell_first(finding); },
                 .is_hasty = [this] { return is_hasty(); }},
                [this](const Record& calm) { look_at(calm); }, result);
        } catch (const scenarios::Interrupted&) {
            tell_all();
            streams_.out.flush();  // Nobody else does on this way out.
            throw;
        }
        tell_all();
        return exit_code(result);
    }

    /// Runs one trial that has been written down.
    ExitCode replay(const processes::Case& recorded) {
        const Record record = laboratory_.run({.fault = recorded.fault,
                                               .then = recorded.then,
                                               .processes = processes::Processes::fresh,
                                               .clock = recorded.clock});
        streams_.out.print(reports::timeline(record, streams_.look));
        if (record.ending == Record::Ending::undecided) {
            line("undecided", record.why);
            return ExitCode::inconclusive;
        }
        if (recorded.fault && !record.was_struck) {
            line("undecided", "a step at which a fault was to strike did not come");
            return ExitCode::inconclusive;
        }
        const std::vector<Breach> breaches = judge(record, effects_.expected());
        for (const Breach& breach : breaches) {
            processes::Finding finding;
            finding.breach = breach;
            finding.plan.fault = recorded.fault;
            finding.plan.then = recorded.then;
            finding.record = record;
            const std::string key =
                breach.message == 0 ? "" : record.keys.at(breach.message - 1) + "  ";
            line(info_of(breach.promise).breach, key + reports::sentence(finding));
        }
        if (breaches.empty())
            line("held", record.order.empty()
                             ? "nothing is lost, done twice or left over"
                             : "nothing is lost, done twice, overtaken or left over");
        return breaches.empty() ? ExitCode::as_expected : ExitCode::not_as_expected;
    }

private:
    void line(std::string_view label, const std::string& text) {
        constexpr std::size_t indent = 11;
        streams_.out.print(
            reports::paragraph(reports::painted(reports::Tone::strong, label, streams_.look), label,
                               indent, scenarios::printable(text), streams_.look));
    }

    /// Where nothing would be shown by going on, it ends here.
    void look_at(const Record& calm) {
        if (calm.ending == Record::Ending::undecided)
            throw bridge::NotTestable("without any fault: " + calm.why, laboratory_.last_words());
        effects_.settle(calm, laboratory_.last_words());
        words_.effects_from = effects_.source();
        const auto of_first = calm.effects.empty() ? 0 : calm.effects.begin()->second;
        const bool are_alike = std::ranges::all_of(
            calm.effects, [&](const auto& each) { return each.second == of_first; });
        times_each_ = are_alike ? of_first : 0;
        if (options_.format == Format::json) return;
        streams_.out.print(reports::calm_line(calm, words_, streams_.look));
        streams_.out.flush();
    }

    /// There is something to look at while the rest is tried.
    void tell_first(const processes::Finding& finding) {
        if (options_.format == Format::json || std::exchange(has_first_, true)) return;
        erase_progress();
        const std::string key =
            finding.breach.message == 0 ? "" : effects_.key(finding.breach.message) + " ";
        line("first",
             fmt::format("{} {}(found in {:.0f} s): {}", info_of(finding.breach.promise).breach,
                         key, std::ceil(seconds_since_begin()), reports::sentence(finding)));
        streams_.out.flush();
    }

    double seconds_since_begin() const {
        return std::chrono::duration<double>(Clock::now() - begin_).count();
    }

    /// What was tried last has taken what has gone by since the others.
    void note_time(const CampaignResult& result) {
        double& latest = !result.random.tried.empty()   ? words_.on_random
                         : !result.pairs.tried.empty()  ? words_.on_pairs
                         : !result.starts.tried.empty() ? words_.on_starts
                                                        : words_.on_singles;
        latest = 0;
        latest = seconds_since_begin() - words_.on_singles - words_.on_starts - words_.on_pairs -
                 words_.on_random;
    }

    /// Whether work takes longer than it takes others to claim it.
    bool is_hasty() const {
        const Laboratory::Seen& seen = laboratory_.seen();
        return seen.least_threshold && seen.work >= *seen.least_threshold;
    }

    /// All that is to be said, as text or as one document.
    void tell(const CampaignResult& result) {
        words_.notes = laboratory_.seen().notes;
        if (!setup_.stream)
            for (const std::string& stream : laboratory_.seen().other_streams)
                words_.notes.push_back(fmt::format(
                    "the workers read '{0}' too: what becomes of its messages shows with "
                    "--stream '{0}'",
                    stream));
        if (times_each_ > 1)
            words_.notes.push_back(fmt::format(
                "without any fault each message shows {} times in {}: if its work is to show so, "
                "let --effects print one of them",
                times_each_, words_.effects_from));
        if (!result.is_repeatable)
            words_.notes.emplace_back(
                "two trials without any fault had different steps, so that some faults may not be "
                "reached");
        if (options_.accepted) keep_known(result);
        std::vector<reports::ToldFinding> findings;
        findings.reserve(result.findings.size());
        for (const processes::Finding& each : result.findings)
            findings.push_back(keep_finding(each, effects_, options_.command, options_.folder));
        if (options_.format == Format::json)
            return streams_.out.print(
                reports::worker_document(result, words_, options_.command, findings,
                                         exit_code(result) == ExitCode::as_expected));
        if (result.planned > 0)
            streams_.out.print(reports::fault_table(result, words_, streams_.look) +
                               reports::further_lines(result, words_, streams_.look));
        for (const std::string& each : words_.notes) line("note", each);
        for (const reports::ToldFinding& each : findings) tell(each);
    }

    void tell(const reports::ToldFinding& told) {
        const processes::Finding& finding = *told.finding;
        std::string text = told.key.empty() ? "" : told.key + "  ";
        if (finding.extent > 0) text += fmt::format("in {}: ", finding.extent);
        text += reports::sentence(finding);
        text +=
            finding.hits == 0
                ? fmt::format("; not seen again in {} tries with fresh processes", finding.tries)
                : fmt::format("; {} of {} times with fresh processes", finding.hits, finding.tries);
        line(info_of(finding.breach.promise).breach, text);
        if (finding.hits == 0) return;
        // In one line whatever the width, to be copied.
        streams_.out.print(fmt::format("replay     {}\npage       {}\n",
                                       scenarios::printable(told.replay),
                                       scenarios::printable(told.page)));
    }

    /// A file that is not there yet is written: with everything that breaks now.
    void keep_known(const CampaignResult& result) {
        if (std::filesystem::exists(*options_.accepted)) return;
        processes::KnownBreaches all;
        for (const auto* const trials :
             {&result.tried, &result.starts.tried, &result.pairs.tried, &result.random.tried})
            for (const processes::Tried& tried : *trials)
                for (const Breach& breach : tried.breaches)
                    if (!all.has(breach.promise, plan_of(tried)))
                        all.add(breach.promise, plan_of(tried));
        write_file(std::filesystem::absolute(*options_.accepted), all.text());
        words_.notes.push_back(
            fmt::format("{} holds what breaks now ({}), which is accepted from the next time on",
                        *options_.accepted, reports::counted(all.size(), "line")));
    }

    processes::KnownBreaches known() const {
        const auto& file = options_.accepted;
        if (!file) return options_.known;
        if (!std::filesystem::exists(*file)) return {};
        return {read_file(*file), *file};
    }

    static ExitCode exit_code(const CampaignResult& result) {
        const auto is_sure = [](const processes::Finding& finding) { return finding.hits > 0; };
        if (std::ranges::any_of(result.findings, is_sure)) return ExitCode::not_as_expected;
        const auto shows = [](const processes::Tried& tried) {
            return tried.outcome == processes::Tried::Outcome::as_promised ||
                   tried.outcome == processes::Tried::Outcome::known;
        };
        const auto is_complete = [&](const std::vector<processes::Tried>& tried,
                                     std::size_t planned) {
            return tried.size() == planned && std::ranges::all_of(tried, shows);
        };
        const bool is_sure_of_all = result.planned > 0 &&
                                    is_complete(result.tried, result.planned) &&
                                    is_complete(result.starts.tried, result.starts.planned) &&
                                    is_complete(result.pairs.tried, result.pairs.planned) &&
                                    is_complete(result.random.tried, result.random.planned);
        return is_sure_of_all ? ExitCode::as_expected : ExitCode::inconclusive;
    }

    void tell_progress(std::size_t done, std::size_t of) {
        if (!streams_.err_is_terminal) return;
        streams_.err.print(fmt::format("\r{} of {} trials\x1b[K", done, of));
        streams_.err.flush();
        has_progress_ = true;
    }
    void erase_progress() {
        if (!std::exchange(has_progress_, false)) return;
        streams_.err.print("\r\x1b[K");
        streams_.err.flush();
    }

    const TestOptions& options_;
    const Setup& setup_;
    Streams& streams_;
    LogFolder logs_;
    WorkerEffects effects_;
    UsedNumbers used_;
    Laboratory laboratory_;
    reports::CampaignWords words_;
    const Clock::time_point begin_ = Clock::now();
    /// How often each message takes effect without any fault; 0 where they differ.
    std::uint32_t times_each_ = 0;
    bool has_first_ = false;
    bool has_progress_ = false;
};

std::string with_last_words(const bridge::NotTestable& error) {
    std::string text = error.what();
    if (error.last_words().empty()) return text;
    text += "; its last words:";
    for (const std::string& each : error.last_words()) text += " " + each;
    return text;
}

}  // namespace

ExitCode test(const TestOptions& options, Streams& streams) try {
    const Interruption interruption;
    Testing testing(options, streams);
    return options.replayed ? testing.replay(*options.replayed) : testing.try_everything();
} catch (const bridge::NotTestable& error) {
    throw UsageError(with_last_words(error));
} catch (const bridge::CannotStart& error) {
    throw UsageError(error.what());
} catch (const bridge::CannotConnect& error) {
    throw UsageError(error.what());
} catch (const bridge::CannotListen& error) {
    throw UsageError(error.what());
}

}  // namespace redeliver::cli
