#include "tests/kafka/model/groups/scripts.h"

#include <algorithm>
#include <initializer_list>
#include <map>
#include <random>

#include "tests/kafka/model/groups/commands.h"

namespace redeliver::group_conformance {

namespace {

/// Each random choice is a statement or an element of a braced list, so that every compiler makes
/// the choices in the same order.
class ScriptWriter {
public:
    ScriptWriter(Protocol protocol, std::uint64_t seed) : protocol_(protocol), random_(seed) {}

    std::vector<std::string> write() {
        emit({"reset", pick({"3000", "3000", "0"}), pick({"1000", "1000", "0"}),
              pick({"any", "any", "0", "0,1", "0,1,2"}), pick({"uniform", "range"})});
        emit({"partitions", "0", number(1, 6)});
        client_count_ = 2 + below(4);
        mistakes_ = 2 + below(20);
        has_static_members_ = chance(50);
        while (lines_.size() < 150) step();
        // The group becomes empty, and then its offsets expire.
        for (int minutes = 0; minutes < 7; ++minutes) emit({"sleep", "60000"});
        emit({"fetch", "a", "none", "-1", "-", "any"});
        return lines_;
    }

private:
    /// What a client sends each time, unless it makes a mistake.
    struct Habits {
        std::string instance;
        std::string session_timeout;
        std::string rebalance_timeout;
        std::string protocols;
        bool has_left = false;
    };

    std::uint64_t below(std::uint64_t limit) { return random_() % limit; }
    bool chance(std::uint64_t percent) { return below(100) < percent; }
    std::string number(std::uint64_t low, std::uint64_t high) {
        return std::to_string(low + below(high - low + 1));
    }
    std::string pick(std::initializer_list<const char*> words) {
        return words.begin()[below(words.size())];
    }
    std::string usually(const std::string& word, std::initializer_list<const char*> mistakes) {
        return chance(mistakes_) ? pick(mistakes) : word;
    }

    void emit(std::initializer_list<std::string> words) {
        std::string line;
        for (const std::string& word : words) line += (line.empty() ? "" : " ") + word;
        model_.answer(line);
        lines_.push_back(line);
    }

    std::string some_instance() { return chance(40) ? name_ + name_ : pick({"-", "i", "j"}); }
    std::string some_protocols() {
        return usually(pick({"x:1", "x:1,y:1", "y:1,x:1", "y:2,x:2"}), {"y:1"});
    }
    std::string some_topics() { return pick({"0", "0", "0,1", "1,0", "1", "0,1,2", "none"}); }

    Habits& habits() {
        if (!habits_.contains(name_))
            habits_[name_] = {has_static_members_ ? some_instance() : "-",
                              pick({"6000", "10000", "45000", "45000", "600000"}),
                              pick({"2000", "7000", "30000", "60000", "400000"}), some_protocols()};
        return habits_[name_];
    }

    std::string sender(const std::string& id, const std::string& generation) {
        std::string words = name_ + ' ' + (chance(30) ? usually(id, {"own", "none"}) : id);
        words += ' ' + usually(generation, {"previous", "previous", "next", "-1"});
        return words + ' ' +
               (chance(50) ? usually(habits().instance, {"-", "i", "j"}) : habits().instance);
    }
    std::string sender() { return sender("own", "current"); }
    std::string sender_of_offsets() { return chance(15) ? name_ + " none -1 -" : sender(); }

    bool is_member() {
        const std::string& id = model_.client(name_).id;
        return std::ranges::any_of(model_.group().members,
                                   [&](const auto& member) { return member.id == id; });
    }

    void step() {
        // A client that waits for an answer rarely does anything else.
        for (int tries = 0; tries == 0 || (tries < 4 && model_.is_waiting(name_)); ++tries)
            name_ = std::string(1, static_cast<char>('a' + below(client_count_)));
        const std::uint64_t choice = below(100);
        const bool is_classic = (protocol_ == Protocol::classic) != chance(1);
        if (choice < 62) return is_classic ? step_classic() : step_consumer();
        if (choice < 76) return sleep();
        if (choice < 95) return step_offsets();
        if (choice < 97) return emit({"expel", name_});
        if (choice < 98) return emit({"failover"});
        emit({"partitions", number(0, 2), number(1, 9)});
    }

    void join() {
        Habits& own = habits();
        if (chance(10)) own.protocols = some_protocols();
        emit({"join", sender(is_member() ? "own" : "none", "current"),
              usually(own.session_timeout, {"6000", "20000"}),
              usually(own.rebalance_timeout, {"1000", "20000"}), chance(2) ? "connect" : "consumer",
              chance(2) ? "none" : own.protocols});
    }

    void sync() { emit({"sync", sender(), usually(pick({"p", "q", "r"}), {"-"})}); }

    void step_classic() {
        const kafka::GroupDescription group = model_.group();
        if (chance(mistakes_)) {
            const std::uint64_t choice = below(5);
            if (choice == 0) return join();
            if (choice == 1) return sync();
            if (choice == 2) return emit({"heartbeat", sender()});
            if (choice == 3) return emit({"leave", sender(pick({"own", "none"}), "current")});
            return emit({"join", sender("none", "current"), habits().session_timeout,
                         habits().rebalance_timeout, "consumer", habits().protocols});
        }
        if (model_.is_waiting(name_) && chance(90)) return emit({"sleep", number(1, 2000)});
        if (!is_member() || (group.state == "PreparingRebalance" && chance(80))) return join();
        if (chance(group.state == "CompletingRebalance" ? 80 : 25)) return sync();
        emit({"heartbeat", sender()});
    }

    void step_consumer() {
        Habits& own = habits();
        if ((!is_member() || own.has_left) ? chance(85) : chance(3)) {
            own.has_left = false;
            return emit({"beat", sender("own", "0"), usually(own.rebalance_timeout, {"-", "1000"}),
                         usually(some_topics(), {"-", "0"}), pick({"-", "-", "agreed"}),
                         usually("none", {"assigned", "-", "none"})});
        }
        if (chance(8)) {
            own.has_left = true;
            if (chance(15)) return emit({"leave", sender(pick({"own", "none"}), "current")});
            const bool returns = own.instance != "-" && chance(80);
            return emit({"beat", sender("own", usually(returns ? "-2" : "-1", {"-2", "-3"})), "-",
                         "-", "-", "-"});
        }
        emit({"beat", sender(), chance(20) ? own.rebalance_timeout : "-",
              chance(15) ? some_topics() : "-",
              chance(30) ? usually("-", {"agreed", "sticky"}) : "-",
              pick({"assigned", "assigned", "assigned", "assigned", "-", "previous", "none"})});
    }

    void step_offsets() {
        const std::string partitions = protocol_ == Protocol::consumer && chance(70)
                                           ? pick({"assigned", "assigned", "previous"})
                                           : pick({"0.0", "0.0", "0.0,0.1", "1.0", "0.1,2.0"});
        const std::string from = chance(20) ? sender("own", "previous") : sender_of_offsets();
        const std::uint64_t choice = below(10);
        if (choice < 3) return emit({"commit", from, partitions, number(0, 999)});
        if (choice < 5) return emit({"txncommit", from, partitions, number(0, 999), number(1, 2)});
        if (choice < 7) return emit({"marker", number(1, 2), pick({"commit", "commit", "abort"})});
        emit({"fetch", sender_of_offsets(), pick({"any", "stable"})});
    }

    void sleep() {
        const std::uint64_t choice = below(100);
        if (choice < 35) return emit({"sleep", pick({"1", "500", "1000", "2000", "3000"})});
        if (choice < 60) return emit({"sleep", number(1, 8000)});
        if (choice < 66) return emit({"sleep", pick({"30000", "45000", "60000"})});
        if (choice < 70) return emit({"sleep", pick({"180000", "240000", "300000"})});
        // Stops just before the next deadline, and sometimes crosses it.
        emit({"sleep",
              std::to_string(std::max<std::int64_t>(model_.time_to_next_deadline() - 1, 0))});
        if (chance(70)) emit({"sleep", "1"});
    }

    Protocol protocol_;
    std::mt19937_64 random_;
    Interpreter model_;
    std::vector<std::string> lines_;
    std::map<std::string, Habits> habits_;
    std::string name_;  ///< Of the client that acts.
    std::uint64_t client_count_ = 0;
    std::uint64_t mistakes_ = 0;  ///< In percent.
    bool has_static_members_ = false;
};

}  // namespace

std::vector<std::string> write_script(Protocol protocol, std::uint64_t seed) {
    return ScriptWriter{protocol, seed}.write();
}

}  // namespace redeliver::group_conformance
