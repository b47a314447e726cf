#include "model/kafka/wire/batch.h"

#include <gmock/gmock.h>
#include <lz4frame.h>
#include <snappy-c.h>
#include <zlib.h>
#include <zstd.h>

#include "model/kafka/wire/bytes.h"

namespace redeliver::model::kafka::wire {
namespace batch_test {

using namespace std::string_literals;
using testing::HasSubstr;

constexpr std::size_t header_size = 61;

std::string compressed(Compression compression, std::string text) {
    std::string out(2 * text.size() + 1000, '\0');
    std::size_t size = out.size();
    if (compression == Compression::snappy) {
        snappy_compress(text.data(), text.size(), out.data(), &size);
    } else if (compression == Compression::lz4) {
        size = LZ4F_compressFrame(out.data(), size, text.data(), text.size(), nullptr);
    } else if (compression == Compression::zstd) {
        size = ZSTD_compress(out.data(), size, text.data(), text.size(), 1);
    } else {
        z_stream stream{};
        deflateInit2(&stream, 1, Z_DEFLATED, MAX_WBITS + 16, 8, Z_DEFAULT_STRATEGY);
        stream.next_in = reinterpret_cast<Bytef*>(text.data());
        stream.avail_in = static_cast<uInt>(text.size());
        stream.next_out = reinterpret_cast<Bytef*>(out.data());
        stream.avail_out = static_cast<uInt>(size);
        deflate(&stream, Z_FINISH);
        size = stream.total_out;
        deflateEnd(&stream);
    }
    return out.substr(0, size);
}

/// The batch with a length and a checksum that fit its changed content.
std::string sealed(const std::string& batch) {
    std::string out = batch.substr(0, 8);
    put_integer(out, std::ssize(batch) - 12, 4);
    out += batch.substr(12, 5);
    put_integer(out, crc32c(batch.substr(21)), 4);
    return out + batch.substr(21);
}

std::string fault_of(const std::string& batch) try {
    read_batch(batch);
    return "none";
} catch (const Malformed& error) {
    return error.what();
}

const WireBatch example{
    .producer = {7, 2},
    .base_sequence = 40,
    .is_transactional = true,
    .records = {
        {.key = "o-1", .value = "", .headers = {{"trace", "abc"}, {"flag"}}, .timestamp_ms = 1000},
        {.value = std::string(300, 'x'), .timestamp_ms = 990}}};
constexpr Compression compressions[] = {Compression::gzip, Compression::snappy, Compression::lz4,
                                        Compression::zstd};

TEST(KafkaBatch, HasTheCheckValueOfCrc32c) { EXPECT_EQ(crc32c("123456789"), 0xe306'9283U); }

TEST(KafkaBatch, KeepsNullApartFromEmptyAlsoAfterItIsPlaced) {
    std::string bytes = write_batch(example);
    place_batch(bytes, 500, 0);

    EXPECT_EQ(ByteReader(bytes).integer(8), 500);
    const WireBatch read = read_batch(bytes);
    EXPECT_EQ(read.records, example.records);
    EXPECT_EQ(read.producer, example.producer);
    EXPECT_EQ(read.base_sequence, 40);
    EXPECT_TRUE(read.is_transactional);
}

TEST(KafkaBatch, IsReadInEveryCompression) {
    const std::string plain = write_batch(example);
    for (const Compression compression : compressions) {
        std::string bytes =
            plain.substr(0, header_size) + compressed(compression, plain.substr(header_size));
        bytes[22] = static_cast<char>(compression);
        EXPECT_EQ(read_batch(sealed(bytes)).records, example.records);
    }
}

TEST(KafkaBatch, ReadsSnappyInJavasFraming) {
    std::string framed = "\x82SNAPPY\0\0\0\0\1\0\0\0\1"s;
    for (const char* const part : {"one ", "two"}) {
        const std::string block = compressed(Compression::snappy, part);
        put_integer(framed, std::ssize(block), 4);
        framed += block;
    }
    EXPECT_EQ(decompress(Compression::snappy, framed, 7), "one two");
    EXPECT_THROW(decompress(Compression::snappy, framed, 6), Malformed);
}

TEST(KafkaBatch, DecompressesUpToTheLimitAndRefusesDataThatIsCutOff) {
    const std::string text(65'536, 'x');
    for (const Compression compression : compressions) {
        const std::string data = compressed(compression, text);
        EXPECT_TRUE(decompress(compression, data, text.size()) == text);
        EXPECT_THROW(decompress(compression, data, text.size() - 1), Malformed);
        EXPECT_THROW(decompress(compression, data.substr(0, data.size() - 1), text.size()),
                     Malformed);
        EXPECT_THROW(decompress(compression, "", text.size()), Malformed);
    }
}

TEST(KafkaBatch, SaysWhatIsWrongWithIt) {
    const std::string good = write_batch(example);
    const auto with = [&good](std::size_t position, char byte) {
        std::string changed = good;
        changed[position] = byte;
        return changed;
    };
    EXPECT_THAT(fault_of(with(100, 'y')), HasSubstr("checksum"));
    EXPECT_THAT(fault_of(with(16, 1)), HasSubstr("before Kafka 0.11"));
    EXPECT_THAT(fault_of(good + good), HasSubstr("more bytes follow"));
    EXPECT_THAT(fault_of(good.substr(0, 70)), HasSubstr("ends too early"));
    EXPECT_THAT(fault_of(sealed(with(22, 7))), HasSubstr("compression type"));
    EXPECT_THAT(fault_of(sealed(with(header_size - 1, 3))), HasSubstr("record count"));
    EXPECT_THAT(fault_of(sealed(with(header_size + 3, 2))), HasSubstr("not consecutive"));
}

}  // namespace batch_test
}  // namespace redeliver::model::kafka::wire
