#include "tester/campaign/run_context.h"

#include <algorithm>
#include <thread>
#include "tester/setup/fault_choice.h"

namespace redeliver::tester {
namespace {

std::uint32_t jobs_for(const Options& options) {
    if (options.jobs) return *options.jobs;
    // Where trials share a server or a file, one could repair what another has lost. A single
    // worker's copy of a database costs more than a second job saves.
    const Setup& setup = options.setup;
    const bool is_one_job =
        setup.is_application() ? !setup.has_sandbox() : setup.postgres.has_value();
    if (is_one_job || setup.effects || !setup.relays.empty() || !setup.allowed_paths.empty())
        return 1;
    // Trials mostly wait, but starting their workers takes a core.
    constexpr std::uint32_t most = 8;
    if (setup.is_application()) return std::clamp(std::thread::hardware_concurrency(), 1U, most);
    return std::clamp(4 * std::thread::hardware_concurrency(), 4U, most);
}

bool tests_schedule(const Options& options, const Topology& topology) {
    if (options.replayed)
        return TrialPlan{.fault = options.replayed->fault}.only_watches_schedule();
    return std::ranges::any_of(choose_faults(options, topology).faults, [&](Fault each) {
        return each == Fault::second_replica || each == Fault::deployment ||
               each == Fault::idle_break || each == Fault::silent_connection;
    });
}

std::shared_ptr<const ViewPlan> view_for(const Setup& setup) {
    if (!setup.has_sandbox()) return {};
    std::vector<std::string> data_folders;
    if (setup.sqlite) data_folders.push_back(parent_of(canonical_path(*setup.sqlite)));
    return std::make_shared<ViewPlan>(plan_view(data_folders, setup.allowed_paths));
}

}  // namespace

ParallelRunner& RunContext::runner() {
    if (runner_) return *runner_;
    runner_.emplace(
        ProcessRunner::Options{
            .topology = topology_,
            .setup = options_.setup,
            .folder = options_.folder,
            .attend = [this](auto what) { attend(what); },
            .view = view_for(options_.setup),
            .on_notice = [this](auto label, const auto& text) { add_notice(label, text); },
            .known = options_.known,
            .is_exhaustive = options_.is_exhaustive,
            .may_add_replicas = std::ranges::count(options_.without, Fault::second_replica) == 0,
            .tests_schedule = tests_schedule(options_, topology_),
            .logs_first_stacks = options_.setup.is_application() && !options_.replayed,
            .start_log = start_log_},
        jobs_for(options_));
    if (!options_.jobs) runner_->adapt_to_load();
    return *runner_;
}

bool RunContext::is_past_deadline(Milliseconds grace) const {
    return options_.seconds && std::chrono::steady_clock::now() - began_ >=
                                   std::chrono::seconds(*options_.seconds) + grace;
}

bool RunContext::has_used_half_its_time() const {
    return is_past_deadline(-Milliseconds(std::chrono::seconds(options_.seconds.value_or(0))) / 2);
}

/// Any job calls this, but only the main thread may call the listener.
void RunContext::add_notice(std::string_view label, const std::string& text) {
    const std::scoped_lock lock(notices_mutex_);
    if (std::ranges::count(notices_, std::pair(label, text)) == 0)
        notices_.emplace_back(label, text);
}

void RunContext::attend(std::string_view waiting_for) {
    for (const std::scoped_lock lock(notices_mutex_); shown_notices_ < notices_.size();
         ++shown_notices_)
        listener_.on_notice(notices_[shown_notices_].first, notices_[shown_notices_].second);
    listener_.attend(waiting_for);
    if (is_past_deadline(grace_)) throw OutOfTime();
    if (!waiting_for.empty()) last_wait_ = waiting_for;
}

}  // namespace redeliver::tester
