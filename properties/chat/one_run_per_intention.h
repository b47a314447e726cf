#pragma once

#include <cstdint>

#include "properties/chat/fold.h"
#include "properties/checking/run_table.h"

namespace redeliver::properties {

/// `one_run_per_intention`: what gate one is for. Vacuous unless some message was submitted twice.
class OneRunPerIntention final : public Fold<OneRunPerIntention> {
public:
    explicit OneRunPerIntention(const Terms& terms = {});

    void on(const sim::Step& step, const model::Submitted&);
    void on(const sim::Step& step, const model::Accepted& accepted);

private:
    struct Intention {
        std::uint32_t submissions = 0;
        std::uint32_t runs = 0;
        sim::Subject first = sim::Subject::none;
    };

    void clear() override { intentions_.clear(); }

    RunTable<Intention> intentions_{terms().places};
};

}  // namespace redeliver::properties
