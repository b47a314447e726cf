#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "model/protocol.h"

namespace redeliver::tester {

/// Nothing unless the text is one number, between blanks.
std::optional<double> only_number_in(std::string_view text);
/// The sum of a key of Redis that holds only numbers: a string, or the fields of a hash.
std::optional<double> sum_of(const model::Place& place);

/// An effect that names no message: a number to which each message adds the same amount. It can be
/// counted only in trials with a single message.
class SharedTotal {
public:
    /// Call it before the message is published.
    void begin(double value) { start_ = value_ = value; }
    void set(double value) { value_ = value; }
    double growth() const { return value_ - start_; }

    /// Takes the growth so far for the amount of one message.
    void learn_amount() { amount_ = growth(); }
    std::optional<double> amount() const { return amount_; }
    /// How often the amount was added. Nothing if that does not explain the total.
    std::optional<std::uint32_t> additions() const;

private:
    double start_ = 0;
    double value_ = 0;
    std::optional<double> amount_;
};

}  // namespace redeliver::tester
