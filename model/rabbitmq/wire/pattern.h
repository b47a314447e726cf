#pragma once

#include <cstdint>
#include <memory>
#include <string>

namespace redeliver::model::rabbitmq::wire {

/// The regular expression of a policy. RabbitMQ uses PCRE too, so the syntax is the same.
class Pattern {
public:
    /// A search is abandoned after a fixed number of steps, because backtracking can take years.
    enum class Search : std::uint8_t { found, not_found, abandoned };

    /// Throws std::invalid_argument if the text is not a valid pattern.
    explicit Pattern(std::string text);

    const std::string& text() const { return text_; }
    Search search(const std::string& name) const;

private:
    /// Keeps PCRE2 out of this header.
    struct Compiled;

    std::string text_;
    std::shared_ptr<const Compiled> compiled_;
};

}  // namespace redeliver::model::rabbitmq::wire
