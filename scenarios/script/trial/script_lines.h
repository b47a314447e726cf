#pragma once

#include <map>
#include <tuple>

#include "scenarios/own/system_context.h"
#include "scenarios/script/engine/program.h"

namespace redeliver::script {

/// Notes in a recorded trial which line of the script has caused each step.
class ScriptLines final : private sim::StepSink {
public:
    ScriptLines(const Program& program, own::SystemContext& context)
        : program_(program), context_(context) {}

    /// Says that the current process now carries out the call at this site, or none for site 0.
    void enter(SiteIndex site) {
        if (context_.annotated() != nullptr) note(site);
    }

    /// Says that the current call publishes the message. A client's own thread may send the
    /// request.
    void note_publish(MessageId message, sim::OperationKind request);

    // A row changes at the COMMIT, but the reader needs the line of the statement that wrote it.

    /// By table, the line that has written it in a transaction, or 0 if several lines have.
    using Writers = std::map<std::size_t, std::uint32_t>;
    void note_write(Writers& writers, std::size_t table, SiteIndex site) const;
    /// Says that the current process is about to commit these writes.
    void note_commit(const Writers& writers);
    void note_row(std::size_t table, sim::StepNumber step);

private:
    void note(SiteIndex site);
    void observe(const sim::Step& step) override;

    struct Position {
        sim::NodeId node = sim::NodeId::none;
        std::uint32_t incarnation = 0;
        std::uint32_t line = 0;
        Writers committed = {};
        bool is_publishing = false;
    };

    const Program& program_;
    own::SystemContext& context_;
    // The addresses are only looked up, so their order decides nothing.
    std::map<const sim::Process*, Position> positions_;
    std::map<sim::StepNumber, Position> callers_;
    std::map<std::tuple<sim::NodeId, MessageId, sim::OperationKind>, Position> publishers_;
};

}  // namespace redeliver::script
