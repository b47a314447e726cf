#include "scenarios/own/partition_meter.h"

#include <map>
#include <string>
#include <utility>

#include "model/kafka/part/steps.h"

namespace redeliver::own {

namespace {

class PartitionMeter final : public properties::StrainMeter {
public:
    explicit PartitionMeter(const model::StepTable& kinds) : whole_(kinds) {}

    void use_names(const sim::Names& names) override { names_ = &names; }
    sim::KindMask observes() const override { return whole_.observes(); }

    void observe(const sim::Step& step) override {
        whole_.observe(step);
        count<model::kafka::Published>(step, 1);
        count<model::kafka::OffsetCommitted>(step, -1);
        count<model::kafka::RecordLost>(step, -1);
        count<model::kafka::Expired>(step, -1);
        count<model::kafka::Skipped>(step, -1);
    }

    properties::Strain conclude() override {
        properties::Strain strain = whole_.conclude();
        for (auto& [id, partition] : partitions_)
            strain.partition_lags[partition.name] = std::move(partition.lag);
        return strain;
    }

private:
    struct Partition {
        std::string name;
        properties::LagCurve lag;
    };

    template <class Step>
    void count(const sim::Step& step, int change) {
        const auto* const record = step.as<Step>();
        if (record == nullptr || names_ == nullptr) return;
        const auto [found, is_new] = partitions_.try_emplace(record->partition);
        Partition& partition = found->second;
        if (is_new) partition.name = names_->text(record->partition);
        const std::uint64_t lag = partition.lag.last();
        if (change > 0 || lag > 0) partition.lag.set(step.at, change > 0 ? lag + 1 : lag - 1);
    }

    properties::DeliveryMeter whole_;
    const sim::Names* names_ = nullptr;
    std::map<sim::Name, Partition> partitions_;
};

}  // namespace

std::unique_ptr<properties::StrainMeter> make_partition_meter(const model::StepTable& kinds) {
    return std::make_unique<PartitionMeter>(kinds);
}

}  // namespace redeliver::own
