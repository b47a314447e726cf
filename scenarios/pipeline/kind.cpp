// Registers pipelines as a kind of system, and holds the example that `init pipeline` writes.

#include "scenarios/pipeline/kind.h"

#include <map>
#include <memory>
#include <mutex>
#include <utility>

#include "scenarios/format/writer.h"
#include "scenarios/json/parse.h"
#include "scenarios/own/own_kind.h"
#include "scenarios/pipeline/faults.h"
#include "scenarios/pipeline/pipeline.h"
#include "scenarios/pipeline/reading.h"
#include "scenarios/pipeline/repairs.h"

namespace redeliver::scenarios {
std::span<const EmbeddedFile> embedded_pipeline_stories();
}

namespace redeliver::pipeline {

namespace {

using scenarios::Scenario;

constexpr std::string_view starter_members = R"(  "story": "Our pipeline as it is.",
  // docs/guides/pipeline.md describes every key.
  "system": {
    "kind": "pipeline",
    // redis, kafka, rabbitmq, sqs, rocketmq or pulsar.
    "broker": "sqs",
    // A handler may hold a message for "timeout". After "attempts", it is dead-lettered.
    "queues": {"orders": {"timeout": "30s", "attempts": 10}},
    // A unique table takes one row for each message, and a plain table any number. A "keyed" table
    // has one row for each session, with a status, a version and a counter.
    "tables": {"orders": "unique", "outbox": "plain", "receipts": "unique"},
    // With "asynchronous", a failover forgets the newest commits, and `explore` finds a lost order.
    "database": {"replication": "synchronous"},
    // A service also takes "fails": "1%", and a "capacity".
    "services": {"card": {"time": {"from": "100ms", "to": "800ms"}, "honours_keys": true}},
    // Steps: work, begin, commit, rollback, read, insert, update, write, delete, join, mark, unmark,
    // call, publish, ack, nack, reply and pause. A fault can come before or after each.
    "handlers": {
      // Users send each message here, and try again until they get the reply.
      "api": {
        "on": "request",
        "steps": ["begin", {"insert": "orders", "if_exists": ["rollback", "reply"]},
                  "insert outbox", "commit", "reply"]
      },
      "relay": {
        "on": {"rows": "outbox", "every": "1s"},
        "steps": ["publish orders", "delete outbox"]
      },
      // Remove "key", or move "ack" to the front, and `explore` finds what breaks.
      "billing": {
        "on": "orders",
        "count": 2,
        "steps": ["work 50ms", {"call": "card", "key": "message"}, "insert receipts", "ack"]
      }
    },
    // For a table or a service: at_most_once, at_least_once, exactly_once, in_order,
    // {"between": ["0s", "5s"]}, {"only_if": "orders"}, {"ends_as": ["done"]} and more.
    "promises": {"card": ["exactly_once", {"only_if": "orders"}], "receipts": "exactly_once"}
  },
  // For a rate, write "arrivals": {"rate": "10/s", "lasts": "1m"}. "poison", "flaky" and
  // "killers" make some messages fail in their work.
  "workload": {"runs": 12, "span": "2s"},
  // How many of each kind a trial has. All kinds: redeliver list pipeline --faults
  // For a chosen step, add "pinned": [{"before": "ack", "in": "billing", "crash": {}}].
  "faults": {"random": {"crash_worker": [0, 2], "lose_reply": [0, 1], "cut_off": [0, 1]}},
  "seeds": 50
)";

/// Wraps a StrainMeter and clears its count of redeliveries. A second delivery may just go to
/// another consumer group, so a pipeline counts repeated work itself.
class PipelineMeter final : public properties::StrainMeter {
public:
    explicit PipelineMeter(std::unique_ptr<StrainMeter> meter) : meter_(std::move(meter)) {}

    void use_names(const sim::Names& names) override { meter_->use_names(names); }
    sim::KindMask observes() const override { return meter_->observes(); }
    void observe(const sim::Step& step) override { meter_->observe(step); }
    properties::Strain conclude() override {
        properties::Strain strain = meter_->conclude();
        strain.given_again = 0;
        return strain;
    }

private:
    std::unique_ptr<StrainMeter> meter_;
};

std::vector<std::string> shared_operations(const Design& design) {
    std::vector<std::string> operations;
    for (const Table& table : design.tables)
        if (table.is_keyed)
            for (const char* const verb : {"SELECT ", "UPDATE "})
                operations.push_back(verb + table.name);
    for (const Handler& handler : design.handlers)
        for_each_step(handler, [&](const Step& step) {
            if (step.is_for_session)
                operations.push_back(performed_operation(step, design.broker.kind));
        });
    return operations;
}

/// The design must outlive the outline.
scenarios::DesignOutline outline_for(const Design& design) {
    scenarios::DesignOutline outline{
        .handler_steps = steps_to_pin(design),
        .coverage_points = design.coverage_points,
        .shared_operations = shared_operations(design),
        .longest_timer = longest_timer(design),
        .warnings = design.warnings,
        .redesigns = [&design](std::string_view promise) { return repairs_for(design, promise); }};
    for (const Promise& promise : design.promises)
        outline.declared_promises.push_back(promise.name);
    return outline;
}

/// The promises, nodes and settings of a pipeline depend on its design. So each distinct design
/// gets its own SystemKind, which is cached until the program ends.
class PipelineKind final : public own::OwnKind {
public:
    explicit PipelineKind(const std::shared_ptr<const Design>& design)
        : OwnKind("pipeline", [design] { return std::make_unique<Pipeline>(*design); },
                  {.summary = "Your own design in a file: queues, tables, services and handlers, "
                              "on any of six brokers.",
                   .stories = scenarios::embedded_pipeline_stories(),
                   .runs_in_threads = true}),
          design_(design),
          outline_(outline_for(*design)) {}

    static const PipelineKind& read(json::Reader& system) {
        static std::mutex mutex;
        static std::map<std::string, PipelineKind> known;
        const auto design = std::make_shared<const Design>(read_design(system));
        const std::lock_guard lock(mutex);
        return known.try_emplace(setting_text(design->written), design).first->second;
    }

    void fields(json::Fields& in, Scenario& scenario) const override {
        if (auto* const reader = dynamic_cast<json::Reader*>(&in)) scenario.kind = &read(*reader);
        if (auto* const writer = dynamic_cast<json::Writer*>(&in))
            for (const json::Value& member : design_->written.children)
                writer->add(member.key, member);
    }
    const std::vector<scenarios::Setting>& settings(const Scenario&) const override {
        return design_->settings;
    }
    bool nests_settings() const override { return true; }
    const scenarios::DesignOutline& outline() const override { return outline_; }
    std::vector<std::string> worker_settings(const Scenario&) const override {
        std::vector<std::string> paths;
        for (const Handler& handler : design_->handlers)
            if (handler.trigger != Trigger::request && handler.count > 0)
                paths.push_back("handlers." + handler.name + ".count");
        return paths;
    }
    std::span<const model::FaultInfo> faults() const override { return pipeline_faults(); }
    std::vector<std::string> ignored_keys(const Scenario& scenario) const override {
        std::vector<std::string> keys = OwnKind::ignored_keys(scenario);
        keys.insert(keys.end(), design_->ignored.begin(), design_->ignored.end());
        return keys;
    }
    std::unique_ptr<properties::StrainMeter> make_meter() const override {
        return std::make_unique<PipelineMeter>(OwnKind::make_meter());
    }
    std::string_view starter() const override { return starter_members; }

private:
    std::shared_ptr<const Design> design_;
    scenarios::DesignOutline outline_;
};

}  // namespace

const scenarios::SystemKind& kind() {
    static const scenarios::SystemKind* const starter = [] {
        const std::string file = "the starter of pipeline";
        const json::Value story = json::parse("{" + std::string(starter_members) + "}", file);
        json::Reader system(file, *story.find("system"));
        system.take("kind");
        return &PipelineKind::read(system);
    }();
    return *starter;
}

}  // namespace redeliver::pipeline
