#include "model/kafka/wire/batch.h"

#include <algorithm>
#include <boost/crc.hpp>
#include <utility>

#include "model/kafka/wire/bytes.h"

namespace redeliver::model::kafka::wire {
namespace {

constexpr std::int64_t batch_format = 2;
constexpr std::int64_t compression_bits = 0x07;
constexpr std::int64_t transactional_bit = 0x10;
constexpr std::int64_t control_bit = 0x20;

std::optional<std::string> read_nullable(ByteReader& in) {
    const std::int64_t size = in.varint();
    if (size < 0) return std::nullopt;
    return std::string(in.take(size));
}

void put_nullable(std::string& out, const std::optional<std::string>& bytes) {
    put_varint(out, bytes ? std::ssize(*bytes) : -1);
    if (bytes) out += *bytes;
}

void count_entries(std::int64_t& entries, std::int64_t more) {
    if (more < 0) throw Malformed("a count is negative");
    if (more > max_entries_in_batch - entries)
        throw Malformed("it has more than a million records and headers");
    entries += more;
}

std::vector<WireRecord> read_records(std::string_view bytes, std::int64_t count,
                                     std::int64_t base_timestamp) {
    std::int64_t entries = 0;
    count_entries(entries, count);
    ByteReader all(bytes);
    std::vector<WireRecord> records;
    for (std::int64_t index = 0; index < count; ++index) {
        ByteReader in(all.take(all.varint()));
        WireRecord& record = records.emplace_back();
        in.take(1);  // Skips the record's attributes, which are unused.
        if (__builtin_add_overflow(base_timestamp, in.varint(), &record.timestamp_ms))
            throw Malformed("a timestamp is out of range");
        if (in.varint() != index) throw Malformed("its offsets are not consecutive");
        record.key = read_nullable(in);
        record.value = read_nullable(in);
        const std::int64_t headers = in.varint();
        count_entries(entries, headers);
        for (std::int64_t left = headers; left > 0; --left) {
            WireRecord::Header& header = record.headers.emplace_back();
            header.key = in.take(in.varint());
            header.value = read_nullable(in);
        }
        if (!in.rest().empty()) throw Malformed("a record is longer than its fields");
    }
    if (!all.rest().empty()) throw Malformed("it has more records than it says");
    return records;
}

void put_record(std::string& out, const WireRecord& record, std::int64_t index,
                std::int64_t base_timestamp) {
    std::string fields(1, '\0');
    put_varint(fields, record.timestamp_ms - base_timestamp);
    put_varint(fields, index);
    put_nullable(fields, record.key);
    put_nullable(fields, record.value);
    put_varint(fields, std::ssize(record.headers));
    for (const WireRecord::Header& header : record.headers) {
        put_nullable(fields, header.key);
        put_nullable(fields, header.value);
    }
    put_varint(out, std::ssize(fields));
    out += fields;
}

}  // namespace

std::uint32_t crc32c(std::string_view bytes) {
    boost::crc_optimal<32, 0x1edc'6f41, 0xffff'ffff, 0xffff'ffff, true, true> crc;
    crc.process_bytes(bytes.data(), bytes.size());
    return crc.checksum();
}

WireBatch read_batch(std::string_view bytes) {
    std::size_t work = 0;
    return read_batch(bytes, work);
}

WireBatch read_batch(std::string_view bytes, std::size_t& work) {
    ByteReader outer(bytes);
    outer.take(8);  // The base offset.
    ByteReader in(outer.take(outer.integer(4)));
    in.take(4);  // The leader epoch.
    if (in.integer(1) != batch_format) throw Malformed("it has a format from before Kafka 0.11");
    if (!outer.rest().empty()) throw Malformed("more bytes follow it");
    const auto checksum = static_cast<std::uint32_t>(in.integer(4));
    if (checksum != crc32c(in.rest())) throw WrongChecksum("its checksum is wrong");

    const std::int64_t attributes = in.integer(2);
    const std::int64_t last_offset_delta = in.integer(4);
    const std::int64_t base_timestamp = in.integer(8);
    in.take(8);  // The largest timestamp.
    WireBatch batch;
    batch.is_transactional = (attributes & transactional_bit) != 0;
    batch.is_control = (attributes & control_bit) != 0;
    batch.producer.id = in.integer(8);
    batch.producer.epoch = static_cast<std::int16_t>(in.integer(2));
    batch.base_sequence = static_cast<std::int32_t>(in.integer(4));
    const std::int64_t count = in.integer(4);
    if (count < 1 || count != last_offset_delta + 1) throw Malformed("its record count is wrong");
    batch.compression = static_cast<Compression>(attributes & compression_bits);
    // Charge the maximum first: if decompressing or parsing throws, the real cost is unknown.
    const std::size_t before = std::exchange(work, work + max_decompressed_bytes);
    const std::string records = decompress(batch.compression, in.rest(), max_decompressed_bytes);
    batch.records = read_records(records, count, base_timestamp);
    work = before + records.size();
    for (const WireRecord& record : batch.records)
        work += sizeof record + record.headers.size() * sizeof(WireRecord::Header);
    return batch;
}

std::string write_batch(const WireBatch& batch) {
    const std::int64_t base_timestamp = batch.records.front().timestamp_ms;
    std::int64_t max_timestamp = base_timestamp;
    std::int64_t count = 0;
    std::string records;
    for (const WireRecord& record : batch.records) {
        put_record(records, record, count++, base_timestamp);
        max_timestamp = std::max(max_timestamp, record.timestamp_ms);
    }
    std::string checked;
    put_integer(
        checked,
        (batch.is_transactional ? transactional_bit : 0) | (batch.is_control ? control_bit : 0), 2);
    put_integer(checked, count - 1, 4);
    put_integer(checked, base_timestamp, 8);
    put_integer(checked, max_timestamp, 8);
    put_integer(checked, batch.producer.id, 8);
    put_integer(checked, batch.producer.epoch, 2);
    put_integer(checked, batch.base_sequence, 4);
    put_integer(checked, count, 4);
    checked += records;

    constexpr std::int64_t epoch_format_and_checksum = 9;
    std::string out;
    put_integer(out, 0, 8);
    put_integer(out, epoch_format_and_checksum + std::ssize(checked), 4);
    put_integer(out, no_epoch, 4);
    put_integer(out, batch_format, 1);
    put_integer(out, crc32c(checked), 4);
    return out + checked;
}

WireBatch marker_batch(ProducerEpoch producer, TransactionResult result,
                       std::int64_t timestamp_ms) {
    WireBatch batch{.producer = producer, .is_transactional = true, .is_control = true};
    WireRecord& record = batch.records.emplace_back();
    // The key is version 0 and the type. The value is version 0 and coordinator epoch 0.
    put_integer(record.key.emplace(), result == TransactionResult::commit ? 1 : 0, 4);
    put_integer(record.value.emplace(), 0, 6);
    record.timestamp_ms = timestamp_ms;
    return batch;
}

void place_batch(std::string& bytes, Offset base_offset, Epoch leader_epoch) {
    std::string start;
    put_integer(start, base_offset, 8);
    start.append(bytes, 8, 4);
    put_integer(start, leader_epoch, 4);
    start.copy(bytes.data(), start.size());
}

}  // namespace redeliver::model::kafka::wire
