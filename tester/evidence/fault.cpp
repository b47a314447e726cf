#include "tester/evidence/fault.h"

#include <algorithm>
#include <array>
#include <string>
#include <utility>

#include "model/kafka/wire/faults.h"
#include "model/rabbitmq/wire/faults.h"
#include "model/redis/wire/faults.h"
#include "model/sqs/wire/faults.h"
#include "tester/durations.h"
#include "tester/evidence/server_faults.h"

namespace redeliver::tester {
namespace {

using model::FaultControls;
using Site = WorkerFault::Site;
using IfExecuted = WorkerFault::IfExecuted;

constexpr std::array general_table = {
    WorkerFault{.name = Fault::killed_before.name,
                .sentence = "its worker is killed before {}",
                .before = [](FaultControls& controls) { controls.kill(); },
                .site = Site::any_step,
                .if_executed = IfExecuted::needs_undo},
    WorkerFault{.name = Fault::killed_after.name,
                .sentence = "its worker is killed after {}, before it gets the reply",
                .after = [](FaultControls& controls) { controls.kill(); },
                .site = Site::any_step,
                .if_executed = IfExecuted::fires},
    WorkerFault{.name = Fault::request_lost.name,
                .sentence = "the connection breaks before {} arrives",
                .before = [](FaultControls& controls) { controls.cut(); },
                .site = Site::any_step,
                .if_executed = IfExecuted::needs_undo},
    WorkerFault{.name = Fault::answer_lost.name,
                .sentence = "the connection breaks after {} is executed, and the reply is lost",
                .after = [](FaultControls& controls) { controls.cut(); },
                .site = Site::any_step,
                .if_executed = IfExecuted::fires},
    WorkerFault{.name = Fault::paused.name,
                .sentence = "its worker is paused at {} while others may take over",
                .before = [](FaultControls& controls) { controls.pause(); },
                .site = Site::any_step,
                .if_executed = IfExecuted::fires},
    WorkerFault{.name = Fault::terminated.name,
                .sentence = "its worker gets SIGTERM at {}",
                .before =
                    [](FaultControls& controls) {
                        controls.terminate();
                        controls.execute();
                    },
                .site = Site::any_step,
                .if_executed = IfExecuted::fires},
    WorkerFault{.name = Fault::renamed.name,
                .sentence = "its worker is killed before {} and restarts under another name",
                .before = [](FaultControls& controls) { controls.kill_and_rename(); },
                .site = Site::any_step,
                .if_executed = IfExecuted::needs_undo},
    WorkerFault{.name = Fault::short_outage.name,
                .sentence = "the server is down for 3 s {}",
                .before = [](FaultControls& controls) { controls.take_down(timing::short_outage); },
                .site = Site::any_step,
                .if_executed = IfExecuted::fires},
    WorkerFault{.name = Fault::long_outage.name,
                .sentence = "the server is down for a minute {}",
                .before = [](FaultControls& controls) { controls.take_down(timing::long_outage); },
                .site = Site::any_step,
                .if_executed = IfExecuted::fires},
    WorkerFault{.name = Fault::published_twice.name,
                .sentence = "it is published a second time {}",
                .site = Site::none},
    WorkerFault{.name = Fault::empty_restart.name,
                .sentence = "the broker restarts without its data {}",
                .site = Site::none,
                .is_default = false},
    WorkerFault{.name = "call never answered",
                .sentence = "{} is never answered",
                .before = [](FaultControls& controls) { controls.ignore(); },
                .site = Site::call,
                .needs_clock = true,
                .is_default = false},
    WorkerFault{.name = "rolling deployment",
                .sentence = "the workers get SIGTERM one after another, and messages keep arriving",
                .when_idle = [](FaultControls& controls) { controls.roll_out(); },
                .site = Site::none},
    WorkerFault{.name = Fault::request_retried.name,
                .sentence = "a fault at {} makes the request fail, and it is sent again",
                .site = Site::by_role},
    WorkerFault{.name = Fault::request_repeated.name,
                .sentence = "the request is sent again {}",
                .site = Site::by_role,
                .is_default = false},
    WorkerFault{.name = Fault::requests_overlap.name,
                .sentence = "a request is held before {} while another one runs",
                .before = [](FaultControls& controls) { controls.overlap(); },
                .site = Site::by_role},
    WorkerFault{.name = Fault::second_replica.name,
                .sentence = "a second replica starts, and the first is paused {}",
                .before =
                    [](FaultControls& controls) {
                        controls.add_replica();
                        controls.pause();
                    },
                .site = Site::by_role},
    WorkerFault{.name = Fault::killed_twice.name,
                .sentence = "its worker is killed before {}, and again at the next attempt",
                .before = [](FaultControls& controls) { controls.kill_twice(); },
                .site = Site::by_role},
    WorkerFault{.name = Fault::child_killed.name,
                .sentence = "the child process that does the work is killed before {}",
                .before = [](FaultControls& controls) { controls.kill_sender(); },
                .site = Site::by_role,
                .is_default = false},
    WorkerFault{.name = Fault::slow_work.name,
                .sentence = "the job stalls before {}, while its worker's heartbeats go on",
                .before = [](FaultControls& controls) { controls.slow_down(); },
                .site = Site::by_role,
                .needs_clock = true,
                .is_default = false},
    WorkerFault{.name = Fault::always_fails.name,
                .sentence = "every attempt at the job fails at {}",
                .before = [](FaultControls& controls) { controls.fail_always(); },
                .site = Site::by_role,
                .needs_clock = true,
                .is_default = false},
    WorkerFault{.name = Fault::deployment.name,
                .sentence = "a new replica starts, and then the old one gets SIGTERM {}",
                .before = [](FaultControls& controls) { controls.deploy(); },
                .site = Site::by_role,
                .needs_clock = true},
    WorkerFault{.name = Fault::backlog.name,
                .sentence = "the jobs of two requests wait together",
                .site = Site::by_role,
                .needs_clock = true},
    WorkerFault{.name = Fault::swapped.name,
                .sentence = "two requests arrive in the other order",
                .site = Site::by_role,
                .is_default = false},
    WorkerFault{.name = Fault::short_pause.name,
                .sentence = "its worker is paused for a few seconds at {}",
                .before = [](FaultControls& controls) { controls.pause_briefly(); },
                .site = Site::by_role,
                .if_executed = IfExecuted::fires,
                .needs_clock = true},
    WorkerFault{.name = Fault::idle_break.name,
                .sentence = "idle connections break once",
                .site = Site::by_role,
                .needs_clock = true},
    WorkerFault{.name = Fault::lasting_outage.name,
                .sentence = "the server is down for a long time, starting at {}",
                .before = [](FaultControls& controls) { controls.take_down_for_long(); },
                .site = Site::by_role,
                .if_executed = IfExecuted::fires,
                .needs_clock = true},
};

/// The first row of each name. The servers' faults come before the outages.
const std::vector<const WorkerFault*>& built_in_rows() {
    static const std::vector<const WorkerFault*> rows = [] {
        using Table = std::span<const WorkerFault>;
        const Table::iterator outages =
            std::ranges::find(general_faults(), Fault::short_outage.name, &WorkerFault::name);
        std::vector<const WorkerFault*> first;
        for (const Table table :
             {Table(general_faults().begin(), outages), Table(model::redis::wire::faults::table),
              http_stub_faults(), Table(model::kafka::wire::faults::table),
              Table(model::rabbitmq::wire::faults::table), Table(model::sqs::wire::faults::table),
              Table(outages, general_faults().end()), postgres_faults()})
            for (const WorkerFault& row : table)
                if (std::ranges::count(first, row.name, &WorkerFault::name) == 0)
                    first.push_back(&row);
        return first;
    }();
    return rows;
}

}  // namespace

std::strong_ordering operator<=>(Fault one, Fault other) {
    const auto place = [](Fault fault) {
        return std::pair(std::ranges::find(every_fault(), fault), fault.name);
    };
    return place(one) <=> place(other);
}

std::span<const WorkerFault> general_faults() { return general_table; }

const WorkerFault* general_row(Fault fault) {
    const auto* const row = std::ranges::find(general_table, fault.name, &WorkerFault::name);
    return row == general_table.end() ? nullptr : row;
}

const std::vector<Fault>& every_fault() {
    static const std::vector<Fault> faults = [] {
        std::vector<Fault> all;
        for (const WorkerFault* const row : built_in_rows()) all.push_back({row->name});
        return all;
    }();
    return faults;
}

const WorkerFault& first_row(Fault fault) {
    static constexpr WorkerFault unknown = {.name = {}, .sentence = "a fault is planned for {}"};
    const auto row = std::ranges::find(built_in_rows(), fault.name, &WorkerFault::name);
    return row == built_in_rows().end() ? unknown : **row;
}

std::vector<Fault> faults_named(std::string_view name) {
    if (name == "outage") return {Fault::short_outage, Fault::long_outage};
    std::string words(name);
    std::ranges::replace(words, '-', ' ');
    const auto found = std::ranges::find(every_fault(), words, &Fault::name);
    return found == every_fault().end() ? std::vector<Fault>() : std::vector{*found};
}

std::vector<std::string_view> fault_names() {
    std::vector<std::string_view> names;
    for (const Fault fault : every_fault()) {
        if (fault == Fault::short_outage) names.emplace_back("outage");
        names.push_back(fault.name);
    }
    return names;
}

std::span<const Fault> causes_of_retries() {
    static constexpr std::array causes = {Fault::killed_before, Fault::killed_after,
                                          Fault::request_lost, Fault::answer_lost, Fault{"failed"}};
    return causes;
}

std::span<const Fault> faults_in_backlog() {
    static constexpr std::array faults = {Fault::deadlock, Fault{"failed"}, Fault::request_lost,
                                          Fault::killed_before};
    return faults;
}

Fault base_of(Fault fault) {
    constexpr std::array<std::pair<Fault, Fault>, 4> bases = {
        {{Fault::short_pause, Fault::paused},
         {Fault::idle_break, Fault::short_outage},
         {Fault::lasting_outage, Fault::long_outage},
         {Fault::slow_reply, Fault{"slow"}}}};
    const auto* const row = std::ranges::find(bases, fault, &std::pair<Fault, Fault>::first);
    return row == bases.end() ? fault : row->second;
}

bool measures_limit(Fault fault) {
    return fault == Fault::lasting_outage || fault == Fault::slow_reply;
}

bool kills(Fault fault) {
    return fault == Fault::killed_before || fault == Fault::killed_after || fault == Fault::renamed;
}

bool fires_outside_requests(Fault fault) {
    return fault == Fault::short_outage || fault == Fault::long_outage ||
           fault == Fault::published_twice || fault == Fault::empty_restart ||
           fault == Fault::request_repeated || fault == Fault::second_replica ||
           fault == Fault::deployment || fault == Fault::swapped || fault == Fault::idle_break ||
           first_row(fault).when_idle != nullptr;
}

}  // namespace redeliver::tester
