#include "tester/topology/topology.h"

#include <algorithm>

namespace redeliver::tester {

bool Topology::is_broker(const ServerSpec& server) const {
    return std::ranges::count(services, server.name, &Service::broker) > 0;
}

std::vector<const WorkerFault*> Topology::faults_of(const ServerSpec& server,
                                                    const Setup& setup) const {
    using Needs = WorkerFault::Needs;
    const Needs most = !is_broker(server)  ? Needs::nothing
                       : setup.is_producer ? Needs::messages
                                           : Needs::consumers;
    std::vector<const WorkerFault*> rows;
    for (const WorkerFault& row : server.faults)
        if (row.needs <= most) rows.push_back(&row);
    return rows;
}

}  // namespace redeliver::tester
