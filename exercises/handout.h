#pragma once

#include <string>
#include <vector>

#include "exercises/answer.h"

namespace redeliver::exercises {

/// The broken files that a student can start from: one story, or a worker in each language.
std::vector<Answer> starters_of(const Exercise& exercise);

/// The command with which a student proves an answer to a simulated exercise.
std::string proof_command(const Exercise& exercise, const Answer& starter);

/// The file name of the task sheet, such as `lab.md`.
std::string sheet_file(const Exercise& exercise);
/// The task sheet in Markdown, for the student who gets this starter.
std::string task_sheet(const Exercise& exercise, const Answer& starter);

/// The file name of the client library, such as `client.py`.
std::string client_file(const Language& language);

/// The paragraphs of the task, and one for each handler step that an answer must keep.
std::vector<std::string> task_of(const Exercise& exercise);

}  // namespace redeliver::exercises
