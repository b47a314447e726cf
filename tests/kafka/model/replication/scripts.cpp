#include "tests/kafka/model/replication/scripts.h"

#include <cstddef>
#include <initializer_list>
#include <optional>
#include <set>
#include <utility>

#include "sim/choices.h"
#include "tests/kafka/model/replication/clients.h"

namespace redeliver::model::kafka::replication {

namespace {

constexpr std::size_t lines_in_a_script = 300;

/// A word or a number of a command.
struct Word {
    Word(const char* word) : text(word) {}
    Word(std::string word) : text(std::move(word)) {}
    Word(int number) : text(std::to_string(number)) {}
    std::string text;
};

class Writer {
public:
    Writer(Suite suite, std::uint64_t seed) : suite_(suite), seed_(seed) {}

    std::vector<std::string> write() {
        reset();
        while (lines_.size() < lines_in_a_script) {
            if (suite_ == Suite::transactions && chance(70))
                transact();
            else
                move();
            if (chance(calmness_)) settle();
        }
        return std::move(lines_);
    }

private:
    int below(int limit) {
        const std::uint64_t bits = sim::mix(sim::mix(seed_, 1), ++draws_);
        return static_cast<int>(sim::below(static_cast<std::uint64_t>(limit), bits));
    }
    bool chance(int percent) { return below(100) < percent; }
    Word any_of(std::initializer_list<Word> words) {
        return words.begin()[below(static_cast<int>(words.size()))];
    }

    /// Adds a line, and returns the model's answer. The braces fix the order of the random draws.
    std::string say(std::initializer_list<Word> words) {
        std::string line;
        for (const Word& word : words) line.append(line.empty() ? "" : " ").append(word.text);
        lines_.push_back(line);
        if (model_) return model_->answer(Command{line});
        model_.emplace(Command{line});
        return "";
    }

    Cluster& cluster() { return model_->cluster; }
    BrokerId any_broker() { return 1 + below(cluster().brokers()); }
    /// Mostly the leader, else any broker, which may still believe that it leads.
    BrokerId likely_leader() {
        const BrokerId leader = cluster().metadata().partition({}).leader;
        return leader == no_broker || chance(10) ? any_broker() : leader;
    }
    // Without epochs, or after retention has deleted them, a follower may be told to truncate or to
    // fetch inside a batch. Kafka 4.4 then leaves a hole in its log, or gives up the partition.
    int count() { return has_epochs_ && has_producers_ ? 1 + below(3) : 2; }

    void reset() {
        const bool transacts = suite_ == Suite::transactions;
        has_epochs_ = transacts || chance(80);
        has_retention_ = chance(15);
        calmness_ = transacts ? 20 : 10 + below(50);
        const Word brokers = transacts ? any_of({1, 2, 2, 3}) : any_of({1, 2, 3, 3, 3, 3, 3, 4});
        // Kafka rebuilds its producers from a snapshot for each segment, and the model has none.
        // So producers meet retention only on a single broker that never restarts.
        has_producers_ = transacts || !has_retention_;
        is_undisturbed_ = transacts && has_retention_;
        say({"reset", is_undisturbed_ ? 1 : brokers,
             transacts ? any_of({1, 1, 2}) : any_of({1, 2, 2, 3}), chance(40) ? "unclean" : "clean",
             chance(65) ? "elr" : "no-elr", has_epochs_ ? "epoch" : "watermark",
             has_retention_ ? any_of({0, 1}) : any_of({0, 0, 0, 1, 4}),
             has_retention_ ? 9'000 : 0});
    }

    /// Time passes, and the brokers that are not cut off keep their sessions.
    void pass(const Word& milliseconds) {
        say({"sleep", milliseconds});
        for (BrokerId id = 1; id <= cluster().brokers(); ++id)
            if (!cut_off_.contains(id) && cluster().is_registered(id)) say({"heartbeat", id});
        if (chance(90)) say({"expire"});
    }

    /// One round of what the brokers do by themselves, with some steps missing.
    void settle() {
        std::vector<BrokerId> active;
        for (BrokerId id = 1; id <= cluster().brokers(); ++id)
            if (!cut_off_.contains(id) && chance(90)) active.push_back(id);
        for (const BrokerId id : active) {
            if (!cluster().is_registered(id)) say({"register", id});
            if (cluster().metadata().broker(id).is_fenced) say({"heartbeat", id});
        }
        for (const BrokerId id : active)
            if (cluster().is_behind(id)) say({"learn", id, chance(85) ? "latest" : "next"});
        for (const BrokerId id : active) {
            const Replica& replica = cluster().replica(id);
            if (replica.is_leader() || replica.state().leader == no_broker || id == slow_) continue;
            for (int rounds = 1 + below(2); rounds > 0; --rounds) say({"fetch", id, "all"});
        }
        for (const BrokerId id : active) change_isr(id);
    }

    void change_isr(BrokerId id) {
        if (!cluster().replica(id).pending_isr_change()) return;
        say({"propose", id});
        if (chance(25)) break_something();
        if (chance(10)) return;
        say({"alter", id});
        if (chance(10)) say({"alter", id});
        if (chance(20)) say({"learn", id, "next"});
        if (chance(90)) say({"answer", id});
    }

    void break_something() {
        if (is_undisturbed_) return;
        const BrokerId id = chance(55) ? likely_leader() : any_broker();
        const bool crashes = chance(60);
        if (crashes) say({any_of({"crash", "power"}), id});
        if (!crashes || chance(50)) cut_off_.insert(id);
        if (chance(75)) pass(any_of({9'000, 9'001, 9'001, 9'001, 15'000}));
        if (crashes && chance(40)) say({"register", id});
        if (crashes && chance(25)) say({"heartbeat", id});
    }

    void produce() {
        const BrokerId id = likely_leader();
        const int client = 1 + below(2);
        if (!has_producers_ || chance(45)) {
            say({"produce", id, any_of({0, 1, 1, -1, -1}), count()});
        } else if (chance(65)) {
            const Word gap = chance(90) ? 0 : any_of({1, 2'147'483'646});
            for (int more = chance(20) ? 6 : 1; more > 0; --more) {
                if (say({"send", id, client, more == 1 ? gap : 0, count()}).starts_with("appended"))
                    continue;
                if (chance(60)) say({"bump", client});
                break;
            }
            if (chance(30)) say({"resend", id, client, below(7)});
        } else {
            say({"resend", id, client, below(6)});
        }
        if (chance(30)) say({"acked", id, 0});
    }

    void consume() {
        const BrokerId id = likely_leader();
        const auto end = static_cast<int>(cluster().replica(id).log().end_offset());
        say({"consume", id, below(end + 3) - 1, any_of({"one", "all", "all"}),
             chance(suite_ == Suite::transactions ? 85 : 15) ? "committed" : "uncommitted"});
    }

    void check_lag() {
        const BrokerId id = likely_leader();
        if (chance(50)) slow_ = any_broker();
        say({"produce", id, 1, count()});
        if (chance(70)) settle();
        pass(any_of({15'000, 30'000, 30'001, 30'001}));
        // A follower under load is never at the end, but must count as caught up.
        if (chance(50)) say({"produce", id, 1, count()});
        if (chance(70)) settle();
        say({"lag", id});
        change_isr(id);
    }

    void move() {
        const BrokerId id = any_broker();
        const int kind = below(100);
        if (kind < 27) {
            produce();
        } else if (kind < 37) {
            say({"fetch", id, any_of({"one", "all", "lost"})});
        } else if (kind < 48) {
            break_something();
        } else if (kind < 58) {
            if (!cut_off_.empty())
                cut_off_.erase(chance(50) ? *cut_off_.begin() : *cut_off_.rbegin());
            if (chance(50)) slow_ = no_broker;
        } else if (kind < 65) {
            check_lag();
        } else if (kind < 70) {
            consume();
        } else if (kind < 74) {
            say({"acked", likely_leader(), below(6)});
        } else if (kind < 79) {
            pass(any_of({1, 1'000, 4'500, 9'000}));
        } else if (kind < 85) {
            say({any_of({"flush", "checkpoint"}), id});
        } else if (kind < 96) {
            say({any_of({"refetch", "refetch", "alter", "answer", "lag", "zombie", "register"}),
                 id});
        } else if (kind < 97) {
            say({"failover"});
        } else if (kind < 98) {
            say({"partition", id});
        } else {
            const std::string number = std::to_string(below(1'000'000));
            say({"key", any_of({"", "order-", "заказ", "é"}).text + number, 1 + below(1000)});
        }
        if (has_retention_ && chance(25)) say({"retention", likely_leader()});
    }

    void finish_transaction(int client) {
        if (!model_->awaits_markers(client)) return;
        if (chance(90)) say({"marker", likely_leader(), client});
        if (chance(90)) say({"written", client});
    }

    void initialize(int client) {
        const Word timeout =
            chance(5) ? any_of({0, 900'000, 900'001}) : any_of({9'999, 10'000, 60'000});
        const Word how =
            any_of({"fresh", "fresh", "fresh", "fresh", "bump", "bump", "retry", "idempotent"});
        if (say({"init", client, timeout, how}).starts_with("CONCURRENT") && chance(70)) {
            finish_transaction(client);
            say({"init", client, timeout, how});
        }
        if (how.text == "bump" && chance(40)) say({"init", client, timeout, "retry"});
    }

    /// A step of a transactional producer. Producers 1 and 3 work, and the others fence them.
    void transact() {
        const int client = 1 + 2 * below(2) + (chance(12) ? 1 : 0);
        const int kind = below(100);
        if (kind < 40) {
            const std::string added = chance(85) ? say({"add", client, 0}) : "NONE";
            if (added.starts_with("CONCURRENT") && chance(70)) return finish_transaction(client);
            if (!added.starts_with("NONE") && chance(70)) return initialize(client);
            const std::string wrote =
                say({"write", likely_leader(), client, chance(95) ? 0 : 1, count()});
            if (wrote.starts_with("OUT_OF_ORDER") && chance(50))
                say({"resend", likely_leader(), client, 1});
            if (wrote.starts_with("OUT_OF_ORDER") && chance(50)) initialize(client);
        } else if (kind < 58) {
            say({"end", client, any_of({"commit", "abort"})});
            if (chance(70)) finish_transaction(client);
        } else if (kind < 66) {
            initialize(client);
        } else if (kind < 76) {
            consume();
        } else if (kind < 81) {
            say({any_of({"add", "offsets", "offsets"}), client, below(2)});
        } else if (kind < 86) {
            say({"verify", client, any_of({"partition", "group"}), below(2)});
        } else if (kind < 90) {
            pass(any_of({1, 9'999, 10'000, 50'000}));
        } else if (kind < 94) {
            say({"resend", likely_leader(), client, below(3)});
        } else if (kind < 96) {
            say({"send", likely_leader(), client, 0, count()});
        } else if (kind < 99 || chance(75)) {
            say({"marker", likely_leader(), client});
        } else {
            say({"exhaust", client});
            for (int more = below(4); more > 0; --more) initialize(client);
        }
        if (has_retention_ && chance(10)) say({"retention", 1});
    }

    Suite suite_;
    std::uint64_t seed_;
    std::uint64_t draws_ = 0;
    std::vector<std::string> lines_;
    std::optional<Clients> model_;

    bool has_epochs_ = true;
    bool has_retention_ = false;
    bool has_producers_ = true;
    bool is_undisturbed_ = false;
    int calmness_ = 0;  ///< How often the brokers get a round to themselves, in percent.
    std::set<BrokerId> cut_off_;
    BrokerId slow_ = no_broker;  ///< It keeps its session, but does not fetch.
};

}  // namespace

std::vector<std::string> write_script(Suite suite, std::uint64_t seed) {
    return Writer{suite, seed}.write();
}

}  // namespace redeliver::model::kafka::replication
