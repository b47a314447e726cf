#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "model/kafka/core/group_coordinator.h"

namespace redeliver::model::kafka {

/// A coordinator with a clock, for tests of the group `g`.
struct Groups {
    GroupCoordinator coordinator{{}};
    Instant now{};
    RequestId requests = 0;
    std::map<RequestId, DelayedAnswer> answers = {};

    /// Runs each timer at its deadline.
    void sleep(Duration time) {
        now += time;
        for (auto due = coordinator.next_deadline(); due && *due <= now;
             due = coordinator.next_deadline())
            coordinator.expire(*due);
    }

    /// With the Java client's timeouts.
    static JoinGroup join_request(const std::string& member_id = {}) {
        return {.group = "g",
                .member_id = member_id,
                .client_id = "c",
                .session_timeout = std::chrono::seconds{45},
                .rebalance_timeout = std::chrono::seconds{300},
                .protocols = {{"range"}}};
    }
    RequestId join(const JoinGroup& request = join_request()) {
        coordinator.join(++requests, request, now);
        return requests;
    }
    RequestId sync(const SyncGroup& request) {
        coordinator.sync(++requests, request, now);
        return requests;
    }
    template <typename Answer>
    std::optional<Answer> answer(RequestId request) {
        for (const DelayedAnswer& ready : coordinator.take_answers())
            answers[ready.request] = ready;
        if (!answers.contains(request)) return std::nullopt;
        return std::get<Answer>(answers.at(request).answer);
    }

    /// Makes a stable classic group in generation 1. The first member leads.
    std::vector<GroupMember> form(int size) {
        for (int member = 0; member < size; ++member) join();
        sleep(std::chrono::seconds{size == 1 ? 3 : 6});
        std::vector<GroupMember> members;
        for (const auto& member : group().members) members.push_back({"g", member.id, 1});
        for (const GroupMember& member : members) sync({member});
        return members;
    }

    GroupDescription group() const { return coordinator.describe().at(0); }
    Error commit(const GroupMember& member, Offset offset, TopicPartition partition = {}) {
        return coordinator.commit(member, {{partition, offset}}, now);
    }
    Offset committed(TopicPartition partition = {}) const {
        return coordinator.committed("g", partition).offset;
    }
};

}  // namespace redeliver::model::kafka
