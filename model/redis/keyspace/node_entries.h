#pragma once

#include <utility>
#include <vector>

#include "model/redis/protocol/replies.h"
#include "sim/packed_page.h"

namespace redeliver::model::redis {

/// The live entries of one node of a stream. They can be packed until somebody comes back to them.
class NodeEntries {
public:
    std::size_t size() const { return packed_.empty() ? open_.size() : packed_.rows(); }
    bool empty() const { return size() == 0; }
    bool is_packed() const { return !packed_.empty(); }

    /// They stay there until `pack`.
    const std::vector<Entry>& open() const {
        if (!packed_.empty()) [[unlikely]]
            unpack();
        return open_;
    }
    std::vector<Entry>& open() {
        return const_cast<std::vector<Entry>&>(std::as_const(*this).open());
    }
    /// Leaves them packed if they are.
    std::vector<Entry> copy() const;

    /// Large entries are left as they are: they have little in common.
    void pack() const;

private:
    [[gnu::noinline]] void unpack() const;

    mutable std::vector<Entry> open_;  // One of these two.
    mutable sim::PackedPage packed_;
};

}  // namespace redeliver::model::redis
