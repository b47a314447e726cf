#include "tests/fuzz/conversation.h"

#include <map>
#include <utility>

namespace redeliver::fuzz {
namespace {

using namespace std::chrono_literals;
using Role = model::Request::Role;

class Conversation {
public:
    explicit Conversation(model::Server& server) : server_(server) { pass_time(0s); }

    void play(const Turn& turn, std::string_view frame) {
        act(turn);
        if (!frame.empty()) {
            // A client that speaks again has had its answer, so its blocking read has timed out.
            if (clients_.contains(turn.client)) clients_[turn.client].is_due = true;
            serve_all();
            if (!clients_.contains(turn.client)) connect(turn.client);
            // The network may cut a frame anywhere.
            const std::size_t half = frame.size() / 2;
            feed(turn.client, frame.substr(0, half));
            serve(turn.client);
            feed(turn.client, frame.substr(half));
        }
        serve_all();
    }

    /// Reports read what clients have stored, which parses much of it again.
    bool finish() {
        server_.tables();
        server_.notes();
        server_.refusals();
        while (!clients_.empty()) close(clients_.begin()->first);
        return has_step_;
    }

private:
    struct Client {
        model::ConnectionId id;
        bool is_running = false;
        bool is_due = false;
    };

    void connect(unsigned number) {
        const model::ConnectionId id{++connections_};
        clients_.emplace(number, Client{id});
        server_.open(id, 9092);
    }

    void close(unsigned number) {
        if (const auto client = clients_.extract(number)) server_.close(client.mapped().id);
    }

    void feed(unsigned number, std::string_view bytes) try {
        if (!clients_.contains(number)) return;
        clients_[number].is_due = false;
        server_.feed(clients_[number].id, bytes);
    } catch (const model::ProtocolViolation&) {
        close(number);
    }

    void pass_time(sim::Duration time) {
        now_ += time;
        server_.set_time(now_);
        for (auto& [number, client] : clients_) client.is_due = true;
    }

    void act(const Turn& turn) try {
        switch (turn.action) {
        case Action::hang_up: return close(turn.client);
        case Action::second: return pass_time(1s);
        case Action::minute: return pass_time(1min);
        case Action::publish:
            if (model::Inbox* const inbox = server_.inbox();
                inbox != nullptr && inbox->can_publish())
                inbox->publish({{"id", "o-1"}}, {});
            return;
        case Action::fault: injects_fault_ = true; return;
        case Action::next_trial: return server_.next_trial();
        default: return;
        }
    } catch (const model::ProtocolViolation&) {
        close(turn.client);
    }

    /// A request of one client can end the wait of any other.
    void serve_all() {
        for (bool has_changed = true; std::exchange(has_changed, false);)
            for (auto next = clients_.begin(); next != clients_.end();)
                // Serving a client may remove it.
                if (serve((next++)->first)) has_changed = true;
    }

    /// Does one thing for the client. Returns false if there is nothing to do.
    bool serve(unsigned number) try {
        if (!clients_.contains(number)) return false;
        Client& client = clients_[number];
        if (server_.unasked(client.id).closes) {
            close(number);
            return true;
        }
        if (!client.is_running) return execute(client);
        const auto reply = server_.reply(client.id);
        client.is_running = !reply;
        if (reply && reply->closes) close(number);
        return reply.has_value();
    } catch (const model::ProtocolViolation&) {
        close(number);
        return true;
    }

    bool execute(Client& client) {
        const model::Request* const request = server_.request(client.id);
        if (request == nullptr) return false;
        if (request->role == Role::waiting && !(request->timeout && client.is_due)) return false;
        has_step_ |= request->role == Role::ordinary;
        if (!request->faults.empty() && std::exchange(injects_fault_, false))
            server_.inject(*request->faults.begin(), client.id);
        server_.execute(client.id);
        client.is_running = true;
        return true;
    }

    model::Server& server_;
    std::map<unsigned, Client> clients_;
    std::uint64_t connections_ = 0;
    sim::WallTime now_ = sim::wall_start;
    bool injects_fault_ = false;
    bool has_step_ = false;
};

}  // namespace

std::vector<Turn> turns_in(std::string_view input) {
    constexpr std::string_view mark = "\n@@";
    std::vector<Turn> turns;
    for (Turn turn;;) {
        turn.frame = input.substr(0, input.find(mark));
        turns.push_back(turn);
        input.remove_prefix(turn.frame.size());
        if (input.size() < mark.size() + 2) return turns;
        turn.client = static_cast<unsigned char>(input[mark.size()]) % 16U;
        turn.action = Action{input[mark.size() + 1]};
        input.remove_prefix(mark.size() + 2);
    }
}

std::string frame_of(const Turn& turn, Repair repair) {
    std::string frame(turn.frame);
    if (repair != nullptr && turn.action != Action::damage) repair(frame);
    return frame;
}

bool converse(model::Server& server, std::string_view input, Repair repair) {
    Conversation conversation(server);
    for (const Turn& turn : turns_in(input)) conversation.play(turn, frame_of(turn, repair));
    return conversation.finish();
}

}  // namespace redeliver::fuzz
