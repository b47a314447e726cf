#include "cli/workers/worker_findings.h"

#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "cli/io/files.h"
#include "cli/io/output_secrets.h"
#include "cli/io/own_files.h"
#include "cli/results/output_folder.h"
#include "cli/workers/test_shard.h"
#include "reports/exports/exports.h"
#include "reports/tester/worker_trace.h"
#include "reports/text/json_text.h"
#include "reports/text/markup.h"
#include "reports/text/words.h"
#include "scenarios/json/printable.h"
#include "tester/campaign/stored/evidence_file.h"
#include "tester/setup/case.h"
#include "tester/setup/given_secrets.h"

namespace redeliver::cli {
namespace {

namespace fs = std::filesystem;

/// Quotes a word for the shell. Control characters are escaped, so that the result stays on one
/// line.
std::string one_line_word(const std::string& word) {
    if (scenarios::printable(word) == word) return reports::shell_word(word);
    std::string text = "$'";
    for (const char c : word) {
        const bool is_plain = c >= ' ' && c <= '~' && c != '\'' && c != '\\';
        text += is_plain    ? std::string(1, c)
                : c == '\n' ? "\\n"
                            : fmt::format("\\{:03o}", static_cast<unsigned char>(c));
    }
    return text + "'";
}

std::vector<std::string> write_logs(const WorkerFiles::Logs& logs, const fs::path& folder) {
    std::map<std::string, std::string> texts;
    for (const auto& log : logs) {
        std::string name = log->worker();
        if (name.contains("--publish")) name = "publish";
        if (name.contains("--set-up")) name = "set-up";
        const auto [text, is_first] = texts.emplace(name + ".log", "");
        text->second +=
            (is_first ? "" : "[redeliver starts it again]\n") + masked_program_text(log->text());
    }
    std::vector<std::string> paths;
    for (const auto& [name, path] : write_attachments(folder, texts)) paths.push_back(path);
    return paths;
}

}  // namespace

void write_evidence_file(tester::StoredRun run, const std::string& typed, const fs::path& folder) {
    run.typed = typed;
    // Store the paths relative to the output folder, because a review may run in another working
    // directory or checkout.
    for (std::optional<std::string>* const file : {&run.accept_file, &run.ignore_file})
        if (file->has_value())
            *file = fs::proximate(fs::absolute(file->value()), fs::absolute(folder)).string();
    write_output(fs::absolute(folder) / tester::evidence_file_name,
                 write_evidence(run, output_secrets()));
}

WorkerFiles::WorkerFiles(const TestOptions& options, Use use)
    : options_(options), use_(use), folder_(results_folder(options)) {}

/// Returns a subfolder for `name`. A folder left by an earlier run is reused. If another finding
/// of this run has it, the name gets a number, as in `name.2`.
fs::path WorkerFiles::claim_folder(const std::string& name) const {
    for (int number = 1;; ++number) {
        const fs::path folder =
            (fs::path(folder_) / (number == 1 ? name : fmt::format("{}.{}", name, number)))
                .lexically_normal();
        if (!claimed_->insert(folder).second) continue;
        std::error_code error;
        if (fs::create_directories(folder, error) || error) return folder;
        if (!are_for_review()) {
            remove_attachments(folder);
            for (const auto& entry : fs::directory_iterator(folder, error))
                if (name == examples_folder && entry.path().stem().string().starts_with("trial-"))
                    remove_output(entry.path());
        }
        return folder;
    }
}

std::vector<std::string> WorkerFiles::keep_logs(const Logs& logs, const std::string& name) const {
    return write_logs(logs, claim_folder(name));
}

std::string WorkerFiles::worker_line() const {
    std::string command;
    if (options_.command.empty())
        for (const std::string& service : options_.setup.services)
            command += (command.empty() ? "" : ", ") + service.substr(0, service.find(':'));
    for (const std::string& word : options_.command)
        command.append(command.empty() ? "" : " ").append(one_line_word(word));
    return command;
}

reports::FindingReport WorkerFiles::keep(const tester::Finding& finding,
                                         const tester::Result& result) const {
    const std::uint32_t message = finding.breach.message;
    const fs::path folder = claim_folder(reports::file_name(
        finding,
        message > 0 && !result.setup.has_own_work() ? shown_key(result.setup, message) : ""));
    reports::FindingReport told =
        keep_trial(finding, result, folder.string() + ".json", (folder / "report.html").string());
    told.logs = write_logs(finding.record.logs, folder);
    if (const auto& application = finding.record.application) {
        // The stored trials do not contain the changed files, so `redeliver review` links to the
        // copies that the original run made.
        std::map<std::string, std::string> copies;
        for (const auto& [path, bytes] : application->files)
            copies[std::string(changed_files_folder) + output_secrets().masked(path)] =
                masked_program_text(bytes);
        write_attachments(folder, copies);
        if (std::error_code ignored; fs::exists(folder / changed_files_folder, ignored))
            told.files = folder / changed_files_folder;
    }
    return told;
}

std::vector<reports::FindingReport> WorkerFiles::keep_examples(
    const std::vector<tester::Finding>& examples, const tester::Result& result) const {
    if (examples.empty()) return {};
    const fs::path folder = claim_folder(std::string(examples_folder));
    std::vector<reports::FindingReport> told;
    for (const tester::Finding& example : examples) {
        const std::string stem = (folder / fmt::format("trial-{}", told.size() + 1)).string();
        told.push_back(keep_trial(example, result, stem + ".json", stem + ".html"));
    }
    return told;
}

reports::FindingReport WorkerFiles::copy(const ShardFinding& finding) const {
    const reports::FindingReport& from = finding.told;
    const fs::path folder = claim_folder(reports::file_name(*from.finding, from.key));
    reports::FindingReport told =
        copy_trial(finding, folder.string() + ".json", folder / "report.html");
    // Skip missing files. The verdict does not need logs or changed files, and a CI upload may
    // leave out logs and hidden files.
    told.logs.clear();
    for (const std::string& log : from.logs)
        if (const auto copy = copy_attachment(log, folder, fs::path(log).filename()))
            told.logs.push_back(*copy);
    told.files.clear();
    std::error_code error;
    for (fs::recursive_directory_iterator each(from.files, error), end; !error && each != end;
         each.increment(error))
        if (copy_attachment(*each, folder,
                            changed_files_folder / each->path().lexically_relative(from.files)))
            told.files = folder / changed_files_folder;
    return told;
}

std::vector<reports::FindingReport> WorkerFiles::copy_examples(
    const std::vector<ShardFinding>& examples) const {
    if (examples.empty()) return {};
    const fs::path folder = claim_folder(std::string(examples_folder));
    std::vector<reports::FindingReport> told;
    for (const ShardFinding& example : examples) {
        const std::string stem = (folder / fmt::format("trial-{}", told.size() + 1)).string();
        told.push_back(copy_trial(example, stem + ".json", stem + ".html"));
    }
    return told;
}

reports::FindingReport WorkerFiles::copy_trial(const ShardFinding& finding, std::string case_file,
                                               std::string page) const {
    reports::FindingReport told = finding.told;
    told.case_file = std::move(case_file);
    told.page = std::move(page);
    told.replay = replay_line(told.case_file);
    write_output(fs::absolute(told.case_file), read_file(finding.told.case_file));
    // The page has its replay command twice: as markup, and in the JSON of its trace.
    const std::string former = replay_line(finding.former_case);
    const auto as_json = [](const std::string& line) {
        return tester::replaced(reports::Json(line).text(), "<", "\\u003c");
    };
    const auto as_markup = [](const std::string& line) {
        return reports::markup_text(line) + "</code>";
    };
    std::string html = read_file(finding.told.page);
    html = tester::replaced(html, as_json(former), as_json(told.replay));
    html = tester::replaced(html, as_markup(former), as_markup(told.replay));
    write_output(fs::absolute(told.page), html);
    return told;
}

std::string WorkerFiles::replay_line(const std::string& case_file) const {
    // The case has only marks for the secrets in the worker file's commands.
    tester::Setup setup = options_.setup;
    const auto has_secret = [](const std::string* command) {
        return output_secrets().masked(*command) != *command;
    };
    const bool needs_file =
        options_.worker_file && std::ranges::any_of(commands_of(setup), has_secret);
    return "redeliver test --case " + one_line_word(case_file) +
           (needs_file ? " " + one_line_word(options_.worker_file.value_or("")) : "") +
           (options_.command.empty() ? "" : " -- " + worker_line());
}

std::string WorkerFiles::keep_reports(const reports::WorkerRun& run) const {
    const fs::path folder = fs::absolute(folder_);
    write_output(folder / "report.html", worker_index(run));
    write_output(folder / "junit.xml", worker_junit(run));
    write_output(folder / "summary.md", worker_summary(run));
    write_output(folder / "annotations.txt", worker_annotations(run));
    return (fs::path(folder_) / "report.html").lexically_normal().string();
}

reports::FindingReport WorkerFiles::keep_trial(const tester::Finding& finding,
                                               const tester::Result& result, std::string case_file,
                                               std::string page) const {
    reports::FindingReport told = reports::in_words(finding);
    told.case_file = std::move(case_file);
    told.page = std::move(page);
    told.operation = result.setup.operation.label;
    if (finding.breach.message > 0 && !result.setup.has_own_work())
        told.key = shown_key(result.setup, finding.breach.message);
    for (const std::uint32_t message : finding.others)
        told.other_keys.push_back(shown_key(result.setup, message));
    told.replay = replay_line(told.case_file);

    write_output(fs::absolute(told.case_file), write_case(case_of(finding, result)));
    reports::WorkerTrial trial = {result.broker, worker_line(), told.replay, {}, told.other_keys};
    for (std::uint32_t message = 1; message <= finding.record.keys.size(); ++message)
        trial.shown_keys.push_back(shown_key(result.setup, message));
    write_output(fs::absolute(told.page), reports::html(reports::worker_trace(finding, trial)));
    return told;
}

}  // namespace redeliver::cli
