#pragma once

#include <string>
#include <variant>

#include "model/redis/execution/call.h"

namespace redeliver::model::redis {

/// The result of a typed key lookup. `held` is null if the key is missing or has another type.
template <typename Type>
struct Found {
    Type* held = nullptr;
    bool is_other_type = false;
};

template <typename Type>
Found<Type> find_held(Call& call, const std::string& key) {
    Value* const value = call.keys.find(key);
    if (!value) return {};
    Type* const held = std::get_if<Type>(&value->held);
    return {.held = held, .is_other_type = held == nullptr};
}

/// Creates an empty value of this type. The key must not exist yet.
template <typename Type>
Type& create_held(Call& call, const std::string& key) {
    Value value;
    value.held.emplace<Type>();
    return std::get<Type>(call.keys.add(key, std::move(value)).held);
}

}  // namespace redeliver::model::redis
