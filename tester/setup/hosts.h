#pragma once

#include <string>
#include <vector>

#include "tester/setup/options.h"
#include "tester/setup/topology.h"

namespace redeliver::tester {

/// Those of --host and --answers. The topology has its services and servers. Throws
/// std::invalid_argument.
std::vector<Host> hosts_of(const Options& options, const Topology& topology);

/// The hosts of a file, and then the typed ones. A typed host replaces an entry of the file with
/// the same name and port.
std::vector<std::string> merged_hosts(std::vector<std::string> of_file,
                                      const std::vector<std::string>& typed);

/// Reads the file of --answers, and sets what the options for the network imply. Throws
/// std::invalid_argument and scenarios::BadInput.
void check_network(Options& options, const ReadFile& read_file);

}  // namespace redeliver::tester
