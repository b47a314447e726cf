#pragma once

#include <map>
#include <string>

#include "tester/evidence/ending.h"
#include "tester/verdict/endings/text_pattern.h"

namespace redeliver::tester {

/// The cells that differ each time that a fault brings the same ending. An accepted ending with
/// their values would never match again.
class RandomCells {
public:
    /// Takes two endings of one fault. Does nothing unless they have the same rows.
    void learn(const Ending& one, const Ending& other);
    void mask(Comparison& comparison) const;

private:
    /// By table and column, and then by their text, so that the order of learning does not matter.
    std::map<std::pair<std::string, std::string>, std::map<std::string, TextPattern>> patterns_;
};

}  // namespace redeliver::tester
