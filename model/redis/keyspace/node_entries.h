#pragma once

#include <utility>
#include <vector>

#include "model/redis/protocol/replies.h"
#include "sim/packed_page.h"

namespace redeliver::model::redis {

/// The undeleted entries of one node (block) of a stream. They can be packed (compressed) to save
/// memory, and are unpacked on the next access.
class NodeEntries {
public:
    std::size_t size() const { return packed_.empty() ? open_.size() : packed_.rows(); }
    bool empty() const { return size() == 0; }
    bool is_packed() const { return !packed_.empty(); }

    /// Returns the entries, and unpacks them first if needed. They stay valid until `pack`.
    const std::vector<Entry>& open() const {
        if (!packed_.empty()) [[unlikely]]
            unpack();
        return open_;
    }
    std::vector<Entry>& open() {
        return const_cast<std::vector<Entry>&>(std::as_const(*this).open());
    }
    /// Returns a copy of the entries. A packed node stays packed.
    std::vector<Entry> copy() const;

    /// Compresses the entries, unless one is large. Large entries have too little in common to
    /// compress well.
    void pack() const;

private:
    [[gnu::noinline]] void unpack() const;

    /// The entries are either in `open_` or in `packed_`, never in both.
    mutable std::vector<Entry> open_;
    mutable sim::PackedPage packed_;
};

}  // namespace redeliver::model::redis
