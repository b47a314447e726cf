#include "tester/world/process/last_output.h"

#include <algorithm>

#include <fmt/format.h>

namespace redeliver::tester {

std::vector<std::string> last_output_of_services(const NotTestable& error,
                                                 const std::set<std::string_view>& scripts) {
    constexpr int most_services = 3;
    std::set<std::string_view> done = scripts;
    if (error.log()) done.insert(error.log()->worker());
    const bool blames_script = error.log() && scripts.contains(error.log()->worker());
    // A service that was restarted has several logs, and the newest comes last.
    const NotTestable::Logs newest_first(error.other_logs().rbegin(), error.other_logs().rend());
    std::vector<std::string> quoted;
    int services = 0;
    for (const bool needs_error : {true, !blames_script})
        for (const auto& log : newest_first) {
            if (services == most_services || done.contains(log->worker())) continue;
            const std::vector<std::string> lines = failure_lines(log->text());
            if (lines.empty() || (needs_error && std::ranges::none_of(lines, names_an_error)))
                continue;
            done.insert(log->worker());
            ++services;
            for (const std::string& line : lines)
                quoted.push_back(fmt::format("{}: {}", log->worker(), line));
        }
    return quoted;
}

}  // namespace redeliver::tester
