// `jq -S` and Go's encoder sort the keys of a story. That must not change its result.

#include <gmock/gmock.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include "scenarios/catalog/catalog.h"
#include "scenarios/json/parse.h"
#include "tests/cli/story_folder.h"
#include "tests/source_root.h"

namespace redeliver::cli {
namespace key_order_test {

using Json = nlohmann::json;
using scenarios::json::Value;
using testing::HasSubstr;
using testing::Not;

template <class Order>
Value with_keys_in(Order order, Value value) {
    for (Value& child : value.children) child = with_keys_in(order, std::move(child));
    if (value.kind == Value::Kind::object) std::ranges::sort(value.children, order, &Value::key);
    return value;
}

std::vector<std::string> broken_promises_of(const Json& story) {
    std::vector<std::string> names;
    for (const Json& promise : story["promises"])
        if (promise["verdicts"]["violated"] > 0) names.push_back(promise["name"]);
    std::ranges::sort(names);
    return names;
}

class KeyOrder : public StoryFolder {
protected:
    void SetUp() override {
        copy(house::source_root() / "tests/cli/stories/sorted-keys.json", path("story.json"));
    }

    Json results_of(const std::string& folder) const {
        const Finished run = command("run --seeds 2 --explain-seconds 0 --json " + folder);
        EXPECT_EQ(run.err, "");
        return Json::parse(run.out)["stories"];
    }
};

TEST_F(KeyOrder, UsersPublishToTheQueueThatLeadsToTheOthers) {
    const Finished run = command("run story.json --seeds 3");
    EXPECT_EQ(run.exit_code, 0) << run.err;
    EXPECT_THAT(run.out, Not(HasSubstr("users publish")));
    // A retry that returns to the first queue does not hide it.
    const Finished retried = command(
        R"(run story.json --seeds 3 --set 'handlers.shop.on_error=["publish orders","ack"]')");
    EXPECT_EQ(retried.exit_code, 0) << retried.err;
}

TEST_F(KeyOrder, AQueueWithoutAPublisherIsStillAMistake) {
    const Finished run = command(R"(run story.json --set 'handlers.shop.steps=["ack"]')");
    EXPECT_EQ(run.exit_code, 64);
    EXPECT_THAT(run.err, HasSubstr("to which no step publishes"));
}

TEST_F(KeyOrder, TheOutputSaysWhenItChoosesTheQueue) {
    const std::string cycle = R"( --set 'handlers.mailer.on_error=["publish orders","ack"]')";
    for (const std::string start : {"run story.json --seeds 1", "explore story.json --trials 1"})
        EXPECT_THAT(on_one_line(command(start + cycle).out),
                    HasSubstr(R"(publish to mails only because "queues" lists it before orders)"));
}

TEST_F(KeyOrder, TheOutputSaysWhenItChoosesTheTypeOfADeadLetterQueue) {
    const Finished run = command(
        R"(run story.json --seeds 1 --set broker=sqs )"
        R"(--set queues={"mails":{"dead":"lost"},"orders":{"dead":"lost","ordered":true}})");
    EXPECT_THAT(on_one_line(run.out), HasSubstr("chose the type of lost")) << run.err;
}

TEST_F(KeyOrder, DoesNotChangeTheResultOfAnIncludedStory) {
    std::set<std::string> pipelines;
    for (const std::string_view name : scenarios::story_names()) {
        if (name == "long") continue;
        const Value story = scenarios::json::parse(scenarios::find_story_text(name).value(), name);
        const std::string file = std::string(name) + ".json";
        write("written/" + file, print(story));
        write("sorted/" + file, print(with_keys_in(std::less(), story)));
        write("reversed/" + file, print(with_keys_in(std::greater(), story)));
        const Value* const system = story.find("system");
        if (system != nullptr && system->find("handlers") != nullptr) pipelines.emplace(name);
    }
    const Json written = results_of("written");
    for (const char* const folder : {"sorted", "reversed"}) {
        const Json reordered = results_of(folder);
        ASSERT_EQ(reordered.size(), written.size());
        for (std::size_t i = 0; i < written.size(); ++i) {
            const std::string name = written[i]["name"];
            EXPECT_EQ(reordered[i]["as_expected"], written[i]["as_expected"]) << name;
            EXPECT_EQ(broken_promises_of(reordered[i]), broken_promises_of(written[i])) << name;
            // A pipeline numbers its nodes in the order of the file, and a fingerprint covers that.
            if (pipelines.contains(name)) continue;
            EXPECT_EQ(reordered[i]["fingerprint"], written[i]["fingerprint"]) << name;
        }
    }
}

}  // namespace key_order_test
}  // namespace redeliver::cli
