#include "cli/workers/flow_merge.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

#include "cli/io/errors.h"
#include "cli/io/files.h"
#include "cli/workers/review.h"
#include "cli/workers/shard_sources.h"
#include "cli/workers/test.h"
#include "tester/campaign/result/operation_merge.h"
#include "tester/campaign/result/review.h"
#include "tester/campaign/stored/evidence_file.h"

namespace redeliver::cli {
namespace {

struct FlowShard : tester::StoredSurvey {
    std::filesystem::path path;
};

/// Throws UsageError unless both shards have the same options and operations. An operation is an
/// HTTP request under test, from a --flow script. Operations are assigned to shards by their
/// position, so every shard must have found the same list.
void check_same_flows(const FlowShard& shard, const FlowShard& first) {
    std::set<std::string> differing;
    for (const auto& [one, other] : {std::pair(&shard, &first), std::pair(&first, &shard)})
        for (const auto& option : one->options)
            if (std::ranges::count(other->options, option) == 0) differing.insert(option.first);
    if (shard.shard.value().count != first.shard.value().count)
        differing.insert("the number of shards");
    const auto label = [](const tester::FoundOperation& each) { return each.operation.label; };
    if (!std::ranges::equal(shard.survey.operations, first.survey.operations, {}, label, label))
        differing.insert("their operations");
    if (!differing.empty())
        throw UsageError(
            fmt::format("{} and {} differ in {}; give every shard the same command and files",
                        shard.path.string(), first.path.string(), fmt::join(differing, ", ")));
}

std::map<std::size_t, FlowShard> read_flow_shards(const std::vector<std::filesystem::path>& files) {
    std::map<std::size_t, FlowShard> shards;
    for (const std::filesystem::path& path : files) {
        const FlowShard found = {tester::read_survey(read_file(path), path), path};
        if (!found.shard) throw UsageError(path.string() + " is of a run without --shard");
        if (!shards.empty()) check_same_flows(found, shards.begin()->second);
        if (const auto [other, is_new] = shards.emplace(found.shard->index, found); !is_new)
            throw UsageError(fmt::format("shard {} is there twice: {} and {}", found.shard->text(),
                                         other->second.path.string(), path.string()));
    }
    const std::uint32_t count = shards.begin()->second.shard.value().count;
    std::vector<std::uint64_t> missing;
    for (std::uint32_t index = 1; index <= count; ++index)
        if (!shards.contains(index)) missing.push_back(index);
    if (!missing.empty())
        throw UsageError(
            fmt::format("missing shards: {}; run the same `redeliver test` command with --shard "
                        "I/{} for each, and let it finish",
                        shard_names(missing, count), count));
    return shards;
}

}  // namespace

bool is_survey_of_shard(const std::filesystem::path& file) {
    return file.filename() == tester::survey_file_name &&
           tester::read_survey(read_file(file), file).shard.has_value();
}

ExitCode merge_flows(const std::vector<std::filesystem::path>& files, const MergeOptions& options,
                     Streams& streams) {
    const std::map<std::size_t, FlowShard> shards = read_flow_shards(files);
    const FlowShard& first = shards.at(1);
    TestOptions test = {.folder = options.folder.value_or("out"),
                        .is_json = options.format == Format::json,
                        .is_verbose = options.is_verbose};
    std::vector<std::filesystem::path> folders;
    folders.reserve(shards.size());
    for (const auto& [index, shard] : shards) folders.push_back(shard.path.parent_path());
    check_shard_sources(folders, streams);
    const tester::KnownBreaches known(first.accepted, first.path);
    tester::Result whole;
    tester::FlowSurvey& survey = whole.survey.emplace(first.survey);
    // The results point into these runs, so keep them until the report is written.
    std::vector<tester::StoredRun> runs;
    for (std::size_t i = 0; i < survey.operations.size(); ++i) {
        const FlowShard& shard = shards.at(i % shards.size() + 1);
        survey.operations[i] = shard.survey.operations[i];
        survey.apart.insert(shard.survey.apart.begin(), shard.survey.apart.end());
        tester::Result& result = whole.operations.emplace_back();
        const std::filesystem::path folder = shard.path.parent_path() / folder_of(survey, i);
        if (!exists(folder / tester::evidence_file_name)) continue;
        const tester::StoredRun& run =
            runs.emplace_back(tester::read_evidence_file(folder / tester::evidence_file_name));
        result = tester::review(run, known);
        test.command = run.command;
        test.setup = run.setup;
    }
    merge_operations(whole);
    streams.typed = first.typed;
    return report_review(test, whole, streams);
}

}  // namespace redeliver::cli
