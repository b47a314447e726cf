#pragma once

#include "tester/trial/injector.h"

namespace redeliver::tester {

/// What one fault can do at one step.
class Injector::Controls final : public model::FaultControls {
public:
    Controls(Injector& injector, const WorkerFault& fault, ConnectionId id, Worker& worker);
    /// For a fault that fires while the workers are idle.
    Controls(Injector& injector, const WorkerFault& fault);

    model::Server& server() override { return server_; }
    std::uint16_t port() const override { return trial_.gate.port_of(worker_.client, server_); }

    void execute() override;
    void inject() override { server_.inject(fault_.name, id_); }
    void inject_for(Milliseconds time, std::size_t steps) override;
    void disturb() override { trial_.disturb(worker_); }
    void disturb_all() override;

    void allow_exits() override;
    void kill() override { injector_.supervisor_.restart(worker_); }
    void kill_and_rename() override;
    void terminate() override { injector_.supervisor_.terminate(worker_); }
    void pause() override { injector_.pause(id_, worker_); }
    void pause_briefly() override;
    void add_replica() override { injector_.supervisor_.add_replica(worker_.service); }

    void cut() override;
    void take_down(Milliseconds time) override;
    void take_down_for_long() override;
    void fail_over() override;
    void hold_request(Milliseconds time) override;
    void hold_request_and_kill() override { hold(std::nullopt); }
    void hold_reply() override;
    void silence() override;
    void ignore() override;
    void replace_workers_afterwards() override { trial_.has_marked_workers = true; }
    void overlap() override;
    void kill_twice() override;
    void kill_sender() override;
    void slow_down() override;
    void fail_always() override;
    void deploy() override;
    void break_recovery() override { injector_.recovery_breaks_.begin(server_); }
    void roll_out() override { injector_.rollout_.begin(); }

private:
    void hold(std::optional<Milliseconds> length);
    /// For workers in real time, and for files that were written with this length.
    void hold_reply_until_threshold();
    bool is_executed() const;
    const Step& step() const { return injector_.requests_.of(id_).step.value(); }

    Injector& injector_;
    TrialState& trial_;
    const WorkerFault& fault_;
    /// Connections are numbered from 1, so this is none while the workers are idle.
    ConnectionId id_{};
    Worker& worker_;
    model::Server& server_;
};

}  // namespace redeliver::tester
