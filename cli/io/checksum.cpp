#include "cli/io/checksum.h"

#include <zlib.h>

#include <fstream>
#include <string>

namespace redeliver::cli {

std::uint64_t checksum_of(std::string_view text, std::uint64_t before) {
    return ::crc32_z(before, reinterpret_cast<const Bytef*>(text.data()), text.size());
}

std::optional<std::uint64_t> checksum_of_file(const std::filesystem::path& path) {
    std::ifstream file(path, std::ios::binary);
    if (!file) return {};
    std::uint64_t checksum = 0;
    std::string block(std::size_t{1} << 16, '\0');
    while (file.read(block.data(), std::ssize(block)).gcount() > 0)
        checksum = checksum_of({block.data(), static_cast<std::size_t>(file.gcount())}, checksum);
    return checksum;
}

}  // namespace redeliver::cli
