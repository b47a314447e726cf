#pragma once

#include "model/rabbitmq/core/node.h"
#include "model/rabbitmq/wire/codec.h"
#include "model/rabbitmq/wire/ignored_settings.h"
#include "model/rabbitmq/wire/pattern.h"

namespace redeliver::model::rabbitmq::wire {

/// A parsed definitions file, as `rabbitmqctl export_definitions` writes it: exchanges, queues,
/// bindings and policies.
class Definitions {
public:
    /// The text may be empty. Throws std::invalid_argument if the definitions are not valid.
    explicit Definitions(const std::string& text);

    bool has_queues() const { return !queues_.empty(); }
    void declare_in(Node& node) const;

    struct Lifetime {
        bool is_durable = true;
        bool is_auto_delete = false;
        OwnerId owner = 0;
    };
    /// Returns the settings for a queue declaration, after applying the virtual host's default
    /// queue type and the matching policy. Throws a Refusal for invalid arguments.
    QueueSettings queue_settings(const std::string& name, const FieldTable& arguments,
                                 const Lifetime& lifetime);
    /// What the matching policy sets as the exchange's alternate exchange.
    std::optional<std::string> alternate_exchange_for(const std::string& exchange);

    /// Notes for the user: settings in the file that the model does not support, and policy
    /// patterns that took too long to match.
    const std::vector<std::string>& notes() const { return notes_; }

private:
    struct Policy {
        Pattern pattern;
        std::string applies_to;
        std::int64_t priority = 0;
        QueueRules rules;
        std::optional<std::string> alternate_exchange;
        bool was_abandoned = false;
    };

    void read(const FieldTable& file);
    void read_vhost(const FieldTable& entry, const std::string& owner);
    void read_policy(const FieldTable& entry);
    void read_exchange(const FieldTable& entry);
    void read_queue(const FieldTable& entry);
    void read_binding(const FieldTable& entry);
    void skip(const std::string& name, const std::string& why);
    /// The matching policy with the highest priority, or null. `kind` is a value of `apply-to`.
    const Policy* policy_for(const std::string& name, std::string_view kind);

    QueueType default_queue_type_ = QueueType::classic;
    std::map<std::string, ExchangeSettings> exchanges_;
    std::map<std::string, QueueSettings> queues_;
    /// Each binding is an exchange name, a queue name and a binding key.
    std::vector<std::tuple<std::string, std::string, std::string>> bindings_;
    std::vector<Policy> policies_;
    /// The exchanges and queues of unsupported types. Their bindings are skipped too.
    std::set<std::string> skipped_;
    IgnoredSettings ignored_;
    std::vector<std::string> notes_;
};

}  // namespace redeliver::model::rabbitmq::wire
