// Checks of systems that somebody writes: what they find, and what they do not let pass.

#include <redeliver/gtest.h>
#include <boost/fiber/all.hpp>

#include <gmock/gmock.h>

#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <future>
#include <mutex>
#include <set>
#include <thread>

namespace redeliver {
namespace own_check_test {

using namespace std::chrono_literals;
using testing::HasSubstr;
using testing::StartsWith;

/// A folder for what checks write, while it lives.
class Files {
public:
    Files()
        : folder_(std::filesystem::temp_directory_path() /
                  ("redeliver-" + std::to_string(getpid()))) {
        setenv("REDELIVER_OUT", folder_.c_str(), 1);
    }
    Files(const Files&) = delete;
    Files& operator=(const Files&) = delete;
    ~Files() {
        unsetenv("REDELIVER_OUT");
        std::filesystem::remove_all(folder_);
    }
    std::string path(const char* name) const { return folder_ / name; }
    bool have(const char* name) const { return std::filesystem::exists(path(name)); }

private:
    std::filesystem::path folder_;
};

std::size_t count_of(std::string_view part, std::string_view text) {
    std::size_t count = 0;
    for (std::size_t at = text.find(part); at != text.npos; at = text.find(part, at + 1)) ++count;
    return count;
}

struct Done {
    std::string order;
};

/// Three orders, and a worker that says in which order it does things.
struct Orders : System {
    Redis redis{*this};
    std::string acknowledge =
        setting("acknowledge", "last", {"last", "first"}, {.mistakes = {"first"}});

    Orders() {
        for (const char* const order : {"a", "b", "c"}) redis.publish("orders", {{"order", order}});
        actor("worker", [this] { work(); });
        at_least_once<Done>();
    }

    virtual void work() {
        RedisClient client = redis.client();
        const Group group{"orders"};
        while (!client.create(group).arrived()) {}
        while (true) {
            auto batch = client.claim(group, "worker", 30s);
            if (!batch.arrived() || batch->empty()) batch = client.read(group, "worker");
            if (!batch.arrived()) continue;
            for (const Entry& entry : batch.value()) {
                if (acknowledge == "first") client.acknowledge(group, entry);
                record(Done{std::string(entry["order"])});
                if (acknowledge == "last") client.acknowledge(group, entry);
            }
        }
    }
};

/// Without what takes back what Redis has answered.
Check every_fault(Check check) {
    return check.every_single_fault().without("lose_server").without("fail_over_server");
}

TEST(OwnCheck, PassesAWorkerThatAcknowledgesLast) {
    EXPECT_REDELIVER(every_fault(check<Orders>()));
}

TEST(OwnCheck, SaysWhatBreaksAndWhatWouldKeepIt) {
    const Files files;
    const CheckResult result =
        every_fault(check<Orders>()).set("acknowledge=first").named("mine", "./mine").run();
    EXPECT_FALSE(result.holds);
    EXPECT_THAT(result.text, HasSubstr("done_at_least_once: "));
    EXPECT_THAT(result.text, HasSubstr("has no Done"));
    EXPECT_THAT(result.text, HasSubstr("passes  acknowledge=last (now first)"));
    EXPECT_THAT(result.text, HasSubstr("replay  REDELIVER_CASE="));
    EXPECT_TRUE(files.have("mine.html"));

    setenv("REDELIVER_CASE", files.path("mine.json").c_str(), 1);
    const CheckResult again = check<Orders>().run();
    unsetenv("REDELIVER_CASE");
    EXPECT_FALSE(again.holds);
    EXPECT_THAT(again.text, HasSubstr("has no Done"));
}

/// Looks whether an order is done and then does it: wrong only if somebody claims it in between.
struct LooksFirst : System {
    Redis redis{*this};
    Duration work = setting("work", 2s);
    std::set<std::string> done;

    LooksFirst() {
        redis.publish("orders", {{"order", "a"}});
        for (const char* const name : {"one", "other"}) actor(name, [this, name] { serve(name); });
        at_most_once<Done>();
    }

    void serve(const std::string& name) {
        RedisClient client = redis.client();
        const Group group{"orders"};
        while (!client.create(group).arrived()) {}
        while (true) {
            auto batch = client.claim(group, name, 3min);
            if (!batch.arrived() || batch->empty()) batch = client.read(group, name);
            if (!batch.arrived()) continue;
            for (const Entry& entry : batch.value()) {
                const std::string order(entry["order"]);
                if (!done.contains(order)) {
                    client.create(group);  // Any request, at which it can be paused.
                    done.insert(order);
                    record(Done{order});
                }
                client.acknowledge(group, entry);
            }
        }
    }
};

TEST(OwnCheck, PausesPastAThresholdThatIsAConstantInTheWorker) {
    const Files files;
    const CheckResult result = check<LooksFirst>().seeds(0).every_pair_of({"long_pause"}).run();
    EXPECT_FALSE(result.holds);
    EXPECT_THAT(result.text, HasSubstr("done_at_most_once: a "));
}

TEST(OwnCheck, NamesAFaultThatThereIsNot) {
    EXPECT_THROW(check<Orders>().every_single_fault().without("lose_serve").run(),
                 std::invalid_argument);
}

struct Silent : System {
    Redis redis{*this};
    Silent() { at_least_once<Done>(); }
};
struct Promising : System {
    Redis redis{*this};
    Promising() {
        redis.publish("orders", {{"order", "a"}});
        at_most_once<Done>();
    }
};
struct Forgetful : Orders {
    void work() override {
        static int trials = 0;
        record(Done{"trial " + std::to_string(++trials)});
        Orders::work();
    }
};

TEST(OwnCheck, FailsWhereItWouldShowNothing) {
    EXPECT_THAT(check<Silent>().run().text, HasSubstr("gets no messages"));
    EXPECT_THAT(check<Promising>().run().text, HasSubstr("done_at_most_once was never tested"));
    EXPECT_THAT(check<Forgetful>().run().text, HasSubstr("a static variable?"));
}

struct Unwatched : System {
    Redis redis{*this};
    Unwatched() { redis.publish("orders", {{"order", "a"}}); }
};
/// Done about something that is called otherwise than any message.
struct Renamed : Orders {
    struct Paid {
        std::string payment;
        std::string order;
    };
    int payments = 0;
    Renamed() { at_most_once<Paid>(); }
    void work() override {
        record(Paid{"p-" + std::to_string(++payments), "a"});
        Orders::work();
    }
};
struct Numbered : Orders {
    struct Counted {
        int order;
    };
    Numbered() { at_most_once<Counted>(); }
    void work() override {
        record(Counted{1});
        record(Counted{2});
        Orders::work();
    }
};
struct Alike : System {
    Redis redis{*this};
    Alike() {
        for (const char* const order : {"a", "b", "c"})
            redis.publish("orders", {{"type", "created"}, {"order", order}});
        at_most_once<Done>();
    }
};
namespace elsewhere {
struct Done {
    std::string order;
};
}  // namespace elsewhere
struct Namesakes : Orders {
    Namesakes() { at_most_once<elsewhere::Done>(); }
};

TEST(OwnCheck, FailsWhereAPromiseIsAboutNoMessage) {
    EXPECT_THAT(check<Unwatched>().run().text, HasSubstr("declares no promise"));
    EXPECT_THAT(check<Renamed>().run().text,
                HasSubstr("Paid is about 'p-1', its first text, and no message is called so"));
    EXPECT_THAT(check<Numbered>().run().text,
                HasSubstr("Counted has no text that tells which message it is about"));
    EXPECT_THROW(check<Alike>(), std::logic_error);
    EXPECT_THROW(check<Namesakes>(), std::logic_error);
    EXPECT_THAT(check<Orders>().set("faults.random={}").run().text,
                HasSubstr("no seed has a fault"));
}

/// A service that whoever sends the orders calls until it has an answer.
struct Called : System {
    Server<Done, Done> shop{*this, "shop"};
    Called() {
        shop.on("buy", [this](const Done& order) {
            record(order);
            return order;
        });
        for (const std::string order : {"a", "b", "c"})
            message(order, [this, order] {
                auto client = shop.client();
                while (!client.call("buy", Done{order}).arrived()) {}
            });
        at_most_once<Done>();
    }
};
/// Nobody has told how long it leaves orders to others.
struct Unhurried : Orders {
    Unhurried() { at_most_once<Done>(); }
    void work() override {
        RedisClient client = redis.client();
        const Group group{"orders"};
        while (!client.create(group).arrived()) {}
        while (true) {
            auto batch = client.claim(group, "worker", 10min);
            if (!batch.arrived() || batch->empty()) batch = client.read(group, "worker");
            if (!batch.arrived()) continue;
            for (const Entry& entry : batch.value()) {
                record(Done{entry.about()});
                client.acknowledge(group, entry);
            }
        }
    }
};

TEST(OwnCheck, FindsWhatIsDoneTwice) {
    const Files files;
    EXPECT_THAT(check<Called>().named("called", "x").run().text, HasSubstr("has a second Done"));
    EXPECT_THAT(check<Unhurried>().named("unhurried", "x").run().text,
                HasSubstr("has a second Done"));
}

/// Gets the same order again whenever it starts again.
struct Throwing : Orders {
    void work() override {
        RedisClient client = redis.client();
        const Group group{"orders"};
        while (!client.create(group).arrived()) {}
        while (true) {
            auto batch = client.read_own(group, "worker");
            if (!batch.arrived() || batch->empty()) batch = client.read(group, "worker");
            if (batch.arrived() && !batch->empty()) throw std::runtime_error("no such order");
        }
    }
};
struct Trusting : Called {
    Trusting() {
        actor("trusting",
              [this] { record(Done{shop.client().call("buy", Done{"d"})->order + "!"}); });
    }
};

TEST(OwnCheck, SaysFirstWhoThrew) {
    const Files files;
    EXPECT_THAT(check<Throwing>().named("throwing", "x").run().text,
                testing::AllOf(StartsWith("nobody_throws: "), HasSubstr("threw: no such order")));
    EXPECT_THAT(check<Trusting>().without("crash").named("trusting", "x").run().text,
                HasSubstr("ask whether it arrived() first"));
}

/// Reads clocks and sleeps as code does that knows of no simulation.
struct Patient : Orders {
    void work() override {
        const auto began = std::chrono::steady_clock::now();
        const auto wall = std::chrono::system_clock::now();
        std::this_thread::sleep_for(20s);
        if (std::chrono::steady_clock::now() - began != 20s) throw std::logic_error("steady clock");
        if (std::chrono::system_clock::now() - wall != 20s) throw std::logic_error("wall clock");
        Orders::work();
    }
};

TEST(OwnCheck, SimulatesTheClocksOfTheLibraryWithinActorsOnly) {
    const auto began = std::chrono::steady_clock::now();
    EXPECT_REDELIVER(check<Patient>().seeds(0));
    EXPECT_LT(std::chrono::steady_clock::now() - began, 20s);
}

struct Locked : Orders {
    std::mutex mutex;
    Locked() {
        for (const char* const name : {"one", "other"})
            actor(name, [this] {
                const std::lock_guard lock(mutex);
                std::this_thread::sleep_for(1s);
            });
    }
};
struct Spinning : Orders {
    void work() override {
        for (volatile int forever = 0; forever == 0;) {}
    }
};
struct Waiting : Orders {
    void work() override { std::promise<void>().get_future().wait(); }
};

TEST(OwnCheck, NamesWhoWouldWaitForEver) {
    const Files files;
    EXPECT_THAT(check<Locked>().run().text,
                StartsWith("other waits for a std::mutex that another actor holds"));
    EXPECT_THAT(check<Spinning>().run().text,
                StartsWith("worker has computed for 2 s without blocking"));
    EXPECT_THAT(check<Waiting>().run().text,
                StartsWith("worker has waited for 6 s for something outside the simulation"));
}

/// Gives up once it is not the first of its name.
struct Crashing : Orders {
    std::string* memory = nullptr;
    std::string first_life;
    void work() override {
        if (memory == nullptr) {
            memory = &first_life;
            Orders::work();
        }
        std::abort();
    }
};

TEST(OwnCheck, OutlivesAWorkerThatEndsTheProgramAndSaysWhen) {
    const Files files;
    const CheckResult result =
        every_fault(check<Crashing>()).named("crashing", "./orders_test").run();
    EXPECT_FALSE(result.holds);
    EXPECT_THAT(result.text, StartsWith("worker ended the program at "));
    EXPECT_THAT(result.text, HasSubstr(" of a trial with SIGABRT\n"));
    EXPECT_THAT(result.text, HasSubstr("crash that process"));
    EXPECT_EQ(count_of("  fault  ", result.text), 1u);
    EXPECT_THAT(result.text, HasSubstr("crashing.json gdb --args ./orders_test"));
    EXPECT_TRUE(files.have("crashing.json"));
}

struct Leaving : Orders {
    void work() override { std::exit(0); }
};

TEST(OwnCheck, DoesNotTakeAWorkerThatEndsTheProgramForOneThatIsDone) {
    const Files files;
    EXPECT_THAT(
        check<Leaving>().named("leaving", "x").run().text,
        testing::AllOf(StartsWith("worker ended the program at "), HasSubstr(" with exit code ")));
}

/// Expects something of its own, as tests do.
struct Expecting : Orders {
    static inline bool has_failed = false;
    int lives = 0;
    void work() override {
        has_failed |= ++lives > 1;
        Orders::work();
    }
};

TEST(OwnCheck, FailsWithAnExpectationWithinATrial) {
    const Files files;
    const auto has_failed = [] { return Expecting::has_failed; };
    EXPECT_TRUE(check<Orders>().heeding(has_failed).run().holds);
    EXPECT_THAT(check<Expecting>().named("expecting", "x").heeding(has_failed).run().text,
                StartsWith("an expectation of the test itself failed in a trial"));
    EXPECT_TRUE(files.have("expecting.json"));
    EXPECT_FALSE(Expecting::has_failed);  // The trials were in another process.
}

/// Once it has died it finds something new to do for ever.
struct Restless : Orders {
    int lives = 0;
    void work() override {
        if (++lives == 1) Orders::work();
        while (true) {
            record(Done{"a"});
            std::this_thread::sleep_for(1ms);
        }
    }
};

TEST(OwnCheck, FailsWhereTrialsNeverComeToRest) {
    EXPECT_THAT(check<Restless>().seeds(2).run().text, HasSubstr("never becomes idle"));
}

/// Code for Boost.Fiber: one fibre reads, three work, and each waits for a future.
struct Fibers : Orders {
    void work() override {
        using namespace boost::fibers;
        RedisClient client = redis.client();
        const Group group{"orders"};
        buffered_channel<Entry> entries{4};
        mutex access;
        condition_variable changed;
        int busy = 0;
        while (!client.create(group).arrived()) boost::this_fiber::sleep_for(100ms);
        const auto serve = [&] {
            Entry entry;
            while (entries.pop(entry) == channel_op_status::success) {
                if (acknowledge == "first") client.acknowledge(group, entry);
                const int took = async([] {
                                     boost::this_fiber::sleep_for(300ms);
                                     return 300;
                                 }).get();
                if (took == 300) record(Done{std::string(entry["order"])});
                if (acknowledge == "last") client.acknowledge(group, entry);
                const std::unique_lock lock(access);
                --busy;
                changed.notify_all();
            }
        };
        std::vector<fiber> fibers;
        for (int each = 0; each < 3; ++each) fibers.emplace_back(serve);
        while (true) {
            {
                std::unique_lock lock(access);
                changed.wait_for(lock, 500ms, [&] { return busy < 3; });
            }
            auto batch = client.claim(group, "worker", 30s);
            if (!batch.arrived() || batch->empty()) batch = client.read(group, "worker", 2, 500ms);
            if (!batch.arrived()) continue;
            for (const Entry& entry : batch.value()) {
                ++busy;
                entries.push(entry);
            }
        }
    }
};

TEST(OwnFibers, AreKilledAtEveryStepWithoutAFalseAlarm) {
    EXPECT_REDELIVER(every_fault(check<Fibers>()));
}

/// Does everything again half a minute later, in which it waits for a change that never comes.
struct Late : System {
    Redis redis{*this};
    Late() {
        redis.publish("orders", {{"order", "a"}});
        actor("worker", [this] { work(); });
        at_most_once<Done>();
    }
    void work() {
        boost::fibers::mutex access;
        boost::fibers::condition_variable changed;
        record(Done{"a"});
        std::unique_lock lock(access);
        changed.wait_for(lock, 30s, [] { return false; });
        record(Done{"a"});
    }
};

/// Does everything again after a sleep that ends just when nothing seems to be left.
struct Slow : Orders {
    Slow() { at_most_once<Done>(); }
    void work() override {
        record(Done{"a"});
        std::this_thread::sleep_for(3500ms);
        record(Done{"a"});
        Orders::work();
    }
};

TEST(OwnCheck, JudgesWhatComesAfterASleep) {
    const Files files;
    EXPECT_THAT(check<Slow>().seeds(0).named("slow", "x").run().text,
                HasSubstr("has a second Done"));
}

TEST(OwnFibers, AreWaitedForWhileTheyWaitWithADeadline) {
    const Files files;
    EXPECT_THAT(check<Late>().seeds(0).named("late", "x").run().text,
                HasSubstr("has a second Done"));
}

TEST(OwnFibers, LoseWhatTheyAcknowledgeFirst) {
    const Files files;
    EXPECT_FALSE(check<Fibers>().set("acknowledge=first").named("fibers", "x").run().holds);
}

}  // namespace own_check_test
}  // namespace redeliver
