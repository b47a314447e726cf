#include "tester/setup/fault_choice.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>

namespace redeliver::tester {
namespace {

/// What happens to every worker one day, with the most telling kinds first.
std::vector<Fault> default_faults(const Setup& setup, const Topology& topology) {
    std::vector<Fault> faults = {Fault::answer_lost,   Fault::request_lost, Fault::paused,
                                 Fault::killed_before, Fault::killed_after, Fault::terminated};
    const auto add = [&](const WorkerFault& row) {
        if (row.is_default && std::ranges::count(faults, Fault{row.name}) == 0)
            faults.push_back({row.name});
    };
    std::vector<const WorkerFault*> rows;
    for (const ServerSpec& server : topology.servers)
        std::ranges::copy(topology.faults_of(server, setup), std::back_inserter(rows));
    for (const WorkerFault* const row : rows)
        if (row->needs == WorkerFault::Needs::nothing) add(*row);
    // A worker that never learns its name is the same after `killed before`.
    const auto has_name = [](const std::string& word) { return word.contains("{name}"); };
    const bool uses_names = std::ranges::any_of(topology.services, [&](const Service& service) {
        return std::ranges::any_of(service.command, has_name);
    });
    if (uses_names) faults.push_back(Fault::renamed);
    for (const WorkerFault* const row : rows) add(*row);
    if (!setup.is_producer) faults.push_back(Fault::published_twice);
    for (const WorkerFault& row : general_faults())
        if ((row.site != WorkerFault::Site::none || row.when_idle) &&
            Fault{row.name} != Fault::renamed)
            add(row);
    std::erase_if(
        faults,
        [&](Fault fault) {  // Without a key, an application cannot tell a retry from a new request.
            return !fits_application(fault, setup) || !option_needed_by(fault, setup).empty() ||
                   (fault == Fault::request_retried && !setup.has_keyed_request());
        });
    return faults;
}

}  // namespace

FaultChoice choose_faults(const Options& options, const Topology& topology) {
    FaultChoice choice = {.faults = options.only};
    std::vector<Fault>& faults = choice.faults;
    if (faults.empty()) faults = default_faults(options.setup, topology);
    std::vector<std::string_view> by_option;
    std::erase_if(faults, [&](Fault fault) {
        const bool is_unwanted =
            std::ranges::count(options.without, fault) > 0 ||
            (options.only.empty() && std::ranges::count(options.without, base_of(fault)) > 0);
        if (is_unwanted) by_option.push_back(fault.name);
        return is_unwanted;
    });
    std::vector<Fault> added = options.with;
    for (const Fault fault : {Fault::request_repeated, Fault::swapped})
        if (options.has_webhooks && option_needed_by(fault, options.setup).empty())
            added.push_back(fault);
    for (const Fault fault : added)
        if (std::ranges::count(faults, fault) + std::ranges::count(options.without, fault) == 0)
            faults.push_back(fault);

    const std::vector<Fault> defaults = default_faults(options.setup, topology);
    for (const Fault fault : every_fault()) {
        const auto is_in = [&](const std::vector<Fault>& list) {
            return std::ranges::count(list, fault) > 0;
        };
        // Flows have a gap of their own for retries, which names the operations.
        const bool is_refused = (fault == Fault::request_retried && options.setup.has_flows()) ||
                                fault == Fault::renamed || fault == Fault::published_twice ||
                                !fits_application(fault, options.setup) ||
                                !option_needed_by(fault, options.setup).empty() ||
                                (options.setup.publish && fault.name == "slow");
        if (!is_in(faults) && !is_in(defaults) && !is_in(options.without) && !is_refused)
            choice.optional.push_back(fault);
    }

    choice.may_retry_without_key =
        options.setup.has_request() && options.only.empty() &&
        std::ranges::count(faults, Fault::request_retried) == 0 &&
        std::ranges::count(options.without, Fault::request_retried) == 0 &&
        !options.setup.has_keyed_request();
    choice.shows_failing_message =
        options.only.empty() && !options.setup.poison && !options.setup.is_producer &&
        std::ranges::count(faults, Fault::always_fails) +
                std::ranges::count(options.without, Fault::always_fails) ==
            0;

    if (!options.only.empty())
        choice.left_out = "kinds of fault that --only leaves out";
    else if (!by_option.empty())
        choice.left_out =
            fmt::format("kinds of fault that --without leaves out: {}", fmt::join(by_option, ", "));
    return choice;
}

}  // namespace redeliver::tester
