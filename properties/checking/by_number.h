#pragma once

#include <cstddef>
#include <vector>

namespace redeliver::properties {

/// A growing array with one value per node, name or session. These are numbered from 0 without
/// gaps.
template <class T>
class ByNumber {
public:
    /// Returns the value, which is default-constructed on first use. The reference is valid until
    /// the next call with a different number.
    template <class Number>
    T& operator[](Number number) {
        const auto index = static_cast<std::size_t>(number);
        if (index >= size_) [[unlikely]]
            lengthen(index);
        return values_[index];
    }
    template <class Number>
    T copy_of(Number number) const {
        const auto index = static_cast<std::size_t>(number);
        return index < size_ ? values_[index] : T{};
    }

    void clear() {
        values_.clear();
        size_ = 0;
    }

private:
    [[gnu::noinline]] void lengthen(std::size_t index) {
        values_.resize(index + 8);
        size_ = values_.size();
    }

    std::vector<T> values_;
    std::size_t size_ = 0;  // Caches `values_.size()`, which would cost a division on every access.
};

}  // namespace redeliver::properties
