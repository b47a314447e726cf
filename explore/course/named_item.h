#pragma once

#include <string>
#include <string_view>
#include <vector>

#include <fmt/format.h>

#include "explore/course/lesson.h"
#include "scenarios/json/bad_input.h"
#include "scenarios/json/nearest.h"

namespace redeliver::explore {

/// Finds the promise or the rare path that a lesson names. Throws scenarios::BadInput if no item
/// has that name.
template <typename Items>
const auto& named_item(const Lesson& lesson, const Items& items, const std::string& name,
                       std::string_view what = "promise") {
    std::vector<std::string_view> names;
    for (const auto& item : items) {
        if (item.name == name) return item;
        names.emplace_back(item.name);
    }
    throw scenarios::BadInput({lesson.file}, fmt::format("found the {} '{}'{}", what, name,
                                                         scenarios::json::advice(name, names)));
}

}  // namespace redeliver::explore
