#include "cli/workers/test_merge.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "cli/io/errors.h"
#include "cli/io/files.h"
#include "cli/results/shard.h"
#include "cli/results/shard_folder.h"
#include "cli/workers/shard_sources.h"
#include "cli/workers/test_shard.h"
#include "cli/workers/worker_findings.h"
#include "reports/tester/shard_file.h"
#include "reports/text/words.h"
#include "scenarios/json/printable.h"

namespace redeliver::cli {
namespace {

namespace fs = std::filesystem;

struct FoundShard : reports::StoredShard {
    fs::path path;

    /// Resolves a file name from the shard file. That file is untrusted input, so a name outside
    /// the shard's folder throws UsageError.
    fs::path file(const std::string& name) const {
        const fs::path root = fs::canonical(fs::absolute(path).parent_path());
        const fs::path inside = fs::weakly_canonical(root / name).lexically_relative(root);
        if (inside.empty() || *inside.begin() == "..")
            throw UsageError(fmt::format("{}: '{}' is outside its folder", path.string(), name));
        return path.parent_path() / inside;
    }
};

void check_same_run(const FoundShard& shard, const FoundShard& first) {
    const std::string name = shard.path.string();
    if (shard.result.shard.count != first.result.shard.count)
        throw UsageError(fmt::format("{} is one of {} shards, but {} is one of {}", name,
                                     shard.result.shard.count, first.path.string(),
                                     first.result.shard.count));
    std::set<std::string> differing;
    for (const auto& [one, other] : {std::pair(&shard, &first), std::pair(&first, &shard)})
        for (const auto& option : one->options)
            if (std::ranges::count(other->options, option) == 0) differing.insert(option.first);
    if (!differing.empty())
        throw UsageError(
            fmt::format("{} and {} differ in {}; give every shard the same command and files", name,
                        first.path.string(), fmt::join(differing, ", ")));
}

FoundShard read_found_shard(const fs::path& path, const std::string& build) try {
    FoundShard shard = {reports::read_shard_file(read_file(path), path), path};
    if (shard.build != build)
        throw UsageError(fmt::format(
            "{} is of redeliver {}, but this is {}; use one build for all shards and the merge",
            path.string(), shard.build, build));
    for (const auto& [name, checksum] : shard.files)
        if (const fs::path file = shard.file(name);
            !fs::is_regular_file(file) || reports::shard_checksum(read_file(file)) != checksum)
            throw UsageError(fmt::format(
                "{} is missing or damaged; copy the whole folder of shard {}, or run it again",
                file.string(), shard.result.shard.text()));
    const fs::path texts = shard.file(std::string(shard_texts_name));
    read_shard_texts(read_file(texts), texts, shard);
    return shard;
} catch (const scenarios::BadInput& error) {
    throw UsageError(fmt::format("{}; run that shard again with this build", error.what()));
}

/// Returns all shards of one run, in their order.
std::vector<FoundShard> read_all_shards(const std::vector<fs::path>& files) {
    const std::string build = journal_build();
    std::map<std::uint32_t, FoundShard> by_index;
    for (const fs::path& path : files) {
        FoundShard found = read_found_shard(path, build);
        if (!by_index.empty()) check_same_run(found, by_index.begin()->second);
        const tester::Shard shard = found.result.shard;
        if (const auto [other, is_new] = by_index.emplace(shard.index, std::move(found)); !is_new)
            throw UsageError(fmt::format("shard {} is there twice: {} and {}", shard.text(),
                                         other->second.path.string(), path.string()));
    }
    const std::uint32_t count = by_index.begin()->second.result.shard.count;
    std::vector<FoundShard> shards;
    std::vector<std::uint64_t> missing;
    for (std::uint32_t index = 1; index <= count; ++index) {
        if (by_index.contains(index))
            shards.push_back(std::move(by_index.at(index)));
        else
            missing.push_back(index);
    }
    if (!missing.empty())
        throw UsageError(
            fmt::format("missing shards: {}; run the same `redeliver test` command with --shard "
                        "I/{} for each, and let it finish",
                        shard_names(missing, count), count));
    return shards;
}

/// Returns the findings or example trials that the merge has kept, with the paths that their files
/// have on this machine.
std::vector<ShardFinding> located(const std::vector<FoundShard>& shards,
                                  std::vector<reports::FindingReport> reports::StoredShard::*list,
                                  const std::vector<tester::MergedShards::Origin>& origins,
                                  const std::vector<tester::Finding>& findings) {
    std::vector<ShardFinding> all;
    for (const auto [position, index] : origins) {
        const FoundShard& shard = shards.at(position);
        reports::FindingReport told = (shard.*list).at(index);
        const fs::path former_case = fs::path(shard.folder) / told.case_file;
        told.finding = &findings.at(all.size());
        if (!told.finding->windows.empty()) add_window_words(told);
        for (std::string* const path : {&told.case_file, &told.page, &told.files})
            if (!path->empty()) *path = shard.file(*path);
        for (std::string& log : told.logs) log = shard.file(log);
        all.push_back({std::move(told), former_case});
    }
    return all;
}

/// Merges the facts of the shards. Takes the baseline's steps and effects from the first shard that
/// has them, and the longest delay from any shard.
reports::RecordFacts merged_facts(const std::vector<FoundShard>& shards) {
    reports::RecordFacts facts;
    for (const FoundShard& shard : shards) {
        const reports::RecordFacts& own = shard.facts;
        if (facts.steps == 0) {
            facts.steps = own.steps;
            facts.effects = own.effects;
        }
        if (own.delay && (!facts.delay || own.delay->seconds > facts.delay->seconds))
            facts.delay = own.delay;
    }
    return facts;
}

}  // namespace

ExitCode merge_tests(const std::vector<fs::path>& files, const MergeOptions& options,
                     Streams& streams) {
    const auto remark = [&](const std::string& text) {
        streams.err.print("redeliver: " + scenarios::printable(text) + "\n");
        streams.err.flush();
    };
    const std::vector<FoundShard> shards = read_all_shards(files);
    TestOptions test_options = {.command = shards.front().command};
    if (options.folder) test_options.folder = *options.folder;
    remark(fmt::format("merging {} of `{}`", reports::counted(shards.size(), "shard"),
                       shards.front().typed));
    std::vector<fs::path> folders;
    folders.reserve(shards.size());
    for (const FoundShard& shard : shards) folders.push_back(shard.path.parent_path());
    check_shard_sources(folders, streams);

    std::vector<tester::ShardResult> results;
    results.reserve(shards.size());
    for (const FoundShard& shard : shards) results.push_back(shard.result);
    const tester::MergedShards merged = merge_shards(results);
    const tester::CampaignResult& campaign = merged.campaign;
    streams.has_violation = std::ranges::any_of(campaign.findings, &tester::Finding::is_confirmed);
    reports::CampaignWords words{merged.summary, merged_facts(shards)};

    const WorkerFiles out(test_options);
    std::vector<reports::FindingReport> findings;
    for (const ShardFinding& each :
         located(shards, &FoundShard::findings, merged.finding_origins, campaign.findings))
        findings.push_back(out.copy(each));
    const auto examples = out.copy_examples(
        located(shards, &FoundShard::examples, merged.example_origins, campaign.examples));
    words.index_page = out.keep_reports({.result = campaign,
                                         .words = words,
                                         .worker = shards.front().worker,
                                         .command = shards.front().typed,
                                         .folder = test_options.folder,
                                         .findings = findings,
                                         .examples = examples});
    streams.out.print(
        options.format == Format::json
            ? reports::worker_document(campaign, words, test_options.command, findings)
            : reports::summary(campaign, words, findings, streams.look));
    streams.out.flush();

    ExitCode code = words.passes ? ExitCode::as_expected : ExitCode::inconclusive;
    for (const FoundShard& shard : shards)
        if (!shard.failure.empty()) {
            remark(fmt::format("shard {} could not be tested: {}", shard.result.shard.text(),
                               shard.failure));
            code = ExitCode::usage;
        }
    return streams.has_violation ? ExitCode::not_as_expected : code;
}

}  // namespace redeliver::cli
