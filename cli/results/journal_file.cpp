#include "cli/results/journal_file.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/file.h>

#include <algorithm>
#include <charconv>
#include <fstream>
#include <iterator>
#include <system_error>
#include <utility>

#include "cli/io/checksum.h"
#include "cli/io/errors.h"
#include "cli/io/files.h"
#include "cli/io/output.h"
#include "cli/results/shard.h"
#include "cli/syntax/numbers.h"
#include "cli/syntax/program.h"
#include "reports/text/words.h"
#include "scenarios/json/parse.h"
#include "tester/setup/shard.h"

namespace redeliver::cli {

namespace {

constexpr std::uint64_t journal_version = 3;
constexpr std::string_view journal_end = "end";
/// Each entry starts with three numbers: the story's index, the next block of trials to run, and
/// the milliseconds spent on the entry.
constexpr std::ptrdiff_t entry_prefix = 3;

std::string header_line(const JournalHeader& header) {
    namespace json = scenarios::json;
    json::Value document = json::object_value();
    const auto put = [&](const char* key, json::Value value) {
        value.key = key;
        document.children.push_back(std::move(value));
    };
    json::Value arguments = json::list_value();
    for (const std::string& word : header.arguments)
        arguments.children.push_back(json::text_value(word));
    put("journal", json::number_value(journal_version));
    put("shard", json::number_value(header.shard));
    put("shards", json::number_value(header.shards));
    put("build", json::text_value(header.build));
    put("arguments", std::move(arguments));
    put("stories", json::text_value(header.stories));
    put("started", json::text_value(header.started));
    std::string line = json::print(document);
    std::erase(line, '\n');
    return line;
}

JournalHeader read_header(const std::string& line, const std::string& path) {
    if (!line.contains(R"("journal")"))
        throw UsageError(path +
                         ": this is no journal; give the --out folder of a run with --shard");
    const scenarios::json::Value document = scenarios::json::parse(line, path);
    const auto member = [&](std::string_view key) -> const scenarios::json::Value& {
        if (const auto* const found = document.find(key)) return *found;
        throw UsageError(
            fmt::format("{}: this is no journal: its first line has no '{}'", path, key));
    };
    if (member("journal").text != std::to_string(journal_version))
        throw UsageError(fmt::format("{}: found a journal of version {}, allowed is {}", path,
                                     describe(member("journal")), journal_version));
    JournalHeader header{.build = member("build").text, .stories = member("stories").text};
    if (const auto* const started = document.find("started")) header.started = started->text;
    header.shards =
        parse_number(path + ": shards", member("shards").text, {1, tester::most_shards});
    header.shard = parse_number(path + ": shard", member("shard").text, {1, header.shards});
    for (const scenarios::json::Value& word : member("arguments").children)
        header.arguments.push_back(word.text);
    return header;
}

/// The first `most` hexadecimal numbers of a line.
std::vector<std::uint64_t> numbers_in(std::string_view text, std::size_t most = ~std::size_t{0}) {
    std::vector<std::uint64_t> numbers;
    while (!text.empty() && numbers.size() < most) {
        std::uint64_t number = 0;
        const auto [end, error] = std::from_chars(text.begin(), text.end(), number, 16);
        if (error != std::errc{}) break;
        numbers.push_back(number);
        text.remove_prefix(std::min(text.size(), static_cast<std::size_t>(end - text.data()) + 1));
    }
    return numbers;
}

/// A line without the checksum in front of it.
std::string_view checked_part(std::string_view line) {
    return line.substr(std::min<std::size_t>(line.size(), 9));
}

std::filesystem::path journal_path(const std::filesystem::path& folder, std::uint64_t shard,
                                   std::uint64_t shards) {
    return folder / fmt::format("shard-{}-of-{}.journal", shard, shards);
}

void lock_journal(const tester::Descriptor& file, const std::string& name) {
    // Ignore other errors, because some network file systems have no locks. The checksums would
    // still reveal two concurrent writers.
    if (::flock(file.get(), LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK)
        throw UsageError(name + ": another process is running this shard");
}

/// Whether the file is empty, or holds the start of a journal that was cut off by a kill.
bool starts_like_journal(const std::filesystem::path& path) {
    constexpr std::string_view start = R"({  "journal": )";
    std::string head(start.size(), '\0');
    std::ifstream file(path, std::ios::binary);
    head.resize(static_cast<std::size_t>(file.read(head.data(), std::ssize(head)).gcount()));
    return start.starts_with(head);
}

}  // namespace

std::string JournalHeader::command() const {
    std::string line = program_name();
    for (const std::string& word : arguments) line += " " + reports::shell_word(word);
    return line;
}

std::optional<std::string> JournalHeader::difference(const JournalHeader& other,
                                                     const std::string& other_name) const {
    if (build != other.build)
        return fmt::format("is of redeliver {}, but {} is of {}", build, other_name, other.build);
    if (arguments != other.arguments)
        return fmt::format("is of `{}`, but {} is of `{}`", command(), other_name, other.command());
    if (shards != other.shards)
        return fmt::format("is one of {} shards, but {} is one of {}", shards, other_name,
                           other.shards);
    if (stories != other.stories)
        return fmt::format("is of another version of the story or system than {}", other_name);
    return {};
}

bool JournalFile::has_journal_name(const std::filesystem::path& path) {
    return path.extension() == ".journal";
}

JournalFile::JournalFile(std::filesystem::path path) : path_(std::move(path)) {
    if (!scan())
        throw UsageError(
            fmt::format("{}: found no journal in it; run that shard again, or remove "
                        "the file",
                        path_.string()));
}

JournalFile::JournalFile(const std::filesystem::path& folder, const JournalHeader& header)
    : path_(journal_path(folder, header.shard, header.shards)) {
    const std::string line = header_line(header);
    // Parse the header back, so that an unreadable one fails here and not later in `merge`.
    read_header(line, "the command line");
    try_folder(folder);
    const std::string name = path_.string();
    file_ =
        tester::Descriptor(::open(name.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0666));
    if (!file_.is_open()) throw OutputError("cannot write " + name, errno);
    lock_journal(file_, name);
    if (!starts_like_journal(path_))
        throw UsageError(name + ": this is no journal; move it, or choose another --out");
    const bool exists = scan();
    if (exists) {
        auto why = header_.difference(header, "this shard");
        if (header_.shard != header.shard) why = fmt::format("is of shard {}", header_.shard);
        if (why)
            throw UsageError(fmt::format("{} {}; remove it, or choose another --out", name, *why));
    }
    if (::ftruncate(file_.get(), static_cast<::off_t>(good_bytes_)) != 0)
        throw OutputError("cannot write " + name, errno);
    if (exists) return;
    header_ = header;
    checksum_ = checksum_of(line, 0);
    write(line);
}

void JournalFile::mark_as_unfinished(const std::filesystem::path& folder,
                                     const tester::Shard& shard) {
    const std::filesystem::path path = journal_path(folder, shard.index, shard.count);
    const tester::Descriptor file(::open(path.c_str(), O_WRONLY | O_NONBLOCK | O_CLOEXEC));
    // A shard that cannot open its journal fails later, with the reason.
    if (!file.is_open()) return;
    lock_journal(file, path.string());
    if (!starts_like_journal(path)) return;
    JournalFile journal;
    journal.path_ = path;
    if (!journal.scan() || !journal.is_complete_ || journal.header_.build != journal_build())
        return;
    const std::size_t end_line = fmt::formatted_size("{:08x} {}\n", 0, journal_end);
    if (::ftruncate(file.get(), static_cast<::off_t>(journal.good_bytes_ - end_line)) != 0)
        throw OutputError("cannot write " + path.string(), errno);
}

bool JournalFile::scan() {
    std::ifstream file(path_, std::ios::binary);
    if (!file)
        throw UsageError(fmt::format("cannot read {}: {}", path_.string(),
                                     std::generic_category().message(errno)));
    std::string line;
    // A last line without a newline was cut off, so it is ignored.
    const auto next_line = [&] { return std::getline(file, line) && !file.eof(); };
    if (!next_line()) return false;
    header_ = read_header(line, path_.string());
    checksum_ = checksum_of(line, 0);
    good_bytes_ = line.size() + 1;
    while (!is_complete_ && next_line()) {
        const std::string_view text = checked_part(line);
        const std::uint64_t checksum = checksum_of(text, checksum_);
        if (numbers_in(line, 1) != std::vector{checksum}) break;
        is_complete_ = text == journal_end;
        if (!is_complete_) {
            const std::vector<std::uint64_t> prefix = numbers_in(text, entry_prefix);
            if (std::ssize(prefix) < entry_prefix) break;
            StoryLines& story =
                stories_.try_emplace(prefix[0], StoryLines{good_bytes_}).first->second;
            ++story.lines;
            story.next_block = prefix[1];
            milliseconds_ += prefix[2];
        }
        checksum_ = checksum;
        good_bytes_ += line.size() + 1;
    }
    return true;
}

std::optional<std::uint64_t> JournalFile::next_block(std::uint64_t story) const {
    const auto found = stories_.find(story);
    if (found == stories_.end()) return {};
    return found->second.next_block;
}

void JournalFile::read(std::uint64_t story,
                       const std::function<void(explore::JournalEntry&)>& add) const {
    const auto found = stories_.find(story);
    if (found == stories_.end()) return;
    std::ifstream file(path_, std::ios::binary);
    file.seekg(static_cast<std::streamoff>(found->second.offset));
    try {
        std::string line;
        for (std::uint64_t done = 0; done < found->second.lines; ++done) {
            if (!std::getline(file, line)) throw explore::BadJournalEntry();
            std::vector<std::uint64_t> numbers = numbers_in(checked_part(line));
            if (std::ssize(numbers) < entry_prefix || numbers[0] != story)
                throw explore::BadJournalEntry();
            numbers.erase(numbers.begin(), numbers.begin() + entry_prefix);
            explore::JournalEntry entry(std::move(numbers));
            add(entry);
        }
    } catch (const explore::BadJournalEntry& error) {
        throw UsageError(fmt::format("{}: {}; remove it, and run that shard again", path_.string(),
                                     error.what()));
    }
}

bool JournalFile::is_due() const {
    using namespace std::chrono_literals;
    // Write an entry after 1% of the elapsed time, within 200 ms to 60 s. A kill then loses about
    // 1% of the work, and a long-running shard writes few lines.
    const Clock::time_point now = Clock::now();
    return now - written_ >= std::clamp<Clock::duration>((now - opened_) / 100, 200ms, 60s);
}

void JournalFile::append(std::uint64_t story, const explore::JournalEntry& entry,
                         std::uint64_t next_block) {
    const auto taken = std::chrono::floor<std::chrono::milliseconds>(Clock::now() - written_);
    written_ += taken;
    write_checked(fmt::format("{:x} {:x} {:x} {:x}", story, next_block, taken.count(),
                              fmt::join(entry.numbers(), " ")));
}

void JournalFile::complete() {
    if (std::exchange(is_complete_, true)) return;
    write_checked(std::string(journal_end));
    if (::fsync(file_.get()) != 0) throw OutputError("cannot write " + path_.string(), errno);
}

void JournalFile::write_checked(const std::string& text) {
    checksum_ = checksum_of(text, checksum_);
    write(fmt::format("{:08x} {}", checksum_, text));
}

void JournalFile::write(const std::string& line) {
    Output output(file_.get(), path_.string());
    output.print(line + "\n");
    output.flush();
}

}  // namespace redeliver::cli
