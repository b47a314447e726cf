#include "model/kafka/wire/compression.h"

#include <lz4frame.h>
#include <snappy-c.h>
#include <zlib.h>
#include <zstd.h>

#include <array>
#include <memory>
#include <new>

#include "model/kafka/wire/bytes.h"

namespace redeliver::model::kafka::wire {
namespace {

/// A decompression buffer. It is small because it lives on the stack.
using Chunk = std::array<char, 16'384>;

void check_room(const std::string& out, std::size_t more, std::size_t limit) {
    if (more > limit - out.size())
        throw Malformed("it decompresses to more than " + std::to_string(limit) + " bytes");
}

void append_chunk(std::string& out, const Chunk& chunk, std::size_t size, std::size_t limit) {
    check_room(out, size, limit);
    out.append(chunk.data(), size);
}

std::string from_gzip(std::string_view data, std::size_t limit) {
    z_stream stream{};
    constexpr int gzip_header = 16;
    if (inflateInit2(&stream, MAX_WBITS + gzip_header) != Z_OK) throw std::bad_alloc();
    const std::unique_ptr<z_stream, int (*)(z_stream*)> guard(&stream, inflateEnd);
    stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(data.data()));
    stream.avail_in = static_cast<uInt>(data.size());
    std::string out;
    Chunk chunk;
    while (true) {
        stream.next_out = reinterpret_cast<Bytef*>(chunk.data());
        stream.avail_out = static_cast<uInt>(chunk.size());
        const int status = inflate(&stream, Z_NO_FLUSH);
        if (status != Z_OK && status != Z_STREAM_END) throw Malformed("its gzip data is damaged");
        append_chunk(out, chunk, chunk.size() - stream.avail_out, limit);
        if (status != Z_STREAM_END) continue;
        if (stream.avail_in == 0) return out;
        inflateReset(&stream);
    }
}

void append_snappy_block(std::string& out, std::string_view block, std::size_t limit) {
    std::size_t size = 0;
    if (snappy_uncompressed_length(block.data(), block.size(), &size) == SNAPPY_OK) {
        check_room(out, size, limit);
        const std::size_t start = out.size();
        out.resize(start + size);
        if (snappy_uncompress(block.data(), block.size(), out.data() + start, &size) == SNAPPY_OK)
            return;
    }
    throw Malformed("its snappy data is damaged");
}

std::string from_snappy(std::string_view data, std::size_t limit) {
    std::string out;
    if (!data.starts_with("\x82SNAPPY")) {
        append_snappy_block(out, data, limit);
        return out;
    }
    constexpr int magic_and_versions = 16;
    ByteReader in(data);
    in.take(magic_and_versions);
    while (!in.rest().empty()) append_snappy_block(out, in.take(in.integer(4)), limit);
    return out;
}

std::string from_lz4(std::string_view data, std::size_t limit) {
    LZ4F_dctx* context = nullptr;
    if (LZ4F_isError(LZ4F_createDecompressionContext(&context, LZ4F_VERSION)) != 0)
        throw std::bad_alloc();
    const std::unique_ptr<LZ4F_dctx, std::size_t (*)(LZ4F_dctx*)> guard(
        context, LZ4F_freeDecompressionContext);
    std::string out;
    Chunk chunk;
    while (true) {
        std::size_t written = chunk.size();
        std::size_t read = data.size();
        const std::size_t missing =
            LZ4F_decompress(context, chunk.data(), &written, data.data(), &read, nullptr);
        if (LZ4F_isError(missing) != 0 || read + written == 0)
            throw Malformed("its lz4 data is damaged");
        append_chunk(out, chunk, written, limit);
        data.remove_prefix(read);
        if (missing == 0 && data.empty()) return out;
    }
}

std::string from_zstd(std::string_view data, std::size_t limit) {
    const std::unique_ptr<ZSTD_DCtx, std::size_t (*)(ZSTD_DCtx*)> context(ZSTD_createDCtx(),
                                                                          ZSTD_freeDCtx);
    if (!context) throw std::bad_alloc();
    ZSTD_inBuffer in{data.data(), data.size(), 0};
    std::string out;
    Chunk chunk;
    while (true) {
        ZSTD_outBuffer written{chunk.data(), chunk.size(), 0};
        const std::size_t read_before = in.pos;
        const std::size_t missing = ZSTD_decompressStream(context.get(), &written, &in);
        if (ZSTD_isError(missing) != 0 || (in.pos == read_before && written.pos == 0))
            throw Malformed("its zstd data is damaged");
        append_chunk(out, chunk, written.pos, limit);
        if (missing == 0 && in.pos == in.size) return out;
    }
}

}  // namespace

std::string decompress(Compression compression, std::string_view data, std::size_t limit) {
    switch (compression) {
    case Compression::none: check_room({}, data.size(), limit); return std::string(data);
    case Compression::gzip: return from_gzip(data, limit);
    case Compression::snappy: return from_snappy(data, limit);
    case Compression::lz4: return from_lz4(data, limit);
    case Compression::zstd: return from_zstd(data, limit);
    }
    throw Malformed("its compression type is unknown");
}

}  // namespace redeliver::model::kafka::wire
