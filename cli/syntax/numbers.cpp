#include "cli/syntax/numbers.h"

#include "cli/io/errors.h"
#include "scenarios/json/units.h"

namespace redeliver::cli {

std::uint64_t parse_number(std::string_view option, std::string_view text, Bounds bounds) try {
    return scenarios::json::option_number(option, text, bounds.least, bounds.most);
} catch (const std::invalid_argument& error) {
    throw UsageError(error.what());
}

}  // namespace redeliver::cli
