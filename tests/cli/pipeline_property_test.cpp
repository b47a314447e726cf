// Random right pipelines pass `explore`, and no longer do once any branch drops its message.

#include <gtest/gtest.h>

#include <random>

#include <nlohmann/json.hpp>

#include "tests/cli/program.h"

namespace redeliver::cli {
namespace pipeline_property_test {

using Json = nlohmann::ordered_json;

/// A chain of handlers whose effects are idempotent, and whose branches retry or park the message.
class RightPipeline {
public:
    explicit RightPipeline(std::uint32_t seed) : random_(seed) {
        const std::vector<std::string> brokers = {"sqs",   "rabbitmq", "pulsar",
                                                  "redis", "rocketmq", "kafka"};
        const std::string& broker = brokers[seed % brokers.size()];
        system = {{"kind", "pipeline"},
                  {"broker", broker},
                  {"database", {{"replication", "synchronous"}}}};
        // Trials on Kafka take several times as long.
        const std::uint32_t handlers = broker == "kafka" ? 1 : 1 + below(2);
        for (std::uint32_t number = 1; number <= handlers; ++number)
            add_handler(number, number == handlers);
    }

    std::uint32_t below(std::size_t limit) { return static_cast<std::uint32_t>(random_() % limit); }

    Json system;
    /// Each lies before an effect that is promised.
    std::vector<Json::json_pointer> branches;

private:
    void add_handler(std::uint32_t number, bool is_last) {
        const std::string name = "h" + std::to_string(number);
        const Json::json_pointer handler("/handlers/" + name);
        system["queues"][name] = Json::object();
        system[handler]["on"] = name;
        std::vector<Json> steps;
        if (below(2) == 0) steps.push_back({{"work", "5ms"}});
        for (std::uint32_t left = 1 + below(2); left > 0; --left)
            steps.push_back(effect(name + "_" + std::to_string(left)));
        if (!is_last) steps.push_back({{"publish", "h" + std::to_string(number + 1)}});
        for (std::size_t at = 0; at < steps.size(); ++at) {
            if (below(3) == 0) steps[at]["tries"] = 2 + below(5);
            system[handler / "steps" / at] = steps[at];
            // The last step leaves its failures to the handler's branches.
            if (at + 1 == steps.size()) break;
            if (below(2) == 0) add_retry(handler / "steps" / at / "on_error");
            if (below(3) == 0 && !steps[at].contains("work"))
                add_retry(handler / "steps" / at / "on_no_answer");
        }
        system[handler / "steps"].push_back("ack");
        add_retry(handler / "on_error");
        if (below(3) == 0) add_retry(handler / "on_no_answer");
        if (below(2) == 0) return;
        system["queues"][name + "_dead"] = {{"dead_letters", true}};
        system[handler]["give_up_after"] = 8 + below(4);
        system[handler]["on_give_up"] = Json::array({"publish " + name + "_dead", "ack"});
        branches.push_back(handler / "on_give_up");
    }

    Json effect(const std::string& name) {
        system["promises"][name] = "exactly_once";
        if (below(2) == 0) {
            system["tables"][name] = "unique";
            return {{"insert", name}};
        }
        system["services"][name] = {{"honours_keys", true}};
        return {{"call", name}, {"key", "message"}};
    }

    void add_retry(const Json::json_pointer& branch) {
        system[branch] = Json::array({"pause 5s", "nack"});
        branches.push_back(branch);
    }

    std::mt19937 random_;
};

Finished explore(const Json& system) {
    const Json story = {{"name", "random"},
                        {"story", "A generated pipeline."},
                        {"system", system},
                        {"workload", {{"runs", 1}}}};
    const TemporaryFolder folder;
    // No design keeps a message that its broker has lost, so those two faults would fail them all.
    return run_program(
        {.arguments = {"explore", folder.write("story.json", story.dump()), "--no-hints", "--jobs",
                       "1", "--without", "lose_server", "--without", "fail_over_server"}});
}

TEST(PipelineProperty, ExploreNeverPassesABranchThatDropsItsMessage) {
    for (std::uint32_t seed = 1; seed <= 18; ++seed) {
        RightPipeline pipeline(seed);
        const Finished right = explore(pipeline.system);
        ASSERT_EQ(right.exit_code, 0) << pipeline.system << right.out << right.err;
        ASSERT_EQ(right.out.find("never ran"), std::string::npos) << pipeline.system << right.out;

        const Json::json_pointer branch =
            pipeline.branches[pipeline.below(pipeline.branches.size())];
        pipeline.system[branch] = Json::array({"ack"});
        EXPECT_EQ(explore(pipeline.system).exit_code, 1)
            << "seed " << seed << ": " << pipeline.system;
    }
}

}  // namespace pipeline_property_test
}  // namespace redeliver::cli
