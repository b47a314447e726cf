#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "tester/evidence/write.h"

namespace redeliver::tester {

/// Learns from trials without faults which headers tell one call from another.
class CallIds {
public:
    /// Call it once for each trial.
    void learn(const std::vector<Write>& writes);

    /// Whether each of several calls to this place has had a value of its own in the header.
    bool identifies(const std::string& place, const std::string& header) const;
    /// Whether two different calls to this place have had the same value in the header.
    bool is_shared(const std::string& place, const std::string& header) const;

private:
    struct Header {
        /// For each value: the number of its trial, and the cells of its call as a hash.
        std::map<std::string, std::pair<std::size_t, std::size_t>> calls;
        bool is_shared = false;
    };

    std::size_t trials_ = 0;
    std::map<std::pair<std::string, std::string>, Header> headers_;
};

}  // namespace redeliver::tester
