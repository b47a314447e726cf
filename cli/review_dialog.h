#pragma once

#include <istream>
#include <set>
#include <string>

#include "cli/run.h"
#include "tester/campaign/run.h"

namespace redeliver::cli {

/// The interactive part of `redeliver review`. Each answer is written at once to the --accept file,
/// which holds the user's answers and known violations, so Ctrl-C loses none.
class ReviewDialog {
public:
    ReviewDialog(std::string file, std::istream& in, Streams& streams)
        : file_(std::move(file)), in_(in), streams_(streams) {}

    /// Asks whether each difference from the baseline in `summary.questions` is intended. This
    /// method and the two below return whether they changed the --accept file.
    bool ask_questions(const tester::Summary& summary);
    /// If a trial's data differs from the baseline in only one place, such as a table, asks whether
    /// that place is best effort and need not be exact.
    bool offer_places(const tester::Result& result);
    bool offer_endings(const tester::Result& result);

private:
    enum class Reply : std::uint8_t { yes, no, skip };

    Reply ask(const std::string& prompt);
    void append(const std::string& lines) const;

    std::string file_;
    std::istream& in_;
    Streams& streams_;
    std::set<std::string> asked_;
    bool has_quit_ = false;
};

}  // namespace redeliver::cli
