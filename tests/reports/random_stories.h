#pragma once

#include <cstdint>
#include <random>
#include <string>
#include <vector>

#include <nlohmann/json.hpp>

#include "scenarios/format/codec.h"

/// Stories with random designs, most of which have a mistake.
namespace redeliver::reports {

class RandomStories {
public:
    explicit RandomStories(std::uint32_t seed) : random_(seed) {}

    scenarios::Scenario chat() {
        scenarios::Scenario story = read({{"workload", {{"runs", 3}, {"sessions", 2}}}});
        for (const char* const setting :
             {"worker.mark_done=before_reply", "worker.short_circuit=always_work",
              "worker.claim=never", "worker.acknowledge=before_work", "worker.batch=1",
              "database.unique_reply=absent", "republisher.republish=never",
              "gateway.publish=before_insert", "users.retry_key=fresh", "expect.excuse=forgotten"})
            if (below(3) == 0) scenarios::apply_setting(story, setting);
        scenarios::apply_setting(
            story, "faults.random=" + faults({"crash_gateway", "fail_over_broker"}).dump());
        return story;
    }

    scenarios::Scenario pipeline() {
        Json system = {
            {"kind", "pipeline"},
            {"broker", one_of({"sqs", "rabbitmq", "redis", "pulsar", "rocketmq", "kafka"})},
            {"queues", {{"jobs", {{"attempts", 4}}}}},
            {"tables", {{"orders", one_of({"unique", "plain"})}, {"receipts", "plain"}}},
            {"services", {{"card", {{"honours_keys", true}}}}},
            {"promises",
             {{"card", one_of({"exactly_once", "at_least_once", "at_most_once"})},
              {"receipts", Json::array({"exactly_once", {{"only_if", "orders"}}})}}}};
        system["handlers"]["api"] = {
            {"on", "request"},
            {"steps", shuffled({"insert orders", "publish jobs", "work 1ms", "reply"})}};
        std::vector<Json> steps = {
            {{"call", "card"}, {"key", one_of({"none", "message", "fresh"})}},
            "insert receipts",
            "work 100ms"};
        const bool acks_first = below(3) == 0;
        const Json give_up = acks_first ? Json::array() : Json::array({one_of({"ack", "nack"})});
        if (below(2) == 0) steps.push_back({{"read", "orders"}, {"if_missing", give_up}});
        if (below(3) == 0) steps.push_back({{"read", "receipts"}, {"if_exists", give_up}});
        if (below(3) == 0) steps.push_back({{"mark", "seen"}, {"if_exists", give_up}});
        if (below(4) == 0) steps.emplace_back("delete receipts");
        Json list = shuffled(steps);
        list.insert(acks_first ? list.begin() : list.end(), "ack");
        system["handlers"]["worker"] = {
            {"on", "jobs"}, {"count", 2}, {"concurrency", 1 + below(2)}, {"steps", list}};
        return read({{"system", system},
                     {"workload", {{"runs", 3}, {"span", "1s"}, {"poison", below(4) / 3}}},
                     {"faults", {{"random", faults({})}}}});
    }

private:
    using Json = nlohmann::ordered_json;

    std::uint32_t below(std::size_t limit) { return static_cast<std::uint32_t>(random_() % limit); }
    std::string one_of(const std::vector<std::string>& words) { return words[below(words.size())]; }

    Json shuffled(std::vector<Json> steps) {
        for (std::size_t left = steps.size(); left > 1; --left)
            std::swap(steps[left - 1], steps[below(left)]);
        return steps;
    }

    Json faults(std::vector<std::string> kinds) {
        kinds.insert(kinds.end(), {"lose_reply", "pause_worker", "fail_over_database", "reset"});
        return {{"crash_worker", {0, 2}}, {one_of(kinds), {0, 2}}};
    }

    static scenarios::Scenario read(Json story) {
        story["name"] = "random";
        story["story"] = "A random design.";
        return scenarios::read_scenario(story.dump(), "random.json");
    }

    std::mt19937 random_;
};

}  // namespace redeliver::reports
