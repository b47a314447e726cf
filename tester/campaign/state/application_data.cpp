#include "tester/campaign/state/application_data.h"

#include <algorithm>
#include <utility>

#include "tester/world/sandbox/restore_files.h"
#include "tester/world/writes/file_writes.h"

namespace redeliver::tester {

void ApplicationData::copy_originals() {
    for (Store* const store : servers_.stores()) store->load(store->dump_original());
}

std::shared_ptr<const ApplicationData::Seed> ApplicationData::make_seed(
    std::vector<Gate::Input> requests) {
    Seed seed = {.requests = std::move(requests)};
    for (Store* const store : servers_.stores()) seed.dumps.push_back(store->dump());
    if (files_) seed.files = files_->save();
    return seed_ = std::make_shared<const Seed>(std::move(seed));
}

void ApplicationData::use_seed(std::shared_ptr<const Seed> seed) {
    seed_ = std::move(seed);
    if (files_) reset_files(*files_, seed_->files);
    for (std::size_t i = 0; i < seed_->dumps.size(); ++i)
        servers_.stores()[i]->load(seed_->dumps[i]);
}

void ApplicationData::reset() {
    prepared_files_.reset();
    if (first_files_) reset_files(*files_, *first_files_);
    for (std::size_t i = 0; i < seed_->dumps.size(); ++i)
        servers_.stores()[i]->reset(seed_->dumps[i]);
    replay(seed_->requests);
}

void ApplicationData::replay(const std::vector<Gate::Input>& requests) const {
    // The gate numbers its connections from 1.
    constexpr std::uint64_t first_id = std::uint64_t{1} << 62U;
    std::map<ConnectionId, model::Server*> connections;
    for (const Gate::Input& input : requests) {
        model::Server& server = servers_.at(servers_.index_of(input.server));
        const ConnectionId id{first_id + static_cast<std::uint64_t>(input.connection)};
        if (connections.emplace(id, &server).second) server.open(id, 0);
        server.feed(id, input.bytes);
        while (const model::Request* const request = server.request(id)) {
            if (request->role == model::Request::Role::waiting) break;
            server.execute(id);
            if (!server.reply(id)) break;
        }
    }
    for (const auto& [id, server] : connections) server->close(id);
}

void ApplicationData::begin() {
    prepared_files_.reset();
    for (Store* const store : servers_.stores()) store->begin();
    if (files_) {
        begun_files_ = files_->save(first_files_ ? *first_files_ : seed_->files);
        if (!first_files_) first_files_ = begun_files_;
    }
    for (model::Server* const server : servers_.all()) {
        server->next_trial();
        server->keep_start_state();
    }
}

bool ApplicationData::restore(const std::set<std::string>& used_servers,
                              const std::vector<pid_t>& processes) {
    bool is_restored = !files_ || restore_files(*files_, begun_files_, processes);
    undo_failure_.clear();
    for (Store* const store : servers_.stores())
        if (is_restored && !store->undo()) {
            is_restored = false;
            undo_failure_ = store->undo_failure();
        }
    prepared_files_.reset();
    return is_restored && restore_servers(used_servers);
}

bool ApplicationData::restore_servers(const std::set<std::string>& used_servers) const {
    return std::ranges::all_of(servers_.all(), [&](model::Server* server) {
        return !used_servers.contains(std::string(server->name())) || server->restore_start_state();
    });
}

void ApplicationData::skip_writes() {
    for (Store* const store : servers_.stores()) store->take_writes();
    if (files_) prepared_files_ = files_->save(begun_files_);
}

std::vector<Write> ApplicationData::file_writes(const std::vector<std::string>& patterns) const {
    if (!files_ || patterns.empty()) return {};
    return tester::file_writes(*files_, prepared_files_ ? *prepared_files_ : begun_files_,
                               patterns);
}

std::vector<std::string> ApplicationData::changed_files() const {
    if (!files_) return {};
    return tester::changed_files(*files_, prepared_files_ ? *prepared_files_ : begun_files_);
}

std::map<std::string, std::string> ApplicationData::written_files() const {
    if (!files_) return {};
    return files_->written_since(begun_files_);
}

bool ApplicationData::has_left_files(const std::vector<pid_t>& processes) const {
    return files_ && have_left_files(*files_, begun_files_, processes);
}

std::vector<Leftover> ApplicationData::leftovers() const {
    using State = model::Item::State;
    const auto is_unfinished = [](const model::Item& item) {
        return item.state == State::unread || item.state == State::delivered;
    };
    std::vector<Leftover> all;
    for (model::Server* const broker : servers_.brokers())
        for (const model::Place& place : broker->places())
            if (std::ranges::any_of(place.items, is_unfinished))
                all.push_back({place.name, servers_.style_of(*broker).has_groups});
    return all;
}

}  // namespace redeliver::tester
