#include "model/kafka/core/assignors.h"

#include <algorithm>
#include <cstddef>
#include <limits>
#include <numeric>
#include <utility>

namespace redeliver::model::kafka {

namespace {

/// Looks up the subscribers of a topic and the current owner of a partition. A member is identified
/// by its index in `subscriptions`.
class SubscriptionIndex {
public:
    static constexpr std::size_t nobody = std::numeric_limits<std::size_t>::max();
    static constexpr std::size_t several = nobody - 1;

    SubscriptionIndex(const std::vector<Subscription>& subscriptions,
                      const std::vector<std::int32_t>& partitions_by_topic)
        : members_(subscriptions.size()), subscribers_(partitions_by_topic.size()) {
        std::iota(members_.begin(), members_.end(), std::size_t{0});
        std::ranges::sort(members_, [&](std::size_t left, std::size_t right) {
            const auto order = subscriptions[left].member_id <=> subscriptions[right].member_id;
            return order != 0 ? order < 0 : left < right;
        });
        for (const std::int32_t count : partitions_by_topic)
            owners_.emplace_back(static_cast<std::size_t>(count), nobody);
        for (const std::size_t member : members_) add(member, subscriptions[member]);
    }

    /// All members, sorted by member id. `subscribers` uses the same order.
    const std::vector<std::size_t>& members() const { return members_; }
    const std::vector<std::size_t>& subscribers(TopicId topic) const { return subscribers_[topic]; }
    std::size_t owner(TopicPartition partition) const {
        return owners_[partition.topic][static_cast<std::size_t>(partition.partition)];
    }
    bool has_equal_subscriptions() const {
        return std::ranges::all_of(subscribers_, [&](const auto& subscribers) {
            return subscribers.empty() || subscribers.size() == members_.size();
        });
    }

    struct Split {
        Assignment kept;
        std::vector<TopicPartition> unassigned = {};
    };
    /// Splits the subscribed partitions into kept and unassigned. A partition is kept if it has
    /// exactly one owner, and that owner subscribes to its topic.
    Split split() const {
        Split split{.kept = Assignment(members_.size())};
        for (TopicId topic = 0; topic < owners_.size(); ++topic) {
            const std::vector<std::size_t>& candidates = subscribers_[topic];
            if (candidates.empty()) continue;
            std::int32_t partition = 0;
            for (const std::size_t member : owners_[topic]) {
                const bool keeps =
                    member < several && std::ranges::find(candidates, member) != candidates.end();
                (keeps ? split.kept[member] : split.unassigned).push_back({topic, partition++});
            }
        }
        return split;
    }

private:
    void add(std::size_t member, const Subscription& subscription) {
        for (const TopicId topic : subscription.topics) {
            if (topic >= subscribers_.size()) continue;
            std::vector<std::size_t>& others = subscribers_[topic];
            if (others.empty() || others.back() != member) others.push_back(member);
        }
        for (const auto [topic, partition] : subscription.owned) {
            const auto index = static_cast<std::size_t>(partition);
            if (topic >= owners_.size() || index >= owners_[topic].size()) continue;
            std::size_t& known = owners_[topic][index];
            known = known == nobody || known == member ? member : several;
        }
    }

    std::vector<std::size_t> members_;
    std::vector<std::vector<std::size_t>> subscribers_;
    std::vector<std::vector<std::size_t>> owners_;
};

Assignment with_sorted_partitions(Assignment assignment) {
    for (std::vector<TopicPartition>& partitions : assignment) std::ranges::sort(partitions);
    return assignment;
}

std::size_t least_loaded_subscriber(const SubscriptionIndex& index, const Assignment& assignment,
                                    TopicId topic) {
    return *std::ranges::min_element(index.subscribers(topic), {},
                                     [&](std::size_t member) { return assignment[member].size(); });
}

/// Moves one partition from the fullest member that can spare one. False if none can.
bool move_one_partition(const SubscriptionIndex& index, Assignment& assignment) {
    std::size_t fewest = std::numeric_limits<std::size_t>::max();
    for (const auto& partitions : assignment) fewest = std::min(fewest, partitions.size());
    std::vector<std::size_t> donors;
    for (const std::size_t member : index.members())
        if (assignment[member].size() > fewest + 1) donors.push_back(member);
    std::ranges::stable_sort(donors, std::greater{},
                             [&](std::size_t member) { return assignment[member].size(); });

    for (const std::size_t donor : donors) {
        std::vector<TopicPartition>& partitions = assignment[donor];
        // Search from the end. Any partitions that the donor does not own yet come last, and moving
        // one of those revokes nothing.
        for (auto next = partitions.end(); next != partitions.begin();) {
            --next;
            auto& taker = assignment[least_loaded_subscriber(index, assignment, next->topic)];
            if (taker.size() + 1 >= partitions.size()) continue;
            taker.push_back(*next);
            partitions.erase(next);
            return true;
        }
    }
    return false;
}

Assignment balance_partitions(const SubscriptionIndex& index) {
    auto [assignment, unassigned] = index.split();
    for (const TopicPartition partition : unassigned)
        assignment[least_loaded_subscriber(index, assignment, partition.topic)].push_back(
            partition);
    while (move_one_partition(index, assignment)) {}
    return with_sorted_partitions(std::move(assignment));
}

/// Gives each member a quota of partitions / members, rounded down. The remaining partitions go one
/// each, first to members that already own more than the quota, and then to the last members in id
/// order.
Assignment fill_equal_quotas(const SubscriptionIndex& index) {
    auto [assignment, unassigned] = index.split();
    std::size_t total = unassigned.size();
    for (const auto& partitions : assignment) total += partitions.size();

    const std::size_t least = total / assignment.size();
    std::size_t extras = total % assignment.size();
    std::size_t members_left = assignment.size();
    std::vector<std::size_t> quotas(assignment.size(), least);
    for (const std::size_t member : index.members()) {
        std::vector<TopicPartition>& partitions = assignment[member];
        if (extras > 0 && (partitions.size() > least || members_left == extras)) {
            ++quotas[member];
            --extras;
        }
        --members_left;
        if (partitions.size() <= quotas[member]) continue;
        const auto surplus = partitions.begin() + static_cast<std::ptrdiff_t>(quotas[member]);
        unassigned.insert(unassigned.end(), surplus, partitions.end());
        partitions.erase(surplus, partitions.end());
    }

    auto next = unassigned.begin();
    for (const std::size_t member : index.members())
        while (assignment[member].size() < quotas[member]) assignment[member].push_back(*next++);
    return with_sorted_partitions(std::move(assignment));
}

}  // namespace

Assignment assign_range(const std::vector<Subscription>& subscriptions,
                        const std::vector<std::int32_t>& partitions_by_topic) {
    const SubscriptionIndex index{subscriptions, partitions_by_topic};
    Assignment assignment(subscriptions.size());
    for (TopicId topic = 0; topic < partitions_by_topic.size(); ++topic) {
        auto members_left = static_cast<std::int32_t>(index.subscribers(topic).size());
        std::int32_t next = 0;
        for (const std::size_t member : index.subscribers(topic)) {
            const std::int32_t left = partitions_by_topic[topic] - next;
            const std::int32_t end = next + (left + members_left - 1) / members_left;
            for (; next < end; ++next) assignment[member].push_back({topic, next});
            --members_left;
        }
    }
    return assignment;
}

Assignment assign_cooperative_sticky(const std::vector<Subscription>& subscriptions,
                                     const std::vector<std::int32_t>& partitions_by_topic) {
    const SubscriptionIndex index{subscriptions, partitions_by_topic};
    Assignment assignment = balance_partitions(index);
    for (const std::size_t member : index.members())
        std::erase_if(assignment[member], [&](TopicPartition partition) {
            const std::size_t owner = index.owner(partition);
            return owner != member && owner != SubscriptionIndex::nobody;
        });
    return assignment;
}

Assignment assign_uniform(const std::vector<Subscription>& subscriptions,
                          const std::vector<std::int32_t>& partitions_by_topic) {
    if (subscriptions.empty()) return {};
    const SubscriptionIndex index{subscriptions, partitions_by_topic};
    return index.has_equal_subscriptions() ? fill_equal_quotas(index) : balance_partitions(index);
}

}  // namespace redeliver::model::kafka
