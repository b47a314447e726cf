#include "tester/campaign/running/parallel_runner.h"

#include <sys/resource.h>

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "tester/campaign/state/internal_error.h"
#include "tester/verdict/checks.h"

namespace redeliver::tester {
namespace {

/// Thrown into the trial of a job that must end.
struct JobStopped : RunControl {};

}  // namespace

ParallelRunner::ParallelRunner(ProcessRunner::Options options, std::uint32_t jobs)
    : options_(std::move(options)), jobs_(jobs), alone_(options_) {}

ParallelRunner::~ParallelRunner() { stop_jobs(); }

/// In real time, even the processors count as shared.
bool ParallelRunner::shares_nothing() const {
    const Setup& setup = options_.setup;
    return setup.is_application() && setup.has_sandbox() && setup.relays.empty() &&
           setup.allowed_ports.empty() && setup.allowed_paths.empty() && !setup.effects &&
           alone_.has_worker_clock();
}

void ParallelRunner::queue(std::vector<TrialPlan> plans) {
    are_jobs_idle_ = false;
    if (!pool_) stop_jobs();
    if (!pool_ && shares_nothing()) pool_.emplace(alone_, options_, jobs_);
    if (pool_) return pool_->queue(plans);
    std::erase_if(plans, [](const TrialPlan& plan) { return plan.confirms; });
    plans_ = std::move(plans);
    records_.assign(plans_.size(), std::nullopt);
    next_ = 0;
}

Record ParallelRunner::run(const TrialPlan& plan) {
    if (pool_) return pool_->run(plan);
    const bool is_queued = plans_.size() > 1 && next_ < plans_.size() && plan == plans_[next_];
    if (is_queued && jobs_ > 1) {
        std::optional<Record> record = await_next();
        if (record) return verified(plan, std::move(*record));
        stop_jobs();
        if (internal_error_) std::rethrow_exception(internal_error_);
        fall_back(*failure_);
    }
    stop_jobs();
    if (is_queued) {
        // A job may have run this trial before the jobs were given up.
        std::optional<Record>& early = records_[next_++];
        if (early && is_violation(plan, *early)) return std::move(*early);
    }
    return alone_.run(plan);
}

std::optional<Record> ParallelRunner::await_next() {
    if (threads_.empty() && !records_[next_]) {
        alone_.pass_shared_wait();
        alone_.stop();
        alone_.end_baseline();
        if (std::exchange(adapts_to_load_, false) && needs_processors())
            jobs_ = std::min(jobs_, std::max(std::thread::hardware_concurrency(), 1U));
        next_to_start_ = next_;
        const auto open = std::count_if(records_.begin() + static_cast<std::ptrdiff_t>(next_),
                                        records_.end(), [](const auto& each) { return !each; });
        const auto count = static_cast<std::uint32_t>(std::min<std::ptrdiff_t>(jobs_, open));
        const bool must_meet = count > most_jobs_met_;
        jobs_to_meet_ = must_meet ? count : 0;
        while (threads_.size() < count)
            threads_.emplace_back([this, must_meet, count] { run_job(must_meet ? count : 0); });
    }
    std::unique_lock lock(mutex_);
    while (!records_[next_] && !failure_) {
        changed_.wait_for(lock, timing::job_poll);
        const std::string waiting_for = waiting_for_;
        lock.unlock();
        options_.attend(waiting_for);
        lock.lock();
    }
    waiting_for_.clear();
    if (failure_) return {};
    return std::move(records_[next_++]);
}

/// Every job starts workers of its own, which pays only if trials spend their time waiting.
bool ParallelRunner::needs_processors() const {
    // Sixteen JVMs at once would miss their start timeout.
    constexpr int heavy_seconds = 8;
    ::rusage used{};
    return alone_.calibration().has_free_sleep ||
           (::getrusage(RUSAGE_CHILDREN, &used) == 0 &&
            used.ru_utime.tv_sec + used.ru_stime.tv_sec >= heavy_seconds);
}

void ParallelRunner::run_job(std::uint32_t meeting) try {
    std::size_t index = 0;
    const auto attend = [&](std::string_view waiting_for) {
        if (is_stopping_) throw JobStopped();
        const std::lock_guard lock(mutex_);
        if (index == next_) waiting_for_ = waiting_for;
    };
    ProcessRunner::Options options = options_;
    options.attend = attend;
    // This job may be stopped after any trial.
    options.may_share_wait = false;
    ProcessRunner runner(std::move(options));
    std::unique_lock lock(mutex_);
    runner.copy_baseline(alone_);
    if (meeting > 0) {
        // Without this wait, a slow job could take a fixed port just while a fault has freed it.
        // The worker that restarts would then fail, and be blamed.
        runner.learn_from(alone_.lessons());
        lock.unlock();
        runner.start();
        lock.lock();
        if (--jobs_to_meet_ == 0) most_jobs_met_ = meeting;
        changed_.notify_all();
        while (jobs_to_meet_ > 0) {
            if (is_stopping_) return;
            changed_.wait_for(lock, timing::job_poll);
        }
    }
    while (true) {
        while (next_to_start_ < plans_.size() && records_[next_to_start_]) ++next_to_start_;
        if (next_to_start_ == plans_.size()) return;
        index = next_to_start_++;
        runner.learn_from(alone_.lessons());
        lock.unlock();
        Record record = runner.run(plans_[index]);
        lock.lock();
        alone_.learn_from(runner.lessons());
        records_[index] = std::move(record);
        changed_.notify_all();
    }
} catch (const JobStopped&) {
    return;
} catch (const InternalError& error) {
    const std::lock_guard lock(mutex_);
    internal_error_ = std::current_exception();
    failure_ = error.what();
} catch (const std::exception& error) {
    // If it has nothing to do with the other jobs, the trial fails again when it runs alone.
    const std::lock_guard lock(mutex_);
    failure_ = failure_.value_or(error.what());
}

std::set<std::string> ParallelRunner::troubles_of(const TrialPlan& plan,
                                                  const Record& record) const {
    if (record.ending == Record::Ending::undecided) return {record.why};
    if (!record.was_struck) return {"a planned fault never fired"};
    std::set<std::string> troubles;
    for (const Breach& breach : judge(record, alone_.expected()))
        if (!options_.known.has(breach, plan)) troubles.emplace(info_of(breach.promise).breach);
    return troubles;
}

bool ParallelRunner::is_violation(const TrialPlan& plan, const Record& record) const {
    // If only some of several faults fired, the trials of those alone decide.
    if (!record.was_struck && !plan.then.empty()) return false;
    const TrialPlan fired = record.was_struck ? plan : TrialPlan();
    return std::ranges::any_of(judge(record, alone_.expected()), [&](const auto& breach) {
        return !options_.known.has(breach, fired);
    });
}

Record ParallelRunner::verified(const TrialPlan& plan, Record record) {
    const std::set<std::string> troubles = troubles_of(plan, record);
    if (std::ranges::includes(seen_alone_, troubles)) return record;
    stop_jobs();
    const bool keeps_record = is_violation(plan, record);
    // A race between the workers does not show every time.
    const int attempts = keeps_record ? 3 : 1;
    for (int i = 0; i < attempts; ++i) {
        Record again = alone_.run(plan);
        seen_alone_.merge(troubles_of(plan, again));
        if (!keeps_record) record = std::move(again);
        if (std::ranges::includes(seen_alone_, troubles)) return record;
    }
    // A busy machine alone can leave a trial undecided now and then.
    constexpr std::uint32_t max_disturbed = 3;
    if (keeps_record || ++disturbed_trials_ > max_disturbed)
        fall_back(fmt::format("a result did not recur when its trial ran alone: {}",
                              fmt::join(troubles, ", ")));
    return record;
}

void ParallelRunner::fall_back(std::string why) {
    jobs_ = 1;
    why_serial_ = std::move(why);
}

void ParallelRunner::stop_jobs() {
    pool_.reset();
    is_stopping_ = true;
    for (std::thread& thread : threads_) thread.join();
    threads_.clear();
    is_stopping_ = false;
}

void ParallelRunner::stop() {
    stop_jobs();
    alone_.stop();
}

void ParallelRunner::finish_shared_waits() {
    if (pool_) {
        pool_->finish_shared_waits();
    } else {
        stop_jobs();
        alone_.pass_shared_wait();
    }
    are_jobs_idle_ = true;
}

void ParallelRunner::turn_to(const FlowOperation& operation) {
    alone().turn_to(operation);
    if (pool_) pool_->follow_first();
}

void ParallelRunner::read_alone(const std::function<void(const ProcessRunner&)>& read) {
    const std::lock_guard lock(mutex_);
    read(alone_);
}

ProcessRunner& ParallelRunner::alone() {
    if (!are_jobs_idle_) stop_jobs();
    return alone_;
}

}  // namespace redeliver::tester
