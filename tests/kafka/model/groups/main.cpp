// The model's side of the suites `classic` and `consumer`.

#include <cstdint>
#include <exception>
#include <iostream>
#include <string>
#include <vector>

#include "tests/kafka/model/groups/commands.h"
#include "tests/kafka/model/groups/scripts.h"

int main(int argc, char** argv) {
    using namespace redeliver::group_conformance;
    std::string line;
    try {
        const std::vector<std::string> words(argv + 1, argv + argc);
        if (words.size() == 2 && words[1] == "answer") {
            Interpreter model;
            while (std::getline(std::cin, line)) std::cout << model.answer(line) << '\n';
            return 0;
        }
        if (words.size() == 4 && words[1] == "scripts") {
            const Protocol protocol =
                words[0] == "classic" ? Protocol::classic : Protocol::consumer;
            const std::uint64_t first = std::stoull(words[2]);
            for (std::uint64_t seed = first; seed < first + std::stoull(words[3]); ++seed)
                for (const std::string& command : write_script(protocol, seed))
                    std::cout << command << '\n';
            return 0;
        }
        std::cerr << "usage: kafka_groups classic|consumer answer | scripts FIRST COUNT\n";
    } catch (const std::exception& error) {
        std::cerr << "kafka_groups: `" << line << "`: " << error.what() << '\n';
    }
    return 1;
}
