#include "model/kafka/core/types.h"

namespace redeliver::model::kafka {

std::string_view name_of(Error error) {
    switch (error) {
    case Error::unknown_server_error: return "UNKNOWN_SERVER_ERROR";
    case Error::none: return "NONE";
    case Error::offset_out_of_range: return "OFFSET_OUT_OF_RANGE";
    case Error::unknown_topic_or_partition: return "UNKNOWN_TOPIC_OR_PARTITION";
    case Error::leader_not_available: return "LEADER_NOT_AVAILABLE";
    case Error::not_leader_or_follower: return "NOT_LEADER_OR_FOLLOWER";
    case Error::request_timed_out: return "REQUEST_TIMED_OUT";
    case Error::network_exception: return "NETWORK_EXCEPTION";
    case Error::coordinator_load_in_progress: return "COORDINATOR_LOAD_IN_PROGRESS";
    case Error::coordinator_not_available: return "COORDINATOR_NOT_AVAILABLE";
    case Error::not_coordinator: return "NOT_COORDINATOR";
    case Error::not_enough_replicas: return "NOT_ENOUGH_REPLICAS";
    case Error::not_enough_replicas_after_append: return "NOT_ENOUGH_REPLICAS_AFTER_APPEND";
    case Error::illegal_generation: return "ILLEGAL_GENERATION";
    case Error::inconsistent_group_protocol: return "INCONSISTENT_GROUP_PROTOCOL";
    case Error::invalid_group_id: return "INVALID_GROUP_ID";
    case Error::unknown_member_id: return "UNKNOWN_MEMBER_ID";
    case Error::invalid_session_timeout: return "INVALID_SESSION_TIMEOUT";
    case Error::rebalance_in_progress: return "REBALANCE_IN_PROGRESS";
    case Error::unsupported_version: return "UNSUPPORTED_VERSION";
    case Error::invalid_request: return "INVALID_REQUEST";
    case Error::out_of_order_sequence_number: return "OUT_OF_ORDER_SEQUENCE_NUMBER";
    case Error::duplicate_sequence_number: return "DUPLICATE_SEQUENCE_NUMBER";
    case Error::invalid_producer_epoch: return "INVALID_PRODUCER_EPOCH";
    case Error::invalid_txn_state: return "INVALID_TXN_STATE";
    case Error::invalid_producer_id_mapping: return "INVALID_PRODUCER_ID_MAPPING";
    case Error::invalid_transaction_timeout: return "INVALID_TRANSACTION_TIMEOUT";
    case Error::concurrent_transactions: return "CONCURRENT_TRANSACTIONS";
    case Error::unknown_producer_id: return "UNKNOWN_PRODUCER_ID";
    case Error::group_id_not_found: return "GROUP_ID_NOT_FOUND";
    case Error::fenced_leader_epoch: return "FENCED_LEADER_EPOCH";
    case Error::unknown_leader_epoch: return "UNKNOWN_LEADER_EPOCH";
    case Error::stale_broker_epoch: return "STALE_BROKER_EPOCH";
    case Error::offset_not_available: return "OFFSET_NOT_AVAILABLE";
    case Error::member_id_required: return "MEMBER_ID_REQUIRED";
    case Error::fenced_instance_id: return "FENCED_INSTANCE_ID";
    case Error::unstable_offset_commit: return "UNSTABLE_OFFSET_COMMIT";
    case Error::producer_fenced: return "PRODUCER_FENCED";
    case Error::invalid_update_version: return "INVALID_UPDATE_VERSION";
    case Error::duplicate_broker_registration: return "DUPLICATE_BROKER_REGISTRATION";
    case Error::ineligible_replica: return "INELIGIBLE_REPLICA";
    case Error::fenced_member_epoch: return "FENCED_MEMBER_EPOCH";
    case Error::unreleased_instance_id: return "UNRELEASED_INSTANCE_ID";
    case Error::unsupported_assignor: return "UNSUPPORTED_ASSIGNOR";
    case Error::stale_member_epoch: return "STALE_MEMBER_EPOCH";
    }
    return "UNKNOWN_SERVER_ERROR";
}

}  // namespace redeliver::model::kafka
