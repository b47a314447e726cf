#pragma once

#include <optional>
#include <string>
#include <vector>

#include "tester/trial/decide/decide.h"

namespace redeliver::tester {

/// One call of `decide`. Each rule returns whether it has chosen the action.
///
/// A rule that reads a fact which the snapshot lacks gets an empty one. Whatever is chosen is then
/// thrown away, and the decision is to look at that fact.
class Decider {
public:
    Decider(const Snapshot& snapshot, const Calibration& calibration)
        : trial_(snapshot), known_(calibration), memory_(snapshot.memory) {}

    Decision decide() &&;

private:
    using Awaited = Memory::Awaited;
    using Workers = std::vector<const WorkerView*>;

    // decide.cpp: the order of the rules, the start-up, servers and faults.
    bool choose();
    bool ends_start_up();
    bool awaits_servers();
    bool awaits_outage();
    bool awaits_held_request();

    // fault_ends.cpp: faults whose end depends on the program.
    bool awaits_faults();
    Milliseconds longest_fault() const;
    bool awaits_reaction();
    bool awaits_short_pause();
    bool awaits_idle_break();

    // decider.cpp: actions and facts.
    bool act(decltype(Decision::action) action, std::string reason = {});
    bool give_up(std::string why);
    /// Waits while the trial has been quiet for less than `limit`.
    bool waits(Elapsed limit, const std::string& what);
    /// The same, but only `short_limit` once a wait with this name has come to nothing.
    bool waits_once(const std::string& name, Elapsed limit, Elapsed short_limit,
                    const std::string& what);
    bool look(const Look& look);
    const Backlog& backlog();
    const MessageState& message(std::uint32_t number);
    Activity activity(const WorkerView& worker);
    bool are_all_asleep();
    Elapsed quiet() const { return trial_.now - trial_.progress.moved; }
    bool is_skipping() const { return trial_.progress.is_skipping(); }
    Milliseconds horizon() const;
    /// Members belong to consumer groups, and all other workers are readers. These are the live
    /// ones.
    Workers members() const;
    Workers readers() const;
    /// Whether any service has them.
    bool has_members() const;
    bool has_readers() const;
    /// The messages that readers have yet to finish, without probes.
    Messages left_for_readers();
    Messages missing_effects();

    // jumps.cpp: how far one jump goes.
    /// Jumps to the next timer, within these limits, once the workers sleep.
    bool jump(Milliseconds least, Milliseconds most, const std::string& what);
    Milliseconds tolerated_jump() const;

    // application.cpp: services that are judged by their data.
    bool chooses_for_application();
    bool watches_idle(Milliseconds length);
    Milliseconds length_of_pause(Milliseconds with_replica) const;
    bool awaits_later_timers();
    bool skips_quiet_time(Milliseconds length, const std::string& what, bool may_shorten = false);

    // work.cpp: work and effects that no request shows.
    bool may_be_working(bool counts_all);
    bool awaits_effects();
    bool awaits_missing_effects(const Messages& missing);
    bool awaits_clean_up();

    // recovery.cpp: messages that somebody must take over.
    bool offers_recovery(const Messages& left);
    Milliseconds rest_of_pause() const;
    std::string place_of(std::uint32_t number);
    bool awaits_horizon(Awaited awaited, const std::string& what,
                        const std::string& situation = {});
    Milliseconds known_quiet(Milliseconds elapsed) const;
    bool nudges_blocked_workers(Milliseconds elapsed, Milliseconds end);

    // schedule.cpp: an application that gets no request.
    bool watches_schedule();
    bool jumps_in_watch(Milliseconds elapsed, Milliseconds most);

    // real_time.cpp: the same for workers that keep the machine's clock.
    bool offers_recovery_in_real_time(const Messages& left);
    bool offers_claims(const Messages& left);
    bool offers_library_recovery(const Messages& left);
    bool wakes_batching_reader();
    bool jumps_past_threshold();
    bool is_anybody_awake();

    // listening.cpp: whether readers still take messages.
    bool awaits_readers();
    Workers silent_readers(const Messages& left);
    bool awaits_listeners();
    bool probes_for_deafness(const Messages& left);
    bool awaits_probe();
    /// The number of the last message with this role, or 0.
    std::uint32_t last_with(MessageState::Role role);

    // groups.cpp: members of consumer groups.
    bool awaits_groups_at_start();
    bool awaits_groups();
    bool awaits_members();
    bool are_groups_ready();
    std::optional<std::string> unfetched_partition();
    bool may_work_unseen(const Messages& missing);
    bool awaits_progress(const Messages& missing);
    bool awaits_group_probe();
    bool awaits_second_probe(std::uint32_t probe);
    bool probes_disturbed_member(std::uint32_t probe);
    bool passes_time(Milliseconds limit, const std::string& what);
    Milliseconds group_horizon() const;
    Milliseconds commit_time() const;
    bool is_with_member(std::uint32_t number);
    bool is_uncommitted(std::uint32_t number);

    const Snapshot& trial_;
    const Calibration& known_;
    Memory memory_;
    Decision decision_;
    std::optional<Look> missing_fact_;
};

/// Live members that are in no group.
std::vector<const WorkerView*> strangers(const Snapshot& trial, const Backlog& backlog);

}  // namespace redeliver::tester
