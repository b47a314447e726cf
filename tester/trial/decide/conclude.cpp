#include "tester/trial/decide/conclude.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "tester/evidence/excuses/best_effort_answers.h"
#include "tester/evidence/messages/request_history.h"
#include "tester/trial/decide/decider.h"

namespace redeliver::tester {
namespace {

class Concluder {
public:
    Concluder(const Snapshot& snapshot, const Calibration& calibration, Record& record)
        : trial_(snapshot),
          backlog_(snapshot.backlog.value()),
          known_(calibration),
          record_(record) {}

    Conclusion conclude(Messages left) && {
        const Memory& memory = trial_.memory;
        record_.waited = memory.waited;
        record_.waited_on_broker = memory.waited_on_servers;
        for (const auto& [server, groups] : backlog_.groups)
            for (const auto& [name, has_members] : groups.subscribers)
                record_.has_new_group |=
                    !backlog_.first_groups.contains(name) && trial_.plan.has_fault;
        if (trial_.plan.is_application) return {};
        record_.last_seen_in = memory.last_seen_in;
        find_deaf_workers();
        record_.skipped_probe = memory.skipped_probe;
        for (const auto& [number, each] : backlog_.messages)
            if (each.role == Role::probe || each.role == Role::group_probe)
                record_.effects.erase(number);

        const Messages uncommitted = backlog_.groups.empty() ? Messages() : follow_logs();
        const bool blames_workers = trial_.has_exits || !conclusion_.deaf.empty();
        if (!trial_.has_clock && !uncommitted.empty() && !blames_workers) {
            give_up(
                fmt::format("a message was not processed within {} s: if it is retried later, "
                            "shorten that delay for the test or raise --patience",
                            trial_.plan.patience.count()));
            return std::move(conclusion_);
        }
        if (!trial_.has_clock)
            record_.waited = std::chrono::ceil<Milliseconds>(trial_.now - trial_.progress.moved);
        left.insert(left.end(), uncommitted.begin(), uncommitted.end());
        for (const std::uint32_t number : left) leave_unfinished(number);
        for (const std::uint32_t number : memory.circling)
            if (backlog_.messages.at(number).is_missing &&
                !std::ranges::contains(record_.left, number))
                record_.left.push_back(number);
        if (!trial_.has_clock && !record_.left.empty() && !blames_workers) doubt_in_real_time();
        if (backlog_.groups.empty() && record_.left.empty()) check_poison();
        find_stranded_records();
        find_given_up_job();
        if (!record_.left.empty() && record_.ending == Record::Ending::settled)
            record_.ending = Record::Ending::unfinished;
        return std::move(conclusion_);
    }

private:
    using Role = MessageState::Role;
    using State = model::Item::State;

    void give_up(std::string why) {
        record_.ending = Record::Ending::undecided;
        record_.why = std::move(why);
    }

    void find_deaf_workers() {
        conclusion_.deaf = trial_.memory.deaf;
        record_.is_deafness_hidden =
            !conclusion_.deaf.empty() && trial_.memory.has_stopped_listeners;
        if (!trial_.memory.has_given_up_on_members) return;
        record_.is_deafness_hidden |= trial_.memory.has_stopped_listeners;
        // If all are members, then none of them takes the messages.
        const std::vector<const WorkerView*> outside = strangers(trial_, backlog_);
        for (const WorkerView& worker : trial_.workers) {
            if (!worker.is_served() || !worker.style.has_groups) continue;
            if (outside.empty() || std::ranges::count(outside, &worker) > 0)
                conclusion_.deaf.push_back(worker.index);
            else
                record_.is_deafness_hidden = true;
        }
    }

    /// Returns the messages that are stuck in a log. One that is done needs no commit.
    Messages follow_logs() {
        bool has_deserted_group = false;
        for (const auto& [server, groups] : backlog_.groups)
            for (const auto& [name, has_members] : groups.subscribers)
                has_deserted_group |= backlog_.first_groups.contains(name) && !has_members;
        const auto is_uncommitted = [&](const Location& location) {
            return location.is_in_log && known_.is_unfinished(location);
        };
        Messages stuck;
        for (const auto& [number, each] : backlog_.messages) {
            if (each.is_missing) follow_missing(number, each);
            if (std::ranges::none_of(each.locations, is_uncommitted)) continue;
            // A worker may take another group at each start. What only a group without members has
            // not committed is lost, because nobody will read it.
            const bool is_skipped =
                record_.has_new_group && has_deserted_group && each.holders.empty();
            if (each.role == Role::poison ? !is_set_aside(each) : each.is_missing && !is_skipped)
                stuck.push_back(number);
        }
        if (stuck.empty()) check_poison();
        return stuck;
    }

    /// Whether it is in a topic that no worker reads, and that healthy messages do not reach. A
    /// worker may also read its dead-letter topic, and then only the name tells that from a retry
    /// topic.
    bool is_set_aside(const MessageState& message) {
        return std::ranges::any_of(message.locations, [&](const Location& location) {
            if (known_.resting.contains(location.pattern)) return false;
            if (location.state == State::untracked) return true;
            if (!known_.is_named_for_failures(location)) return false;
            conclusion_.taken_for_dead_letters.insert(location.place);
            return true;
        });
    }

    /// Finds out where a message without an effect has gone.
    void follow_missing(std::uint32_t number, const MessageState& message) {
        for (const Location& location : message.locations) {
            if (known_.resting.contains(location.pattern)) continue;
            const bool is_unread = location.state == State::untracked;
            if (is_unread) record_.in_unread_topic.insert(number);
            if (is_unread || (known_.is_named_for_failures(location) &&
                              !record_.in_unread_topic.contains(number)))
                record_.last_seen_in[number] = location.place;
        }
    }

    /// A place that only this message has reached, or else a write that only it has caused, such
    /// as a row in a table of failed jobs.
    std::optional<std::string> record_of_failure(std::uint32_t number) const {
        std::optional<std::string> mark;
        for (const auto& [step, traits] : record_.traits)
            if (step.message == number && !traits.is_for_broker &&
                traits.access != model::Access::reads && traits.access != model::Access::commits &&
                !known_.healthy_steps.contains(step.command) && !known_.healthy_steps.empty() &&
                !is_named_like_bookkeeping(step.command))
                mark = step.command;
        for (const Location& location : backlog_.messages.at(number).locations)
            if (location.state != State::settled &&
                !known_.healthy_places.contains(location.pattern) && !location.expires &&
                !is_named_like_bookkeeping(location.place) &&
                (!location.is_own || known_.is_named_for_failures(location)))
                mark = location.place;
        return mark;
    }

    /// The poison message must leave a record. In a log, it must not keep the others waiting.
    void check_poison() {
        const auto is_kept = [](const Location& each) { return each.state != State::settled; };
        for (const auto& [number, each] : backlog_.messages) {
            if (each.role != Role::poison) continue;
            const std::optional<std::string> mark = record_of_failure(number);
            if (mark) record_.last_seen_in[number] = *mark;
            record_.is_poison_dropped = !mark && !each.has_effect && !trial_.faults.has_lost_data &&
                                        std::ranges::none_of(each.locations, is_kept) &&
                                        !is_set_aside(each);
            // Messages that must keep their order have to wait, and so do all after a fault.
            if (!backlog_.groups.empty() && trial_.plan.is_baseline && !trial_.plan.is_ordered &&
                trial_.count.first_effect > timing::longest_hold_up)
                record_.held_up = *trial_.count.first_effect;
        }
    }

    void leave_unfinished(std::uint32_t number) {
        const MessageState& message = backlog_.messages.at(number);
        for (const Location& location : message.locations) {
            if (!known_.is_unfinished(location)) continue;
            const bool is_aside = !location.is_tracked && known_.is_named_for_failures(location);
            if (is_aside && message.has_effect)
                conclusion_.taken_for_dead_letters.insert(location.pattern);
            if (!is_aside || !record_.last_seen_in.contains(number))
                record_.last_seen_in[number] = location.place;
            if (is_aside) continue;
            if (std::ranges::count(record_.left, number) == 0) record_.left.push_back(number);
            for (const WorkerView& worker : trial_.workers)
                if (worker.broker == location.server) record_.owed_to[number] = worker.service;
        }
    }

    /// A worker may recover the message later, by a timer on the machine's clock.
    void doubt_in_real_time() {
        const auto may_have_timers = [](const WorkerView& worker) {
            return worker.is_served() && worker.activity.value().threads > 1 &&
                   !worker.blocks_for_ever();
        };
        if (trial_.plan.entry.is_tracked) {
            // A worker that has claimed before may do that again by a timer. So may any event loop,
            // but a user who chooses --real-time has agreed to the wait.
            const bool has_timer =
                !trial_.progress.has_looked &&
                (known_.has_claims || (!trial_.plan.has_chosen_real_time &&
                                       std::ranges::any_of(trial_.workers, may_have_timers)));
            if (trial_.progress.has_onlooker)
                give_up(
                    "a worker keeps looking at a pending message and leaves it, however far the "
                    "broker's clock advances: in real time, timers on the worker's own clock are "
                    "not tested");
            else if (has_timer)
                give_up(fmt::format(
                    "a message was not taken over within {} s, and redeliver cannot skip this "
                    "worker's timers: if it looks for abandoned messages later, shorten that "
                    "interval for the test or raise --patience",
                    trial_.plan.patience.count()));
            return;
        }
        if (trial_.progress.has_background || std::ranges::any_of(trial_.workers, may_have_timers))
            give_up(
                fmt::format("a message stayed in '{}' for {} s: if the library recovers it "
                            "later, shorten that timer for the test or raise --patience",
                            masked(record_.last_seen_in.at(record_.left.front())),
                            trial_.plan.patience.count()));
    }

    /// A job that keeps failing may be set aside in a place that healthy jobs never pass. Nothing
    /// of it may stay in one that they do pass, such as a parent that waits for it.
    void find_given_up_job() {
        const auto& fault = trial_.faults.recurring;
        if (!fault || (fault->times < 2 && !trial_.plan.keeps_failing)) return;
        const std::uint32_t number = fault->at.message;
        std::optional<std::string> mark;
        for (const Location& location : backlog_.messages.at(number).locations) {
            const bool is_usual = known_.visited.contains(location.pattern);
            if (is_usual && known_.is_unfinished(location)) {
                record_.last_seen_in[number] = location.place;
                return;
            }
            if (is_usual || location.is_own) continue;
            mark = location.place;
            record_.is_still_retried |=
                backlog_.messages.at(number).left_places.contains(location.pattern);
        }
        if (!mark && trial_.plan.keeps_failing) mark = record_of_failure(number);
        if (!mark && !trial_.plan.may_drop_job) return;
        std::erase(record_.left, number);
        if (mark || !backlog_.messages.at(number).has_effect)
            record_.given_up[number] = mark.value_or("");
    }

    /// A job that is in no queue any more is stuck, and not lost, if the library has its record.
    void find_stranded_records() {
        if (!known_.has_baseline) return;
        const auto is_record = [&](const Location& location) {
            return !location.is_tracked && location.is_own && !location.expires &&
                   backlog_.queues.contains(location.pattern) &&
                   !known_.lasting_records.contains(location.pattern);
        };
        const auto has_failed = [&](const Location& location) {
            return known_.is_named_for_failures(location);
        };
        for (const auto& [number, each] : backlog_.messages) {
            const auto found = std::ranges::find_if(each.locations, is_record);
            if (each.role != Role::expected || found == each.locations.end() || each.has_effect ||
                std::ranges::count(record_.left, number) > 0 ||
                std::ranges::any_of(each.locations, has_failed))
                continue;
            record_.left.push_back(number);
            record_.last_seen_in[number] = found->place;
        }
    }

    const Snapshot& trial_;
    const Backlog& backlog_;
    const Calibration& known_;
    Record& record_;
    Conclusion conclusion_;
};

}  // namespace

Conclusion conclude(const Snapshot& snapshot, const Calibration& calibration, const Messages& left,
                    Record& record) {
    return Concluder(snapshot, calibration, record).conclude(left);
}

}  // namespace redeliver::tester
