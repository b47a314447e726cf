#include "model/redis/values/hasher.h"

namespace redeliver::model::redis {

[[gnu::flatten]] void Hasher::add(std::string_view text) {
    add(std::uint64_t{text.size()});
    value_ = XXH3_64bits_withSeed(text.data(), text.size(), value_);
}

}  // namespace redeliver::model::redis
