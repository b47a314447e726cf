#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <redeliver/part.h>

/// A replicated log on three nodes. It shows that a broker can be added with public headers alone.
///
/// Followers copy the leader's log every 50 ms. When the leader crashes, the most recent of the
/// other logs takes over. Consumers see an entry once two nodes have it.
namespace toy {

using redeliver::MessageId;
namespace model = redeliver::model;
namespace sim = redeliver::sim;

class Log final : public model::Part {
public:
    enum class Acks : std::uint8_t { leader, majority };
    struct Record {
        std::uint32_t offset = 0;
        MessageId message = MessageId::none;
    };

    explicit Log(redeliver::System& system);
    ~Log() override;

    /// The connections of the actor that makes it.
    class Client {
    public:
        explicit Client(Log& log);
        /// Each returns false or nothing if the request failed or got no reply.
        bool append(MessageId message, Acks acks);
        std::optional<Record> read();
        bool commit(const Record& record);

    private:
        friend Log;
        Log& log_;
        std::array<sim::ConnectionId, 3> connections_{};
    };

    const model::PartInfo& info() const override;
    void tables(std::vector<model::Table>& all) const override;
    std::uint64_t changes() const override { return changes_; }
    std::optional<model::Backlog> backlog() const override;
    std::vector<std::string> selectors() const override { return {"leader"}; }
    sim::NodeId select(std::string_view selector) const override;

private:
    struct Request {
        sim::NodeId client{};
        Record record = {};
        Acks acks = Acks::leader;
        /// Of a fetch: what the follower has.
        std::uint32_t epoch = 0;
        std::uint32_t length = 0;
    };
    struct Reply {
        bool is_ok = false;
        Record record = {};
        std::uint32_t epoch = 0;
        std::vector<MessageId> entries = {};
    };
    struct Replica;

    std::optional<Reply> call(Client& client, sim::OperationKind operation, Request request);
    void serve(sim::Process& self, Replica& replica);
    Reply handle(sim::Process& self, Replica& replica, sim::OperationKind operation,
                 const Request& request);
    void follow(sim::Process& self, Replica& replica);
    void elect();

    sim::World& world_;
    sim::OperationKind append_ = world_.operation("APPEND");
    sim::OperationKind read_ = world_.operation("READ");
    sim::OperationKind commit_ = world_.operation("COMMIT OFFSET");
    sim::OperationKind fetch_ = world_.operation("FETCH");
    redeliver::Counter leader_changed_;
    std::vector<std::unique_ptr<Replica>> replicas_;
    Replica* leader_ = nullptr;
    std::uint32_t epoch_ = 1;
    std::uint32_t high_watermark_ = 0;
    std::uint32_t committed_ = 0;
    std::uint64_t changes_ = 0;
};

/// The payload of the steps about one entry.
template <sim::StepKind number>
struct EntryStep {
    using Timeless = void;
    static constexpr sim::StepKind kind = model::first_part_kind + number;
    std::uint32_t offset;
    std::uint32_t node;
};
using Appended = EntryStep<0>;
using Read = EntryStep<1>;
using Committed = EntryStep<2>;
using Truncated = EntryStep<3>;

struct Elected {
    using Timeless = void;
    static constexpr sim::StepKind kind = 255;  // The highest that there is.
    std::uint32_t epoch;
};

}  // namespace toy
