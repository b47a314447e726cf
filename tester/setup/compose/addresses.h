#pragma once

#include <string>
#include <vector>

#include "tester/setup/compose/project.h"

/// The addresses, such as `db:5432`, that a draft must list in `hosts`.
namespace redeliver::tester::compose {

std::vector<std::string> server_addresses(const Container& container, const Project& project);

/// `name` is the service's name in the test. Other services reach that name without an entry.
std::vector<std::string> service_addresses(const Container& container, const std::string& name,
                                           const Project& project);

/// A sentence for each published port on which another service listens.
std::vector<std::string> port_checks(const Container& container, const Project& project);

}  // namespace redeliver::tester::compose
