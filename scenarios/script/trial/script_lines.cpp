#include "scenarios/script/trial/script_lines.h"

#include "sim/happenings.h"

namespace redeliver::script {

void ScriptLines::note(SiteIndex site) {
    if (std::exchange(context_.annotated()->script, &program_.file) == nullptr)
        context_.world().recorder().add_sink(*this);
    const sim::Process& self = *sim::Process::current();
    positions_[&self] = {self.node(), self.incarnation(), program_.sites[site].line};
}

void ScriptLines::note_publish(MessageId message, sim::OperationKind request) {
    if (context_.annotated() == nullptr) return;
    Position& own = positions_[sim::Process::current()];
    own.is_publishing = true;
    publishers_[{own.node, message, request}] = own;
}

void ScriptLines::note_write(Writers& writers, std::size_t table, SiteIndex site) const {
    if (context_.annotated() == nullptr) return;
    const std::uint32_t line = program_.sites[site].line;
    if (std::uint32_t& known = writers.try_emplace(table, line).first->second; known != line)
        known = 0;
}

void ScriptLines::note_commit(const Writers& writers) {
    if (context_.annotated() != nullptr) positions_[sim::Process::current()].committed = writers;
}

void ScriptLines::note_row(std::size_t table, sim::StepNumber step) {
    model::Recording* const recording = context_.annotated();
    if (recording == nullptr) return;
    const auto caller = callers_.find(recording->remarks[step].request);
    if (caller == callers_.end()) return;
    const std::uint32_t writer = caller->second.committed[table];
    recording->script_lines[step] = writer == 0 ? caller->second.line : writer;
}

void ScriptLines::observe(const sim::Step& step) {
    model::Recording& recording = *context_.annotated();
    const auto assign = [&](const Position& caller) {
        if (caller.line == 0) return;
        callers_[step.number] = caller;
        recording.script_lines[step.number] = caller.line;
    };
    const auto* const sent = step.as<sim::Sent>();
    if (const auto own = positions_.find(sim::Process::current());
        own != positions_.end() && own->second.node == step.actor &&
        own->second.incarnation == step.incarnation && (own->second.line != 0 || sent == nullptr))
        return assign(own->second);
    // Any other request comes from a client library, and is no part of the call before it.
    if (sent != nullptr) {
        const auto publisher = publishers_.find({step.actor, step.subject, sent->operation});
        if (publisher != publishers_.end()) assign(publisher->second);
        return;
    }
    // What a server, the network or a fault does belongs to the request or the work that led to it.
    // A delivery, a restart and a resumption start something new.
    const sim::Step* const cause = recording.find(step.cause);
    if (cause == nullptr || step.as<sim::Resumed>() != nullptr ||
        cause->as<sim::Crashed>() != nullptr || recording.role(step.actor) == model::Role::user)
        return;
    const auto caller = callers_.find(step.cause);
    if (caller == callers_.end()) return;
    // A publish may lead to a delivery, which is no part of the publisher's line.
    if (recording.role(step.actor) == model::Role::actor && step.actor != caller->second.node)
        return;
    if (context_.meaning_of(step) == model::Meaning::delivered && caller->second.is_publishing)
        return;
    if (cause->subject == step.subject || cause->as<sim::Sent>() != nullptr ||
        cause->as<sim::FaultFired>() != nullptr)
        assign(caller->second);
}

}  // namespace redeliver::script
