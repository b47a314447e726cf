#pragma once

#include <unistd.h>

#include <istream>
#include <set>
#include <string>

#include "cli/io/streams.h"
#include "tester/campaign/run.h"

namespace redeliver::cli {

/// Whether standard input is a pipe or a file that starts with a reply to the dialog, as in
/// `yes | redeliver review`. It reads nothing, because any other input may belong to the caller.
bool has_piped_replies();

/// The interactive part of `redeliver review`. Each answer is written at once to the --accept file,
/// which holds the user's answers and known violations, so Ctrl-C loses none.
class ReviewDialog {
public:
    ReviewDialog(std::string file, std::istream& in, Streams& streams)
        : file_(std::move(file)), in_(in), streams_(streams) {}

    /// Asks whether each difference from the baseline in `summary.questions` is intended. This
    /// method and those below return whether they changed the --accept file.
    bool ask_questions(const tester::Summary& summary);
    /// If a trial's data differs from the baseline in only one place, such as a table, asks whether
    /// that place is best effort and need not be exact.
    bool offer_places(const tester::Result& result);
    /// Asks whether each finding that `known` lacks is a known bug.
    bool offer_findings(const tester::Result& result, const tester::KnownBreaches& known);
    /// Asks whether the data is right as it is, where the user has denied that there is a bug.
    bool offer_endings(const tester::Result& result);
    /// Offers to replace the lines that name a fault and a step with their windows.
    bool offer_windows(const tester::Result& result);

private:
    enum class Reply : std::uint8_t { yes, no, skip };

    Reply ask(const std::string& prompt);
    /// The file's text in the newest version.
    std::string present_text() const;
    void append(const std::string& lines) const { save(present_text(), lines); }
    void save(std::string text, const std::string& lines) const;

    std::string file_;
    std::istream& in_;
    Streams& streams_;
    std::set<std::string> asked_;
    tester::KnownBreaches denied_;
    bool has_quit_ = false;
    /// Replies that are piped in were given unread.
    bool is_terminal_ = ::isatty(STDIN_FILENO) == 1;
};

}  // namespace redeliver::cli
