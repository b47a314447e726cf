#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "tester/evidence/messages/message_tracker.h"

namespace redeliver::tester {

/// A write of the --publish command that names a message.
struct PublishedWrite {
    /// `now` is the command's time, in seconds since 1970.
    PublishedWrite(const model::Request& request, Messages named, double now);

    Messages messages;
    std::size_t size = 0;
    /// Also those inside base64 and other encodings.
    std::multiset<std::string> words;
    /// How far from `now` each time in it is, in seconds.
    std::vector<double> times;
};

/// What the --publish command writes whenever it runs for one trial.
class PublishPattern {
public:
    /// Keeps what this run has in common with the earlier ones.
    void learn(const std::vector<PublishedWrite>& run);
    /// Whether two runs have agreed, and have sent their messages one at a time.
    bool is_known() const;
    std::size_t size() const { return writes_.size(); }
    bool matches(std::size_t position, const PublishedWrite& write) const;

private:
    std::vector<PublishedWrite> writes_;
    std::uint32_t runs_ = 0;
};

}  // namespace redeliver::tester
