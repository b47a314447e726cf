#include "tester/trial/recovery_breaks.h"

namespace redeliver::tester {

void RecoveryBreaks::begin(model::Server& server) {
    server_ = &server;
    Gate& gate = trial_.gate;
    for (Worker& worker : trial_.pool.workers()) {
        if (!worker.child) continue;
        broken_[worker.client] = {};
        for (const ConnectionId id : gate.connections_of(worker.client)) {
            if (gate.at(id).server != &server) continue;
            gate.cut(id);
            std::erase(worker.waiting, id);
        }
        server.time_out_client(gate.port_of(worker.client, server));
        trial_.disturb(worker);
    }
}

bool RecoveryBreaks::breaks_at(ConnectionId id, Worker& worker, const model::Request& request) {
    const auto names = broken_.find(worker.client);
    if (trial_.gate.at(id).server != server_ || names == broken_.end() ||
        request.role == model::Request::Role::waiting || !names->second.insert(request.name).second)
        return false;
    trial_.record.last_breaks[worker.name] = request.name;
    timeline_.log(Event::Kind::cut, worker.name, 0, "loses its connection at " + request.name);
    trial_.gate.cut(id);
    trial_.disturb(worker);
    return true;
}

}  // namespace redeliver::tester
