// The requests of the playground, natively. tests/playground/check.sh tries the page in browsers.

#include "playground/requests.h"

#include <gmock/gmock.h>

#include <nlohmann/json.hpp>

#include "scenarios/catalog/catalog.h"
#include "scenarios/format/codec.h"

namespace redeliver::playground {
namespace requests_test {

using Json = nlohmann::ordered_json;
using testing::HasSubstr;

Json ask(const Json& request) {
    return Json::parse(answer(request.dump(), [](std::uint64_t, std::uint64_t) {}));
}

std::string opened(std::string_view name) {
    return ask({{"do", "open"}, {"name", name}}).at("text");
}

std::string with(const std::string& text, const Json& settings) {
    return ask({{"do", "set"}, {"text", text}, {"set", settings}}).at("text");
}

Json proof_of(const std::string& text) {
    return ask({{"do", "prove"}, {"text", text}, {"only", {"crash", "lose_reply"}}});
}

TEST(Playground, FindsALossAndAppliesItsProvenFix) {
    const std::string broken = with(
        opened("starter"),
        {R"(handlers.billing.steps=["ack",{"call":"card","key":"message"},"insert receipts"])"});
    const Json proof = proof_of(broken);
    ASSERT_EQ(proof["outcome"], "wrong");
    const Json& loss = proof["promises"][1];
    ASSERT_EQ(loss["name"], "card_exactly_once");

    Json trial = loss["first"];
    trial.update({{"do", "replay"}, {"text", broken}});
    EXPECT_THAT(ask(trial)["broken"].dump(), HasSubstr("card_exactly_once"));
    trial.update({{"do", "explain"}, {"promise", loss["name"]}});
    const Json explained = ask(trial);
    EXPECT_THAT(explained["violation"]["evidence"].get<std::string>(),
                HasSubstr("has no call to card"));
    // The starter lists no promise under "expect", and that must not make its loss an expected one.
    EXPECT_EQ(Json::parse(explained["shrunk"].get<std::string>())["scenario"]["expect"]["breaks"],
              Json::array());
    ASSERT_EQ(explained["fixes"][0]["is_proven"], true);
    EXPECT_EQ(proof_of(with(broken, explained["fixes"][0]["set"]))["outcome"], "as_expected");

    trial["hints"] = false;
    EXPECT_EQ(ask(trial)["fixes"], Json::array());
}

TEST(Playground, CrashesAtTheChosenOneOfTwoEqualSteps) {
    const std::string text = with(
        opened("starter"),
        {R"(handlers.billing.steps=["work 1ms","ack","work 1ms","call card","insert receipts"])"});
    for (const auto& [step, is_lost] : {std::pair{"0", false}, {"2", true}}) {
        const std::string line = std::string("handlers.billing.steps.") + step;
        Json trial = ask({{"do", "crash"}, {"text", text}, {"line", line}, {"side", "before"}});
        trial.update({{"do", "replay"}, {"text", text}});
        const Json replayed = ask(trial);
        EXPECT_EQ(replayed["places"],
                  Json::array({{{"line", line}, {"side", "before"}, {"label", "crash"}}}));
        EXPECT_EQ(replayed["broken"].dump().contains("crashes before 'work'"), is_lost) << replayed;
    }
    EXPECT_THAT(
        ask({{"do", "crash"}, {"text", text}, {"line", "handlers.api.steps.1.if_exists.0"}}).dump(),
        HasSubstr("never runs"));
}

TEST(Playground, AHandlerThatNeverRanIsNoPass) {
    const std::string text = with(
        opened("starter"),
        Json::array(
            {"workload.runs=1",
             R"(handlers.audit={"on":{"rows":"receipts","where":"nwe"},"steps":["work 1ms"]})"}));
    const Json whole = ask({{"do", "prove"}, {"text", text}, {"only", Json::array()}});
    EXPECT_EQ(whole["outcome"], "inconclusive");
    EXPECT_EQ(whole["unreached"], Json::array({"handlers.audit"}));
    EXPECT_THAT(whole["remarks"].dump(), HasSubstr("the handler audit never ran"));
    const Json narrowed = proof_of(text);
    EXPECT_EQ(narrowed["outcome"], "as_expected");
    EXPECT_THAT(narrowed["notes"].dump(), HasSubstr("the handler audit never ran"));
}

TEST(Playground, AStoryThatIsMeantToBreakFails) {
    for (const char* const name : {"lost-update", "ack-before-work"})
        EXPECT_EQ(ask({{"do", "run"}, {"text", opened(name)}})["outcome"], "wrong") << name;
    EXPECT_EQ(ask({{"do", "run"}, {"text", opened("locked-update")}})["outcome"], "as_expected");
}

TEST(Playground, OpeningChangesOnlyWhatAStoryExpects) {
    for (const std::string_view name : scenarios::story_names()) {
        scenarios::Scenario story = scenarios::read_scenario(opened(name), "opened");
        EXPECT_THAT(story.expect.breaks, testing::IsEmpty()) << name;
        const scenarios::Scenario included = scenarios::find_story(name).value();
        EXPECT_EQ(story.expect.unreached, included.expect.unreached) << name;
        story.expect = included.expect;
        EXPECT_EQ(write_scenario(story), write_scenario(included)) << name;
    }
}

TEST(Playground, ASettingLeavesTheRestOfTheTextShort) {
    const Json story = Json::parse(
        with(R"({"name": "a", "story": "A.", "workload": {"runs": 2}})", {"worker.count=5"}));
    EXPECT_EQ(
        story,
        Json::parse(
            R"({"name": "a", "story": "A.", "workload": {"runs": 2}, "system": {"worker": {"count": 5}}})"));
}

TEST(Playground, AMistakeHasItsPlaceAndKeepsTheLists) {
    std::string text = opened("lost-update");
    text.replace(text.find("work 100ms"), 4, "wrok");
    const Json checked = ask({{"do", "check"}, {"text", text}});
    EXPECT_EQ(checked["mistake"]["pointer"], "/system/handlers/teller/steps/3");
    EXPECT_EQ(checked["mistake"]["line"],
              std::ranges::count(text.substr(0, text.find("wrok")), '\n') + 1);
    EXPECT_EQ(checked["json"], text);
    EXPECT_EQ(ask({{"do", "check"}, {"text", "{\n\n?"}})["error"]["line"], 3);
}

TEST(Playground, RefusesWhatALinkMayHold) {
    const std::string text = opened("starter");
    const auto refusal = [&](const char* key, const Json& value) {
        return ask({{"do", "replay"}, {"text", text}, {key, value}})
            .at("error")
            .at("message")
            .get<std::string>();
    };
    EXPECT_THAT(refusal("seed", "1; rm"), HasSubstr("no seed"));
    EXPECT_THAT(refusal("seed", "18446744073709551616"), HasSubstr("no seed"));
    EXPECT_THAT(refusal("set", {"nothing=1"}), HasSubstr("unknown key"));
    const Json quoted = ask({{"do", "replay"}, {"text", text}, {"set", {"story=$(id) 'a'"}}});
    EXPECT_THAT(quoted["command"].get<std::string>(),
                testing::EndsWith(R"(--set 'story=$(id) '\''a'\''')"));
}

}  // namespace requests_test
}  // namespace redeliver::playground
