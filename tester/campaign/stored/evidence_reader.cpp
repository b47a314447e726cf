// Reads the evidence, and refuses what no run can have written.

#include <zlib.h>
#include <algorithm>
#include <any>
#include <cerrno>
#include <system_error>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "scenarios/json/printable.h"
#include "tester/campaign/stored/evidence_file.h"
#include "tester/campaign/stored/evidence_migration.h"
#include "tester/campaign/stored/members.h"
#include "tester/evidence/excuses/questions.h"
#include "tester/evidence/messages/decoding.h"
#include "tester/setup/case.h"

namespace redeliver::tester {
namespace {

class EvidenceDecoder {
public:
    using Json = nlohmann::json;

    EvidenceDecoder(const std::string& file, std::string_view lines) : place_{file}, rest_(lines) {}

    void expect(bool holds, std::string_view wanted) const {
        if (holds) return;
        throw scenarios::BadInput(
            place_, fmt::format("the evidence is damaged, expected {}{}: run redeliver test again",
                                wanted, key_.empty() ? "" : fmt::format(" in '{}'", key_)));
    }

    void read_line(auto& item) {
        const std::string_view line = rest_.substr(0, rest_.find('\n'));
        rest_.remove_prefix(std::min(line.size() + 1, rest_.size()));
        ++place_.line;
        expect(line.size() <= most_trial_bytes,
               fmt::format("a line of at most {} MiB", most_trial_bytes >> 20U));
        const Json value = Json::parse(line, nullptr, false);
        expect(value.is_object(), "a line with a JSON object");
        if (place_.line == 1) check_version(value);
        read(value, item);
    }

    bool is_at_end() const { return rest_.find_first_not_of(" \r\n") == std::string_view::npos; }
    std::vector<std::shared_ptr<const void>> take_storage() { return std::move(storage_); }

    template <class Type>
    void operator()(const char* key, Type& member) {
        const std::string_view outer = std::exchange(key_, key);
        if (const Json* const value = find(key))
            read(*value, member);
        else if constexpr (std::is_arithmetic_v<Type>)
            member = {};
        key_ = outer;
    }
    void data(const char* key, auto& member) { (*this)(key, member); }
    void page(const char* key, auto& member) { (*this)(key, member); }

private:
    const Json* find(const char* key) const {
        const auto found = object_->find(key);
        return found == object_->end() ? nullptr : &*found;
    }

    void check_version(const Json& header) {
        std::uint32_t version = 0;
        object_ = &header;
        (*this)("evidence", version);
        expect(version > 0, "the key 'evidence' with a version");
        if (version > evidence_version)
            throw scenarios::BadInput(
                place_,
                fmt::format(
                    "found version {}, but this program reads up to version {}: upgrade redeliver",
                    version, evidence_version));
    }

    static std::string decoded(const std::string& text) {
        using evidence_format::hex_mark;
        return text.starts_with(hex_mark) ? hex_decoded(text.substr(hex_mark.size())) : text;
    }

    const std::string& text_in(const Json& value) const {
        expect(value.is_string(), "a text");
        return value.get_ref<const std::string&>();
    }

    void read(const Json& value, std::string& text) { text = decoded(text_in(value)); }

    /// The name or the sentence of a fault.
    void read(const Json& value, std::string_view& text) {
        const auto own = std::make_shared<const std::string>(text_in(value));
        storage_.push_back(own);
        text = *own;
    }

    void read_plain(const Json& value, bool& flag) const {
        expect(value.is_boolean(), "true or false");
        flag = value.get<bool>();
    }

    void read_plain(const Json& value, double& number) const {
        expect(value.is_number(), "a number");
        number = value.get<double>();
    }

    void read(const Json& value, Fault& fault) {
        const auto found = std::ranges::find(every_fault(), text_in(value), &Fault::name);
        expect(found != every_fault().end(), "a kind of fault");
        fault = *found;
    }

    void read(const Json& value, TimeOfDay& time) {
        std::chrono::nanoseconds since_1970{0};
        read(value, since_1970);
        time = TimeOfDay(std::chrono::duration_cast<TimeOfDay::duration>(since_1970));
    }

    /// A review injects no fault, and its plan asks only whether the action is there.
    static void read(const Json& /*value*/, evidence_format::FaultAction& action) {
        action = [](model::FaultControls&) {};
    }

    void read_plain(const Json& value, Setup& setup) const {
        // Printing a value recurses.
        for (const Json& option : value)
            for (const Json& each : option) expect(each.is_primitive(), "plain options");
        setup = read_case(value.dump(), place_.file).setup;
    }

    void read(const Json& value, const WorkerFault*& row) {
        std::shared_ptr<const WorkerFault> shared;
        read(value, shared);
        if (value.is_array()) storage_.push_back(shared);
        row = shared.get();
    }

    template <class Type>
    std::shared_ptr<const Type> read_new(const Json& value) {
        if constexpr (std::is_same_v<Type, WorkerLog>) {
            std::pair<std::string, std::string> stored;
            read(value, stored);
            const auto log = std::make_shared<WorkerLog>(stored.first);
            log->append(stored.second);
            return log;
        } else {
            auto item = std::make_shared<Type>();
            read(value, *item);
            return item;
        }
    }

    void read(const Json& value, std::shared_ptr<const TrialWrites>& writes) {
        writes = read_new<TrialWrites>(value);
    }

    template <class Type>
    void read(const Json& value, std::shared_ptr<const Type>& item) {
        const bool is_new = value.is_array() && value.size() == 2;
        std::size_t number = 0;
        read(is_new ? value[0] : value, number);
        if (is_new) shared_[number] = read_new<Type>(value[1]);
        const auto* const known = std::any_cast<std::shared_ptr<const Type>>(&shared_[number]);
        if (known == nullptr) return expect(false, "the number of an earlier value");
        item = *known;
    }

    template <class Item>
    void read_list(const Json& value, auto& list) {
        expect(value.is_array(), "a list");
        for (const Json& child : value) {
            Item item{};
            read(child, item);
            list.insert(list.end(), std::move(item));
        }
    }

    template <class Type>
    void read(const Json& value, Type& item) {
        using namespace evidence_format;
        if constexpr (requires { read_plain(value, item); }) {
            read_plain(value, item);
        } else if constexpr (std::is_integral_v<Type>) {
            expect(value.is_number_integer(), "a whole number");
            item = value.get<Type>();
        } else if constexpr (std::is_enum_v<Type>) {
            const auto word = std::find(words<Type>.begin(), words<Type>.end(), text_in(value));
            expect(word != words<Type>.end(), "a word that this version knows");
            item = static_cast<Type>(word - words<Type>.begin());
        } else if constexpr (evidence_format::Duration<Type>) {
            typename Type::rep count = 0;
            read(value, count);
            item = Type(count);
        } else if constexpr (Optional<Type>) {
            read(value, item.emplace(typename Type::value_type()));
        } else if constexpr (requires { item.second; }) {
            expect(value.is_array() && value.size() == 2, "a pair");
            read(value[0], item.first);
            read(value[1], item.second);
        } else if constexpr (Object<Type>) {
            expect(value.is_object(), "an object");
            for (const auto& [name, member] : value.get_ref<const Json::object_t&>())
                read(member, item[decoded(name)]);
        } else if constexpr (Map<Type>) {
            read_list<std::pair<typename Type::key_type, typename Type::mapped_type>>(value, item);
        } else if constexpr (std::ranges::range<Type>) {
            read_list<typename Type::value_type>(value, item);
        } else {
            expect(value.is_object(), "an object");
            const Json* const outer = std::exchange(object_, &value);
            members(Of<Type>(), *this, item);
            object_ = outer;
        }
    }

    scenarios::Place place_;
    std::string_view rest_;
    const Json* object_ = nullptr;
    std::string_view key_;
    std::map<std::size_t, std::any> shared_;
    std::vector<std::shared_ptr<const void>> storage_;
};

/// What the verdict and the reports rely on.
void check_trial(const Observation& trial, const Setup& setup, const EvidenceDecoder& in) {
    const Record& record = trial.record;
    in.expect(record.application.has_value() == setup.is_application(),
              setup.is_application() ? "the record of an application" : "the record of workers");
    if (const std::optional<ApplicationResult>& result = record.application) {
        in.expect(result->writes || !setup.compares_data() || trial.is_undecided() ||
                      !result->request_failure.empty(),
                  "the trial's writes");
        in.expect(result->calls.empty() || !result->calls.front().is_rival(), "a first call");
    }
    for (const Write& write : trial.writes().writes)
        in.expect(write.after || (write.before && write.kind != Write::Kind::call),
                  "a row in each write");
    for (const Assumption& each : record.assumptions)
        in.expect(claim_in(each.claim) != nullptr, "a question that this version knows");
    for (const std::size_t position : record.fault_positions)
        in.expect(position > 0 && position <= record.steps.size(), "faults at the trial's steps");
    const auto has_log = [](const auto& worker) { return worker.log != nullptr; };
    in.expect(std::ranges::all_of(record.ended, has_log) &&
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
    in.expect(shard.index > 0 && shard.index <= shard.count, "a shard that exists");
    in.expect(!run.campaign.empty() && std::ranges::min(run.campaign) > 0 &&
                  std::ranges::max(run.campaign) <= header.trials,
              "a campaign of trials that are in the file");
    Evidence evidence;
    evidence.facts = std::move(header.facts);
    for (TrialId id = 1; id <= header.trials; ++id) {
        Observation trial;
        in.read_line(trial);
        in.expect(trial.id == id && trial.parent < id, fmt::format("trial {}", id));
        check_trial(trial, run.setup, in);
        migrate(trial.record, header.version);
        evidence.add(std::move(trial));
    }
    in.expect(in.is_at_end(), "no line after this one");
    // Without a reference nothing would differ.
    const auto baselines =
        std::ranges::count_if(evidence.with(Purpose::baseline), [](const Observation* each) {
            return each->plan.serial_order.empty() && !each->is_undecided();
        });
    in.expect(!run.setup.compares_data() || baselines == baseline_count, "three baselines");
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
