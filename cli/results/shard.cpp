#include "cli/results/shard.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <ctime>
#include <stdexcept>

#include "cli/io/checksum.h"
#include "cli/io/errors.h"
#include "cli/io/interruption.h"
#include "cli/io/streams.h"
#include "cli/syntax/program.h"
#include "explore/search/campaign.h"
#include "reports/text/words.h"
#include "scenarios/build_info.h"
#include "scenarios/format/codec.h"
#include "scenarios/json/printable.h"
#include "tester/setup/shard.h"

namespace redeliver::cli {

JournalHeader parse_shard(const std::string& text, const std::vector<std::string>& words) try {
    const tester::Shard shard = tester::read_shard(text);
    return {.shard = shard.index, .shards = shard.count, .arguments = campaign_arguments(words)};
} catch (const std::invalid_argument& error) {
    throw UsageError(error.what());
}

std::vector<std::string> campaign_arguments(const std::vector<std::string>& words) {
    constexpr auto with_value = std::to_array<std::string_view>({"--shard", "--out", "--jobs"});
    std::vector<std::string> kept;
    for (std::size_t index = 0; index < words.size(); ++index) {
        const std::string& word = words[index];
        const std::string name = word.substr(0, word.find('='));
        if (std::ranges::count(with_value, name) == 0)
            kept.push_back(word);
        else if (name == word)
            ++index;
    }
    return kept;
}

std::string journal_build() {
    const std::string_view commit = scenarios::build_info().commit;
    if (scenarios::user_systems().empty() && commit != "unknown" && !commit.ends_with("-dirty"))
        return scenarios::build_text();
    const std::optional<std::uint64_t> checksum = checksum_of_file("/proc/self/exe");
    if (!checksum)
        throw UsageError("cannot read /proc/self/exe, which tells one build from another");
    return fmt::format("{} (program {:08x})", scenarios::build_text(), *checksum);
}

std::string present_time() {
    const std::time_t now = std::time(nullptr);
    std::tm parts{};
    ::gmtime_r(&now, &parts);
    std::array<char, 32> text{};
    return {text.data(), std::strftime(text.data(), text.size(), "%F %T UTC", &parts)};
}

void tell_of_shard_start(std::uint64_t shard, std::uint64_t shards, const std::string& time,
                         Streams& streams) {
    streams.err.print(fmt::format("redeliver: shard {}/{} started at {}\n", shard, shards,
                                  scenarios::printable(time)));
    streams.err.flush();
}

JournalHeader with_stories(JournalHeader header, std::span<const Selected> stories) {
    std::uint64_t checksum = 0;
    for (const Selected& story : stories) {
        std::string text = write_scenario(story.scenario) + std::to_string(story.seed.value_or(0));
        // Include the fingerprint of one trial. The user's code may be in a shared library, which
        // the checksum of the executable does not cover.
        if (!scenarios::user_systems().empty())
            text += std::to_string(explore::run_story(story.scenario, {.seeds = 1}).fingerprint);
        checksum = checksum_of(text, checksum);
    }
    header.build = journal_build();
    header.started = present_time();
    header.stories = fmt::format("{:08x}", checksum);
    return header;
}

std::uint64_t ShardJournal::next_block() const {
    const JournalHeader& header = file_.header();
    // Rotate the shard that runs a story's first block. Otherwise shard 1 would get all the short
    // stories.
    const std::uint64_t first =
        (header.shard - 1 + header.shards - story_ % header.shards) % header.shards;
    return file_.next_block(story_).value_or(first);
}

void tell_of_journal(const JournalFile& file, Streams& streams) {
    if (!file.has_entries()) return;
    const std::string path = scenarios::printable(file.path().string());
    streams.err.print(fmt::format("redeliver: continuing {}\n", path));
    streams.err.flush();
}

ExitCode finish_shard(JournalFile& file, std::uint64_t trials,
                      const std::vector<std::string>& broken, Streams& streams) {
    const bool is_interrupted = Interruption::has_come();
    if (!is_interrupted) file.complete();
    std::string text =
        fmt::format("shard {}/{} {} {}: {}\n", file.header().shard, file.header().shards,
                    is_interrupted ? "is interrupted after" : "is done with",
                    reports::counted(trials, "trial"), scenarios::printable(file.path().string()));
    for (const std::string& promise : broken) text += fmt::format("broken      {}\n", promise);
    text += is_interrupted
                ? "The same command continues it.\n"
                : fmt::format("The verdict needs all shards: {} merge {}\n", program_name(),
                              reports::shell_word(file.path().parent_path().string()));
    streams.out.print(text);
    return is_interrupted ? Interruption::exit_code() : ExitCode::as_expected;
}

}  // namespace redeliver::cli
