#include "model/kafka/core/transaction_coordinator.h"

#include <chrono>
#include <limits>

namespace redeliver::model::kafka {

namespace {

/// `transaction.max.timeout.ms`
constexpr Duration max_transaction_timeout = std::chrono::minutes{15};
/// `transaction.abort.timed.out.transaction.cleanup.interval.ms`
constexpr Duration transaction_scan_interval = std::chrono::seconds{10};
/// The highest epoch that a producer is given. One more is kept in reserve, so that this producer
/// can still be fenced.
constexpr std::int16_t last_producer_epoch = std::numeric_limits<std::int16_t>::max() - 1;

Error as_verification_error(Error error) {
    return error == Error::producer_fenced ? Error::invalid_producer_epoch : error;
}

}  // namespace

TransactionCoordinator::Initialized TransactionCoordinator::init_producer(
    const std::string& transactional_id, Duration timeout, ProducerEpoch current, Instant /*now*/) {
    if (transactional_id.empty()) return {.producer = {next_producer_id_++, 0}};
    if (timeout <= Duration::zero() || timeout > max_transaction_timeout)
        return {Error::invalid_transaction_timeout};

    const auto [entry, is_new] = transactions_.try_emplace(transactional_id);
    Transaction& transaction = entry->second;
    if (is_new) {
        transaction.producer = {next_producer_id_++, 0};
    } else {
        if (transaction.state == State::preparing) return {Error::concurrent_transactions};
        const bool had_previous_id =
            current.id == transaction.previous_id && current.epoch >= last_producer_epoch;
        if (current.id != no_producer && current.id != transaction.producer.id && !had_previous_id)
            return {Error::producer_fenced};
        if (transaction.state == State::ongoing) {
            fence_and_abort(transactional_id);
            return {Error::concurrent_transactions};
        }
        if (const Error error = raise_epoch(transaction, current); error != Error::none)
            return {error};
    }
    transaction.timeout = timeout;
    transaction.state = State::empty;
    return {.producer = transaction.producer};
}

Error TransactionCoordinator::raise_epoch(Transaction& transaction, ProducerEpoch current) {
    ProducerEpoch& producer = transaction.producer;
    if (current.id != no_producer && current.epoch != producer.epoch) {
        // If the epochs are exhausted, Kafka fails here: it tries to raise the epoch before it
        // compares the request's epoch with its own.
        if (producer.epoch >= last_producer_epoch) return Error::unknown_server_error;
        if (current.epoch != transaction.previous_epoch) return Error::producer_fenced;
        transaction.previous_id = no_producer;
        return Error::none;
    }
    transaction.previous_id = producer.id;
    transaction.previous_epoch = current.id == no_producer ? std::int16_t{-1} : producer.epoch;
    if (producer.epoch < last_producer_epoch) {
        ++producer.epoch;
    } else {
        producer = {next_producer_id_++, 0};
    }
    return Error::none;
}

Error TransactionCoordinator::check(const std::string& transactional_id,
                                    ProducerEpoch producer) const {
    if (transactional_id.empty()) return Error::invalid_request;
    const auto entry = transactions_.find(transactional_id);
    if (entry == transactions_.end() || entry->second.producer.id != producer.id)
        return Error::invalid_producer_id_mapping;
    if (entry->second.producer.epoch != producer.epoch) return Error::producer_fenced;
    return entry->second.state == State::preparing ? Error::concurrent_transactions : Error::none;
}

// Checks whether the producer may add a partition or group to its transaction. While markers are
// being written, even a fenced producer is told to try again.
Error TransactionCoordinator::check_addition(const std::string& transactional_id,
                                             ProducerEpoch producer) const {
    const auto entry = transactions_.find(transactional_id);
    if (entry != transactions_.end() && entry->second.state == State::preparing)
        return Error::concurrent_transactions;
    return check(transactional_id, producer);
}

TransactionCoordinator::Transaction& TransactionCoordinator::begin(
    const std::string& transactional_id, Instant now) {
    Transaction& transaction = transactions_.at(transactional_id);
    if (transaction.state == State::ongoing) return transaction;
    transaction.state = State::ongoing;
    transaction.previous_id = no_producer;
    // Kafka scans for timed-out transactions at fixed intervals, so the abort comes at the first
    // scan after the timeout.
    const auto scans = (now + transaction.timeout).time_since_epoch() / transaction_scan_interval;
    transaction.aborts_at = Instant{(scans + 1) * transaction_scan_interval};
    deadlines_.emplace(transaction.aborts_at, transactional_id);
    return transaction;
}

Error TransactionCoordinator::add_partitions(const std::string& transactional_id,
                                             ProducerEpoch producer,
                                             const std::vector<TopicPartition>& partitions,
                                             Instant now) {
    const Error error = check_addition(transactional_id, producer);
    if (error == Error::none)
        begin(transactional_id, now).partitions.insert(partitions.begin(), partitions.end());
    return error;
}

Error TransactionCoordinator::add_offsets(const std::string& transactional_id,
                                          ProducerEpoch producer, const std::string& group,
                                          Instant now) {
    const Error error = check_addition(transactional_id, producer);
    if (error == Error::none) begin(transactional_id, now).groups.insert(group);
    return error;
}

Error TransactionCoordinator::verify(const std::string& transactional_id, ProducerEpoch producer,
                                     TopicPartition partition) const {
    const Error error = check(transactional_id, producer);
    if (error != Error::none) return as_verification_error(error);
    const bool was_added = transactions_.at(transactional_id).partitions.contains(partition);
    return was_added ? Error::none : Error::invalid_txn_state;
}

Error TransactionCoordinator::verify(const std::string& transactional_id, ProducerEpoch producer,
                                     const std::string& group) const {
    const Error error = check(transactional_id, producer);
    if (error != Error::none) return as_verification_error(error);
    const bool was_added = transactions_.at(transactional_id).groups.contains(group);
    return was_added ? Error::none : Error::invalid_txn_state;
}

Error TransactionCoordinator::end_transaction(const std::string& transactional_id,
                                              ProducerEpoch producer, TransactionResult result,
                                              Instant /*now*/) {
    const Error error = check(transactional_id, producer);
    if (error != Error::none) return error;
    const Transaction& transaction = transactions_.at(transactional_id);
    if (transaction.state == State::ongoing) {
        decide(transactional_id, result);
        return Error::none;
    }
    const bool is_retry = transaction.state == State::complete && transaction.result == result;
    return is_retry ? Error::none : Error::invalid_txn_state;
}

void TransactionCoordinator::decide(const std::string& transactional_id, TransactionResult result) {
    Transaction& transaction = transactions_.at(transactional_id);
    deadlines_.erase({transaction.aborts_at, transactional_id});
    transaction.state = State::preparing;
    transaction.result = result;
    pending_markers_.push_back({transactional_id,
                                transaction.producer,
                                result,
                                {transaction.partitions.begin(), transaction.partitions.end()},
                                {transaction.groups.begin(), transaction.groups.end()}});
    transaction.partitions.clear();
    transaction.groups.clear();
}

// Raises the producer's epoch and aborts its transaction. The abort markers carry the new epoch, so
// that the partitions refuse the old producer too.
void TransactionCoordinator::fence_and_abort(const std::string& transactional_id) {
    Transaction& transaction = transactions_.at(transactional_id);
    if (transaction.producer.epoch <= last_producer_epoch) ++transaction.producer.epoch;
    transaction.previous_epoch = -1;
    decide(transactional_id, TransactionResult::abort);
}

void TransactionCoordinator::markers_written(const std::string& transactional_id) {
    const auto entry = transactions_.find(transactional_id);
    if (entry == transactions_.end() || entry->second.state != State::preparing) return;
    entry->second.state = State::complete;
    // The argument may be a member of the element that is erased, so compare with the map's key.
    std::erase_if(pending_markers_,
                  [&](const Markers& markers) { return markers.transactional_id == entry->first; });
}

std::optional<Instant> TransactionCoordinator::next_deadline() const {
    if (deadlines_.empty()) return std::nullopt;
    return deadlines_.begin()->first;
}

void TransactionCoordinator::expire(Instant now) {
    while (!deadlines_.empty() && deadlines_.begin()->first <= now)
        fence_and_abort(deadlines_.extract(deadlines_.begin()).value().second);
}

}  // namespace redeliver::model::kafka
