#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "reports/text/look.h"
#include "tester/campaign/run.h"

/// The text that `redeliver test` prints.
namespace redeliver::reports {

/// What reports need from the records of trials. A merge of shards has no records.
struct RecordFacts {
    struct Delay {
        double seconds = 0;
        /// `up to 30 minutes, when its worker gets SIGTERM at ReceiveMessage orders`
        std::string text = {};
        std::vector<tester::PlannedFault> faults = {};
    };
    /// The numbers of steps and effects in the first baseline trial.
    std::size_t steps = 0;
    std::uint64_t effects = 0;
    /// The longest time until a message took effect.
    std::optional<Delay> delay = {};
};
RecordFacts record_facts(const tester::CampaignResult& result);

struct CampaignWords : tester::Summary {
    RecordFacts facts = {};
    std::optional<tester::Shard> shard = {};
    /// The path of the index page, if it was written.
    std::string index_page = {};
};

/// A finding with its files, and with all that reports say about its record.
struct ToldFinding {
    const tester::Finding* finding = nullptr;
    std::string key = {};  ///< Empty if it is about no message.
    std::vector<std::string> other_keys = {};
    std::string case_file = {};
    std::string page = {};
    std::string replay = {};
    std::vector<std::string> logs = {};
    /// The folder with the files that the trial has written, if there are any.
    std::string files = {};

    std::string sentence = {};
    std::string advice = {};
    std::vector<std::string> rows = {};
    /// Only for a race between two requests.
    std::vector<std::string> race_steps = {};
    std::vector<std::string> race_endings = {};
    std::vector<std::string> questions = {};
    std::vector<std::string> ignores = {};
    /// If a worker has ended or gone deaf, the lines of its output that name the cause.
    std::optional<std::vector<std::string>> output = {};
    /// Whether the sentence names one of several places that may show effects.
    bool names_place = false;
};
/// The result has no keys and no files yet.
ToldFinding in_words(const tester::Finding& finding);

/// A paragraph with a label in the margin.
std::string labelled(std::string_view label, const std::string& text, const Look& look);

std::string baseline_line(const tester::Record& first, const tester::Summary& words,
                          const Look& look);
/// Lists the steps that only trials with a single message have. Empty if there are none.
std::string inferred_line(const tester::Baseline& baseline, const Look& look);

/// The tables of faults, what was not tested, the notes, the findings and the result.
std::string summary(const tester::CampaignResult& result, const CampaignWords& words,
                    const std::vector<ToldFinding>& findings, const Look& look);

/// Why the run passed, or why it is incomplete. Empty if the findings say it all.
std::string result_text(const tester::CampaignResult& result, const CampaignWords& words);

/// `o-1 in 3 trials: its worker is killed before XACK; it is processed again; 5 of 5 times …`
std::string finding_text(const ToldFinding& told);

/// The lines of a failed worker's output that name the cause.
std::string output_lines(const tester::WorkerLog& log);

/// The faults of a finding, and what follows from them.
std::string sentence(const tester::Finding& finding);

/// What the result of a shard starts with. Empty for a whole run.
std::string shard_prefix(const CampaignWords& words);

/// The name of a finding's files: `twice-o-2`, `twice-o-2-by-2` for two faults, or
/// `twice-o-2-at-start`.
std::string file_name(const tester::Finding& finding, const std::string& key);

/// One line for each event of a trial.
std::string timeline(const tester::Record& record, const Look& look);

/// The rows that differ from the baseline, and what could explain them. It may be empty.
std::string rows_and_questions(const ToldFinding& told);

}  // namespace redeliver::reports
