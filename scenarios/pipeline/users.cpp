#include "scenarios/pipeline/users.h"

#include <algorithm>
#include <array>
#include <chrono>

namespace redeliver::pipeline {

namespace {

struct Accepted {
    static constexpr std::string_view sentence = "the user learns that {message} is accepted";
};
struct NotAccepted {
    static constexpr std::string_view timeline_words = "gives up";
    static constexpr std::string_view sentence =
        "the user gives up on {message}, which was never accepted";
};

/// The limit on concurrent users, because each needs its own stack. Further users wait.
constexpr std::uint32_t most_users = 2000;

}  // namespace

void Users::add_api(std::unique_ptr<Endpoint> api) {
    apis_.push_back(std::move(api));
    connections_.emplace_back();
}

void Users::find_give_ups() {
    for (const sim::Fault& fault : system_.system_context().plan().faults)
        if (const auto* const when = std::get_if<sim::AtStep>(&fault.when);
            when != nullptr && when->operation == scenarios::retry_of_users)
            retry_ = system_.world().operation(when->operation);
}

void Users::send(const Arrival& arrival) {
    while (active_ == most_users) user_finished_.wait();
    if (turns_) {
        std::deque<MessageId>& waiting = (*turns_)[arrival.key];
        waiting.push_back(arrival.id);
        if (waiting.size() > 1) return;
    }
    ++active_;
    System::spawn([this, message = arrival.id, key = arrival.key] {
        // Decrement `active_` in a destructor, because a pinned fault can crash the users' node and
        // unwind this stack.
        const std::unique_ptr<std::uint32_t, void (*)(std::uint32_t*)> leave(
            &active_, [](std::uint32_t* count) { --*count; });
        if (!turns_) run_user(message);
        while (turns_ && !(*turns_)[key].empty()) {
            run_user((*turns_)[key].front());
            (*turns_)[key].pop_front();
        }
        user_finished_.wake_one();
    });
}

bool Users::is_stopped_by_fault(MessageId message) {
    if (!retry_) return false;
    sim::World& world = system_.world();
    const sim::Address address{*retry_, message, world.count(message, *retry_)};
    return std::ranges::any_of(
        std::array{sim::Point::before_send, sim::Point::after_apply}, [&](sim::Point point) {
            return world.injector()
                       .inject_in_process(*sim::Process::current(), address, point)
                       .failed_by != sim::no_fault;
        });
}

void Users::run_user(MessageId message) {
    own::SystemContext& context = system_.system_context();
    const auto last_remark = [&] -> model::Recording::Remark& {
        return context.annotated()->remarks[context.world().recorder().last_about(message).number];
    };
    for (std::uint32_t tries = 1;; ++tries) {
        const std::size_t api = (sim::number_of(message) + tries) % apis_.size();
        std::vector<sim::ConnectionId>& idle = connections_[api];
        if (idle.empty()) idle.push_back(apis_[api]->connect());
        const sim::ConnectionId connection = idle.back();
        idle.pop_back();
        const auto answer = apis_[api]->call(connection, request_, {message}, design_.user_timeout);
        idle.push_back(connection);
        if (answer == Answer::ok) {
            accepted_.add();
            system_.record(message, Accepted{});
            listener_(message, true);
            return system_.record_accepted(message);
        }
        if (answer == Answer::failed && context.annotated() != nullptr)
            last_remark().sentence = "the user gets an error for " + system_.name_of(message);
        if (answer == Answer::rejected || tries == design_.user_tries ||
            is_stopped_by_fault(message)) {
            not_accepted_.add();
            if (answer != Answer::rejected) context.promises().on_abandoned(message);
            listener_(message, false);
            return system_.record(message, NotAccepted{});
        }
        constexpr std::string_view again = "; the user will try again";
        if (context.annotated() != nullptr && !last_remark().text.ends_with(again))
            last_remark().text += again;
        context.retry_loops().count_delivery(message, context.world().now());
        System::sleep_for(std::chrono::seconds{1});
    }
}

}  // namespace redeliver::pipeline
