#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "model/kafka/core/group_config.h"
#include "model/kafka/core/group_messages.h"

namespace redeliver::model::kafka {

/// Answers to JoinGroup and SyncGroup that the caller has not taken yet.
class ReadyAnswers {
public:
    template <typename Answer>
    void add(RequestId request, Answer answer) {
        // Built in place, because GCC 12 gives a false warning if the variant is moved.
        DelayedAnswer& added = answers_.emplace_back();
        added.request = request;
        added.answer = std::move(answer);
    }
    std::vector<DelayedAnswer> take() { return std::exchange(answers_, {}); }

private:
    std::vector<DelayedAnswer> answers_;
};

/// A group in the classic protocol. All members join, the leader computes the assignment, and all
/// members sync to get their part of it.
///
/// Where Kafka's choice depends on hash order, this class picks the smallest member id or protocol
/// name.
class ClassicGroup {
public:
    /// The current time, and the coordinator's list to which the group adds its answers.
    struct Context {
        Instant now;
        ReadyAnswers& answers;
    };

    explicit ClassicGroup(const GroupConfig& config);

    /// Handles JoinGroup. `member_ids` counts the member ids issued so far. If a member repeats a
    /// request while it waits for the answer, its first request is never answered.
    void join(RequestId request, const JoinGroup& join, std::uint64_t& member_ids, Context context);
    void sync(RequestId request, const SyncGroup& sync, Context context);
    Error heartbeat(const GroupMember& sender, Instant now);
    /// Handles LeaveGroup. A static member can be named by its instance id alone.
    Error leave(const GroupMember& sender, Context context);

    /// Checks whether the sender may commit offsets. A member's accepted commit also renews its
    /// session, as a heartbeat does.
    Error accept_commit(const GroupMember& sender, Instant now);
    Error validate_transactional_commit(const GroupMember& sender);
    /// The time at which a committed offset's retention period starts, or nullopt if the offset
    /// must be kept. This class cannot read the subscriptions, so a group with members keeps all
    /// its offsets. Kafka differs: it expires the offsets of topics that no member subscribes to.
    std::optional<Instant> unused_since(Instant committed_at) const;

    bool is_empty() const { return state_ == State::empty; }
    GroupDescription describe() const;

    /// A lower bound on the time at which the group's next timer expires.
    Instant next_deadline() const { return earliest_; }
    void expire(Context context);
    /// Simulates a coordinator failover: restores the last generation that was stable or empty.
    void fail_over(Instant now);

private:
    enum class State : std::uint8_t { empty, preparing_rebalance, completing_rebalance, stable };

    struct Member {
        std::optional<std::string> instance_id = {};
        Duration session_timeout{};
        Duration rebalance_timeout{};
        std::vector<JoinGroup::Protocol> protocols = {};
        std::string assignment = {};
        std::optional<RequestId> waiting_join = {};
        std::optional<RequestId> waiting_sync = {};
        Instant session_deadline = no_deadline;
        bool is_new = false;     ///< The member has not been part of a generation yet.
        bool owes_sync = false;  ///< The member has not sent SyncGroup in this generation.

        const JoinGroup::Protocol* protocol(const std::string& name) const;
        void update(RequestId request, const JoinGroup& join);
    };
    using Members = std::map<std::string, Member>;

    /// The group state that Kafka writes to the offsets topic, and that survives a failover.
    struct Metadata {
        Epoch generation = 0;
        std::string protocol_type = {};  ///< Empty if the group has only been used for offsets.
        std::string protocol = {};
        std::string leader = {};
        Members members = {};
        Instant empty_since{};
    };

    /// The first rebalance of an empty group waits for more members. The wait is extended while
    /// members keep arriving, up to the rebalance timeout.
    struct InitialDelay {
        Duration current{};
        Duration remaining{};
    };

    struct Sender {
        Error error = Error::none;
        Member* member = nullptr;
    };
    Sender identify(const std::string& member_id, const std::optional<std::string>& instance_id);
    /// Finds the member that sent a request, and also checks the request's generation.
    Sender identify(const GroupMember& sender);
    Members::iterator find_instance(const std::optional<std::string>& instance_id);
    bool supports(const JoinGroup& join) const;
    bool is_common(const std::string& protocol) const;
    std::string select_protocol() const;
    Duration rebalance_timeout() const;
    bool have_all_joined() const;
    JoinAnswer join_answer(const std::string& member_id) const;

    void add_member(RequestId request, const JoinGroup& join, const std::string& id,
                    Context context);
    void replace_static_member(RequestId request, const JoinGroup& join, Members::iterator old,
                               const std::string& id, Context context);
    void rejoin(RequestId request, const JoinGroup& join, Context context);
    Members::iterator remove(Members::iterator member, Context context);

    /// Starts a rebalance, or completes the join phase of the current one if it can.
    void rebalance(Context context);
    void prepare_rebalance(Context context);
    void complete_join(Context context);
    void answer_syncs(Error error, Context context);

    void start_timer(Instant& timer, Instant deadline);
    void renew_session(Member& member, Instant now);
    void end_session(Members::iterator member, Context context);
    void end_join_phase(Context context);
    void end_sync_phase(Context context);

    Duration initial_rebalance_delay_;
    State state_ = State::empty;
    Metadata current_;
    Metadata stored_;
    /// Member ids that were issued but not yet used in a JoinGroup, each with its expiry time.
    std::map<std::string, Instant> pending_;
    std::optional<InitialDelay> initial_delay_;
    bool has_new_member_ = false;           ///< A member joined during the initial delay.
    bool has_lost_sync_ = false;            ///< A static member was replaced before it synced.
    Instant phase_deadline_ = no_deadline;  ///< When the current join or sync phase times out.
    Instant earliest_ = no_deadline;
};

}  // namespace redeliver::model::kafka
