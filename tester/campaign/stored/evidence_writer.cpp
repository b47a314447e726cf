// Writes the evidence as compressed JSON Lines.

#include <zlib.h>
#include <stdexcept>
#include <utility>

#include <fmt/format.h>

#include "scenarios/json/member_writer.h"
#include "scenarios/json/printable.h"
#include "tester/campaign/stored/evidence_file.h"
#include "tester/campaign/stored/members.h"
#include "tester/setup/case.h"
#include "tester/verdict/verdicts.h"

namespace redeliver::tester {
namespace {

class EvidenceEncoder : public scenarios::json::MemberWriter<EvidenceEncoder, evidence_format::Of> {
public:
    enum class Pass : std::uint8_t { learn, write };

    EvidenceEncoder(Secrets& secrets, const std::set<std::string>& plain_columns, Pass pass)
        : secrets_(secrets), plain_columns_(plain_columns), pass_(pass) {}

    std::string lines_of(const StoredRun& run, const ApplicationFacts& facts) && {
        secrets_.set_request_key("{key}");
        add_line(
            evidence_format::Header{evidence_version, run.evidence->trials().size(), run, facts});
        for (const Observation& trial : run.evidence->trials()) {
            secrets_.set_request_key(trial.writes().key);
            has_page_ = trial.plan.confirms;
            if (pass_ == Pass::learn) secrets_.learn_from(trial.record);
            add_line(trial);
        }
        return std::move(out_);
    }

    void data(std::string_view key, const auto& member) {
        is_data_ = true;
        (*this)(key, member);
        is_data_ = false;
    }
    void page(std::string_view key, const auto& member) {
        if (has_page_) (*this)(key, member);
    }

private:
    friend MemberWriter;
    using MemberWriter::write;

    void add_line(const auto& item) {
        const std::size_t start = out_.size();
        write(item);
        out_ += '\n';
        if (out_.size() > most_evidence_bytes || out_.size() - start > most_trial_bytes)
            throw std::length_error(fmt::format("it has more than {} MiB, or {} MiB in one trial",
                                                most_evidence_bytes >> 20U,
                                                most_trial_bytes >> 20U));
    }

    void write_text(std::string_view text) {
        if (pass_ == Pass::learn) return;
        const bool is_hex = scenarios::valid_utf8(text) < text.size() ||
                            text.starts_with(evidence_format::hex_mark);
        out_ += '"';
        if (is_hex) out_ += evidence_format::hex_mark;
        for (const char c : text) {
            const auto byte = static_cast<unsigned char>(c);
            if (is_hex || byte < ' ')
                out_ += fmt::format("{}{:02x}", is_hex ? "" : "\\u00", byte);
            else if (c == '"' || c == '\\')
                out_ += {'\\', c};
            else
                out_ += c;
        }
        out_ += '"';
    }

    /// The name of a step, a place or a column may have a secret too, as a webhook's path has.
    void write_name(const std::string& name) {
        if (pass_ == Pass::write) write_text(secrets_.masked(name));
    }

    std::string hidden(std::string_view name, const std::string& text) {
        if (pass_ == Pass::write) return secrets_.masked_data(name, text);
        secrets_.learn(name, text);
        return text;
    }

    void write(const std::string& text) {
        is_data_ ? write_text(hidden(cell_name_, text)) : write_name(text);
    }
    void write(Fault fault) { write_text(fault.name); }
    void write(TimeOfDay time) { write(std::chrono::nanoseconds(time.time_since_epoch())); }
    /// Plans ask only whether a fault has it.
    void write(evidence_format::FaultAction /*action*/) { write(true); }
    void write(const WorkerFault* row) { write_shared(row); }
    void write(const std::shared_ptr<const TrialWrites>& writes) { write(*writes); }
    template <class Type>
    void write(const std::shared_ptr<const Type>& item) {
        write_shared(item.get());
    }
    void write(const WorkerLog& log) { write(std::pair(log.worker(), hidden("", log.text()))); }

    /// As a case, which already leaves out the passwords of databases.
    void write(const Setup& setup) {
        const std::string text = write_case({.setup = setup, .fault = {}, .breach = {}});
        out_ += replaced(secrets_.masked(text), "\n", "");
    }

    /// The first time with a number, and then only the number.
    void write_shared(const auto* item) {
        const auto [entry, is_new] = numbers_.emplace(item, numbers_.size() + 1);
        if (!is_new) return write(entry->second);
        write_pair(entry->second, *item);
    }

    void write_entry(const std::string& name, const auto& value) {
        cell_name_ = plain_columns_.contains(name) ? "" : std::string_view(name);
        write_name(name);
        out_ += ':';
        write(value);
        cell_name_ = {};
    }

    Secrets& secrets_;
    const std::set<std::string>& plain_columns_;
    Pass pass_;
    std::map<const void*, std::size_t> numbers_;
    std::string_view cell_name_;
    bool is_data_ = false;
    bool has_page_ = false;
};

/// The hash of a token that the application sends is no password, whatever its column is called.
std::set<std::string> hash_columns(const StoredRun& run) {
    std::set<std::string> columns;
    if (const References::Pointer reference = References(*run.evidence, run.setup).baseline())
        for (const Reference::Link& link : reference->links())
            if (link.is_hashed) columns.insert(link.row_column);
    return columns;
}

/// For each trial of the campaign, the tables that differ.
std::set<std::pair<TrialId, std::string>> violations_in(const StoredRun& run,
                                                        const Secrets& secrets) {
    const Verdicts verdicts(*run.evidence, run.setup);
    std::set<std::pair<TrialId, std::string>> all;
    for (const TrialId id : run.campaign) {
        const Observation& trial = run.evidence->at(id);
        const Record record = verdicts.assessed(trial.plan, trial.record);
        for (const Assumption& each : assumptions_in(record))
            all.emplace(id, secrets.masked(each.claim));
        for (const auto* const writes : {&record.lost_writes, &record.repeated_writes})
            for (const auto& [message, write] : *writes)
                all.emplace(id, secrets.masked(write.place));
        if (!record.application) continue;
        for (const RowDifference& row : ending_in(record).rows)
            if (row.how != RowDifference::How::same) all.emplace(id, secrets.masked(row.table));
    }
    return all;
}

std::string gzipped(std::string text) {
    constexpr int with_gzip_header = 16 + MAX_WBITS;
    ::z_stream stream{};
    if (deflateInit2(&stream, Z_DEFAULT_COMPRESSION, Z_DEFLATED, with_gzip_header, MAX_MEM_LEVEL,
                     Z_DEFAULT_STRATEGY) != Z_OK)
        throw std::bad_alloc();
    std::string packed(::deflateBound(&stream, text.size()), '\0');
    stream.next_in = reinterpret_cast<::Bytef*>(text.data());
    stream.avail_in = static_cast<::uInt>(text.size());
    stream.next_out = reinterpret_cast<::Bytef*>(packed.data());
    stream.avail_out = static_cast<::uInt>(packed.size());
    // It cannot fail with that much room.
    ::deflate(&stream, Z_FINISH);
    packed.resize(stream.total_out);
    ::deflateEnd(&stream);
    return packed;
}

}  // namespace

std::string write_evidence(const StoredRun& run, Secrets secrets) {
    ApplicationFacts facts = run.evidence->facts;
    const auto lines = [&, plain = hash_columns(run)](EvidenceEncoder::Pass pass) {
        return EvidenceEncoder(secrets, plain, pass).lines_of(run, facts);
    };
    lines(EvidenceEncoder::Pass::learn);
    std::string text = lines(EvidenceEncoder::Pass::write);
    // A checksum keeps only equality, so a number or a time under such a name may compare
    // differently.
    if ((text.contains(secret_prefix) || !secret_names_in(text).empty()) &&
        violations_in(read_evidence(text, "the new evidence"), secrets) !=
            violations_in(run, secrets)) {
        facts.own_failures.insert(
            "the verdict depends on a secret, which the evidence does not have");
        text = lines(EvidenceEncoder::Pass::write);
    }
    return gzipped(std::move(text));
}

}  // namespace redeliver::tester
