// Registers scripts as a kind of system. This file does not need QuickJS.

#include "scenarios/script/kind.h"

#include <memory>

#include "scenarios/own/own_kind.h"
#include "scenarios/pipeline/faults.h"

namespace redeliver::scenarios {
std::span<const EmbeddedFile> embedded_script_files();
}

namespace redeliver::script {

namespace {

ReadSystem read_system = nullptr;

struct NoScript final : System {
    NoScript() {
        workload("message-", [](const Arrival&) {});
    }
};

class UnreadScriptKind final : public own::OwnKind {
public:
    UnreadScriptKind()
        : OwnKind("script", [] { return std::make_unique<NoScript>(); },
                  {.summary = "Your own design in JavaScript, with values, SQL and Redis commands, "
                              "on any of six brokers."}) {}

    void fields(scenarios::json::Fields& in, scenarios::Scenario& scenario) const override {
        auto* const reader = dynamic_cast<scenarios::json::Reader*>(&in);
        if (reader == nullptr) return;
        if (read_system == nullptr)
            return in.reject(
                "",
                "found a script, but this program was built without QuickJS; run ./dev run in a "
                "clone of redeliver, or give CMake its sources with -DREDELIVER_QUICKJS=FOLDER");
        read_system(*reader, scenario);
    }
    std::optional<scenarios::Scenario> story() const override { return {}; }
    std::span<const model::FaultInfo> faults() const override {
        return pipeline::pipeline_faults();
    }
    std::string_view starter() const override {
        return scenarios::embedded_script_files().front().text;
    }
};

}  // namespace

const scenarios::SystemKind& kind() {
    static const UnreadScriptKind unread;
    return unread;
}

void read_scripts_with(ReadSystem read) { read_system = read; }

std::string_view type_declarations() { return scenarios::embedded_script_files().back().text; }

}  // namespace redeliver::script
