// The model's side of the suites `replication` and `transactions`.

#include <cstdint>
#include <exception>
#include <iostream>
#include <optional>
#include <string>
#include <vector>

#include "tests/kafka/model/replication/clients.h"
#include "tests/kafka/model/replication/scripts.h"

int main(int argc, char** argv) {
    using namespace redeliver::model::kafka::replication;
    std::string line;
    try {
        const std::vector<std::string> words(argv + 1, argv + argc);
        if (words.size() == 2 && words[1] == "answer") {
            std::optional<Clients> model;
            while (std::getline(std::cin, line)) {
                const Command command{line};
                if (command.name() == "reset") model.emplace(command);
                std::cout << (command.name() == "reset" ? "done" : model.value().answer(command))
                          << '\n';
            }
            return 0;
        }
        if (words.size() == 4 && words[1] == "scripts") {
            const Suite suite =
                words[0] == "transactions" ? Suite::transactions : Suite::replication;
            const std::uint64_t first = std::stoull(words[2]);
            for (std::uint64_t seed = first; seed < first + std::stoull(words[3]); ++seed)
                for (const std::string& command : write_script(suite, seed))
                    std::cout << command << '\n';
            return 0;
        }
        std::cerr
            << "usage: kafka_replication replication|transactions answer | scripts FIRST COUNT\n";
    } catch (const std::exception& error) {
        std::cerr << "kafka_replication: `" << line << "`: " << error.what() << '\n';
    }
    return 1;
}
