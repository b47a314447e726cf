#pragma once

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "tester/campaign/running/process_runner.h"
#include "tester/setup/built_in.h"
#include "tester/verdict/checks.h"
#include "tests/cli/program.h"
#include "tests/source_root.h"

namespace redeliver::tester {

/// With the servers that `redeliver test` uses for this setup.
inline ProcessRunner runner_of(const std::vector<std::string>& command, const Setup& setup,
                               const std::filesystem::path& folder) {
    return ProcessRunner({.topology = topology_of({.command = command, .setup = setup}),
                          .setup = setup,
                          .folder = folder,
                          .view = std::make_shared<ViewPlan>(plan_view({}, {}))});
}

/// Two processes of tests/workers/worker.py with one mistake, and three messages.
class Workers {
public:
    enum class Broker : std::uint8_t { modelled, real_redis };

    explicit Workers(const std::string& mistake, const std::string& threshold_ms = "30000",
                     Broker broker = Broker::modelled)
        : runner_(make_runner(mistake, threshold_ms, broker)) {}

    /// Runs the baseline trial first if a plan with a fault needs it.
    Record run(const TrialPlan& plan = {}) {
        if (plan.fault && !calibration().has_baseline) runner_.run({});
        return runner_.run(plan);
    }
    std::vector<Breach> breaches(const PlannedFault& fault) {
        const Record record = run({.fault = fault});
        EXPECT_TRUE(record.was_struck);
        EXPECT_EQ(record.why, "");
        return judge(record, runner_.expected());
    }
    const Calibration& calibration() const { return runner_.calibration(); }

private:
    ProcessRunner make_runner(const std::string& mistake, const std::string& threshold_ms,
                              Broker broker) const {
        const std::string worker = (house::source_root() / "tests/workers/worker.py").string();
        Setup setup;
        if (broker == Broker::real_redis) setup.redis = "real";
        if (mistake.starts_with("charges"))
            setup.effects_in = "POST /charges";
        else
            setup.effects = "cat '" + folder_.write("done.txt", "") + "'";
        return runner_of({"env", "THRESHOLD_MS=" + threshold_ms, "python3", worker, mistake,
                          "{name}", folder_.path().string()},
                         setup, folder_.path());
    }

    cli::TemporaryFolder folder_;
    ProcessRunner runner_;
};

}  // namespace redeliver::tester
