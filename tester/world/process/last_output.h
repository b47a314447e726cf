#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "tester/world/process/not_testable.h"

namespace redeliver::tester {

/// The last errors of up to three services besides the process that the error blames, as lines such
/// as `web-1: KeyError: 'id'`. `scripts` are the names of the processes that run the user's
/// commands. If one of those has failed, a service's last lines stand in for an error that is not
/// recognised as one.
std::vector<std::string> last_output_of_services(const NotTestable& error,
                                                 const std::set<std::string_view>& scripts);

}  // namespace redeliver::tester
