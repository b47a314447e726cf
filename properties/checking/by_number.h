#pragma once

#include <cstddef>
#include <vector>

namespace redeliver::properties {

/// Something for each node, name or session, which are numbered from 0 without gaps.
template <class T>
class ByNumber {
public:
    /// A fresh one at first use. It stays there until another is asked for.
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
    std::size_t size_ = 0;  // A vector has to divide for it.
};

}  // namespace redeliver::properties
