#include "tester/campaign/application_data.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include <fmt/format.h>

#include "tester/messages/request_history.h"
#include "tester/sandbox/restore_files.h"

namespace redeliver::tester {
namespace {

using model::Place;

void add_or_cancel(const Row& row, std::vector<Row>& rows, std::vector<Row>& opposites) {
    if (const auto found = std::ranges::find(opposites, row); found != opposites.end())
        opposites.erase(found);
    else
        rows.push_back(row);
}

template <class Tables>
std::set<std::string> names_in(const Tables& some, const Tables& others) {
    std::set<std::string> names;
    for (const Tables* const tables : {&some, &others})
        for (const auto& [name, table] : *tables) names.insert(name);
    return names;
}

/// Which key of a pattern holds the data is a cell, so that its number is compared if it is stable.
std::vector<Row> rows_of(const Place& place) {
    std::vector<Row> rows;
    if (place.kind == Place::Kind::map) rows.push_back({{"key", place.name}});
    for (const model::Item& item : place.items) {
        if (place.kind == Place::Kind::map)
            add_cell(rows.front(), masked(item.text), item.value);
        else if (place.kind == Place::Kind::calls)
            add_cell(rows.emplace_back(), "", item.value);
        else
            add_cell(rows.emplace_back(Row{{"key", place.name}}), "value", item.text);
    }
    return rows;
}

}  // namespace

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
    in_stores_.clear();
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
    in_stores_.clear();
    for (Store* const store : servers_.stores()) store->begin();
    if (files_) {
        begun_files_ = files_->save(first_files_ ? *first_files_ : seed_->files);
        if (!first_files_) first_files_ = begun_files_;
    }
    for (model::Server* const server : servers_.all()) {
        server->next_trial();
        server->keep_start_state();
    }
    begun_in_servers_ = tables_of_servers();
}

bool ApplicationData::restore(const std::set<std::string>& used_servers,
                              const std::vector<pid_t>& processes) {
    bool is_restored = !files_ || restore_files(*files_, begun_files_, processes);
    for (Store* const store : servers_.stores()) is_restored = is_restored && store->undo();
    in_stores_.clear();
    for (model::Server* const server : servers_.all())
        if (is_restored && used_servers.contains(std::string(server->name())))
            is_restored = server->restore_start_state();
    return is_restored;
}

ApplicationData::Tables ApplicationData::tables_of_servers() const {
    Tables tables;
    for (model::Server* const server : servers_.all()) {
        const std::vector<std::string> inputs =
            server->inbox() ? server->inbox()->inputs() : std::vector<std::string>();
        for (const Place& place : server->places()) {
            // What expires is a cache or a lock, and what services consume is on its way.
            if (place.expires_in || place.is_internal || place.items.empty() ||
                std::ranges::count(inputs, place.name) > 0)
                continue;
            const std::string name = place.kind == Place::Kind::calls
                                         ? without_path_ids(place.name)
                                         : fmt::format("{} {}", server->name(), masked(place.name));
            // No producer can avoid sending a message again.
            if (place.kind == Place::Kind::queue || place.kind == Place::Kind::topic)
                tables[name] = {{{"messages", "at least one"}}};
            else
                std::ranges::move(rows_of(place), std::back_inserter(tables[name]));
        }
    }
    for (auto& [name, rows] : tables) std::ranges::sort(rows);
    return tables;
}

Changes ApplicationData::changes() {
    for (Store* const store : servers_.stores())
        for (const Write& write : store->take_writes()) {
            auto& [added, removed] = in_stores_[write.place];
            if (write.before) add_or_cancel(*write.before, removed, added);
            if (write.after) add_or_cancel(*write.after, added, removed);
            if (added.empty() && removed.empty()) in_stores_.erase(write.place);
        }
    Changes all = in_stores_;
    Tables now = tables_of_servers();
    for (const std::string& name : names_in(begun_in_servers_, now)) {
        const std::vector<Row>& before = begun_in_servers_[name];
        if (before == now[name]) continue;
        std::ranges::set_difference(now[name], before, std::back_inserter(all[name].added));
        std::ranges::set_difference(before, now[name], std::back_inserter(all[name].removed));
    }
    return all;
}

std::map<std::string, std::string> ApplicationData::written_files() const {
    if (!files_) return {};
    return files_->written_since(begun_files_);
}

bool ApplicationData::has_left_files(const std::vector<pid_t>& processes) const {
    return files_ && have_left_files(*files_, begun_files_, processes);
}

std::vector<ApplicationData::Leftover> ApplicationData::leftovers() const {
    using State = model::Item::State;
    const auto is_unfinished = [](const model::Item& item) {
        return item.state == State::unread || item.state == State::delivered;
    };
    std::vector<Leftover> all;
    for (model::Server* const broker : servers_.brokers())
        for (const Place& place : broker->places())
            if (std::ranges::any_of(place.items, is_unfinished))
                all.push_back({place.name, servers_.style_of(*broker).has_groups});
    return all;
}

}  // namespace redeliver::tester
