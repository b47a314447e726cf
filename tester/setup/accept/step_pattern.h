#pragma once

#include <string>
#include <string_view>

/// A pattern stands for the names of several steps, whatever their case:
///
///     SELECT *           SELECT, with any table or with none
///     INSERT billing.*   any table of that schema
///     POST */charges     that path at any host
///
/// Any other `*` is part of a name, as in `SET order:*`, where it stands for an id.
namespace redeliver::tester {

bool fits_step_pattern(std::string_view pattern, std::string_view name);
/// The pattern that only this name fits. It escapes a final `*`: `SET \*`.
std::string pattern_of_step(std::string_view name);

}  // namespace redeliver::tester
