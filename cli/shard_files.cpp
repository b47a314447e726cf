#include "cli/shard_files.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "cli/io/errors.h"
#include "cli/results/journal_file.h"
#include "cli/results/shard_folder.h"
#include "cli/workers/flow_merge.h"
#include "tester/trial/flows/survey.h"

namespace redeliver::cli {

namespace {

/// Finds the shard files at a path. Searches subfolders too, because CI systems download each job's
/// files into a separate folder.
std::vector<std::filesystem::path> shard_files_at(const std::string& place) {
    namespace fs = std::filesystem;
    std::vector<fs::path> found;
    try {
        if (fs::is_regular_file(place)) return {place};
        for (fs::recursive_directory_iterator entry(place), end; entry != end; ++entry) {
            const fs::path& path = entry->path();
            // `changed-files` holds copies of the tested application's files, which are never shard
            // files, whatever their names.
            if (path.filename() == "changed-files") entry.disable_recursion_pending();
            if (entry->is_regular_file() &&
                (JournalFile::has_journal_name(path) || path.filename() == shard_file_name ||
                 is_survey_of_shard(path)))
                found.push_back(path);
        }
    } catch (const fs::filesystem_error& error) {
        throw UsageError(fmt::format("cannot read {}: {}", place, error.code().message()));
    }
    if (found.empty())
        throw UsageError(place +
                         ": found no journal and no shard.json; give the --out folder of a run "
                         "with --shard, after its shards have finished");
    std::ranges::sort(found);
    return found;
}

}  // namespace

ShardFiles find_shard_files(const std::vector<std::string>& places) {
    ShardFiles files;
    std::set<std::filesystem::path> seen;
    for (const std::string& place : places)
        for (const std::filesystem::path& path : shard_files_at(place))
            if (seen.insert(std::filesystem::canonical(path)).second)
                (path.filename() == shard_file_name            ? files.tests
                 : path.filename() == tester::survey_file_name ? files.surveys
                                                               : files.journals)
                    .push_back(path);
    for (const auto* const others : {&files.journals, &files.tests})
        if (!files.surveys.empty() && !others->empty())
            throw UsageError(
                fmt::format("{} has operations of flows, but {} has none; if that shard has "
                            "failed, run it again",
                            files.surveys.front().string(), others->front().string()));
    if (!files.journals.empty() && !files.tests.empty())
        throw UsageError(fmt::format(
            "{} is of a simulation, but {} is of `redeliver test`; merge them separately",
            files.journals.front().string(), files.tests.front().string()));
    return files;
}

}  // namespace redeliver::cli
