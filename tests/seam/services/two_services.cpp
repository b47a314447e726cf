// Tests a topology of two services: `relay` reads Kafka and publishes to RabbitMQ, and `billing`
// reads RabbitMQ and writes to PostgreSQL. It prints the summary of `redeliver test`.

#include <iostream>
#include <string>
#include <vector>

#include "reports/tester/summary.h"
#include "tester/campaign/run.h"
#include "tester/topology/built_in.h"

int main(int count, char** words) try {
    using namespace redeliver;
    const std::vector<std::string> arguments(words + 1, words + count);
    if (arguments.size() < 4) {
        std::cerr << "usage: two_services DATABASE_URL QUERY RELAY BILLING [FAULT...]\n";
        return 64;
    }
    tester::Options options = {
        .setup = {
            .messages = 2, .broker = "kafka", .postgres = arguments[0], .effects = arguments[1]}};
    for (std::size_t i = 4; i < arguments.size(); ++i)
        options.only.push_back(tester::faults_named(arguments[i]).at(0));
    tester::Topology topology = topology_of(options);
    topology.servers.push_back(built_in_broker("rabbitmq", options));
    topology.services = {{"relay", {"sh", "-c", "exec " + arguments[2]}, 1, "Kafka"},
                         {"billing", {"sh", "-c", "exec " + arguments[3]}, 2, "RabbitMQ"}};

    tester::Listener listener;
    const tester::Result result = run(options, topology, listener);
    if (result.failure) {
        std::cerr << result.failure->what() << "\n"
                  << (result.failure->log() ? result.failure->log()->text() : "");
        return 64;
    }
    std::vector<reports::ToldFinding> findings;
    for (const tester::Finding& finding : result.campaign.value().findings)
        findings.push_back({.finding = &finding});
    std::cout << reports::summary(*result.campaign, {result.summary}, findings, {});
    return result.summary.passes ? 0 : findings.empty() ? 2 : 1;
} catch (const std::exception& error) {
    std::cerr << error.what() << "\n";
    return 70;
}
