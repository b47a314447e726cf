#include "tester/trial/state/shared_publisher.h"

#include <algorithm>
#include <csignal>
#include <utility>

#include <fmt/format.h>

#include "tester/world/sandbox/sandbox.h"

namespace redeliver::tester {

PublishProcess::PublishProcess(const TrialContext& context, const std::vector<std::string>& keys)
    : gate(context.gate),
      program{.fence = context.pool.make_fence(), .clock = context.pool.make_clock()} {
    const Setup& setup = context.setup;
    std::string words;
    for (const std::string& key : keys)
        words += fmt::format("{}'{}'", words.empty() ? "" : " ", replaced(key, "'", "'\\''"));
    std::string text = replaced(*setup.publish, "{keys}", words);
    Child::Command command = {.words = {},
                              .fence = program.fence.get(),
                              .without_variables = context.topology.hidden_variables,
                              .name = "the --publish command"};
    for (model::Server* const server : context.servers.all()) {
        if (server != &context.servers.entry() && !server->is_cached_by_clients()) continue;
        const std::uint16_t port = gate.listen(client, *server, program.fence.get());
        command.environment.merge(server->environment(port));
        for (const auto& [placeholder, value] : server->placeholders(port))
            text = replaced(std::move(text), placeholder, value);
    }
    // Its statements are no steps, so it reaches the copy of the database directly.
    if (const Sandbox* const sandbox = context.pool.network().sandbox()) {
        for (const Sandbox::ServerAddress& address : sandbox->servers()) {
            const model::Server& server =
                context.servers.at(context.servers.index_of(address.name));
            if (gate.serves(client, server)) continue;
            program.fence->forward(address.port, address.socket);
            command.environment.merge(server.environment(address.port));
        }
    }
    for (const Store* const store : context.servers.stores())
        command.environment.merge(store->directed({}).environment);
    if (program.clock) command.environment.merge(program.clock->environment());
    context.topology.add_variables(command.environment);
    command.words = {"/bin/sh", "-c", text};
    context.pool.network().admit(client, command);
    program.child = std::make_unique<Child>(command);
}

PublishProcess::~PublishProcess() { gate.remove_client(client); }

bool PublishProcess::has_only_used_broker() const {
    if (!program.clock || program.clock->file_changes() > 0) return false;
    // A program that ignores the preloaded library shows no connection at all.
    std::set<Peer> peers = program.clock->peers();
    std::erase_if(peers, [](const Peer& peer) { return peer.is_name_service(); });
    return !peers.empty() && std::ranges::all_of(peers, [&](const Peer& peer) {
        return peer.is_loopback() && gate.has_listened_on(peer.port);
    });
}

void SharedPublisher::copy_baseline(const SharedPublisher& other) {
    pattern_ = other.pattern_;
    is_fit_ = other.is_fit_;
    has_failed_ = other.has_failed_;
}

void SharedPublisher::learn(const std::vector<PublishedWrite>& writes, bool is_all) {
    pattern_.learn(writes);
    // The first run may also compile its code, and create the queue.
    is_fit_ = is_all;
}

std::uint64_t SharedPublisher::reserve(const TrialContext& context, const TrialPlan& plan,
                                       std::uint32_t count) {
    constexpr std::uint32_t most_keys = 150;
    // A client of the other brokers does not wait for each message, and would miss its heartbeats.
    const model::DeliveryStyle& style = context.servers.style_of(context.servers.entry());
    const bool can_share = is_fit_ && pattern_.is_known() && !*has_failed_ && !style.pushes &&
                           !style.has_groups && !context.is_exhaustive && !context.poison &&
                           !context.message.is_ordered() && context.shared_time.stands();
    const bool is_usual =
        (plan.fault ? plan.fault->fault != Fault::empty_restart : plan.is_probe) &&
        plan.processes == Processes::kept && plan.messages == 0 &&
        (count == 1 || !has_single_message(plan));
    if (std::exchange(offered_, std::nullopt)) stop();
    if (!can_share || !is_usual || 2 * count > most_keys) {
        stop();
        return context.numbers.reserve(count);
    }
    // Workers may rely on numbers that only grow.
    if (next_ == end_ || context.numbers.end_of_reserved() != end_) {
        stop();
        const std::uint32_t keys = most_keys - most_keys % count;
        next_ = context.numbers.reserve(keys);
        end_ = next_ + keys;
    }
    offered_ = std::exchange(next_, next_ + count);
    return *offered_;
}

std::unique_ptr<PublishProcess> SharedPublisher::take(const TrialContext& context) {
    const std::optional<std::uint64_t> first = std::exchange(offered_, std::nullopt);
    if (!first) return {};
    if (process_) {
        process_->program.account = {};
        process_->program.child->signal(SIGCONT);
        return std::move(process_);
    }
    std::vector<std::string> keys;
    for (std::uint64_t number = *first; number < end_; ++number)
        keys.push_back(context.message.key(number));
    return std::make_unique<PublishProcess>(context, keys);
}

}  // namespace redeliver::tester
