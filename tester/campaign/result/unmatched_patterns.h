#pragma once

#include <set>
#include <string>

#include "tester/setup/setup.h"
#include "tester/verdict/evidence.h"

namespace redeliver::tester {

/// Those of --ignore that name no data, no file and none of these servers, each in quotes.
std::set<std::string> unmatched_patterns(const Setup& setup, const Evidence& evidence,
                                         const std::set<std::string>& servers);

}  // namespace redeliver::tester
