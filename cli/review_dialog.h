#pragma once

#include <istream>
#include <set>
#include <string>

#include "cli/run.h"
#include "tester/campaign/run.h"

namespace redeliver::cli {

/// Asks the user about a result. Each reply goes into the accept file at once, so Ctrl-C loses
/// none.
class ReviewDialog {
public:
    ReviewDialog(std::string file, std::istream& in, Streams& streams)
        : file_(std::move(file)), in_(in), streams_(streams) {}

    /// These return whether the file has changed. Nothing is asked twice.
    bool ask_questions(const tester::Summary& summary);
    /// For each place that is the only difference of a finding: whether it is best effort.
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
