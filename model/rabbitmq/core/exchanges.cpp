#include "model/rabbitmq/core/exchanges.h"

#include <vector>

namespace redeliver::model::rabbitmq {
namespace {

std::vector<std::string_view> words_of(std::string_view key) {
    std::vector<std::string_view> words;
    if (key.empty()) return words;
    for (std::size_t dot = key.find('.'); dot != std::string_view::npos; dot = key.find('.')) {
        words.push_back(key.substr(0, dot));
        key.remove_prefix(dot + 1);
    }
    words.push_back(key);
    return words;
}

void refuse_default(const std::string& name) {
    if (name.empty())
        throw Refusal(Code::access_refused, "operation not permitted on the default exchange");
}

}  // namespace

bool matches_topic(std::string_view pattern, std::string_view routing_key) {
    const std::vector<std::string_view> words = words_of(routing_key);
    // `matches[i]` says whether the pattern so far matches the first i words. This is dynamic
    // programming, because backtracking would take exponential time.
    std::vector<bool> matches(words.size() + 1);
    matches[0] = true;
    for (const std::string_view part : words_of(pattern)) {
        if (part == "#") {
            for (std::size_t i = 1; i <= words.size(); ++i)
                matches[i] = matches[i] || matches[i - 1];
            continue;
        }
        for (std::size_t i = words.size(); i > 0; --i)
            matches[i] = matches[i - 1] && (part == "*" || part == words[i - 1]);
        matches[0] = false;
    }
    return matches.back();
}

Exchanges::Exchanges()
    : all_{{"amq.direct", {{ExchangeType::direct}}},
           {"amq.fanout", {{ExchangeType::fanout}}},
           {"amq.topic", {{ExchangeType::topic}}}} {}

const ExchangeSettings& Exchanges::at(const std::string& name) const {
    refuse_default(name);
    const auto found = all_.find(name);
    if (found == all_.end())
        throw Refusal(Code::not_found, "no exchange '" + name + "' in vhost '/'");
    return found->second.settings;
}

void Exchanges::declare(const std::string& name, const ExchangeSettings& settings) {
    refuse_default(name);
    if (name.starts_with("amq.") && !contains(name))
        throw Refusal(Code::access_refused,
                      "exchange name '" + name + "' contains reserved prefix 'amq.*'");
    const ExchangeSettings& old = all_.emplace(name, Exchange{settings}).first->second.settings;
    const auto require = [&](bool is_same, const std::string& argument) {
        if (!is_same)
            throw Refusal(
                Code::precondition_failed,
                "inequivalent arg '" + argument + "' for exchange '" + name + "' in vhost '/'");
    };
    require(old.type == settings.type, "type");
    require(old.is_durable == settings.is_durable, "durable");
    require(old.is_auto_delete == settings.is_auto_delete, "auto_delete");
    require(old.is_internal == settings.is_internal, "internal");
    require(old.alternate_exchange == settings.alternate_exchange, "alternate-exchange");
}

void Exchanges::remove(const std::string& name, bool if_unused) {
    refuse_default(name);
    if (name.starts_with("amq."))
        throw Refusal(Code::access_refused,
                      "deletion of system exchange '" + name + "' in vhost '/' not allowed");
    if (if_unused && contains(name) && !all_.at(name).bindings.empty())
        throw Refusal(Code::precondition_failed, "exchange '" + name + "' in vhost '/' in use");
    all_.erase(name);
}

void Exchanges::bind(const std::string& exchange, const std::string& queue,
                     const std::string& key) {
    at(exchange);
    all_.at(exchange).bindings.emplace(queue, key);
}

void Exchanges::unbind(const std::string& exchange, const std::string& queue,
                       const std::string& key) {
    refuse_default(exchange);
    const auto found = all_.find(exchange);
    if (found == all_.end()) return;
    auto& [settings, bindings] = found->second;
    if (bindings.erase({queue, key}) > 0 && bindings.empty() && settings.is_auto_delete)
        all_.erase(found);
}

void Exchanges::unbind_queue(const std::string& queue) {
    for (auto each = all_.begin(); each != all_.end();) {
        auto& [settings, bindings] = each->second;
        const bool was_bound =
            std::erase_if(bindings, [&](const auto& bound) { return bound.first == queue; }) > 0;
        const bool goes = was_bound && bindings.empty() && settings.is_auto_delete;
        each = goes ? all_.erase(each) : std::next(each);
    }
}

void Exchanges::drop_transient() {
    std::erase_if(all_, [](const auto& each) { return !each.second.settings.is_durable; });
}

std::set<std::string> Exchanges::route(std::string exchange, const std::string& routing_key) const {
    std::set<std::string> queues;
    // Follow alternate exchanges, but visit each only once, because they may form a cycle.
    for (std::set<std::string> seen; seen.insert(exchange).second;) {
        if (exchange.empty()) return {routing_key};
        const auto found = all_.find(exchange);
        if (found == all_.end()) break;
        const auto& [settings, bindings] = found->second;
        for (const auto& [queue, key] : bindings)
            if (settings.type == ExchangeType::fanout || key == routing_key ||
                (settings.type == ExchangeType::topic && matches_topic(key, routing_key)))
                queues.insert(queue);
        const auto& alternate = settings.alternate_exchange ? settings.alternate_exchange
                                                            : settings.alternate_exchange_of_policy;
        if (!queues.empty() || !alternate) break;
        exchange = *alternate;
    }
    return queues;
}

}  // namespace redeliver::model::rabbitmq
