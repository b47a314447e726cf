#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tester/setup/compose/files.h"

/// The syntax of env files, as Compose reads it.
namespace redeliver::tester::compose {

enum class EnvFormat : std::uint8_t { compose, raw };

struct EnvLine {
    std::uint32_t number = 0;
    std::string name;
    /// Ready for interpolation, so a dollar sign that starts no variable is doubled. Nothing if the
    /// line has only a name.
    std::optional<std::string> value = {};
};

/// Throws scenarios::BadInput, which never shows a value.
std::vector<EnvLine> read_env_lines(const Path& file, EnvFormat format);

}  // namespace redeliver::tester::compose
