#pragma once

#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "model/handler_line.h"
#include "model/role.h"
#include "sim/kind_mask.h"
#include "sim/names.h"
#include "sim/step.h"

namespace redeliver::model {

class StepTable;
struct PartInfo;

/// The text of a script.
struct SourceFile {
    std::string name;
    std::vector<std::string> lines;  ///< Line 1 is at index 0.
};

/// The recorded steps of a trial, with the names of the nodes, operations and strings that the
/// steps refer to by number.
struct Recording {
    std::vector<sim::Step> steps;
    std::vector<std::string> names;           ///< Indexed by sim::Name. Entry 0 is empty.
    std::vector<std::string> nodes;           ///< Node names, indexed by sim::NodeId.
    std::vector<Role> roles = {};             ///< The role of each node.
    std::vector<const PartInfo*> parts = {};  ///< Each node's kind of broker or store, or null.
    std::vector<std::string> operations;      ///< Names such as `XACK`, by sim::OperationKind.
    std::vector<sim::Series> series;
    /// Describes the kinds of step of the trial's system. The table lives as long as the program.
    const StepTable* kinds = nullptr;

    /// A note that a system attaches to a step, to explain it in the user's terms. Remarks do not
    /// affect the trial's fingerprint.
    struct Remark {
        /// Replaces the step's default sentence. Explanations then include the step even if it is
        /// an ordinary reply.
        std::string sentence = {};
        std::string text = {};  ///< Appended to the step's sentence.
        /// What a handler has learned at this step, such as `finds no row`. If it is set, timelines
        /// show the step even if it is an ordinary reply.
        std::string finding = {};
        /// The step that decided this step's result: an earlier write, or another message's step.
        sim::StepNumber depends_on = sim::no_step;

        enum class Access : std::uint8_t {
            none,
            uncommitted_write,
            committed_write,
            removal,  ///< The step deletes or loses a row.
            poll      ///< The step is a query that is not about a particular message.
        } access = Access::none;
        std::string table = {};
        /// For `Access::poll`, the messages whose rows the query has returned.
        std::vector<sim::Subject> found = {};
        /// The row or the key that the step changes. Equal texts mean the same one.
        std::string place = {};
        /// For a change of a row: the `Sent` step of the statement or commit that made it.
        sim::StepNumber request = sim::no_step;
        /// The message that the process behind this step was handling, if that is known and is not
        /// the step's subject.
        sim::Subject handles = sim::Subject::none;
    };
    std::map<sim::StepNumber, Remark> remarks = {};
    /// The steps that the check of a promise has counted: every step whose kind is in `kinds`, plus
    /// those listed in `steps`.
    struct Counted {
        sim::KindMask kinds = {};
        std::set<sim::StepNumber> steps = {};
        /// For a promise that is written as code: the tables that its check has read.
        std::set<std::string> tables = {};
        /// The promise is checked by code at the end, which may have read any of the system's data.
        bool may_read_all = false;
    };
    /// The counted steps of each promise, keyed by the promise's name.
    std::map<std::string, Counted, std::less<>> counted = {};
    /// The steps at which a simulated user learns that a message is accepted.
    std::set<sim::StepNumber> acceptances = {};
    /// Columns such as `due` and values such as `status=new` that reports hide, because they come
    /// from the simulator and not from the user's story.
    std::vector<std::string> hidden_fields = {};

    /// One execution of a step that can fail, such as `call card`, in a pipeline's handler.
    struct Execution {
        std::string operation;  ///< The name by which `faults.pinned` refers to the step.
        std::string request;    ///< The request that the step sends.
        sim::Subject message = sim::Subject::none;
        std::uint32_t occurrence = 0;
        sim::NodeId node = sim::NodeId::none;
        sim::StepNumber next_step = sim::no_step;
        bool has_tries = false;
    };
    std::vector<Execution> executions = {};

    /// The listing of a pipeline's handlers, or empty for other systems. The lines live as long as
    /// the program.
    std::span<const HandlerLine> handler_lines = {};
    /// Records that a node has reached a handler line with a message, or has finished that message.
    struct Position {
        sim::StepNumber next_step = sim::no_step;
        sim::NodeId node = sim::NodeId::none;
        const HandlerLine* line = nullptr;
        bool is_finished = false;
    };
    /// The positions of each message, in chronological order.
    std::map<sim::Subject, std::vector<Position>> positions = {};

    /// The script that the trial runs, or null. It lives as long as the program.
    const SourceFile* script = nullptr;
    /// For each step that a call of the script has caused, the line of that call.
    std::map<sim::StepNumber, std::uint32_t> script_lines = {};

    /// A side effect of a message: a committed write, or a call that was not undone. Only pipelines
    /// record effects.
    struct Effect {
        std::string place;  ///< The table or the service.
        std::string noun;   ///< The effect's name in a sentence: `call to card`.
        bool is_call = false;
        sim::Instant at{};
    };
    std::map<sim::Subject, std::vector<Effect>> effects = {};

    std::string_view text(sim::Name name) const;
    /// Returns the node's name, such as `worker-1`, or `the world` for `NodeId::none`.
    std::string_view text(sim::NodeId node) const;
    /// Returns the name of a message (`run-6`) or of a node. It is empty for `Subject::none`.
    std::string text(sim::Subject subject) const;
    Role role(sim::NodeId node) const;
    const PartInfo* part(sim::NodeId node) const;
    /// The first node with this role, or none.
    sim::NodeId first(Role wanted) const;
    /// Maps any id of a message to its first id, and returns other subjects (such as nodes)
    /// unchanged. For example, `run-6` and `run-6b` give the same result.
    sim::Subject message_of(sim::Subject subject) const;
    /// The message that a step belongs to in an explanation: Remark::handles, or else its subject.
    sim::Subject owner_of(const sim::Step& step) const;
    /// The step with this number; null for `no_step` and for steps that were not kept.
    const sim::Step* find(sim::StepNumber number) const;
};

}  // namespace redeliver::model
