#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/serve/serve.h"
#include "cli/syntax/syntax.h"

namespace redeliver::cli {

/// The options of `redeliver serve` as they are typed.
class ServeArguments {
public:
    explicit ServeArguments(Syntax command);
    ServeArguments(const ServeArguments&) = delete;
    ServeArguments& operator=(const ServeArguments&) = delete;

    /// Throws UsageError.
    ServeOptions options() const;

private:
    /// Refuses the options of other brokers.
    void choose_broker(ServeOptions& options) const;
    model::kafka::wire::Settings kafka_settings() const;

    std::optional<std::string> broker_;
    std::optional<std::string> port_;
    std::optional<std::string> address_;
    std::optional<std::string> memory_;
    std::optional<std::string> version_;
    std::optional<std::string> clients_;
    std::optional<std::string> output_;
    std::optional<std::string> request_;
    std::vector<std::string> topics_;
    std::optional<std::string> partitions_;
    std::vector<std::string> queues_;
    std::optional<std::string> definitions_;
    std::optional<std::string> ca_file_;
    bool remote_ = false;
    bool debug_ = false;
};

}  // namespace redeliver::cli
