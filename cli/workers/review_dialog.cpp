#include "cli/workers/review_dialog.h"

#include <fcntl.h>
#include <poll.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <map>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "cli/io/files.h"
#include "reports/tester/application_words.h"
#include "reports/tester/summary.h"
#include "reports/text/words.h"
#include "scenarios/json/printable.h"
#include "sim/ascii.h"
#include "tester/campaign/result/findings_to_accept.h"
#include "tester/evidence/excuses/questions.h"
#include "tester/evidence/values/values.h"
#include "tester/setup/accept/accept_migration.h"
#include "tester/setup/accept/accept_upgrade.h"
#include "tester/verdict/endings/best_effort.h"

namespace redeliver::cli {

namespace {

/// The start of standard input, which stays unread.
std::string peek_at_input() {
    std::array<char, 8> start = {};
    ::ssize_t size =
        ::pread(STDIN_FILENO, start.data(), start.size(), ::lseek(STDIN_FILENO, 0, SEEK_CUR));
    // The other end of a pipe may be starting. In CI it may stay open and silent.
    constexpr int wait_ms = 500;
    ::pollfd input = {.fd = STDIN_FILENO, .events = POLLIN, .revents = 0};
    if (std::array<int, 2> copy = {};
        size < 0 && ::poll(&input, 1, wait_ms) > 0 && ::pipe2(copy.data(), O_NONBLOCK) == 0) {
        ::tee(STDIN_FILENO, copy[1], start.size(), SPLICE_F_NONBLOCK);
        size = ::read(copy[0], start.data(), start.size());
        for (const int end : copy) ::close(end);
    }
    return {start.data(), static_cast<std::size_t>(std::max<::ssize_t>(size, 0))};
}

}  // namespace

bool has_piped_replies() {
    if (::isatty(STDIN_FILENO) == 1) return false;
    const std::string start = peek_at_input();
    constexpr std::array<std::string_view, 6> replies = {"y", "yes", "n", "no", "s", "skip"};
    return std::ranges::count(replies,
                              sim::lower_case(start.substr(0, start.find_first_of("\r\n")))) > 0;
}

ReviewDialog::Reply ReviewDialog::ask(const std::string& prompt) {
    while (!has_quit_) {
        streams_.out.print(scenarios::printable(prompt) + " [y]es, [n]o, [s]kip, [q]uit: ");
        streams_.out.flush();
        std::string line;
        if (!std::getline(in_, line)) line = "q";
        if (!is_terminal_) streams_.out.print(scenarios::printable(line) + "\n");
        const std::string word =
            sim::lower_case(fmt::format("{}", fmt::join(tester::words_in(line), " ")));
        if (word == "y" || word == "yes") return Reply::yes;
        if (word == "n" || word == "no") return Reply::no;
        if (word.empty() || word == "s" || word == "skip") break;
        has_quit_ = word == "q" || word == "quit";
    }
    return Reply::skip;
}

std::string ReviewDialog::present_text() const {
    return std::filesystem::exists(file_)
               ? tester::migrated_accept_file(read_file(file_))
               : fmt::format("# Answers and accepted findings for redeliver test.\nversion {}\n",
                             tester::accept_file_version);
}

/// Keeps the file's line endings and permissions, and writes through a symlink instead of replacing
/// it.
void ReviewDialog::save(std::string text, const std::string& lines) const {
    namespace fs = std::filesystem;
    const fs::path path = fs::weakly_canonical(fs::absolute(file_));
    const fs::file_status before = fs::status(path);
    const std::string line_end = text.contains("\r\n") ? "\r\n" : "\n";
    if (!text.empty() && !text.ends_with('\n')) text += line_end;
    write_file(path, text + tester::replaced(lines, "\n", line_end));
    if (std::error_code ignored; fs::exists(before))
        fs::permissions(path, before.permissions(), ignored);
}

bool ReviewDialog::ask_questions(const tester::Summary& summary) {
    bool has_changed = false;
    for (tester::Question question : summary.questions) {
        std::erase_if(question.claims,
                      [&](const auto& each) { return !asked_.insert(each.first).second; });
        if (question.claims.empty() || has_quit_) continue;
        streams_.out.print(reports::question_lines(question, streams_.look));
        const auto is_wide = [](const auto& each) {
            return tester::claim_in(each.first)->claim == tester::Claim::best_effort;
        };
        // That answer hides too much to be given unread.
        if (!is_terminal_ && std::ranges::any_of(question.claims, is_wide)) continue;
        const bool has_several = question.claims.size() > 1;
        const Reply whole = ask(has_several ? "Is all of that true?" : "Is that true?");
        for (const auto& [claim, seen] : question.claims) {
            const Reply reply = whole == Reply::no && has_several ? ask(claim + "?") : whole;
            if (reply == Reply::skip) continue;
            append(tester::answer_line(claim, reply == Reply::yes) + "\n");
            has_changed = true;
        }
    }
    return has_changed;
}

bool ReviewDialog::offer_places(const tester::Result& result) {
    using tester::Claim;
    if (!is_terminal_) return false;
    std::map<std::string, std::vector<std::string>> endings;
    for (const tester::EndingGroup& group : result.summary.endings)
        if (const auto place = only_differing_place(group.ending); place && !group.is_accepted)
            endings[*place].push_back(reports::ending_text(group));
    const std::vector<tester::ChangedRow>& work =
        result.campaign.value().calm.application.value().changes;
    bool has_changed = false;
    for (const auto& [place, texts] : endings) {
        const std::string claim = claim_text(Claim::best_effort, place);
        if (has_quit_ || result.setup.claims.contains(claim) || !asked_.insert(claim).second)
            continue;
        std::string text = "\n" + reports::labelled("place", place, streams_.look);
        for (std::string_view label = "differs"; const std::string& each : texts)
            text += reports::labelled(std::exchange(label, ""), each, streams_.look);
        const bool is_all =
            std::ranges::count(work, place, &tester::ChangedRow::table) == std::ssize(work);
        streams_.out.print(
            text + reports::labelled("risk",
                                     fmt::format("A yes would hide these findings, and {}.{}",
                                                 info_of(Claim::best_effort).hides,
                                                 is_all ? " The request writes nothing else." : ""),
                                     streams_.look));
        if (ask("Is it only bookkeeping, which need not be exact?") != Reply::yes) continue;
        append(tester::answer_line(claim) + "\n");
        has_changed = true;
    }
    return has_changed;
}

bool ReviewDialog::offer_findings(const tester::Result& result,
                                  const tester::KnownBreaches& known) {
    bool has_changed = false;
    for (const tester::Acceptance& finding : findings_to_accept(result.campaign.value(), known)) {
        if (has_quit_) break;
        streams_.out.print(finding.text());
        const Reply reply = ask("Accept this finding as a known bug?");
        if (reply == Reply::no) denied_.add(finding);
        if (reply != Reply::yes) continue;
        append(finding.text());
        has_changed = true;
    }
    return has_changed;
}

bool ReviewDialog::offer_endings(const tester::Result& result) {
    const auto breaches = every_breach(result.campaign.value());
    bool has_changed = false;
    for (const tester::EndingGroup& group : result.summary.endings) {
        const auto first = std::ranges::find_if(breaches, [&](const auto& each) {
            return each.first.ending == group.ending && denied_.has(each.first, each.second);
        });
        if (group.is_accepted || first == breaches.end() || has_quit_) continue;
        tester::AcceptedEndings alone;
        alone.add(group.ending, first->second);
        streams_.out.print(fmt::format("\n{} in {}:{}", info_of(first->first.promise).breach,
                                       reports::counted(group.trials, "trial"), alone.text()));
        if (ask("Accept this ending as right, under any fault?") != Reply::yes) continue;
        append(alone.text());
        has_changed = true;
    }
    return has_changed;
}

bool ReviewDialog::offer_windows(const tester::Result& result) {
    // A window accepts more than the lines did, so that must be read.
    if (!is_terminal_ || has_quit_) return false;
    const tester::CampaignResult& campaign = result.campaign.value();
    const auto change =
        windows_for_faults(present_text(), windows_of_accepted(campaign), every_breach(campaign));
    if (!change) return false;
    std::string text = "\nThese lines name a fault and a step:\n\n";
    for (const std::string& line : change->removed) text += scenarios::printable(line) + "\n";
    streams_.out.print(text + "\nTheir windows cover any fault of the same shapes:\n" +
                       change->added.text());
    if (ask("Replace the lines with their windows?") != Reply::yes) return false;
    save(change->rest, change->added.text());
    return true;
}

}  // namespace redeliver::cli
