#pragma once

#include <initializer_list>
#include <string>
#include <string_view>

#include "scenarios/pipeline/design.h"
#include "scenarios/pipeline/section.h"

/// Reads the parts of a design that pipelines and scripts declare with the same keys. All throw
/// BadInput.
namespace redeliver::pipeline {

/// The limit on the processes of one handler.
inline constexpr std::uint32_t most_instances = 500;

bool is_one_of(BrokerKind broker, std::initializer_list<BrokerKind> some);
/// Whether a node or a table of the simulator has this name.
bool is_server_name(std::string_view name);

/// Expands `"broker": "sqs"` to `{"kind": "sqs"}`, so that `--set` can add keys to it.
json::Value broker_object(const json::Value& broker);
void read_broker(Section& in, Broker& broker);
/// Reads the member `queues`. Dead-letter queues go to Design::unused_queues.
void read_queues(Section& in, Design& design);
/// Reads the member `users`.
void read_users(Section& in, Design& design);
/// Reads the database's `timeout` and `replication`.
void read_database(Section& in, Design& design);
Performance read_performance(Section& in, Duration usual_time);
/// Makes the handler a consumer of the queue `name`, in the `group` that it reads.
void join_group(Section& in, Design& design, Handler& handler, const std::string& name);

}  // namespace redeliver::pipeline
