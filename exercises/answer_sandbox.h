#pragma once

#include <optional>
#include <string>

#include "exercises/exercise.h"
#include "tester/world/sandbox/jail.h"

namespace redeliver::exercises {

/// What the test of an answer sees of this machine: the system's programs and libraries, redeliver,
/// and the installation of one interpreter.
///
/// `redeliver test` runs in the jail, and starts the student's workers in its usual sandbox. The
/// jail hides the machine from both, and that sandbox keeps the workers from the test's files.
struct AnswerSandbox {
    /// The path of the interpreter itself, and not that of a shim such as pyenv's.
    std::string interpreter;
    /// Its only word is redeliver's path, and it has no files yet.
    tester::Jail jail;
};

/// Nothing if the language's interpreter is not installed.
std::optional<AnswerSandbox> plan_sandbox(const Language& language);

/// The folder of the machine through which every answer could read `path`, if there is one.
std::optional<std::string> folder_that_shows(const AnswerSandbox& sandbox, const std::string& path);

}  // namespace redeliver::exercises
