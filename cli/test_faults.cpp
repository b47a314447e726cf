#include "cli/test_faults.h"

#include <fmt/format.h>

#include <algorithm>

namespace redeliver::cli {

FaultChoice choose_faults(const TestOptions& options) {
    using processes::Fault;
    FaultChoice choice = {.faults = options.only};
    std::vector<Fault>& faults = choice.faults;
    if (faults.empty()) {
        // What happens to every worker one day. Few workers can make up for a broker that forgets.
        faults = {Fault::answer_lost,  Fault::request_lost, Fault::paused, Fault::killed_before,
                  Fault::killed_after, Fault::terminated,   Fault::failed};
        if (std::ranges::any_of(options.command, [](const std::string& word) {
                return word.find("{name}") != std::string::npos;
            }))
            faults.push_back(Fault::renamed);
        if (options.setup.has_groups())
            faults.insert(faults.end(),
                          {Fault::killed_late, Fault::expelled, Fault::joined, Fault::slow});
        if (options.setup.broker == "rabbitmq" && !options.setup.is_producer)
            faults.insert(faults.end(),
                          {Fault::timed_out, Fault::cancelled, Fault::broker_restarts});
        if (options.setup.broker == "sqs")
            faults.insert(faults.end(),
                          {Fault::failed_in_part, Fault::ignored, Fault::delivered_twice});
        if (!options.setup.is_producer) faults.push_back(Fault::published_twice);
        faults.insert(faults.end(), {Fault::short_outage, Fault::long_outage});
    }
    std::vector<std::string_view> by_option;
    std::vector<std::string_view> by_age;
    std::erase_if(faults, [&](Fault fault) {
        const bool is_unwanted = std::ranges::count(options.without, fault) > 0;
        const bool is_too_new = options.only.empty() && !options.old_file.empty() &&
                                is_new_kind(fault) && std::ranges::count(options.with, fault) == 0;
        if (is_unwanted || is_too_new)
            (is_unwanted ? by_option : by_age).push_back(info_of(fault).name);
        return is_unwanted || is_too_new;
    });
    for (const Fault fault : options.with)
        if (std::ranges::count(faults, fault) + std::ranges::count(options.without, fault) == 0)
            faults.push_back(fault);

    std::vector<std::string> reasons;
    if (!options.only.empty()) reasons.emplace_back("kinds of fault that --only leaves out");
    if (options.only.empty() && !by_option.empty())
        reasons.push_back(fmt::format("kinds of fault that --without leaves out: {}",
                                      fmt::join(by_option, ", ")));
    if (!by_age.empty())
        reasons.push_back(fmt::format("{}, because {}", fmt::join(by_age, ", "), options.old_file));
    choice.left_out = fmt::format("{}", fmt::join(reasons, "; "));
    return choice;
}

}  // namespace redeliver::cli
