#include "scenarios/own/absent_part.h"

#include "sim/node.h"

namespace redeliver::own {

namespace {

struct AbsentPart final : model::Part {
    explicit AbsentPart(const model::PartInfo& of) : kind(of) {}

    const model::PartInfo& info() const override { return kind; }
    void tables(std::vector<model::Table>&) const override {}
    std::uint64_t changes() const override { return 0; }
    std::optional<model::Backlog> backlog() const override { return {}; }

    const model::PartInfo& kind;
};

}  // namespace

void declare_part(System& system, const model::PartInfo& part) {
    system.add_node(AbsentPart(part), {});
}

}  // namespace redeliver::own
