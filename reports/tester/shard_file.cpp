#include "reports/tester/shard_file.h"

#include <zlib.h>

#include <fmt/format.h>

#include "reports/tester/shard_members.h"
#include "reports/text/json_text.h"
#include "scenarios/json/bad_input.h"
#include "scenarios/json/member_reader.h"
#include "scenarios/json/member_writer.h"
#include "scenarios/json/parse.h"

namespace redeliver::reports {
namespace {

class ShardWriter : public scenarios::json::MemberWriter<ShardWriter, shard_format::Of> {
public:
    explicit ShardWriter(const auto& file) { write(file); }

    void operator()(std::string_view key, const auto& member) { always(key, member); }

    using MemberWriter::write;
    void write(const tester::Fault& fault) { write_text(fault.name); }
    void write_text(std::string_view text) { out_ += Json(text).text(); }

    Json document() const { return Json::document(text()); }
};

class ShardReader : public scenarios::json::MemberReader<ShardReader, shard_format::Of> {
public:
    explicit ShardReader(const std::string& file) : MemberReader(file) {}

    void operator()(std::string_view key, auto& member) { always(key, member); }

    using MemberReader::read;
    void read(tester::Fault& fault) {
        const std::vector<tester::Fault> named = tester::faults_named(text());
        if (named.size() != 1) refuse_value("a kind of fault");
        fault = named.front();
    }
};

}  // namespace

std::string shard_checksum(std::string_view bytes) {
    return fmt::format("{:08x}",
                       ::crc32_z(0, reinterpret_cast<const Bytef*>(bytes.data()), bytes.size()));
}

std::string write_shard_file(StoredShard shard,
                             const std::function<std::string(std::string_view)>& mask) {
    Json document = ShardWriter(shard_format::ShardFile{shard}).document();
    document.add(
        "checksum",
        shard_checksum(print(scenarios::json::parse(mask(document.text()), "the shard file"))));
    return mask(json_text(document));
}

std::string write_shard_texts(StoredShard shard) {
    return json_text(ShardWriter(shard_format::TextFile{shard}).document());
}

StoredShard read_shard_file(std::string_view text, const std::string& file) {
    scenarios::json::Value document = scenarios::json::parse(text, file);
    ShardReader in(file);
    in.enter(document);
    const auto refuse = [&](const std::string& why) {
        throw scenarios::BadInput({file, 0, 0}, why);
    };
    std::uint32_t version = 0;
    in("worker_shard", version);
    if (version != shard_format::shard_file_version)
        refuse(fmt::format("found version {}, but this program reads version {}", version,
                           shard_format::shard_file_version));
    std::string checksum;
    in("checksum", checksum);
    std::erase_if(document.children, [](const auto& member) { return member.key == "checksum"; });
    if (checksum != shard_checksum(print(document))) refuse("its checksum does not match");

    StoredShard stored;
    shard_format::ShardFile view{stored};
    in.read(view);
    const tester::Shard shard = stored.result.shard;
    if (shard.index == 0 || shard.index > shard.count || shard.count > tester::most_shards)
        refuse(fmt::format("found shard {}, which no run has", shard.text()));
    for (const tester::Finding& example : stored.result.campaign.examples)
        if (!example.plan.fault) refuse("found an example without a fault");
    for (const tester::Tried& pair : stored.result.campaign.pairs.tried)
        if (pair.then.empty()) refuse("found a pair with one fault");
    return stored;
}

void read_shard_texts(std::string_view text, const std::string& file, StoredShard& shard) {
    shard_format::TextFile view{shard};
    ShardReader(file).read_from(scenarios::json::parse(text, file), view);
    const tester::CampaignResult& campaign = shard.result.campaign;
    if (shard.findings.size() != campaign.findings.size() ||
        shard.examples.size() != campaign.examples.size())
        throw scenarios::BadInput({file, 0, 0}, "its findings are not those of the shard file");
}

}  // namespace redeliver::reports
