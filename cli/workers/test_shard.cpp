#include "cli/workers/test_shard.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>

#include "cli/io/files.h"
#include "cli/io/output_secrets.h"
#include "cli/io/own_files.h"
#include "cli/results/shard.h"
#include "cli/results/shard_folder.h"
#include "cli/workers/shard_sources.h"
#include "reports/tester/shard_file.h"
#include "reports/text/words.h"
#include "tester/setup/option_table.h"

namespace redeliver::cli {
namespace {

/// Returns a checksum for each option, with which `merge` verifies that all shards ran the same
/// test. Secrets and the content of --env-file are left out, because they may differ
/// between machines.
std::map<std::string, std::string> option_checksums(const TestOptions& options) {
    // These options may differ between shards: they change neither the plan nor a trial's verdict.
    constexpr auto may_differ =
        std::to_array<std::string_view>({"--jobs", "--seconds", "--first", "--out"});
    std::map<std::string, std::string> values;
    for (const tester::OptionInfo& option : tester::option_table())
        if (!option.key.empty() && std::ranges::count(may_differ, option.flag) == 0)
            if (const auto value = option.field.get(options))
                values[std::string(option.flag.empty() ? option.key : option.flag)] = print(*value);
    values["--accept"] = options.known.text();
    if (options.setup.definitions) values["--definitions"] = options.definitions_text;
    if (options.setup.answers) values["--answers"] = read_file(*options.setup.answers);
    for (auto& [name, value] : values)
        value = reports::shard_checksum(output_secrets().masked(value));
    return values;
}

std::string without_shard_option(std::string typed) {
    constexpr std::string_view flag = " --shard";
    // The value follows a blank or an equals sign.
    if (const std::size_t at = typed.find(flag); at != std::string::npos)
        typed.erase(at, typed.find(' ', at + flag.size() + 1) - at);
    return typed;
}

/// Makes the paths of a finding relative to the shard's folder, and records their checksums.
void list_finding_files(reports::FindingReport& told, reports::StoredShard& shard) {
    const auto relative = [&](const std::string& path) {
        return std::filesystem::path(path).lexically_relative(shard.folder).string();
    };
    for (std::string* const path : {&told.case_file, &told.page}) {
        shard.files[relative(*path)] = reports::shard_checksum(read_file(*path));
        *path = relative(*path);
    }
    for (std::string& log : told.logs) log = relative(log);
    if (!told.files.empty()) told.files = relative(told.files);
}

}  // namespace

std::string results_folder(const TestOptions& options) {
    return options.shard ? shard_folder(options.folder, *options.shard) : options.folder;
}

void write_test_shard(const TestOptions& options, const reports::WorkerRun& run,
                      const std::string& failure) {
    const tester::Summary& summary = run.words;
    reports::StoredShard shard = {.build = journal_build(),
                                  .options = option_checksums(options),
                                  .result = {options.shard.value(), run.result, summary},
                                  .typed = without_shard_option(run.command),
                                  .command = options.command,
                                  .worker = run.worker,
                                  .folder = run.folder,
                                  .failure = failure,
                                  .facts = run.words.facts,
                                  .findings = run.findings,
                                  .examples = run.examples};
    for (reports::FindingReport& told : shard.findings) list_finding_files(told, shard);
    for (reports::FindingReport& told : shard.examples) list_finding_files(told, shard);
    const std::filesystem::path folder = std::filesystem::absolute(run.folder);
    // The checksums must be those of the masked texts.
    const auto mask = [](std::string_view text) { return output_secrets().masked(text); };
    const std::string texts = mask(write_shard_texts(shard));
    shard.files[std::string(shard_texts_name)] = reports::shard_checksum(texts);
    write_output(folder / shard_texts_name, texts);
    write_output(folder / shard_file_name, write_shard_file(shard, mask));
}

void write_survey_file(const TestOptions& options, const tester::FlowSurvey& survey,
                       const std::string& typed) {
    tester::StoredSurvey stored = {.survey = survey, .typed = typed, .shard = options.shard};
    if (options.shard) {
        stored.typed = without_shard_option(typed);
        stored.options = option_checksums(options);
        stored.options["the build"] = journal_build();
        stored.accepted = options.known.text();
    }
    write_output(std::filesystem::absolute(results_folder(options)) / tester::survey_file_name,
                 write_survey(stored));
}

void mark_as_shard(const TestOptions& options, reports::CampaignWords& words) {
    using tester::Gap;
    words.shard = options.shard;
    for (Gap& gap : words.gaps)
        if (gap.kind == Gap::Kind::option) gap.text.insert(0, "in this shard, ");
    words.gaps.push_back(
        {.kind = Gap::Kind::faults,
         .text = "the faults of the other shards (for the verdict, run: redeliver merge " +
                 reports::shell_word(options.folder) + ")",
         .limits_result = true});
}

}  // namespace redeliver::cli
