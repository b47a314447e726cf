#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "model/rabbitmq/wire/codec.h"

namespace redeliver::model::rabbitmq::wire {

/// Collects what a definitions file sets and the model does not apply. It lists the keys that are
/// applied or harmless, so that a key of a later RabbitMQ gets a note too.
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

    /// `owner` says whose keys they are: "the queue 'orders'". It is empty for the file itself.
    void check(Object kind, const FieldTable& object, const std::string& owner);
    void add(const std::string& setting, const std::string& owner);

    /// One sentence for each setting, however many entries have it.
    std::vector<std::string> notes() const;

private:
    /// The first owner of each setting, and the number of its owners.
    std::map<std::string, std::pair<std::string, std::size_t>> owners_;
};

}  // namespace redeliver::model::rabbitmq::wire
