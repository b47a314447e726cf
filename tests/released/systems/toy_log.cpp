#include "toy_log.h"

#include <algorithm>
#include <chrono>
#include <tuple>

namespace toy {

using namespace std::chrono_literals;

struct Log::Replica final : sim::Inbox<Request, Reply> {
    explicit Replica(Log& of)
        : Inbox(of.world_,
                [](const Reply& reply) -> std::uint64_t {
                    return reply.is_ok ? 1 + reply.record.offset : 0;
                }),
          log(of) {}

    void on_crash(sim::CrashOf of) override {
        Inbox::on_crash(of);
        if (log.leader_ != this) return;
        log.leader_ = nullptr;
        log.elect();
    }
    void on_restart() override {
        if (log.leader_ == nullptr) log.elect();
    }
    std::uint32_t length() const { return static_cast<std::uint32_t>(entries.size()); }
    std::uint32_t number() const { return static_cast<std::uint32_t>(node); }

    Log& log;
    sim::NodeId node{};
    // These two are on its disk.
    std::vector<MessageId> entries;
    std::uint32_t epoch = 1;
};

Log::Log(redeliver::System& system)
    : world_(system.world()),
      leader_changed_(system.rare_path("leader_changed", "Another node became the leader.")) {
    for (int number = 1; number <= 3; ++number) {
        Replica& replica = *replicas_.emplace_back(std::make_unique<Replica>(*this));
        const auto boot = [this, &replica](sim::World& world, sim::NodeId node) {
            // Appends wait for fetches, so one handler would not be enough.
            for (int handler = 0; handler < 4; ++handler)
                world.spawn(node, [this, &replica](sim::Process& self) { serve(self, replica); });
            world.spawn(node, [this, &replica](sim::Process& self) { follow(self, replica); });
        };
        replica.node = system.add_node(
            *this, {.name = "log-" + std::to_string(number), .boot = boot, .service = &replica});
    }
    leader_ = replicas_.front().get();
}

Log::~Log() = default;

void Log::elect() {
    std::vector<Replica*> alive;
    for (const auto& replica : replicas_)
        if (world_.node(replica->node).is_alive) alive.push_back(replica.get());
    if (alive.size() < 2) return;
    leader_ = std::ranges::max(
        alive, {}, [](const Replica* each) { return std::tuple(each->epoch, each->length()); });
    leader_->epoch = ++epoch_;
    ++changes_;
    leader_changed_.add();
    world_.record(leader_->node, sim::subject_of(leader_->node), Elected{epoch_});
}

void Log::serve(sim::Process& self, Replica& replica) {
    while (const auto received = replica.receive(self))
        replica.reply(self, *received,
                      handle(self, replica, received->address.operation, received->request));
}

Log::Reply Log::handle(sim::Process& self, Replica& replica, sim::OperationKind operation,
                       const Request& request) {
    if (&replica != leader_) return {};
    if (operation == fetch_) {
        if (request.epoch == epoch_ && request.length > high_watermark_) {
            high_watermark_ = request.length;
            ++changes_;
        }
        return {.is_ok = true, .epoch = epoch_, .entries = replica.entries};
    }
    if (operation == read_) {
        if (committed_ >= high_watermark_) return {};
        const Record next{committed_, replica.entries[committed_]};
        world_.record(request.client, next.message, Read{next.offset, replica.number()});
        return {.is_ok = true, .record = next};
    }
    ++changes_;
    if (operation == commit_) {
        committed_ = std::max(committed_, request.record.offset + 1);
        world_.record(request.client, request.record.message,
                      Committed{request.record.offset, replica.number()});
        return {.is_ok = true};
    }
    const std::uint32_t offset = replica.length();
    replica.entries.push_back(request.record.message);
    world_.record(request.client, request.record.message, Appended{offset, replica.number()});
    if (request.acks == Acks::leader) return {.is_ok = true};
    for (int look = 0; look < 50 && high_watermark_ <= offset; ++look) self.sleep_for(10ms);
    return {.is_ok = high_watermark_ > offset};
}

void Log::follow(sim::Process& self, Replica& replica) {
    Client client(*this);
    while (true) {
        self.sleep_for(50ms);
        if (&replica == leader_) continue;
        const auto reply =
            call(client, fetch_, {.epoch = replica.epoch, .length = replica.length()});
        if (!reply || reply->epoch != epoch_) continue;
        const auto differs = std::ranges::mismatch(replica.entries, reply->entries).in1;
        const std::vector<MessageId> old(differs, replica.entries.end());
        std::uint32_t offset = replica.length() - static_cast<std::uint32_t>(old.size());
        if (replica.epoch != reply->epoch || replica.entries != reply->entries) ++changes_;
        replica.entries = reply->entries;
        replica.epoch = reply->epoch;
        for (const MessageId lost : old) self.record(lost, Truncated{offset++, replica.number()});
    }
}

std::optional<Log::Reply> Log::call(Client& client, sim::OperationKind operation, Request request) {
    if (leader_ == nullptr) return {};
    sim::Process& self = *sim::Process::current();
    request.client = self.node();
    const std::size_t which = leader_->number() - replicas_.front()->number();
    const sim::RequestTo to{.connection = client.connections_[which],
                            .operation = operation,
                            .subject = request.record.message,
                            .timeout = 1s};
    auto outcome = sim::send(self, leader_->exchanges(), to, request).await(self);
    if (!outcome.arrived() || !outcome->is_ok) return {};
    return std::move(outcome.value());
}

Log::Client::Client(Log& log) : log_(log) {
    const sim::NodeId self = sim::Process::current()->node();
    for (std::size_t i = 0; i < connections_.size(); ++i)
        if (log.replicas_[i]->node != self)
            connections_[i] = log.world_.network().connect(self, log.replicas_[i]->node);
}

bool Log::Client::append(MessageId message, Acks acks) {
    return log_.call(*this, log_.append_, {.record = {.message = message}, .acks = acks})
        .has_value();
}

std::optional<Log::Record> Log::Client::read() {
    const auto reply = log_.call(*this, log_.read_, {});
    return reply ? std::optional(reply->record) : std::nullopt;
}

bool Log::Client::commit(const Record& record) {
    return log_.call(*this, log_.commit_, {.record = record}).has_value();
}

void Log::tables(std::vector<model::Table>& all) const {
    model::Table state{"state of the log", {{"name"}, {"value"}}};
    state.rows = {{"leader", leader_ == nullptr ? "none" : world_.node(leader_->node).spec.name},
                  {"high watermark", std::to_string(high_watermark_)},
                  {"committed", std::to_string(committed_)}};
    all.push_back(std::move(state));
    for (const auto& replica : replicas_) {
        const std::string& node = world_.node(replica->node).spec.name;
        model::Table table{"entries of " + node,
                           {{"offset"}, {"message", model::Column::Shows::message}},
                           {},
                           node};
        for (const MessageId message : replica->entries)
            table.rows.push_back({std::to_string(table.rows.size()), world_.text(message)});
        all.push_back(std::move(table));
    }
}

std::optional<model::Backlog> Log::backlog() const {
    // Without a leader, the world is not at rest anyway.
    return model::Backlog{.unread = leader_ == nullptr ? 0 : leader_->length() - committed_};
}

sim::NodeId Log::select(std::string_view) const {
    return leader_ == nullptr ? sim::NodeId::none : leader_->node;
}

}  // namespace toy
