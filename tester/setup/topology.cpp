#include "tester/setup/topology.h"

#include <algorithm>

#include "tester/evidence/server_faults.h"

namespace redeliver::tester {

void Topology::add_variables(std::map<std::string, std::string>& environment) const {
    environment.insert(closed_addresses.begin(), closed_addresses.end());
    add_unset_variables(variables, environment);
}

std::uint32_t Topology::replicas_of(const std::string& service) const {
    return std::ranges::find(services, service, &Service::name)->replicas;
}

bool Topology::is_broker(const ServerSpec& server) const {
    return server.is_broker || std::ranges::count(services, server.name, &Service::broker) > 0;
}

std::vector<const WorkerFault*> Topology::faults_of(const ServerSpec& server,
                                                    const Setup& setup) const {
    using Needs = WorkerFault::Needs;
    const Needs most = !is_broker(server)  ? Needs::nothing
                       : setup.is_producer ? Needs::messages
                                           : Needs::consumers;
    std::vector<const WorkerFault*> rows;
    for (const WorkerFault& row : server.faults) {
        if (row.needs > most) continue;
        // The sample of an application has few steps of a broker anyway.
        const bool gets_steps = Fault{row.name} != Fault::silent_connection || row.is_default ||
                                silences_all_steps || (row.when_idle && setup.is_application());
        rows.push_back(gets_steps      ? &row
                       : row.when_idle ? &silence_of_idle_broker
                                       : &silence_of_listeners);
    }
    return rows;
}

bool fits_application(Fault fault, const Setup& setup) {
    return !setup.is_application() ||
           (fault.name != "rolling deployment" && fault != Fault::empty_restart &&
            (fault != Fault::published_twice || !setup.has_own_work()));
}

std::string_view option_needed_by(Fault fault, const Setup& setup) {
    if (base_of(fault) != fault) return {};
    if (fault == Fault::swapped) return setup.requests.size() > 1 ? "" : "two --request options";
    if (fault == Fault::deadlock)
        return setup.postgres && setup.is_application() ? ""
                                                        : "--postgres, and --service or --procfile";
    if (fault == Fault::request_retried || fault == Fault::backlog ||
        fault == Fault::request_repeated || fault == Fault::requests_overlap)
        return setup.has_request() ? "" : "--request or --flow";
    if (first_row(fault).site != WorkerFault::Site::by_role || setup.is_application()) return {};
    if (fault == Fault::second_replica || fault == Fault::deployment)
        return "--service or --procfile";
    if (fault == Fault::always_fails && !setup.is_producer) return {};
    return setup.publish && !setup.is_producer ? "" : "--publish, --service or --procfile";
}

}  // namespace redeliver::tester
