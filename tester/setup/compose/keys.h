#pragma once

#include <string>
#include <vector>

#include "tester/setup/compose/document.h"

/// Which keys of a compose file a draft may ignore without a comment. Any key that is neither read
/// nor known to be harmless is named, so a key of a later Compose is too.
namespace redeliver::tester::compose {

/// Such as `stop_signal` and `build.secrets`.
std::vector<std::string> unused_service_keys(const Node& service);
std::vector<std::string> unused_top_keys(const Node& root);

}  // namespace redeliver::tester::compose
