#include "tests/kafka/model/groups/commands.h"

#include <algorithm>
#include <chrono>
#include <sstream>
#include <stdexcept>
#include <utility>

namespace redeliver::group_conformance {

namespace {

using kafka::Error;
using std::to_string;

std::vector<std::string> split(const std::string& text, char separator) {
    std::vector<std::string> parts;
    std::istringstream stream{text == "none" ? "" : text};
    for (std::string part; std::getline(stream, part, separator);) parts.push_back(part);
    return parts;
}

kafka::Duration milliseconds(const std::string& word) {
    return std::chrono::milliseconds{std::stoll(word)};
}

kafka::TopicId topic_id(const std::string& word) {
    return static_cast<kafka::TopicId>(std::stoul(word));
}

std::string text(Error error) { return std::string{kafka::name_of(error)}; }

std::string text(kafka::TopicPartition partition) {
    return to_string(partition.topic) + '.' + to_string(partition.partition);
}

std::string text(const std::vector<kafka::TopicPartition>& partitions) {
    std::string list;
    for (const kafka::TopicPartition partition : partitions)
        list += (list.empty() ? "" : ",") + text(partition);
    return '[' + list + ']';
}

std::string text(const kafka::JoinAnswer& answer) {
    if (answer.error != Error::none) return text(answer.error);
    std::string line = "NONE id=" + answer.member_id +
                       " generation=" + to_string(answer.generation) +
                       " protocol=" + answer.protocol + " leader=" + answer.leader;
    for (const auto& [id, instance_id, metadata] : answer.members) {
        line += ' ' + id;
        line += '/' + instance_id.value_or("-");
        line += '/' + metadata;
    }
    return line;
}

std::string text(const kafka::SyncAnswer& answer) {
    return text(answer.error) + " assignment=" + answer.assignment;
}

std::string text(const kafka::GroupDescription& group) {
    if (group.state.empty()) return "no-group";
    std::string line = (group.is_classic ? "classic:" : "consumer:") + std::string{group.state} +
                       ' ' + to_string(group.generation);
    for (const auto& member : group.members)
        line += ' ' + member.id + '=' +
                (group.is_classic ? member.assignment : text(member.partitions));
    return line;
}

}  // namespace

void Client::set_generation(kafka::Epoch next) {
    if (next != generation) previous_generation = std::exchange(generation, next);
}

std::string Interpreter::answer(const std::string& line) {
    words_ = split(line, ' ');
    ++line_number_;
    if (!coordinator_ && words_.at(0) != "reset")
        throw std::invalid_argument{"a script must begin with reset"};
    const kafka::GroupDescription before = group();
    const std::size_t offsets = coordinator_ ? coordinator_->all_committed("g").size() : 0;

    std::string outcome = run();
    if (words_[0] == "reset") return outcome;
    outcome += take_answers();
    if (group().members.size() < before.members.size()) outcome += " fewer-members";
    if (coordinator_->all_committed("g").size() < offsets) outcome += " fewer-offsets";
    return outcome + " | " + text(group());
}

std::string Interpreter::run() {
    const std::string& command = words_.at(0);
    if (command == "heartbeat") return text(coordinator_->heartbeat(sender(), now_));
    if (command == "leave") return text(coordinator_->leave(sender(), now_));
    if (command == "expel") return expel();
    if (command == "beat") return beat();
    if (command == "commit" || command == "txncommit") return commit();
    if (command == "fetch") return fetch();

    if (command == "reset") {
        reset();
    } else if (command == "join") {
        join();
    } else if (command == "sync") {
        sync();
    } else if (command == "marker") {
        coordinator_->complete_transaction(
            std::stoll(words_.at(1)), words_.at(2) == "commit" ? kafka::TransactionResult::commit
                                                               : kafka::TransactionResult::abort);
    } else if (command == "partitions") {
        std::int32_t& count = partition_counts_[topic_id(words_.at(1))];
        count = std::max(count, std::stoi(words_.at(2)));
        coordinator_->set_partitions(topic_id(words_[1]), count);
    } else if (command == "sleep") {
        sleep(milliseconds(words_.at(1)));
    } else if (command == "failover") {
        coordinator_->fail_over(now_);
        waiting_.clear();
    } else {
        throw std::invalid_argument{"unknown command"};
    }
    return "done";
}

void Interpreter::reset() {
    coordinator_.emplace(
        kafka::GroupConfig{.initial_rebalance_delay = milliseconds(words_.at(1)),
                           .offsets_retention = std::chrono::minutes{4},
                           .offsets_retention_check_interval = std::chrono::seconds{60},
                           .consumer_assignment_interval = milliseconds(words_.at(2))});
    now_ = {};
    topics_ = words_.at(3);
    assignor_ = words_.at(4);
    partition_counts_.clear();
    clients_.clear();
    waiting_.clear();
    line_number_ = 0;
}

void Interpreter::join() {
    // Kafka 4.4 refuses a member id here as the model does, but also forgets the group until the
    // next fail-over.
    if (!group().is_classic && group().members.empty()) words_.at(2) = "none";

    const kafka::GroupMember member = sender();
    kafka::JoinGroup request{.group = member.group,
                             .member_id = member.member_id,
                             .client_id = words_[1],
                             .instance_id = member.instance_id,
                             .session_timeout = milliseconds(words_.at(5)),
                             .rebalance_timeout = milliseconds(words_.at(6)),
                             .protocol_type = words_.at(7)};
    for (const std::string& protocol : split(words_.at(8), ','))
        request.protocols.push_back({split(protocol, ':').at(0), split(protocol, ':').at(1)});
    waiting_[line_number_] = words_[1];
    coordinator_->join(line_number_, request, now_);
}

void Interpreter::sync() {
    kafka::SyncGroup request{.member = sender()};
    if (words_.at(5) != "-")
        for (const std::string& id : clients_[words_[1]].followers)
            request.assignments.push_back({id, words_[5] + id});
    waiting_[line_number_] = words_[1];
    coordinator_->sync(line_number_, request, now_);
}

std::string Interpreter::expel() {
    std::string id = "unknown";
    for (const auto& member : group().members)
        if (member.id.starts_with(words_.at(1))) id = member.id;
    return text(coordinator_->expel("g", id, now_) ? Error::none : Error::unknown_member_id);
}

std::string Interpreter::beat() {
    Client& client = clients_[words_.at(1)];
    // No client joins again with another instance id, or joins without a topic. Kafka 4.4 then
    // leaves partitions unassigned, and the model does not.
    if (client.first_instance.empty()) client.first_instance = words_.at(4);
    if (sender().generation == kafka::ConsumerHeartbeat::joins) {
        words_[4] = client.first_instance;
        if (words_.at(6) == "none") words_[6] = "0";
    }

    kafka::ConsumerHeartbeat request{.member = sender()};
    if (words_[2] == "own") request.member.member_id = words_[1];
    if (words_.at(5) != "-") request.rebalance_timeout = milliseconds(words_[5]);
    if (words_.at(6) != "-") {
        request.topics.emplace();
        for (const std::string& topic : split(topics_ == "any" ? words_[6] : topics_, ','))
            request.topics->push_back(topic_id(topic));
    }
    if (words_.at(7) != "-") request.assignor = words_[7] == "agreed" ? assignor_ : words_[7];
    if (topics_ == "any") request.assignor = "range";
    if (words_.at(8) != "-") request.owned = partitions(words_[8]);

    const kafka::ConsumerHeartbeatAnswer answer = coordinator_->heartbeat(request, now_);
    if (answer.error != Error::none) return text(answer.error);
    client.id = words_[1];
    if (answer.member_epoch < 0) return "left epoch=" + to_string(answer.member_epoch);
    client.set_generation(answer.member_epoch);
    const std::string line = "NONE epoch=" + to_string(answer.member_epoch) +
                             " interval=" + to_string(answer.heartbeat_interval.count() / 1000);
    if (!answer.assignment) return line + " unchanged";
    if (*answer.assignment != client.assigned)
        client.previously_assigned = std::exchange(client.assigned, *answer.assignment);
    return line + " assigned " + text(client.assigned);
}

std::string Interpreter::commit() {
    std::vector<kafka::PartitionOffset> offsets;
    for (const kafka::TopicPartition partition : partitions(words_.at(5)))
        offsets.push_back({partition, std::stoll(words_.at(6))});
    if (offsets.empty()) return "nothing";
    if (words_[0] == "commit") return text(coordinator_->commit(sender(), offsets, now_));
    return text(coordinator_->commit(sender(), offsets, {std::stoll(words_.at(7)), 0}, now_));
}

std::string Interpreter::fetch() {
    using Stability = kafka::GroupCoordinator::Stability;
    if (const Error error = coordinator_->validate_fetch(sender()); error != Error::none)
        return text(error);
    const Stability stability = words_.at(5) == "stable" ? Stability::stable : Stability::any;
    std::vector<kafka::PartitionOffset> offsets = coordinator_->all_committed("g", stability);
    offsets.push_back(coordinator_->committed("g", {0, 0}, stability));
    std::string line = "NONE";
    for (const auto& [partition, offset, error] : offsets)
        line +=
            ' ' + text(partition) + ' ' + (error == Error::none ? to_string(offset) : text(error));
    return line;
}

void Interpreter::sleep(kafka::Duration time) {
    const kafka::Instant end = now_ + time;
    for (auto due = coordinator_->next_deadline(); due && *due <= end;
         due = coordinator_->next_deadline())
        coordinator_->expire(*due);
    now_ = end;
}

std::string Interpreter::take_answers() {
    std::vector<kafka::DelayedAnswer> answers = coordinator_->take_answers();
    std::ranges::sort(answers, {}, &kafka::DelayedAnswer::request);
    std::string line;
    for (const auto& [request, answer] : answers) {
        Client& client = clients_[waiting_.at(request)];
        waiting_.erase(request);
        const auto* joined = std::get_if<kafka::JoinAnswer>(&answer);
        if (request == line_number_)
            line += ' ';
        else
            line += " #" + to_string(request) + (joined != nullptr ? " join:" : " sync:");
        line += std::visit([](const auto& either) { return text(either); }, answer);
        if (joined == nullptr || joined->error != Error::none) continue;
        client.id = joined->member_id;
        client.set_generation(joined->generation);
        client.followers.clear();
        for (const auto& member : joined->members) client.followers.push_back(member.id);
    }
    return waiting_.contains(line_number_) ? line + " waits" : line;
}

kafka::GroupMember Interpreter::sender() {
    const Client& client = clients_[words_.at(1)];
    kafka::GroupMember member{.group = "g", .member_id = words_.at(2) == "own" ? client.id : ""};
    const std::string& generation = words_.at(3);
    member.generation = generation == "current"    ? client.generation
                        : generation == "previous" ? client.previous_generation
                        : generation == "next"     ? client.generation + 1
                                                   : std::stoi(generation);
    if (words_.at(4) != "-") member.instance_id = words_[4];
    return member;
}

std::vector<kafka::TopicPartition> Interpreter::partitions(const std::string& word) {
    if (word == "assigned") return clients_[words_[1]].assigned;
    if (word == "previous") return clients_[words_[1]].previously_assigned;
    std::vector<kafka::TopicPartition> list;
    for (const std::string& name : split(word, ','))
        list.push_back({topic_id(split(name, '.').at(0)), std::stoi(split(name, '.').at(1))});
    return list;
}

bool Interpreter::is_waiting(const std::string& name) const {
    return std::ranges::any_of(waiting_, [&](const auto& row) { return row.second == name; });
}

kafka::GroupDescription Interpreter::group() const {
    if (!coordinator_) return {};
    const std::vector<kafka::GroupDescription> groups = coordinator_->describe();
    return groups.empty() ? kafka::GroupDescription{} : groups.front();
}

std::int64_t Interpreter::time_to_next_deadline() const {
    return (coordinator_->next_deadline().value_or(now_) - now_).count() / 1000;
}

}  // namespace redeliver::group_conformance
