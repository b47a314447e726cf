// Systems that somebody writes in C++: what search and reports learn of them.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>
#include <stdexcept>

#include "explore/search/campaign.h"
#include "explore/search/enumeration.h"
#include "explore/shrink/breakage.h"
#include "scenarios/format/codec.h"
#include "scenarios/own/own_kind.h"
#include "scenarios/own/redis.h"
#include "scenarios/own/server.h"

namespace redeliver::own {
namespace own_system_test {

using namespace std::chrono_literals;
using explore::Level;
using properties::Holds;
using scenarios::Scenario;
using testing::ElementsAre;
using testing::HasSubstr;

enum class Colour { red = 7 };
struct Money {
    int cents = 0;
};
struct Everything {
    std::string text;
    int number = 0;
    std::optional<int> nothing;
    std::vector<int> some;
    Money money;
    Colour colour = Colour::red;
    bool is_so = false;
};
struct Hidden {
    friend void describe(const Hidden& hidden, auto field) { field("secret", hidden.secret_); }

private:
    int secret_ = 5;
};

TEST(Fields, AreReadWithTheirNames) {
    EXPECT_EQ(type_name<Everything>(), "Everything");
    EXPECT_EQ(
        fields_text(Everything{"o-1", 3, {}, {1, 2}, {5}, Colour::red, true}),
        "text=o-1 number=3 nothing=none some=[1, 2] money=Money{cents=5} colour=7 is_so=true");
    EXPECT_EQ(fields_text(Hidden{}), "secret=5");
    Everything about_order;
    about_order.text = "o-1";
    EXPECT_EQ(subject_in(about_order), "o-1");
    EXPECT_EQ(subject_in(Money{}), std::nullopt);
}

struct Asked {
    std::string order;
};
struct Charged {
    std::string order;
};

/// Charges each order once it has read it, and acknowledges it then.
struct Shop : System {
    Redis redis{*this};
    Server<Asked, Asked> card{*this, "card"};
    Duration idle = setting("idle_threshold", 60s);
    std::string order = setting("acknowledge", "last", {"last", "first"}, {.mistakes = {"first"}});

    explicit Shop(std::vector<std::string> orders = {"o-1", "o-2"}) {
        card.on("charge", [this](const Asked& asked) {
            record(Charged{asked.order});
            return asked;
        });
        for (const std::string& each : orders) redis.publish("orders", {{"order", each}});
        actor("payer", [this] { pay(); });
        at_most_once<Charged>();
        at_least_once<Charged>();
    }

    void pay() {
        RedisClient client = redis.client();
        auto cards = card.client();
        const Group group{"orders"};
        while (!client.create(group).arrived()) {}
        while (true) {
            auto batch = client.claim(group, "payer", idle);
            if (!batch.arrived() || batch->empty()) batch = client.read(group, "payer");
            if (!batch.arrived()) continue;
            for (const Entry& entry : batch.value()) {
                if (order == "first") client.acknowledge(group, entry);
                if (!cards.call("charge", {std::string(entry["order"])}).arrived()) continue;
                if (order == "last") client.acknowledge(group, entry);
            }
        }
    }
};

const OwnKind& shop() {
    static const OwnKind kind("shop", [] { return std::make_unique<Shop>(); });
    [[maybe_unused]] static const bool is_known = (scenarios::add_system(kind), true);
    return kind;
}

Scenario calm_shop() {
    Scenario scenario = shop().story().value();
    scenario.faults.random.clear();
    return scenario;
}

TEST(OwnSystem, TellsWhatItsConstructorSaid) {
    const Scenario scenario = calm_shop();
    std::vector<std::string> members;
    for (const scenarios::Member& each : shop().members(scenario)) members.push_back(each.name);
    EXPECT_THAT(members, ElementsAre("redis", "card", "payer", "outside"));
    EXPECT_THAT(scenario.expect.holds,
                ElementsAre("nobody_throws", "charged_at_most_once", "charged_at_least_once"));
    EXPECT_EQ(shop().thresholds(scenario).idle, 60s);
    EXPECT_EQ(shop().message_about(scenario, "o-2"), 2u);
}

TEST(OwnSystem, IsACaseThatComesBackAsItWas) {
    Scenario scenario = calm_shop();
    apply_setting(scenario, "idle_threshold=5s");
    EXPECT_EQ(shop().thresholds(scenario).idle, 5s);
    const Scenario again = scenarios::read_scenario(write_scenario(scenario), "again.json");
    EXPECT_EQ(again.kind, &shop());
    EXPECT_EQ(again.settings, scenario.settings);
    EXPECT_EQ(write_scenario(again), write_scenario(scenario));
    EXPECT_THROW(apply_setting(scenario, "acknowledge=never"), scenarios::BadInput);
}

TEST(OwnSystem, OfAnotherProgramIsNamed) {
    const std::string text = R"({"name": "x", "story": "x", "system": {"kind": "parcels"}})";
    try {
        scenarios::read_scenario(text, "x.json");
        FAIL();
    } catch (const scenarios::BadInput& error) {
        EXPECT_THAT(error.what(),
                    HasSubstr("found \"parcels\", a system that is not part of this"));
    }
}

/// Worked out by hand. An order is charged again if its charge was applied and its XACK was not. Of
/// a payer that dies, what it has sent still arrives; a server that dies loses what it has not
/// applied, and the answer to what it has.
bool charges_again(scenarios::FaultVariant crash, std::string_view operation, sim::Point point) {
    if (crash == scenarios::FaultVariant::crash_server)
        return operation == "charge" ? point == sim::Point::after_apply
                                     : operation == "XACK" && point == sim::Point::before_apply;
    if (operation == "charge") return point != sim::Point::before_send;
    return operation == "XACK" && point == sim::Point::before_send;
}

TEST(OwnSystem, BreaksUnderExactlyTheCrashesThatItHasTo) {
    using scenarios::FaultVariant;
    const explore::BaseTrial base(calm_shop(), 1);
    const std::vector<explore::Site> sites = explore::sites_of(base.recording());
    explore::TrialRunner runner;
    std::size_t broken = 0;
    for (const auto& single :
         singles_at(sites, {FaultVariant::crash, FaultVariant::crash_server})) {
        const explore::Site& site = sites[single.site];
        const scenarios::Plan plan{.messages = base.messages(),
                                   .faults = {base.fault(site, single)}};
        const auto result = runner.run(base.scenario(), plan, 1, Level::ledger);
        const std::string& operation = base.recording().operations[site.address.operation];
        const bool breaks = verdict_of(result, "charged_at_most_once").holds == Holds::violated;
        EXPECT_EQ(breaks, charges_again(single.variant, operation, single.point))
            << scenarios::info_of(single.variant).name << " " << operation << " "
            << scenarios::text(single.point);
        EXPECT_EQ(verdict_of(result, "charged_at_least_once").holds, Holds::holds);
        broken += breaks ? 1 : 0;
    }
    EXPECT_EQ(broken, 12u);  // Six places, two orders.
}

TEST(OwnSystem, KeepsKeysOfAnyText) {
    static const std::vector<std::string> keys = {"run-2", "<b>", "", std::string(10'000, 'x'),
                                                  "redis"};
    const OwnKind kind("keys", [] { return std::make_unique<Shop>(keys); });
    Scenario scenario = kind.story().value();
    scenario.faults.random.clear();
    explore::TrialRunner runner;
    const auto result = runner.run(scenario, plan_of(runner, scenario, 1), 1, Level::everything);
    EXPECT_EQ(verdict_of(result, "charged_at_most_once").holds, Holds::holds);
    EXPECT_EQ(verdict_of(result, "charged_at_least_once").holds, Holds::holds);
}

/// Whatever the system calls its stream and group.
TEST(OwnSystem, IsMeddledWithWhereItHasSomethingOfTheKind) {
    using scenarios::FaultVariant;
    const explore::BaseTrial base(calm_shop(), 1);
    const std::vector<explore::Site> sites = explore::sites_of(base.recording());
    explore::TrialRunner runner;
    const std::set<FaultVariant> meddling = {
        *scenarios::find_variant("trim_stream"), *scenarios::find_variant("delete_consumer"),
        *scenarios::find_variant("destroy_group"), *scenarios::find_variant("group_to_start"),
        *scenarios::find_variant("group_to_end")};
    std::set<FaultVariant> effective;
    for (const auto& single : singles_at(sites, {meddling.begin(), meddling.end()})) {
        if (effective.contains(single.variant)) continue;
        const scenarios::Plan plan{.messages = base.messages(),
                                   .faults = {base.fault(sites[single.site], single)}};
        const auto result = runner.run(base.scenario(), plan, 1, Level::ledger);
        if (result.effective_faults.empty()) continue;
        effective.insert(single.variant);
        // The payer goes on to read from a group that nobody makes again.
        if (single.variant == *scenarios::find_variant("destroy_group")) {
            EXPECT_EQ(verdict_of(result, "charged_at_least_once").holds, Holds::violated);
        }
    }
    EXPECT_EQ(effective, meddling);
}

TEST(OwnSystem, RefusesFaultsThatCouldStrikeNobody) {
    Scenario scenario = calm_shop();
    apply_setting(scenario, "faults.random.crash_worker=[1,1]");
    for (const std::string kind : {"retry_storm", "deploy", "crash_gateway", "hold_locks"}) {
        try {
            apply_setting(scenario, "faults.random." + kind + "=[1,1]");
            ADD_FAILURE() << kind;
        } catch (const scenarios::BadInput& error) {
            EXPECT_THAT(error.what(), HasSubstr("\"" + kind + "\", which has no target in shop"));
        }
    }
}

struct Clumsy : System {
    Clumsy() {
        message("m", [] {});
        actor("clumsy", [] { throw std::runtime_error("no config"); });
        in_the_end("true", "It is so.", [] { return std::nullopt; });
    }
};

TEST(OwnSystem, TellsWhoThrew) {
    const OwnKind kind("clumsy", [] { return std::make_unique<Clumsy>(); });
    Scenario scenario = kind.story().value();
    scenario.faults.random.clear();
    explore::TrialRunner runner;
    const auto result = runner.run(scenario, plan_of(runner, scenario, 1), 1, Level::ledger);
    EXPECT_EQ(verdict_of(result, "nobody_throws").evidence, "clumsy threw: no config");
}

/// Does each of two things twice, and adds them up.
struct Doubled : System {
    int total = 0;
    Doubled() {
        for (const char* const order : {"a", "b"})
            message(order, [this, order] {
                for (const int cents : {1, 2}) {
                    record(Charged{order});
                    total += cents;
                }
            });
        at_most_once<Charged>();
        in_the_end("six", "All is there.", [this]() -> std::optional<std::string> {
            if (total == 6) return {};
            return std::to_string(total);
        });
    }
};

struct Parcel {
    std::string order;
};

struct NeverShips : System {
    NeverShips() {
        message("o-1", [] {});
        actor("worker", [this] { record(Charged{"o-1"}); });
        exactly_once<Charged>();
        exactly_once<Parcel>();
    }
};

TEST(OwnSystem, CountsAMessageAsLostIfItLacksAnyEffect) {
    const OwnKind kind("shop", [] { return std::make_unique<NeverShips>(); });
    const Scenario scenario = kind.story().value();
    const scenarios::Plan plan{.messages = kind.messages(scenario, 1), .faults = {}};
    EXPECT_EQ(explore::TrialRunner().run(scenario, plan, 1, Level::ledger).outcomes.lost, 1U);
}

// In a child process, because no system can be removed again.
TEST(OwnSystem, IsNotTakenForTheBuiltInOneOfItsName) {
    const auto is_chosen = [] {
        const OwnKind kind("chat", [] { return std::make_unique<NeverShips>(); });
        scenarios::add_system(kind);
        const std::string story =
            R"({"name": "mine", "story": "Mine.", "system": {"kind": "chat"}})";
        return &system_of(scenarios::read_scenario(story, "mine.json")) == &kind;
    };
    EXPECT_EXIT(std::_Exit(is_chosen() ? 0 : 1), testing::ExitedWithCode(0), "");
}

TEST(OwnSystem, CountsWhatIsDoneTwiceAndAddsUpWholeTrialsOnly) {
    const OwnKind kind("doubled", [] { return std::make_unique<Doubled>(); });
    const Scenario scenario = kind.story().value();
    explore::TrialRunner runner;
    scenarios::Plan plan{.messages = kind.messages(scenario, 1), .faults = {}};
    const auto whole = runner.run(scenario, plan, 1, Level::ledger);
    EXPECT_EQ(whole.outcomes.answered_twice, 2u);
    EXPECT_EQ(whole.outcomes.unawaited, 2u);
    EXPECT_EQ(verdict_of(whole, "six").holds, Holds::holds);
    plan.messages.pop_back();
    const auto part = runner.run(scenario, plan, 1, Level::ledger);
    EXPECT_EQ(verdict_of(part, "six").holds, Holds::vacuous);
}

}  // namespace own_system_test
}  // namespace redeliver::own
