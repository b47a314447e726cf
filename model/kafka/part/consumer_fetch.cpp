// A consumer has one fetcher for each broker that leads one of its partitions.

#include <algorithm>
#include <utility>

#include "model/kafka/part/broker.h"
#include "model/kafka/part/consumer_threads.h"
#include "model/kafka/part/message_tracker.h"

namespace redeliver::model::kafka {

void ConsumerThreads::wake_threads() {
    if (is_closed_) {
        for (Signal* const signal : {&heartbeat_has_work_, &fetch_has_work_, &commit_has_work_})
            signal->notify();
        return;
    }
    if (!counts_when_assigned_.empty() && counts_when_assigned_ != partition_counts()) {
        counts_when_assigned_.clear();
        must_rejoin_ = true;
    }
    poll_has_work_.notify();
    restart_fetches();
}

void ConsumerThreads::restart_fetches() {
    for (const auto& [partition, owned] : assigned_) {
        const BrokerId leader = leader_of(partition);
        if (leader == no_broker || fetchers_.contains(leader)) continue;
        fetchers_.emplace(leader, std::make_shared<bool>());
        spawn([this, leader](sim::Process& self) { run_fetcher(self, leader); });
    }
    for (const auto& [broker, is_outdated] : fetchers_)
        if (!std::exchange(*is_outdated, true)) cluster_.broker(broker).note_outdated_fetch();
    fetch_has_work_.notify();
}

void ConsumerThreads::run_fetcher(sim::Process& self, BrokerId broker) {
    ConsumerFetchRequest request{.isolation = config_.isolation,
                                 .is_outdated = fetchers_.at(broker)};
    std::uint32_t failures = 0;
    while (!is_closed_) {
        request.entries.clear();
        // Do not fetch while a partition from this broker still has buffered records. The fetch
        // would leave it out, and its next records would be delayed until that fetch returns.
        bool has_records = false;
        for (const auto& [partition, owned] : assigned_) {
            if (owned.is_paused || owned.position == no_offset) continue;
            if (!owned.buffer.empty())
                has_records |= owned.fetched_from == broker;
            else if (leader_of(partition) == broker)
                request.entries.push_back({partition, owned.position, owned.last_epoch});
        }
        *request.is_outdated = has_records || request.entries.empty();
        if (*request.is_outdated) {
            fetch_has_work_.wait(self);
            continue;
        }
        Reply reply = await_reply(self, send(broker, request));
        if (is_closed_) return;
        if (reply.error == Error::none &&
            store(broker, request, std::get<std::vector<FetchResult>>(reply.body))) {
            failures = 0;
            continue;
        }
        refresh_metadata();
        self.sleep_for(backoff(++failures));
    }
}

bool ConsumerThreads::store(BrokerId broker, const ConsumerFetchRequest& request,
                            std::vector<FetchResult>& results) {
    bool is_sound = true;
    for (std::size_t i = 0; i < results.size(); ++i) {
        const ConsumerFetchRequest::Entry& entry = request.entries[i];
        FetchResult& result = results[i];
        const auto found = assigned_.find(entry.partition);
        if (found == assigned_.end() || found->second.position != entry.offset ||
            !found->second.buffer.empty())
            continue;
        if (result.divergence) {
            move_to(entry.partition, result.divergence->end_offset, {});
        } else if (result.error == Error::offset_out_of_range) {
            move_to(entry.partition, no_offset, config_.auto_offset_reset);
            poll_has_work_.notify();
        } else if (result.error != Error::none) {
            is_sound = false;
        } else if (!result.batches.empty()) {
            OwnedPartition& owned = found->second;
            for (RecordBatch& batch : result.batches) {
                if (batch.marker || is_aborted(batch, result.aborted)) batch.records = nullptr;
                owned.buffer.push_back(std::move(batch));
            }
            owned.fetched_from = broker;
            buffered_.push_back(entry.partition);
            poll_has_work_.notify();
        }
    }
    return is_sound;
}

}  // namespace redeliver::model::kafka
