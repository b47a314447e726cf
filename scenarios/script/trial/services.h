#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "scenarios/pipeline/endpoint.h"
#include "scenarios/pipeline/server_load.h"
#include "scenarios/script/engine/interpreter.h"
#include "scenarios/script/trial/task.h"

namespace redeliver::script {

class Script;
class Worker;

/// The third parties of one trial. Their functions share one interpreter, which no crash resets.
class Services final : private Host {
public:
    explicit Services(Script& script) : script_(script) {}

    /// Adds a node for each service.
    void add_all();
    /// Carries out `http` in the worker's process.
    Reply call(Worker& worker, Task& task);
    /// The service's state as JSON.
    const std::string& state_of(std::size_t service) const { return running_[service].state; }
    std::string settings_read();

private:
    struct Exchange {
        std::string request;
        std::optional<std::string> key;
        /// JSON, or `!` and the text of an error.
        std::string reply = {};
    };
    struct Remembered {
        sim::Instant since;
        std::string reply;
    };
    struct Running {
        pipeline::ServerLoad load;
        sim::OperationKind operation = 0;
        std::string state = "{}";
        std::map<std::string, Remembered> keys = {};
        std::unique_ptr<pipeline::Endpoint> endpoint = {};
    };

    pipeline::Answer serve(std::size_t index, const pipeline::Request& request);
    Interpreter& interpreter();
    Reply answer(const Call& call) override;
    void begin(Call call) override;

    Script& script_;
    std::deque<Running> running_;
    /// The contents of all calls. A request has the index of its own as Request::child.
    std::deque<Exchange> exchanges_;
    std::shared_ptr<Interpreter> interpreter_;
};

}  // namespace redeliver::script
