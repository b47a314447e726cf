#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "model/rabbitmq/wire/codec.h"

namespace redeliver::model::rabbitmq::wire {

/// Collects the settings in a definitions file that the model ignores, to warn the user. The class
/// knows only the keys that are applied or harmless, so a key of a newer RabbitMQ is reported too.
class IgnoredSettings {
public:
    /// The kinds of JSON object in the file.
    enum class Object : std::uint8_t {
        file,
        vhost,
        policy,
        policy_definition,
        exchange,
        exchange_arguments,
        queue,
        queue_arguments,
        binding
    };

    /// Collects the ignored keys of `object`. `owner` names the object in notes, such as "the queue
    /// 'orders'". It is empty for the top level of the file.
    void check(Object kind, const FieldTable& object, const std::string& owner);
    void add(const std::string& setting, const std::string& owner);

    /// Returns one sentence for each ignored setting, however many objects have it.
    std::vector<std::string> notes() const;

private:
    /// For each ignored setting, the first object that has it and the number of objects that have
    /// it.
    std::map<std::string, std::pair<std::string, std::size_t>> owners_;
};

}  // namespace redeliver::model::rabbitmq::wire
