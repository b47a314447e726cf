#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "scenarios/pipeline/dead_letters.h"
#include "scenarios/script/engine/interpreter.h"
#include "scenarios/script/trial/design.h"

namespace redeliver::script {

class Script;

/// The promises of one trial. Those in code share an interpreter, which also computes the messages'
/// fields. No handler can reach its variables.
class Checks final : private Host {
public:
    explicit Checks(Script& script) : script_(script) {}

    void add_all();
    /// Whether a promise is written in code.
    bool has_code() const;
    /// The message as a request handler gets it, in JSON.
    std::string fields_of(MessageId message);
    std::string settings_read();

    /// How often the state has changed.
    std::uint64_t changes() const { return change_count_; }

    // Each of these is called after the step that made the change.
    void note_answer(MessageId message, bool is_accepted);
    void note_sent(MessageId message) { sent_.push_back(message); }
    void note_row(const std::string& table, own::RowChange change, const own::Moment& moment);
    void note_call(const std::string& service, bool has_effect, const own::Moment& moment);
    void note_change(const std::string& part, const own::Moment& moment);
    /// Records a `note` as a step of the current process.
    void add_note(MessageId message, const std::string& what);

private:
    void add_counting(const Promise& promise);
    void add_code(const Promise& promise);
    bool is_excused(MessageId message, const std::string& effect) const;
    std::optional<std::string> evaluate(const Promise& promise, const char* entry,
                                        MessageId message = MessageId::none);
    std::string name_for_prelude(MessageId message) const;
    Interpreter& interpreter();
    Reply state(const std::string& part);
    Reply answer(const Call& call) override;
    void begin(Call call) override;

    Script& script_;
    std::shared_ptr<Interpreter> interpreter_;
    std::optional<pipeline::DeadLetters> dead_letters_;
    /// The names of the state's parts, between spaces.
    std::string parts_;
    std::optional<own::PromiseBook::Channel> changes_;

    std::vector<MessageId> accepted_;
    std::vector<MessageId> abandoned_;
    std::vector<MessageId> sent_;
    /// Whether the newest change of the state belongs to a message.
    bool has_message_ = false;
    std::uint64_t change_count_ = 0;
    std::vector<std::pair<MessageId, std::string>> notes_;
    /// The parts of the state that the handlers have changed.
    std::set<std::string> changed_;
    /// The parts that each promise in code has read.
    std::map<const Promise*, std::set<std::string>> read_;
    const Promise* running_ = nullptr;
    /// The promise for which the interpreter holds the state at the end of the trial.
    const Promise* at_end_ = nullptr;
};

}  // namespace redeliver::script
