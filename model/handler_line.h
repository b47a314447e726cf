#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace redeliver::model {

/// One line in the listing of the handlers of a story whose system is a `pipeline`. The line uses
/// the same words as the story file.
struct HandlerLine {
    enum class Kind : std::uint8_t { step, handler, branch } kind = Kind::step;
    std::string handler = {};
    std::string path = {};     ///< The line's key in the story: `handlers.pay.steps.0.on_error`.
    std::string words = {};    ///< The line's text: `call card`, `on_error`, or a handler's name.
    std::string options = {};  ///< Its options (`key: message`), or what the handler listens to.
    std::string request = {};  ///< The request that a step sends, such as `DeleteMessage`.
    std::uint32_t depth = 0;   ///< The number of branches that enclose this line.
    /// The promises that need the effect of this step.
    std::vector<std::string> needed_by = {};
};

}  // namespace redeliver::model
