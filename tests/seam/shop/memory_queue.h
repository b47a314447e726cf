#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <optional>
#include <string_view>
#include <vector>

#include <redeliver/part.h>

namespace shop {

using redeliver::MessageId;
namespace model = redeliver::model;
namespace sim = redeliver::sim;

template <model::Meaning meaning>
struct Step {
    static constexpr sim::StepKind kind = model::first_part_kind + static_cast<int>(meaning);
};

template <model::Meaning meaning>
constexpr model::StepInfo step(std::string_view name) {
    return {.kind = Step<meaning>::kind,
            .name = name,
            .line = [](const model::StepContext&, model::Line&) {},
            .meaning = meaning};
}

/// A broker that its clients reach without a network, so that a test decides every step of it.
class MemoryQueue final : public model::Part {
public:
    explicit MemoryQueue(redeliver::System& system) { system.add_node(*this, {.name = "queue"}); }

    std::deque<MessageId> messages;
    std::optional<sim::Instant> deadline;

    void publish(MessageId message) {
        messages.push_back(message);
        note<model::Meaning::published>(message);
    }
    void settle_first() {
        note<model::Meaning::settled>(messages.front());
        messages.pop_front();
    }
    template <model::Meaning meaning>
    static void note(MessageId message) {
        sim::Process::current()->record(message, Step<meaning>{});
    }

    const model::PartInfo& info() const override {
        using enum model::Meaning;
        static constexpr std::array steps = {
            step<accepted>("Accepted"), step<published>("Published"), step<settled>("Settled"),
            step<dead_lettered>("DeadLettered"), step<dropped>("Dropped")};
        static constexpr std::array<std::string_view, 1> background = {"HEARTBEAT"};
        static constexpr model::PartInfo queue{
            .name = "queue", .steps = steps, .background = background};
        return queue;
    }
    void tables(std::vector<model::Table>& /*all*/) const override {}
    std::uint64_t changes() const override { return 0; }
    std::optional<model::Backlog> backlog() const override {
        return model::Backlog{.unread = messages.size(), .next_deadline = deadline};
    }
};

}  // namespace shop
