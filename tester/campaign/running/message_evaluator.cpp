// Judges workers by the keys of their messages, which the trial itself follows.

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "tester/campaign/state/evaluator.h"
#include "tester/campaign/state/shared_evidence.h"
#include "tester/evidence/messages/request_history.h"
#include "tester/trial/state/worker_writes.h"

namespace redeliver::tester {
namespace {

/// The window between the work and its acknowledgement is what redeliver exists to test.
void check_settlement(const Baseline& baseline, std::vector<Gap>& gaps) {
    const auto add = [&](std::string text) {
        gaps.push_back({Gap::Kind::settlement, std::move(text), true});
    };
    const Record& points = baseline.points;
    if (points.steps.empty())
        return add("no request of the workers is a step of a message, so no fault was injected");
    const auto writes = [](const Step&, const StepTraits& traits) { return traits.changes_broker; };
    if (baseline.settling.empty() && !has_step(points, writes))
        return add(
            "no step settles a message in the broker, so no fault was injected between the work "
            "and its acknowledgement");
    for (const std::string& name : baseline.settling) {
        const bool is_point = has_step(points, [&](const Step& step, const StepTraits& traits) {
            return step.command == name && (!traits.is_late || traits.can_undo || traits.is_fetch);
        });
        if (!is_point)
            add(fmt::format(
                "the request that settles a message ({}) is not a step, so no fault was "
                "injected between the work and its acknowledgement",
                name));
    }
}

void check_database(const Record& points, const Usage& usage, std::vector<Gap>& gaps) {
    const auto is_statement = [](const Step&, const StepTraits& traits) {
        return traits.server == "PostgreSQL";
    };
    if (has_step(points, is_statement)) return;
    gaps.push_back({Gap::Kind::database,
                    usage.servers.contains("PostgreSQL")
                        ? "--postgres is given, but no statement is a step of a message"
                        : "--postgres is given, but no worker connected through redeliver: the "
                          "address is in DATABASE_URL, in PGHOST and PGPORT, and in {database}",
                    true});
}

void list_inputs(const Setup& setup, const Usage& usage, std::vector<Gap>& gaps) {
    if (usage.untested_inputs.empty()) return;
    std::set<std::string> names;
    std::string hint;
    const char* const option = setup.is_kafka() ? "topic" : setup.is_redis() ? "stream" : "queue";
    for (const auto& [name, is_in_broker] : usage.untested_inputs) {
        names.insert(fmt::format("'{}'", name));
        if (hint.empty() && is_in_broker && !setup.publish)
            hint = fmt::format(" (use --{} '{}', or add it with --input)", option, name);
    }
    gaps.push_back(
        {.kind = Gap::Kind::inputs,
         .text = fmt::format("the workers also read {}, where redeliver put no message{}",
                             listed(names), hint),
         .limits_result = true});
}

/// As a pattern of `Write::place`.
std::string pattern_of(const EffectPlace& place) {
    using Kind = EffectPlace::Kind;
    if (place.kind == Kind::call) return place.name;
    const bool is_in_redis = place.kind != Kind::topic && place.kind != Kind::queue;
    return (is_in_redis ? "Redis " : "* ") + masked(replaced(place.name, "{id}", "*"));
}

void describe_places(const EffectCounter& effects, const Setup& setup, ApplicationFacts& facts) {
    for (const EffectPlace& place : effects.chosen())
        facts.effect_places.push_back(pattern_of(place));
    for (const std::string& key : effects.overwritten())
        facts.queue_places.push_back("Redis " + replaced(masked(key), "{}", "*"));
    for (const std::string& queue : effects.queues()) {
        const std::string name = masked(queue);
        for (const char* const server : {"Redis ", "Kafka ", "RabbitMQ ", "SQS "})
            facts.queue_places.push_back(server + name);
        // A queue library keeps its own records beside its queue.
        if (setup.publish)
            facts.queue_places.push_back(
                fmt::format("Redis {}[:.]*", name.substr(0, name.find_first_of(":."))));
    }
}

/// Only a trial that confirms a finding needs its page, and a worker's log may be large.
Record without_page(Record record) {
    record.logs.clear();
    record.output.clear();
    for (Event& event : record.events) event.tables.reset();
    return record;
}

class MessageEvaluator final : public Evaluator {
public:
    MessageEvaluator(TrialHost& host, const TrialContext& context)
        : host_(host),
          setup_(context.setup),
          servers_(context.servers),
          effects_(context.effects),
          writes_(context.servers, context.shared_time) {}

    void copy_baseline(const Evaluator& other) override {
        evidence_ = dynamic_cast<const MessageEvaluator&>(other).evidence_;
    }

    void set_up() override { copy_databases(); }
    void before_start() override { copy_databases(); }

    void after_start(const Record& /*start*/) override {
        start_places_.clear();
        for (model::Server* const broker : servers_.brokers())
            for (const model::Place& place : broker->places()) start_places_.insert(place.name);
    }

    Record learn(const TrialPlan& plan, std::uint32_t messages) override {
        Record record = host_.run_trial(plan, messages);
        check_refusals(host_, setup_, record);
        return record;
    }

    /// Two serial trials show what varies. Three messages of each input show what each one adds.
    std::vector<TrialPlan> further_baselines(const Record& first) override {
        constexpr std::uint32_t messages_of_input = 3;
        describe_places(effects_, setup_, evidence_->facts());
        Evidence alone;
        alone.facts = evidence_->facts();
        alone.add({{}, first});
        if (!OtherWrites(alone, setup_).needs_serial_trials()) return {};
        const TrialPlan serial = {
            .messages = messages_of_input * static_cast<std::uint32_t>(setup_.inputs.size() + 1) +
                        (setup_.poison ? 1 : 0),
            .is_serial = true};
        return {serial, serial};
    }

    WorkerWrites* worker_writes() override { return &writes_; }

    Record observe(const TrialPlan& plan, std::uint32_t /*messages*/, const Loop& loop) override {
        const auto lacking = [this, plan](const Record& record, const TrialWrites& writes) {
            return evidence_->ask([&](const Verdicts& all) {
                return all.other_writes().lacking_message(plan, record, writes);
            });
        };
        const bool is_compared = plan.fault && !plan.has(Fault::always_fails);
        writes_.watch_for(is_compared ? lacking : WorkerWrites::Lacking());
        return loop(plan, nullptr, {});
    }

    Record assessed(const TrialPlan& plan, const Record& record) const override {
        return evidence_->assessed(plan, record);
    }

    Record conclude(const TrialPlan& plan, Record record) override {
        const TrialRequest request = {
            .purpose = plan.is_serial ? Purpose::baseline : Purpose::planned, .plan = plan};
        record.trial = evidence_->add({request, plan.confirms ? record : without_page(record)}).id;
        return assessed(plan, record);
    }

    std::shared_ptr<const Evidence> evidence() const override {
        return {evidence_, &evidence_->unlocked()};
    }
    std::shared_ptr<const Evidence> copy_of_evidence() const override { return evidence_->copy(); }

    bool clean_up(std::map<std::size_t, std::vector<model::Place>> used) override {
        for (model::Server* const broker : servers_.brokers()) {
            std::vector<model::Place>& places = used[servers_.index_of(*broker)];
            // A library's own records must stay, because its workers rely on them. So must locks.
            if (!setup_.publish || broker != &servers_.entry())
                for (const model::Place& place : broker->places())
                    if (!place.expires_in && !start_places_.contains(place.name))
                        places.push_back(place);
            broker->clear(places);
        }
        host_.start_missing(start_reason::exited);
        // What ends a worker here may have come from the last trial, so a fresh start decides.
        const Record record = host_.run_trial({}, 0);
        return record.ended.empty() && record.ending != Record::Ending::undecided;
    }

    std::vector<Gap> gaps(const Baseline& baseline, const Usage& usage) const override {
        return message_gaps(setup_, baseline, usage);
    }

private:
    /// A copy is never restored, because the messages of each trial have new keys.
    void copy_databases() {
        if (std::exchange(has_copies_, true)) return;
        for (Store* const store : servers_.stores()) {
            store->load(store->dump_original());
            store->begin();
        }
    }

    TrialHost& host_;
    const Setup& setup_;
    const ServerSet& servers_;
    const EffectCounter& effects_;
    WorkerWrites writes_;
    std::shared_ptr<SharedEvidence> evidence_ = std::make_shared<SharedEvidence>(setup_);
    /// The places that the last start-up has made.
    std::set<std::string> start_places_;
    bool has_copies_ = false;
};

}  // namespace

std::vector<Gap> message_gaps(const Setup& setup, const Baseline& baseline, const Usage& usage) {
    std::vector<Gap> gaps;
    check_settlement(baseline, gaps);
    if (setup.postgres) check_database(baseline.points, usage, gaps);
    list_inputs(setup, usage, gaps);
    return gaps;
}

std::unique_ptr<Evaluator> message_evaluator(TrialHost& host, const TrialContext& context) {
    return std::make_unique<MessageEvaluator>(host, context);
}

}  // namespace redeliver::tester
