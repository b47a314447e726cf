#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tester/evidence/ending.h"
#include "tester/evidence/values/changes.h"

namespace redeliver::tester {

/// What trials without faults agree on besides their rows: the answers to the request, the headers
/// of calls, the ids of messages, and which keys expire.
class Details {
public:
    Details(IgnoreList ignored, std::set<std::string> background)
        : ignored_(std::move(ignored)), background_(std::move(background)) {}

    /// `counts` says for each write whether it belongs to the request.
    void learn(const TrialWrites& trial, const std::vector<bool>& counts);
    /// Adds to the comparison of the trial's rows.
    void compare(const TrialWrites& trial, const std::vector<bool>& counts,
                 Comparison& result) const;

private:
    /// A table and a column.
    using Source = std::pair<std::string, std::string>;

    /// The cells that all samples have, each with its value if they agree on that.
    struct CommonCells {
        void add(const Row& sample, const TrialWrites& trial);

        std::map<std::string, std::optional<std::string>> cells;
        bool has_sample = false;
    };
    /// One word of an answer's cell, and where new rows have had it each time.
    struct AnswerId {
        std::string column;
        std::size_t word = 0;
        std::string example;
        std::set<Source> sources;
        bool varies = false;
    };
    struct Answers {
        std::set<std::uint32_t> statuses;
        CommonCells common;
        std::vector<AnswerId> ids;
    };

    void learn_answer(const Answer& answer, const TrialWrites& trial);
    void compare_answer(const Answer& answer, const TrialWrites& trial, Comparison& result) const;
    void compare_headers(const Write& call, const TrialWrites& trial, Comparison& result) const;
    void compare_message_ids(const TrialWrites& trial, const std::vector<bool>& counts,
                             Comparison& result) const;
    void compare_expiry(const KeyExpiry& key, Comparison& result) const;

    IgnoreList ignored_;
    std::set<std::string> background_;
    std::map<std::uint32_t, Answers> answers_;
    std::map<std::string, CommonCells> headers_;
    /// The most different ids that one trial has sent.
    std::map<Source, std::size_t> message_ids_;
    /// Nothing if any key of that place stays for ever.
    std::map<std::string, std::optional<std::chrono::milliseconds>> lifetimes_;
};

struct DetailDifference {
    std::string table;
    std::string column;
    std::string found;
    std::string wanted;
    std::string sentence;
    TableDifference::Kind kind = TableDifference::Kind::different;
};
/// Returns false if the user ignores it, or if the comparison has it already.
bool add_detail(Comparison& result, const IgnoreList& ignored, const DetailDifference& difference);

}  // namespace redeliver::tester
