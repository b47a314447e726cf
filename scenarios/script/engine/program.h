#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "model/recording.h"
#include "scenarios/script/engine/call.h"
#include "sim/ensure.h"

namespace redeliver::script {

/// A place in a script where something is called.
struct Site {
    std::uint32_t line = 0;
    std::uint32_t column = 0;
    /// What is called, as far as the text shows it: `db.query`, `work` or `.ack`.
    std::string callee = {};
    /// Whether the callee starts with a name that the simulator has defined.
    bool is_api = false;
};

/// A script with the values of its settings.
struct Program {
    /// Evaluates the script. `settings` is a JSON object with the values that replace the script's
    /// defaults. Throws BadInput.
    Program(const std::string& file_name, std::string source, std::string settings);

    [[noreturn]] void refuse_at(std::uint32_t line, const std::string& message) const;
    [[noreturn]] void refuse(const Call& call, const std::string& message) const {
        refuse_at(sites[call.site].line, message);
    }
    /// Returns what `prepare` returns, which must not block. A std::logic_error from it is a
    /// mistake in the call. Not inlined, because in WebAssembly no function with a `catch` may
    /// block.
    template <class Prepare>
    [[gnu::noinline]] auto refusing(const Call& call, const Prepare& prepare) const {
        try {
            return prepare();
        } catch (const sim::HarnessError&) {
            throw;
        } catch (const std::logic_error& mistake) {
            refuse(call, mistake.what());
        }
    }
    /// `lease.js:12`
    std::string place(std::uint32_t line) const;
    /// Whether the text of the script has this word, in any case.
    bool mentions(std::string_view word) const;

    /// Differs for all programs that were ever created.
    std::uint64_t number;
    model::SourceFile file;
    std::string text;
    std::string values;
    /// In the order of the text.
    std::vector<Site> sites;
    bool uses_redis = false;
    /// What the script has declared, as a JSON list. See `declare` in prelude.js.
    std::string declarations;
};

}  // namespace redeliver::script
