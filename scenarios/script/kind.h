#pragma once

#include "scenarios/format/reader.h"
#include "scenarios/story/system_kind.h"

namespace redeliver::script {

/// The system `script`. Reading a story with it gives the story a SystemKind for its own script.
const scenarios::SystemKind& kind();

/// The text of redeliver.d.ts, for editors and type checkers.
std::string_view type_declarations();

/// Reads the `system` of a story, and sets the story's kind. Throws BadInput.
using ReadSystem = void (*)(scenarios::json::Reader& system, scenarios::Scenario& story);
/// Until this is called, scripts are refused with a line that says how to add QuickJS.
void read_scripts_with(ReadSystem read);

/// Lets this program run scripts. It is defined only in redeliver_scripts, which needs QuickJS and
/// is not installed. Call it before any story is read.
void use_quickjs();

}  // namespace redeliver::script
