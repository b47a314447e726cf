#include "cli/workers/review.h"

#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <iostream>

#include <fmt/format.h>

#include "cli/io/errors.h"
#include "cli/io/files.h"
#include "cli/io/output_secrets.h"
#include "cli/results/output_folder.h"
#include "cli/syntax/help.h"
#include "cli/workers/review_dialog.h"
#include "cli/workers/test.h"
#include "reports/tester/summary.h"
#include "reports/text/json_text.h"
#include "reports/text/paragraph.h"
#include "tester/campaign/result/operation_merge.h"
#include "tester/campaign/result/review.h"
#include "tester/campaign/stored/evidence_file.h"
#include "tester/setup/given_secrets.h"
#include "tester/setup/worker_file.h"

namespace redeliver::cli {
namespace {

namespace fs = std::filesystem;

std::string rules_text(const ReviewOptions& options, const reports::Look& look) {
    if (options.is_json)
        return json_text(reports::json_list(tester::every_rule(), [](const tester::RuleInfo& rule) {
            return reports::Json{{"name", rule.name},
                                 {"sentence", rule.sentence},
                                 {"example", rule.example},
                                 {"has_note", !rule.note.empty()}};
        }));
    constexpr std::size_t margin = 18;
    std::string text;
    for (const tester::RuleInfo& rule : tester::every_rule())
        text +=
            reports::paragraph(rule.name, rule.name, margin,
                               fmt::format("{} Example: {}", rule.sentence, rule.example), look);
    return text;
}

std::optional<fs::path> evidence_in(const fs::path& source) {
    std::error_code error;
    for (const fs::path& file : {source, source / tester::evidence_file_name,
                                 source / fs::path(tester::evidence_file_name).stem()})
        if (fs::is_regular_file(file, error) && file.extension() != ".json") return file;
    return {};
}

fs::path evidence_path(const ReviewOptions& options) {
    const fs::path source = options.source.value_or("out");
    if (const auto file = evidence_in(source)) return *file;
    throw UsageError(
        fmt::format("review: found no {} in '{}', expected the output folder of redeliver test, or "
                    "that of one shard",
                    tester::evidence_file_name, source.string()));
}

/// `review --out found` means `review found` if a test has run with `--out found`.
ReviewOptions with_source(ReviewOptions options) {
    std::error_code error;
    if (!options.source && options.out && fs::is_directory(*options.out, error) &&
        (evidence_in(*options.out) ||
         fs::exists(fs::path(*options.out) / tester::survey_file_name, error)))
        std::swap(options.source, options.out);
    return options;
}

/// Rebuilds the test options of a stored run. Its worker file and --accept file are read in their
/// current state, so that edits since the run take effect.
TestOptions present_options(const ReviewOptions& typed, const fs::path& folder,
                            tester::StoredRun& run) {
    const auto present = [&](const std::optional<std::string>& file) -> std::optional<std::string> {
        if (!file) return {};
        std::error_code error;
        std::string path = fs::proximate(folder / *file, error);
        if (fs::is_regular_file(path, error)) return path;
        run.summary.notes.push_back(
            fmt::format("the run has used {}, which is not there now", path));
        return {};
    };
    std::vector<std::string>& ignored = run.setup.ignored;
    tester::KnownBreaches listed;
    if (const auto file = present(run.ignore_file)) {
        const TestOptions stored = tester::read_worker_file(read_file(*file), *file);
        ignored = stored.setup.ignored;
        listed = stored.known;
    }
    ignored.insert(ignored.end(), typed.ignored.begin(), typed.ignored.end());
    TestOptions options = {.command = run.command,
                           .setup = run.setup,
                           .shard = run.shard,
                           .accepted = typed.accepted ? typed.accepted : present(run.accept_file),
                           .folder = typed.out.value_or(folder),
                           .is_json = typed.is_json,
                           .is_verbose = typed.is_verbose};
    if (!options.accepted) options.known = std::move(listed);
    return options;
}

std::string accept_file_of(const TestOptions& test) {
    return test.accepted.value_or(tester::default_accept_file);
}

tester::KnownBreaches accepted_now(const TestOptions& test) {
    tester::KnownBreaches known = test.known;
    const std::string file = accept_file_of(test);
    if (!fs::exists(file)) return known;
    if (test.accepted || test.setup.is_application())
        known.read_all(read_file(file), file);
    else
        add_answers_about_workers(tester::KnownBreaches(read_file(file), file), known);
    return known;
}

tester::Result judge_again(const TestOptions& test, tester::StoredRun& run) {
    const tester::KnownBreaches known = accepted_now(test);
    run.setup.claims = known.answers();
    return tester::review(run, known, test.accepted && !fs::exists(accept_file_of(test)));
}

tester::Result judge_in_dialog(TestOptions& test, tester::StoredRun& run, Streams& streams) {
    const std::string file = accept_file_of(test);
    ReviewDialog dialog(file, std::cin, streams);
    tester::Result result = judge_again(test, run);
    bool has_changed = false;
    // The verdict on a real application takes seconds, so it is made again only after a change.
    const auto follow = [&](bool has_saved) {
        if (has_saved) result = judge_again(test, run);
        has_changed |= has_saved;
    };
    follow(dialog.ask_questions(result.summary));
    if (run.setup.is_application()) {
        follow(dialog.offer_places(result));
        follow(dialog.offer_findings(result, accepted_now(test)));
        follow(dialog.offer_endings(result));
    }
    if (test.accepted || run.setup.is_application()) follow(dialog.offer_windows(result));
    // Ask again, because a trial that is now accepted may raise a new question.
    follow(dialog.ask_questions(result.summary));
    if (has_changed)
        streams.out.print(
            "\n" + reports::labelled("saved", file + ": commit it with your tests", streams.look));
    // If the --accept file does not exist, the report would create it and accept every violation.
    // Prevent that, because the user has accepted none in the dialog.
    if (!fs::exists(file)) test.accepted.reset();
    return result;
}

bool can_ask(const ReviewOptions& options) {
    const bool has_terminal = ::isatty(STDIN_FILENO) == 1 && ::isatty(STDOUT_FILENO) == 1;
    return !options.is_json && (has_terminal || has_piped_replies());
}

void explain_how_to_accept(const TestOptions& test, tester::Result& result) {
    const bool writes_new_file = test.accepted && !fs::exists(*test.accepted);
    if (!writes_new_file && !test.is_json && test.setup.is_application() &&
        !result.campaign.value().findings.empty())
        result.summary.notes.emplace_back(
            "to add these findings to your accept file without a terminal, put 'yes |' before "
            "this command");
}

void refuse_shard(bool is_shard, const ReviewOptions& options) {
    if (is_shard && !options.out)
        throw UsageError(
            "review: this is a shard, whose files merge needs as they are, so add --out DIR");
}

ExitCode review_flows(const ReviewOptions& options, const fs::path& file, Streams& streams) {
    const tester::StoredSurvey stored = tester::read_survey(read_file(file), file);
    refuse_shard(stored.shard.has_value(), options);
    const OutputFolder claim(
        folder_use("review", options.out.value_or(file.parent_path()), stored.shard));
    std::map<std::size_t, tester::StoredRun> runs;
    TestOptions test = {.is_json = options.is_json};
    const bool asks = can_ask(options);
    for (std::size_t i = 0; i < stored.survey.operations.size(); ++i) {
        const fs::path folder = file.parent_path() / folder_of(stored.survey, i);
        if (!fs::exists(folder / tester::evidence_file_name)) continue;
        runs[i] = tester::read_evidence_file(folder / tester::evidence_file_name);
        test = present_options(options, folder, runs[i]);
        if (!asks) continue;
        streams.out.print(
            reports::labelled("operation", runs[i].setup.operation.label, streams.look));
        judge_in_dialog(test, runs[i], streams);
    }
    // Evaluate all operations (the HTTP requests under test) after the last dialog, because an
    // answer given for one of them also applies to the earlier ones.
    tester::Result whole = {.survey = stored.survey};
    whole.operations.resize(stored.survey.operations.size());
    for (auto& [index, run] : runs) whole.operations[index] = judge_again(test, run);
    merge_operations(whole, stored.shard.has_value());
    if (!asks) explain_how_to_accept(test, whole);
    test.folder = options.out.value_or(file.parent_path());
    test.shard = stored.shard;
    streams.typed = stored.typed;
    return report_review(test, whole, streams);
}

}  // namespace

void add_review_syntax(Syntax command, ReviewOptions& options) {
    command.option("folder", "DIR", options.source,
                   "the output folder of the test (default: --out if it has evidence, or out)");
    command.option("--ignore", "NAME", options.ignored,
                   "one more table or column that is not compared (repeatable)");
    command.option("--accept", "FILE", options.accepted,
                   "answers and accepted findings; a missing file is written (default: the test's "
                   "file, or redeliver-accept.txt)");
    command.option("--out", "DIR", options.out, "folder for the new reports (default: the same)");
    command.flag("--json", options.is_json, "print one JSON document");
    command.flag("--verbose", options.is_verbose, "also print which rule excused which difference");
    command.flag("--rules", options.lists_rules, "list the rules that can excuse a difference");
    command.teach(help::after_review);
}

ExitCode review(const ReviewOptions& typed, Streams& streams) {
    const ReviewOptions options = with_source(typed);
    if (options.lists_rules) {
        streams.out.print(rules_text(options, streams.look));
        return ExitCode::as_expected;
    }
    // Older evidence has secrets that were not recognised then.
    output_secrets() = tester::given_secrets({});
    const fs::path survey = fs::path(options.source.value_or("out")) / tester::survey_file_name;
    if (std::error_code error; fs::exists(survey, error))
        return review_flows(options, survey, streams);
    const fs::path file = evidence_path(options);
    tester::StoredRun run = tester::read_evidence_file(file);
    refuse_shard(run.shard.has_value(), options);
    TestOptions test =
        present_options(options, file.has_parent_path() ? file.parent_path() : ".", run);
    const OutputFolder claim(folder_use("review", test.folder, test.shard));
    try {
        const bool asks = can_ask(options);
        tester::Result result = asks ? judge_in_dialog(test, run, streams) : judge_again(test, run);
        if (!asks) explain_how_to_accept(test, result);
        const auto is_masked = [](const std::string* command) {
            return tester::with_secrets_as_stars(*command) != *command;
        };
        if (!result.campaign.value().findings.empty() &&
            std::ranges::any_of(commands_of(run.setup), is_masked))
            result.summary.notes.emplace_back(
                "the cases do not have the secrets in your commands: for a replay, add the worker "
                "file, or put those secrets back");
        streams.typed = run.typed;
        return report_review(test, result, streams);
    } catch (const std::out_of_range&) {
        throw scenarios::BadInput({file},
                                  "the evidence is damaged, because a trial refers to a step or a "
                                  "request that it lacks: run redeliver test again");
    }
}

}  // namespace redeliver::cli
