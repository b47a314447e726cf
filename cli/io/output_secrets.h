#pragma once

#include <string>
#include <string_view>

#include "tester/evidence/secrets/secrets.h"

namespace redeliver::tester {
struct Result;
}

/// The secrets that this process keeps out of all that it prints and writes. Every `Output` masks
/// them, so no report can forget to. There are none unless the command tests a program.
namespace redeliver::cli {

/// Only the main thread may use them.
tester::Secrets& output_secrets();

/// Adds the secrets in the trials and logs that the reports of this result can show.
void learn_secrets_of(const tester::Result& result);

/// Masks a text that a program has written, such as a log, after adding the secrets that it names.
std::string masked_program_text(std::string_view text);

}  // namespace redeliver::cli
