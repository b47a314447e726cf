#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "cli/io/errors.h"

namespace redeliver::cli {

/// The bytes of a file that somebody named. Throws UsageError when it cannot be read or is larger
/// than any scenario or case may be.
std::string read_file(const std::string& path);

enum class Readers : std::uint8_t { anybody, owner };

/// Writes a file as a whole or not at all: aside, in the same folder, then renamed. Makes the
/// folders on the way. Throws OutputError, and leaves nothing half-written behind. The umask can
/// exclude further readers. In an output folder, use write_output(), which spares the user's files.
void write_file(const std::filesystem::path& path, std::string_view text,
                Readers readers = Readers::anybody);

/// Makes a folder and writes a file in it, which is gone again. Throws OutputError: better now than
/// after an hour of trials.
void try_folder(const std::filesystem::path& folder);

/// Goes on where something cannot be written, so that the rest is not lost as well.
class Writing {
public:
    /// Whether `write` threw no OutputError. The first one is kept.
    bool attempt(const std::function<void()>& write);
    /// Throws that one, if there was any.
    void finish() const;

private:
    std::optional<OutputError> first_;
};

/// The line that says where the page of a folder is.
std::string opening_line(const std::filesystem::path& folder);

/// How a page in a folder refers to a file below it. What stands after a `#` stays.
std::string link_from(const std::filesystem::path& folder, const std::filesystem::path& file);

/// Whether a name may become part of a path: `[a-z0-9-]+`.
bool is_plain_name(std::string_view name);

}  // namespace redeliver::cli
