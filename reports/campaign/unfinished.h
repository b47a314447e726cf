#pragma once

#include <string>
#include <string_view>

#include "reports/exports/junit_xml.h"

/// The reports that stand in an output folder until a command has a result. None of them is green.
/// `command` is `run`, `test` and so on. They quote no arguments, because those may hold secrets.
namespace redeliver::reports {

inline constexpr std::string_view unfinished_advice =
    "This report is incomplete: the command is still running, was stopped, or could not start. Its "
    "output says why.";

std::string unfinished_page(std::string_view command);
JunitSuite unfinished_suite(std::string_view command);
std::string unfinished_junit(std::string_view command);
std::string unfinished_summary(std::string_view command);
std::string unfinished_annotations(std::string_view command);

}  // namespace redeliver::reports
