#pragma once

#include <functional>
#include <thread>
#include <vector>

#include "tester/world/process/descriptor.h"

namespace redeliver::tester {

/// Passes connections on to a server, in a thread of its own. They are no steps.
class PortForwarder {
public:
    /// `connect` returns a socket that does not block, or a closed one. Throws NotTestable.
    PortForwarder(std::vector<Descriptor> listeners, std::function<Descriptor()> connect);
    ~PortForwarder();
    PortForwarder(const PortForwarder&) = delete;
    PortForwarder& operator=(const PortForwarder&) = delete;

private:
    void run() const;

    std::vector<Descriptor> listeners_;
    std::function<Descriptor()> connect_;
    /// An eventfd that ends the thread.
    Descriptor stop_;
    std::thread thread_;
};

}  // namespace redeliver::tester
