#pragma once

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "bridge/processes/process_runner.h"
#include "bridge/redis/real_backend.h"
#include "explore/processes/judgement.h"
#include "model/redis/wire/built_in_backend.h"
#include "model/redis/wire/protocol.h"
#include "tests/cli/program.h"
#include "tests/source_root.h"

namespace redeliver::bridge {

/// The broker that `redeliver test` uses for this setup.
inline std::unique_ptr<model::Broker> broker_for(const processes::Setup& setup) {
    namespace redis = model::redis::wire;
    return std::make_unique<redis::RedisProtocol>(
        setup.redis ? real_redis_backend([] {}) : redis::built_in_backend(),
        redis::RedisProtocol::Options{.stream = setup.stream, .publishes = !setup.publish});
}

/// Two processes of tests/workers/worker.py with one mistake, and three messages.
class Workers {
public:
    enum class Broker : std::uint8_t { modelled, real_redis };

    explicit Workers(const std::string& mistake, const std::string& threshold_ms = "30000",
                     Broker broker = Broker::modelled)
        : runner_(make_runner(mistake, threshold_ms, broker)) {}

    /// Runs the baseline trial first if a plan with a fault needs it.
    processes::Record run(const processes::TrialPlan& plan = {}) {
        if (plan.fault && !seen().has_baseline) runner_.run({});
        return runner_.run(plan);
    }
    std::vector<processes::Breach> breaches(const processes::PlannedFault& fault) {
        const processes::Record record = run({.fault = fault});
        EXPECT_TRUE(record.was_struck);
        EXPECT_EQ(record.why, "");
        return judge(record, runner_.expected());
    }
    const Observations& seen() const { return runner_.seen(); }

private:
    ProcessRunner make_runner(const std::string& mistake, const std::string& threshold_ms,
                              Broker broker) const {
        const std::string worker = (house::source_root() / "tests/workers/worker.py").string();
        processes::Setup setup;
        if (broker == Broker::real_redis) setup.redis = "real";
        if (mistake.starts_with("charges"))
            setup.effects_in = "POST /charges";
        else
            setup.effects = "cat '" + folder_.write("done.txt", "") + "'";
        return {{.command = {"env", "THRESHOLD_MS=" + threshold_ms, "python3", worker, mistake,
                             "{name}", folder_.path().string()},
                 .setup = setup,
                 .folder = folder_.path()},
                broker_for(setup)};
    }

    cli::TemporaryFolder folder_;
    ProcessRunner runner_;
};

}  // namespace redeliver::bridge
