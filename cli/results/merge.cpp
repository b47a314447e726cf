#include "cli/results/merge.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>

#include "cli/io/errors.h"
#include "cli/results/shard.h"
#include "sim/ensure.h"

namespace redeliver::cli {

std::string shard_names(const std::vector<std::uint64_t>& shards, std::uint64_t of) {
    constexpr std::size_t most_named = 20;
    std::string text;
    for (std::size_t index = 0; index < std::min(shards.size(), most_named); ++index)
        text += fmt::format("{}{}/{}", index == 0 ? "" : ", ", shards[index], of);
    if (shards.size() > most_named) text += fmt::format(" and {} more", shards.size() - most_named);
    return text;
}

Merge::Merge(const std::vector<std::filesystem::path>& journals, const MergeOptions& options) {
    for (const std::filesystem::path& path : journals) files_.emplace_back(path);
    check_shards();
    words_ = header().arguments;
    // A journal is untrusted input. Its arguments must not start a command other than `run` or
    // `explore`, or choose the output folder.
    const bool is_campaign = !words_.empty() && (words_[0] == "run" || words_[0] == "explore");
    if (!is_campaign || words_ != campaign_arguments(words_))
        throw UsageError(fmt::format("{}: found the command `{}`, which no shard can have run",
                                     files_.front().path().string(), header().command()));
    if (options.format == Format::json) words_.insert(words_.begin() + 1, "--json");
    if (options.is_verbose) {
        std::erase(words_, "--quiet");
        words_.insert(words_.begin() + 1, "--verbose");
    }
    if (options.folder) words_.insert(words_.begin() + 1, {"--out", *options.folder});
}

void Merge::check_shards() const {
    const std::string first = files_.front().path().string();
    const std::uint64_t shards = header().shards;
    std::map<std::uint64_t, const JournalFile*> by_shard;
    for (const JournalFile& file : files_) {
        if (const auto why = file.header().difference(header(), first))
            throw UsageError(fmt::format("{} {}", file.path().string(), *why));
        const auto [place, is_new] = by_shard.emplace(file.header().shard, &file);
        if (!is_new)
            throw UsageError(fmt::format("shard {}/{} is there twice: {} and {}", place->first,
                                         shards, place->second->path().string(),
                                         file.path().string()));
    }
    if (const std::string build = journal_build(); header().build != build)
        throw UsageError(fmt::format("{} is of redeliver {}, but this is {}; merge with that build",
                                     first, header().build, build));
    std::vector<std::uint64_t> missing;
    std::vector<std::uint64_t> unfinished;
    for (std::uint64_t shard = 1; shard <= shards; ++shard) {
        const auto found = by_shard.find(shard);
        if (found == by_shard.end())
            missing.push_back(shard);
        else if (!found->second->is_complete())
            unfinished.push_back(shard);
    }
    std::string why;
    if (!missing.empty()) why += fmt::format("missing shards: {}; ", shard_names(missing, shards));
    if (!unfinished.empty())
        why += fmt::format("unfinished or damaged shards: {}; ", shard_names(unfinished, shards));
    if (!why.empty())
        throw UsageError(fmt::format("{}run `{} --shard I/{} --out DIR` for each", why,
                                     header().command(), shards));
}

void Merge::check(std::span<const Selected> stories) const {
    if (with_stories(header(), stories).stories == header().stories) return;
    throw UsageError(fmt::format("the story or system of `{}` has changed since {} was written",
                                 header().command(), files_.front().path().string()));
}

void Merge::tell_of_starts(Streams& streams) const {
    std::map<std::uint64_t, std::string> starts;
    for (const JournalFile& file : files_) starts[file.header().shard] = file.header().started;
    for (const auto& [shard, time] : starts)
        tell_of_shard_start(shard, header().shards, time, streams);
}

double Merge::seconds() const {
    double sum = 0;
    for (const JournalFile& file : files_) sum += file.seconds();
    return sum;
}

void Merge::Story::read(const std::function<void(explore::JournalEntry&)>& add) {
    for (const JournalFile& file : merge_.files_) file.read(story_, add);
}

void Merge::Story::append(const explore::JournalEntry& /*entry*/, std::uint64_t /*next_block*/) {
    sim::ensure(false, "a merge counts no trials of its own");
}

}  // namespace redeliver::cli
