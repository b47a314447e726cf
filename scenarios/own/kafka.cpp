#include "scenarios/own/kafka.h"

#include <algorithm>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "model/kafka/part/coordinator.h"
#include "scenarios/own/system_context.h"

namespace redeliver {

namespace {

kafka::Cluster::Host host_for(System& system) {
    if (system.world().find_node(kafka::broker_name(1)))
        throw std::logic_error("a system has one Kafka at most");
    std::vector<Counter> paths;
    paths.reserve(kafka::rare_paths.size());
    for (const auto& [name, meaning] : kafka::rare_paths)
        paths.push_back(system.rare_path(std::string(name), std::string(meaning)));
    return {.world = system.world(),
            .add_node = [&system](
                            const model::Part& part,
                            sim::NodeSpec node) { return system.add_node(part, std::move(node)); },
            .spawn = &System::spawn,
            .reach = [paths = std::move(paths)](
                         kafka::RarePath path) { paths[static_cast<std::size_t>(path)].add(); }};
}

kafka::ClusterOptions accepted(kafka::ClusterOptions options) {
    if (const auto refusal = refusal_of(options)) System::refuse(refusal->setting, refusal->why);
    return options;
}

}  // namespace

Kafka::Kafka(System& system, kafka::ClusterOptions options)
    : Cluster(host_for(system), accepted(std::move(options))) {
    system.system_context().count_rebalances_with([this] {
        std::uint64_t count = 0;
        for (const kafka::GroupDescription& group : coordinator().groups().describe())
            count += static_cast<std::uint64_t>(std::max(group.generation - 1, 0));
        return count;
    });
}

}  // namespace redeliver
