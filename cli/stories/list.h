#pragma once

#include <cstdint>
#include <string>

#include "cli/io/exit_code.h"
#include "cli/io/format.h"
#include "cli/io/output.h"
#include "reports/text/look.h"

namespace redeliver::cli {

struct ListOptions {
    enum class What : std::uint8_t {
        stories,
        promises,
        paths,
        faults,
        settings
    } what = What::stories;
    Format format = Format::text;
    std::string system = {};   ///< Empty for all.
    std::string subject = {};  ///< Words to search the stories for.
};

/// `redeliver list`: every story with its sentence, or the words that stories are written with.
ExitCode list(const ListOptions& options, const reports::Look& look, Output& out);

}  // namespace redeliver::cli
