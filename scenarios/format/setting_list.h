#pragma once

#include <exception>
#include <string>
#include <utility>
#include <vector>

#include "scenarios/format/codec.h"
#include "scenarios/json/bad_input.h"

namespace redeliver::scenarios {

/// Applies the `--set` arguments to a story or a case (a saved trial), in order. A rejected setting
/// is retried after the others, because it may depend on them: `brokers=1` needs
/// `replication.factor=1`. If some still fail, throws the BadInput of the first.
template <class Target>
void apply_settings(Target& target, std::vector<std::string> settings) {
    while (!settings.empty()) {
        std::vector<std::string> refused;
        std::exception_ptr first_error;
        for (const std::string& setting : settings) {
            try {
                apply_setting(target, setting);
            } catch (const BadInput&) {
                if (refused.empty()) first_error = std::current_exception();
                refused.push_back(setting);
            }
        }
        if (refused.size() == settings.size()) std::rethrow_exception(first_error);
        settings = std::move(refused);
    }
}

}  // namespace redeliver::scenarios
