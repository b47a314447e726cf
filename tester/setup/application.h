#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "tester/setup/options.h"
#include "tester/setup/topology.h"

/// The options that describe a whole application. The functions throw std::invalid_argument.
namespace redeliver::tester {

/// Replaces --procfile by the services in it. Its `release` line is the set-up command. Throws
/// scenarios::BadInput for a malformed line.
void read_procfile(Setup& setup, const ReadFile& read_file);

/// Throws scenarios::BadInput unless the file is text.
void read_env_file(Options& options, const ReadFile& read_file);

/// What the programs under test can damage with --no-isolation. Empty for any other test.
std::string isolation_warning(const Setup& setup);

/// Checks those options, and fills in what they imply.
void check_application(Options& options);

/// The services, and after them the request command.
std::vector<Service> services_of(const Options& options);

/// The private stores, the mail server and the relays that the options ask for.
std::vector<ServerSpec> further_servers(const Options& options);

}  // namespace redeliver::tester
