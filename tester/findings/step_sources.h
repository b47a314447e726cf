#pragma once

#include <cstdint>

#include "tester/evidence/course.h"
#include "tester/world/sources/source_lines.h"

/// Decides which source line belongs to an effect.
namespace redeliver::tester {

/// The index of the step whose line stands for the effect. A reader wants the statement, and not
/// the COMMIT that makes it last.
std::uint32_t statement_of(const Effect& effect, const Course& course);

/// The lines are from the trial `logged`, and the effects from `baseline`. If their steps differ
/// in order or in number, the third COMMIT of one need not be that of the other. Such a step keeps
/// its line only if all steps of its name have that line.
void drop_doubtful_lines(Sources& sources, const Record& logged, const Record& baseline);

}  // namespace redeliver::tester
