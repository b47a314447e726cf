#pragma once

#include <cstddef>
#include <cstdint>
#include <iterator>
#include <sstream>
#include <string>
#include <vector>

namespace redeliver::model::kafka::replication {

/// One line of a script.
class Command {
public:
    explicit Command(const std::string& line) {
        std::istringstream text{line};
        words_.assign(std::istream_iterator<std::string>{text}, {});
    }

    const std::string& name() const { return word(0); }
    const std::string& word(std::size_t at) const { return words_.at(at); }
    std::int32_t number(std::size_t at) const { return std::stoi(word(at)); }

private:
    std::vector<std::string> words_;
};

}  // namespace redeliver::model::kafka::replication
