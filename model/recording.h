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

/// The steps of a trial and the texts of their numbers.
struct Recording {
    std::vector<sim::Step> steps;
    std::vector<std::string> names;           ///< By sim::Name, from 1; [0] is empty.
    std::vector<std::string> nodes;           ///< By sim::NodeId.
    std::vector<Role> roles = {};             ///< Of the nodes.
    std::vector<const PartInfo*> parts = {};  ///< Of the nodes; null for a node of no part.
    std::vector<std::string> operations;      ///< By sim::OperationKind.
    std::vector<sim::Series> series;
    /// How the steps of its system read. It lives as long as the program.
    const StepTable* kinds = nullptr;

    /// What a system says about a step in the user's words. It is no part of the fingerprint.
    struct Remark {
        /// Replaces the sentence of the step, and makes even a plain reply part of an explanation.
        std::string sentence = {};
        std::string text = {};  ///< Follows the sentence of the step.
        /// What a handler has learnt here: `finds no row`. Timelines then show even a plain reply.
        std::string finding = {};
        /// The step of another message, or an earlier write, that has decided the result.
        sim::StepNumber depends_on = sim::no_step;

        enum class Access : std::uint8_t {
            none,
            uncommitted_write,
            committed_write,
            removal,  ///< The row is deleted or lost.
            poll      ///< A query that names no message.
        } access = Access::none;
        std::string table = {};
        /// The messages whose rows a poll has returned.
        std::vector<sim::Subject> found = {};
    };
    std::map<sim::StepNumber, Remark> remarks = {};
    /// What a promise has counted: all steps of some kinds, and single steps.
    struct Counted {
        sim::KindMask kinds = {};
        std::set<sim::StepNumber> steps = {};
    };
    /// By the name of the promise.
    std::map<std::string, Counted, std::less<>> counted = {};
    /// The steps at which a user learns that a message is accepted.
    std::set<sim::StepNumber> acceptances = {};
    /// Columns such as `due`, and values such as `status=new`, that the user has not written.
    std::vector<std::string> hidden_fields = {};

    /// One execution of a handler's step that can fail.
    struct Execution {
        std::string operation;  ///< As a pinned fault names the step.
        std::string request;    ///< The operation that the step performs.
        sim::Subject message = sim::Subject::none;
        std::uint32_t occurrence = 0;
        sim::NodeId node = sim::NodeId::none;
        sim::StepNumber next_step = sim::no_step;
        bool has_tries = false;
    };
    std::vector<Execution> executions = {};

    /// They live as long as the program. Only a pipeline has them.
    std::span<const HandlerLine> handler_lines = {};
    /// A node comes to a line with a message, or is finished with that message.
    struct Position {
        sim::StepNumber next_step = sim::no_step;
        sim::NodeId node = sim::NodeId::none;
        const HandlerLine* line = nullptr;
        bool is_finished = false;
    };
    /// By message, in the order of the trial.
    std::map<sim::Subject, std::vector<Position>> positions = {};

    /// A committed write or a call that was not taken back. Only a pipeline lists them.
    struct Effect {
        std::string place;  ///< The table or the service.
        std::string noun;   ///< `call to card`
        bool is_call = false;
        sim::Instant at{};
    };
    std::map<sim::Subject, std::vector<Effect>> effects = {};

    std::string_view text(sim::Name name) const;
    /// `worker-1`; `the world` for none.
    std::string_view text(sim::NodeId node) const;
    /// `run-6`, or a node's name; empty for none.
    std::string text(sim::Subject subject) const;
    Role role(sim::NodeId node) const;
    const PartInfo* part(sim::NodeId node) const;
    /// The first node with this role, or none.
    sim::NodeId first(Role wanted) const;
    /// The message that a subject belongs to: the same for `run-6` and `run-6b`.
    sim::Subject message_of(sim::Subject subject) const;
    /// The step with this number; null for `no_step` and for steps that were not kept.
    const sim::Step* find(sim::StepNumber number) const;
};

}  // namespace redeliver::model
