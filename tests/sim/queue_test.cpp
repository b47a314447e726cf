#include "sim/queue.h"

#include <gtest/gtest.h>

#include <deque>

#include "sim/choices.h"

namespace redeliver::sim::queue_test {

TEST(Queue, KeepsTheOrderOfADequeWhileItWrapsAndWidens) {
    Queue<std::uint64_t> queue;
    std::deque<std::uint64_t> expected;
    const auto is_odd = [](std::uint64_t value) { return value % 2 == 1; };
    for (std::uint64_t each = 0; each < 5'000; ++each) {
        if (each % 1'000 == 999) {
            queue.erase_if(is_odd);
            std::erase_if(expected, is_odd);
        } else if (each == 3'500) {
            queue.clear();
            expected.clear();
        } else if (expected.empty() || below(5, mix(each, 1)) < 3) {
            queue.push(each);
            expected.push_back(each);
        } else {
            ASSERT_EQ(queue.pop(), expected.front());
            expected.pop_front();
        }
        ASSERT_EQ(queue.empty(), expected.empty());
    }
}

}  // namespace redeliver::sim::queue_test
