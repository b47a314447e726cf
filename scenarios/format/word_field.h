#pragma once

#include "scenarios/format/fields.h"
#include "scenarios/story/words.h"

namespace redeliver::scenarios::json {

template <class Enum>
void Fields::word(std::string_view key, Enum& value) {
    value = static_cast<Enum>(choose(key, static_cast<std::size_t>(value), words_of(value)));
}

}  // namespace redeliver::scenarios::json
