#include "tester/trial/watches/symptom_watch.h"

#include <algorithm>
#include <sstream>

#include <fmt/format.h>

#include "tester/world/process/process_tree.h"

namespace redeliver::tester {
namespace {

/// Without the words that hold a digit, such as times, counts and ids.
std::string constant_words(std::string_view line) {
    std::istringstream words{std::string(line)};
    std::string kept;
    for (std::string word; words >> word;)
        if (word.find_first_of("0123456789") == std::string::npos) kept += " " + word;
    return kept;
}

}  // namespace

SymptomWatch::SymptomWatch(WorkerPool& pool) : pool_(pool) {
    for (const Worker& worker : pool.workers())
        if (worker.child)
            for (const pid_t process : worker.child->processes())
                if (!has_ended(process)) processes_[process] = worker.service_text();
    pool.watch_lines(
        [this](const Worker& worker, std::string_view line) { add_line(worker, line); });
}

void SymptomWatch::note_jump(const Jump& jump) {
    is_late_ = !jump.is_to_schedule &&
               (is_late_ || (jump.overshoots && jump.length > timing::harmless_jump));
    was_late_ |= is_late_;
}

const Symptoms& SymptomWatch::look() {
    // The count is part of the key, so that a helper that ends anyway hides no other exit.
    std::map<std::string, int> exits;
    for (const auto& [process, service] : processes_)
        if (has_ended(process))
            symptoms_.try_emplace(
                fmt::format("exit {} {}", service, ++exits[service]),
                Symptom{fmt::format("a process of {} exits", service), was_late_});
    return symptoms_;
}

void SymptomWatch::add_line(const Worker& worker, std::string_view line) {
    constexpr std::size_t longest_quote = 160;
    constexpr std::size_t longest_key = 1000;
    const std::string key = "line " + worker.service + constant_words(line.substr(0, longest_key));
    std::string quote(line.substr(0, longest_quote));
    std::erase_if(quote, [](char c) { return c < ' ' || c > '~'; });
    const auto [entry, is_new] = symptoms_.try_emplace(
        key, Symptom{fmt::format("{} prints '{}'", worker.service_text(), quote)});
    if (!is_late_) innocent_.insert(key);
    // A line that comes only once may hold a random word, and the control would lack it by chance.
    entry->second.is_suspect = !is_new && !innocent_.contains(key);
}

}  // namespace redeliver::tester
