#include "cli/search/overload_warning.h"

#include <fmt/format.h>
#include <chrono>
#include <optional>
#include <string>

#include "cli/io/progress.h"
#include "reports/campaign/load_text.h"
#include "reports/text/words.h"
#include "scenarios/story/load.h"

namespace redeliver::cli {

namespace {

/// Returns a warning if messages arrive faster than the workers can process them, such as `your
/// workers manage 0.29 a second, 40 arrive: …`. Returns nullopt if there are only a few messages,
/// or if the backlog clears soon.
std::optional<std::string> overload_of(const scenarios::Scenario& story) {
    const scenarios::Load load = load_of(story);
    if (!load.is_too_much()) return {};
    return fmt::format("{}: the last of {} is answered after {}; {}", reports::load_text(load),
                       reports::counted(load.messages, "message"),
                       waiting_time(std::chrono::duration<double>(load.work).count()),
                       reports::load_advice(load));
}

}  // namespace

void warn_of_overload(const scenarios::Scenario& story, Streams& streams) {
    auto warning = overload_of(story);
    if (!warning) warning = reports::republisher_text(story);
    if (!warning) return;
    streams.err.print(fmt::format("redeliver: {}: {}\n", story.name, *warning));
    streams.err.flush();
}

}  // namespace redeliver::cli
