#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "explore/processes/fault.h"
#include "explore/processes/judgement.h"
#include "explore/processes/setup.h"

namespace redeliver::processes {

/// One trial that broke a promise, to be tried again.
struct Case {
    Setup setup;
    std::optional<PlannedFault> fault;
    /// What strikes besides.
    std::vector<PlannedFault> then = {};
    Clock clock = Clock::stands;
    Breach breach;
    friend bool operator==(const Case&, const Case&) = default;
};

/// The newest version, of those that can be read. What the first one can say is still written so.
inline constexpr std::uint64_t case_version = 6;

/// The command is not in it: it is typed behind `--`.
std::string write_case(const Case& recorded);

/// Throws scenarios::BadInput.
Case read_case(std::string_view text, const std::string& file);

}  // namespace redeliver::processes
