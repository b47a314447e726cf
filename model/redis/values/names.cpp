#include "model/redis/values/names.h"

#include <algorithm>

#include "sim/ensure.h"
#include "sim/same_text.h"

namespace redeliver::model::redis {

Name Names::intern(std::string_view text) {
    const std::size_t known = texts_.size();
    for (std::size_t index = 0; index < std::min(known, first_.size()); ++index)
        if (sim::same_text(first_[index], text)) return static_cast<Name>(index);
    if (const auto found = later_.find(text); found != later_.end()) return found->second;
    const auto name = static_cast<Name>(known);
    const std::string& kept = texts_.emplace_back(text);
    if (known < first_.size())
        first_[known] = kept;
    else
        later_.emplace(kept, name);
    return name;
}

std::string_view Names::text(Name name) const {
    const auto index = static_cast<std::size_t>(name);
    sim::ensure(index < texts_.size(), "a name is asked of the server that gave it");
    return texts_[index];
}

}  // namespace redeliver::model::redis
