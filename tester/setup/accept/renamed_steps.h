#pragma once

#include <string>
#include <string_view>

/// The part of the migrations of accept files and cases that is about the names of steps.
namespace redeliver::tester {

/// The old names that look like today's, so that only a file's version can tell them apart.
struct OlderNames {
    /// `POST /charges` was also that call to any host.
    bool may_lack_host = false;
    /// `SELECT` was also a query whose table was not found.
    bool may_lack_table = false;
    /// A blocking pop was named after its first key, and not the alphabetically first.
    bool may_have_other_queue = false;
};

struct RenamedStep {
    std::string text;
    /// See step_pattern.h.
    bool is_pattern = false;
    /// The pattern also fits steps that have never had the old name.
    bool matches_more = false;
};

/// Returns the name itself if it is one of today's.
RenamedStep renamed_step(std::string_view name, const OlderNames& older);

}  // namespace redeliver::tester
