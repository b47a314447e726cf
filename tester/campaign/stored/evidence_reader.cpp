// Reads the evidence, and refuses what no run can have written.

#include <zlib.h>
#include <algorithm>
#include <any>
#include <cerrno>
#include <system_error>
#include <utility>

#include <fmt/format.h>

#include "scenarios/json/json_line.h"
#include "scenarios/json/member_reader.h"
#include "tester/campaign/stored/evidence_file.h"
#include "tester/campaign/stored/evidence_migration.h"
#include "tester/campaign/stored/members.h"
#include "tester/evidence/excuses/questions.h"
#include "tester/evidence/messages/decoding.h"
#include "tester/setup/case.h"

namespace redeliver::tester {
namespace {

class EvidenceDecoder : public scenarios::json::MemberReader<EvidenceDecoder, evidence_format::Of> {
public:
    EvidenceDecoder(const std::string& file, std::string_view lines)
        : MemberReader(file, ". The evidence is damaged: run redeliver test again"),
          file_(file),
          rest_(lines) {}

    void require(bool holds, std::string_view wanted) const {
        if (!holds)
            refuse(fmt::format("the evidence is damaged, expected {}: run redeliver test again",
                               wanted));
    }

    template <class Type>
    void read_line(Type& item) {
        const std::string_view line = rest_.substr(0, rest_.find('\n'));
        rest_.remove_prefix(std::min(line.size() + 1, rest_.size()));
        next_line();
        require(line.size() <= most_trial_bytes,
                fmt::format("a line of at most {} MiB", most_trial_bytes >> 20U));
        const Value object = scenarios::json::parse_line(line).value_or(Value());
        require(object.kind == Value::Kind::object, "a line with a JSON object");
        if constexpr (std::is_same_v<Type, evidence_format::Header>) check_version(object);
        read_from(object, item);
    }

    bool is_at_end() const { return rest_.find_first_not_of(" \r\n") == std::string_view::npos; }
    std::vector<std::shared_ptr<const void>> take_storage() { return std::move(storage_); }

    void data(std::string_view key, auto& member) { (*this)(key, member); }
    void page(std::string_view key, auto& member) { (*this)(key, member); }

private:
    using Value = scenarios::json::Value;
    friend MemberReader;
    using MemberReader::read;

    void check_version(const Value& header) {
        std::uint32_t version = 0;
        enter(header);
        (*this)("evidence", version);
        leave();
        require(version > 0, "the key 'evidence' with a version");
        if (version > evidence_version)
            refuse(fmt::format(
                "found version {}, but this program reads up to version {}: upgrade redeliver",
                version, evidence_version));
    }

    static std::string decoded(const std::string& text) {
        using evidence_format::hex_mark;
        return text.starts_with(hex_mark) ? hex_decoded(text.substr(hex_mark.size())) : text;
    }

    /// The name or the sentence of a fault.
    void read(std::string_view& view) {
        const auto own = std::make_shared<const std::string>(text());
        storage_.push_back(own);
        view = *own;
    }

    void read(Fault& fault) {
        const auto found = std::ranges::find(every_fault(), text(), &Fault::name);
        if (found == every_fault().end()) refuse_value("a kind of fault");
        fault = *found;
    }

    void read(TimeOfDay& time) {
        std::chrono::nanoseconds since_1970{0};
        read(since_1970);
        time = TimeOfDay(std::chrono::duration_cast<TimeOfDay::duration>(since_1970));
    }

    /// A review injects no fault, and its plan asks only whether the action is there.
    static void read(evidence_format::FaultAction& action) {
        action = [](model::FaultControls&) {};
    }

    void read(Setup& setup) { setup = read_case(print(value()), file_).setup; }

    void read(const WorkerFault*& row) {
        std::shared_ptr<const WorkerFault> shared;
        read(shared);
        if (is_pair()) storage_.push_back(shared);
        row = shared.get();
    }

    void read(std::shared_ptr<const TrialWrites>& writes) {
        auto item = std::make_shared<TrialWrites>();
        read(*item);
        writes = std::move(item);
    }

    template <class Type>
    std::shared_ptr<const Type> read_new(const Value& source) {
        if constexpr (std::is_same_v<Type, WorkerLog>) {
            std::pair<std::string, std::string> stored;
            read_from(source, stored);
            const auto log = std::make_shared<WorkerLog>(stored.first);
            log->append(stored.second);
            return log;
        } else {
            auto item = std::make_shared<Type>();
            read_from(source, *item);
            return item;
        }
    }

    template <class Type>
    void read(std::shared_ptr<const Type>& item) {
        std::size_t number = 0;
        if (is_pair()) {
            read_from(value().children[0], number);
            shared_[number] = read_new<Type>(value().children[1]);
        } else {
            read(number);
        }
        const auto* const known = std::any_cast<std::shared_ptr<const Type>>(&shared_[number]);
        if (known == nullptr) refuse_value("the number of an earlier value");
        item = *known;
    }

    std::string file_;
    std::string_view rest_;
    std::map<std::size_t, std::any> shared_;
    std::vector<std::shared_ptr<const void>> storage_;
};

/// What the verdict and the reports rely on.
void check_trial(const Observation& trial, const Setup& setup, const EvidenceDecoder& in) {
    const Record& record = trial.record;
    in.require(record.application.has_value() == setup.is_application(),
               setup.is_application() ? "the record of an application" : "the record of workers");
    if (const std::optional<ApplicationResult>& result = record.application) {
        in.require(result->writes || !setup.compares_data() || trial.is_undecided() ||
                       !result->request_failure.empty(),
                   "the trial's writes");
        in.require(result->calls.empty() || !result->calls.front().is_rival(), "a first call");
    }
    for (const Write& write : trial.writes().writes)
        in.require(write.after || (write.before && write.kind != Write::Kind::call),
                   "a row in each write");
    for (const Assumption& each : record.assumptions)
        in.require(claim_in(each.claim) != nullptr, "a question that this version knows");
    for (const std::size_t position : record.fault_positions)
        in.require(position > 0 && position <= record.steps.size(), "faults at the trial's steps");
    const auto has_log = [](const auto& worker) { return worker.log != nullptr; };
    in.require(std::ranges::all_of(record.ended, has_log) &&
                   std::ranges::all_of(record.deaf, has_log) &&
                   std::ranges::all_of(trial.alive, has_log),
               "a log for each process");
}

}  // namespace

StoredRun read_evidence(std::string_view lines, const std::string& file) {
    EvidenceDecoder in(file, lines);
    evidence_format::Header header;
    in.read_line(header);
    StoredRun& run = header.run;
    migrate(run, header.version);
    const Shard shard = run.shard.value_or(Shard());
    in.require(shard.index > 0 && shard.index <= shard.count, "a shard that exists");
    in.require(!run.campaign.empty() && std::ranges::min(run.campaign) > 0 &&
                   std::ranges::max(run.campaign) <= header.trials,
               "a campaign of trials that are in the file");
    Evidence evidence;
    evidence.facts = std::move(header.facts);
    for (TrialId id = 1; id <= header.trials; ++id) {
        Observation trial;
        in.read_line(trial);
        in.require(trial.id == id && trial.parent < id, fmt::format("trial {}", id));
        check_trial(trial, run.setup, in);
        migrate(trial.record, header.version);
        evidence.add(std::move(trial));
    }
    in.require(in.is_at_end(), "no line after this one");
    // Without a reference nothing would differ.
    const auto baselines =
        std::ranges::count_if(evidence.with(Purpose::baseline), [](const Observation* each) {
            return each->plan.serial_order.empty() && !each->is_undecided();
        });
    in.require(!run.setup.compares_data() || baselines == baseline_count, "three baselines");
    run.evidence = std::make_shared<const Evidence>(std::move(evidence));
    run.storage = in.take_storage();
    return std::move(run);
}

StoredRun read_evidence_file(const std::string& path) {
    const auto refuse = [&](const std::string& why) { throw scenarios::BadInput({path}, why); };
    const std::unique_ptr<::gzFile_s, int (*)(::gzFile)> file(::gzopen(path.c_str(), "rb"),
                                                              ::gzclose);
    if (!file) refuse("cannot read it: " + std::generic_category().message(errno));
    std::string text;
    std::array<char, std::size_t{1} << 16U> block{};
    for (;;) {
        const int size = ::gzread(file.get(), block.data(), block.size());
        // Since zlib 1.3.2, the next read forgets that the file ended too early.
        int error = Z_OK;
        ::gzerror(file.get(), &error);
        if (error != Z_OK) refuse("the file is cut off or damaged: run redeliver test again");
        if (size <= 0) return read_evidence(text, path);
        if (text.size() + static_cast<std::size_t>(size) > most_evidence_bytes)
            refuse(fmt::format("found more than {0} MiB after unpacking, allowed are {0} MiB",
                               most_evidence_bytes >> 20U));
        text.append(block.data(), static_cast<std::size_t>(size));
    }
}

}  // namespace redeliver::tester
