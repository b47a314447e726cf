#pragma once

// A stand-in for Boost.Fiber, for trials: the same names and meanings, but each fibre is a simulated
// process of its actor's node, and its clock is the simulated one. Code that was written for the
// library is compiled against it unchanged: this folder comes first on the include path.
//
// What waits can be killed, so nothing here is noexcept that blocks. Objects that were compiled
// against the library itself do not link with these.

#include <algorithm>
#include <chrono>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <exception>
#include <functional>
#include <future>
#include <iterator>
#include <memory>
#include <mutex>
#include <optional>
#include <stdexcept>
#include <system_error>
#include <tuple>
#include <type_traits>
#include <utility>
#include <variant>

#include <redeliver/scenarios/own/system_context.h>
#include <redeliver/scenarios/own/waiting_line.h>

namespace boost::fibers {

inline namespace simulated {

namespace detail {

using redeliver::own::WaitingLine;

inline redeliver::sim::Process& self() { return *redeliver::sim::Process::current(); }
inline bool is_dying() { return self().is_dying(); }

template <class Rep, class Period>
redeliver::sim::Instant after(const std::chrono::duration<Rep, Period>& duration) {
    return self().now() + std::chrono::ceil<redeliver::sim::Duration>(duration);
}
/// Of a clock that an actor can read.
template <class Clock, class Duration>
redeliver::sim::Instant at(const std::chrono::time_point<Clock, Duration>& instant) {
    return after(instant - Clock::now());
}

}  // namespace detail

enum class launch { dispatch, post };
enum class cv_status { no_timeout = 1, timeout };
enum class channel_op_status { success = 0, empty, full, closed, timeout };

// ------------------------------------------------------------------ fibres

class fiber {
    struct State {
        bool is_over = false;
        detail::WaitingLine joiners;
    };

public:
    using id = const void*;

    fiber() = default;
    template <class Function, class... Arguments>
        requires(!std::same_as<std::decay_t<Function>, fiber> &&
                 !std::same_as<std::decay_t<Function>, launch>)
    explicit fiber(Function&& function, Arguments&&... arguments)
        : fiber(launch::post, std::forward<Function>(function),
                std::forward<Arguments>(arguments)...) {}
    template <class Function, class... Arguments>
    fiber(launch, Function&& function, Arguments&&... arguments)
        : state_(std::make_shared<State>()) {
        // Shared, since what is called may only be moved.
        auto call = std::make_shared<std::tuple<std::decay_t<Function>, std::decay_t<Arguments>...>>(
            std::forward<Function>(function), std::forward<Arguments>(arguments)...);
        redeliver::own::SystemContext::spawn([call, state = state_] {
            const struct Ending {
                State& state;
                ~Ending() {
                    state.is_over = true;
                    state.joiners.wake_all();
                }
            } ending{*state};
            std::apply([](auto&&... part) { std::invoke(std::move(part)...); }, std::move(*call));
        });
    }
    fiber(fiber&& other) noexcept = default;
    fiber& operator=(fiber&& other) {
        if (joinable()) std::terminate();
        state_ = std::move(other.state_);
        return *this;
    }
    ~fiber() {
        // A crash ends all fibres of a node, joined or not.
        if (joinable() && !detail::is_dying()) std::terminate();
    }

    bool joinable() const noexcept { return state_ != nullptr; }
    id get_id() const noexcept { return state_.get(); }
    void join() {
        if (!joinable()) throw std::system_error(std::make_error_code(std::errc::invalid_argument));
        while (!state_->is_over && !detail::is_dying()) state_->joiners.wait();
        state_ = nullptr;
    }
    void detach() { state_ = nullptr; }
    void swap(fiber& other) noexcept { std::swap(state_, other.state_); }

private:
    std::shared_ptr<State> state_;
};

// ------------------------------------------------------------------ locks

class timed_mutex {
public:
    timed_mutex() = default;
    timed_mutex(const timed_mutex&) = delete;
    timed_mutex& operator=(const timed_mutex&) = delete;

    void lock() {
        while (is_held_ && !detail::is_dying()) line_.wait();
        is_held_ = true;
    }
    bool try_lock() { return !std::exchange(is_held_, true); }
    template <class Duration>
    bool try_lock_for(const Duration& duration) {
        return try_lock_by(detail::after(duration));
    }
    template <class Instant>
    bool try_lock_until(const Instant& instant) {
        return try_lock_by(detail::at(instant));
    }
    void unlock() {
        is_held_ = false;
        line_.wake_one();
    }

private:
    bool try_lock_by(redeliver::sim::Instant deadline) {
        while (is_held_ && !detail::is_dying())
            if (!line_.wait_until(deadline) && is_held_) return false;
        return is_held_ = true;
    }

    bool is_held_ = false;
    detail::WaitingLine line_;
};
using mutex = timed_mutex;

class recursive_timed_mutex {
public:
    void lock() {
        if (owner_ != &detail::self()) mutex_.lock();
        take();
    }
    bool try_lock() {
        if (owner_ != &detail::self() && !mutex_.try_lock()) return false;
        take();
        return true;
    }
    void unlock() {
        if (--depth_ > 0) return;
        owner_ = nullptr;
        mutex_.unlock();
    }

private:
    void take() {
        owner_ = &detail::self();
        ++depth_;
    }

    timed_mutex mutex_;
    const void* owner_ = nullptr;
    std::size_t depth_ = 0;
};
using recursive_mutex = recursive_timed_mutex;

class condition_variable_any {
public:
    void notify_one() { line_.wake_one(); }
    void notify_all() { line_.wake_all(); }

    template <class Lock>
    void wait(Lock& lock) {
        const Unlocked<Lock> unlocked(lock);
        line_.wait();
    }
    template <class Lock, class Predicate>
    void wait(Lock& lock, Predicate is_true) {
        while (!is_true()) wait(lock);
    }
    template <class Lock, class Duration>
    cv_status wait_for(Lock& lock, const Duration& duration) {
        return wait_by(lock, detail::after(duration));
    }
    template <class Lock, class Duration, class Predicate>
    bool wait_for(Lock& lock, const Duration& duration, Predicate is_true) {
        return wait_by(lock, detail::after(duration), is_true);
    }
    template <class Lock, class Clock, class Duration>
    cv_status wait_until(Lock& lock, const std::chrono::time_point<Clock, Duration>& instant) {
        return wait_by(lock, detail::at(instant));
    }
    template <class Lock, class Clock, class Duration, class Predicate>
    bool wait_until(Lock& lock, const std::chrono::time_point<Clock, Duration>& instant,
                    Predicate is_true) {
        return wait_by(lock, detail::at(instant), is_true);
    }

private:
    template <class Lock>
    class Unlocked {
    public:
        explicit Unlocked(Lock& lock) : lock_(lock) { lock.unlock(); }
        ~Unlocked() { lock_.lock(); }

    private:
        Lock& lock_;
    };

    template <class Lock>
    cv_status wait_by(Lock& lock, redeliver::sim::Instant deadline) {
        const Unlocked<Lock> unlocked(lock);
        return line_.wait_until(deadline) ? cv_status::no_timeout : cv_status::timeout;
    }
    template <class Lock, class Predicate>
    bool wait_by(Lock& lock, redeliver::sim::Instant deadline, Predicate& is_true) {
        while (!is_true())
            if (wait_by(lock, deadline) == cv_status::timeout) return is_true();
        return true;
    }

    detail::WaitingLine line_;
};
using condition_variable = condition_variable_any;

class barrier {
public:
    explicit barrier(std::size_t count) : count_(count) {}
    bool wait() {
        if (++arrived_ == count_) {
            arrived_ = 0;
            line_.wake_all();
            return true;
        }
        line_.wait();
        return false;
    }

private:
    std::size_t count_;
    std::size_t arrived_ = 0;
    detail::WaitingLine line_;
};

// ------------------------------------------------------------------ channels

namespace detail {

template <class T>
class channel {
public:
    using value_type = T;

    /// Items that may lie in it; one that holds none hands over from fibre to fibre.
    explicit channel(std::size_t room) : room_(room) {}

    bool is_closed() const noexcept { return is_closed_; }
    void close() noexcept {
        is_closed_ = true;
        givers_.wake_all();
        takers_.wake_all();
    }

    channel_op_status push(T item) { return push_by(std::move(item), {}); }
    template <class Duration>
    channel_op_status push_wait_for(T item, const Duration& duration) {
        return push_by(std::move(item), after(duration));
    }
    channel_op_status try_push(T item) {
        if (is_closed_) return channel_op_status::closed;
        if (items_.size() >= std::max<std::size_t>(room_, 1)) return channel_op_status::full;
        items_.push_back(std::move(item));
        takers_.wake_one();
        return channel_op_status::success;
    }

    channel_op_status pop(T& item) { return pop_by(item, {}); }
    template <class Duration>
    channel_op_status pop_wait_for(T& item, const Duration& duration) {
        return pop_by(item, after(duration));
    }
    channel_op_status try_pop(T& item) {
        if (items_.empty()) return is_closed_ ? channel_op_status::closed : channel_op_status::empty;
        return pop_by(item, {});
    }
    T value_pop() {
        T item{};
        if (pop(item) != channel_op_status::success)
            throw std::system_error(std::make_error_code(std::errc::operation_not_permitted));
        return item;
    }

    class iterator {
    public:
        using value_type = T;
        using difference_type = std::ptrdiff_t;
        using pointer = T*;
        using reference = T&;
        using iterator_category = std::input_iterator_tag;

        iterator() = default;
        explicit iterator(channel& from) : from_(&from) { ++*this; }
        T& operator*() { return *item_; }
        iterator& operator++() {
            T item{};
            if (from_->pop(item) == channel_op_status::success) {
                item_ = std::move(item);
            } else {
                from_ = nullptr;
            }
            return *this;
        }
        bool operator==(const iterator& other) const { return from_ == other.from_; }

    private:
        channel* from_ = nullptr;
        std::optional<T> item_;
    };
    friend iterator begin(channel& from) { return iterator(from); }
    friend iterator end(channel&) { return {}; }

private:
    /// False when the deadline came first.
    static bool wait(WaitingLine& line, std::optional<redeliver::sim::Instant> deadline) {
        if (deadline) return line.wait_until(*deadline);
        line.wait();
        return true;
    }

    channel_op_status push_by(T item, std::optional<redeliver::sim::Instant> deadline) {
        while (!is_closed_ && !is_dying() && items_.size() >= std::max<std::size_t>(room_, 1))
            if (!wait(givers_, deadline)) return channel_op_status::timeout;
        if (is_closed_) return channel_op_status::closed;
        items_.push_back(std::move(item));
        takers_.wake_one();
        const std::uint64_t own = ++pushed_;
        while (room_ == 0 && taken_ < own && !is_closed_ && !is_dying())
            if (!wait(handed_over_, deadline)) return channel_op_status::timeout;
        return channel_op_status::success;
    }

    channel_op_status pop_by(T& item, std::optional<redeliver::sim::Instant> deadline) {
        while (!is_closed_ && !is_dying() && items_.empty())
            if (!wait(takers_, deadline)) return channel_op_status::timeout;
        if (items_.empty()) return channel_op_status::closed;
        item = std::move(items_.front());
        items_.pop_front();
        ++taken_;
        givers_.wake_one();
        handed_over_.wake_all();
        return channel_op_status::success;
    }

    std::deque<T> items_;
    std::size_t room_;
    std::uint64_t pushed_ = 0;
    std::uint64_t taken_ = 0;
    bool is_closed_ = false;
    WaitingLine givers_;
    WaitingLine takers_;
    WaitingLine handed_over_;
};

}  // namespace detail

template <class T>
class buffered_channel : public detail::channel<T> {
public:
    /// A power of two; one place stays free, as in the library's ring.
    explicit buffered_channel(std::size_t capacity) : detail::channel<T>(capacity - 1) {
        if (capacity < 2 || (capacity & (capacity - 1)) != 0)
            throw std::system_error(std::make_error_code(std::errc::invalid_argument));
    }
};

template <class T>
class unbuffered_channel : public detail::channel<T> {
public:
    unbuffered_channel() : detail::channel<T>(0) {}
};

// ------------------------------------------------------------------ futures

using std::future_errc;
using std::future_error;
enum class future_status { ready = 1, timeout, deferred };

namespace detail {

template <class T>
struct Shared {
    using Value = std::conditional_t<std::is_void_v<T>, std::monostate, T>;

    std::optional<Value> value;
    std::exception_ptr exception;
    WaitingLine line;

    bool is_ready() const { return value.has_value() || exception != nullptr; }
    void wait() {
        while (!is_ready() && !is_dying()) line.wait();
    }
    T take() {
        wait();
        if (exception) std::rethrow_exception(exception);
        if constexpr (!std::is_void_v<T>) return std::move(*value);
    }
    void set(Value wanted) {
        if (is_ready()) throw future_error(future_errc::promise_already_satisfied);
        value = std::move(wanted);
        line.wake_all();
    }
    void set_exception(std::exception_ptr wanted) {
        if (is_ready()) throw future_error(future_errc::promise_already_satisfied);
        exception = std::move(wanted);
        line.wake_all();
    }
};

}  // namespace detail

template <class T>
class future {
public:
    future() = default;
    explicit future(std::shared_ptr<detail::Shared<T>> shared) : shared_(std::move(shared)) {}
    future(future&&) noexcept = default;
    future& operator=(future&&) noexcept = default;

    bool valid() const noexcept { return shared_ != nullptr; }
    T get() { return std::exchange(checked(), nullptr)->take(); }
    void wait() const { shared_->wait(); }
    template <class Duration>
    future_status wait_for(const Duration& duration) const {
        const redeliver::sim::Instant deadline = detail::after(duration);
        while (!shared_->is_ready())
            if (!shared_->line.wait_until(deadline) && !shared_->is_ready())
                return future_status::timeout;
        return future_status::ready;
    }

private:
    std::shared_ptr<detail::Shared<T>>& checked() {
        if (!valid()) throw future_error(future_errc::no_state);
        return shared_;
    }

    std::shared_ptr<detail::Shared<T>> shared_;
};

template <class T>
class promise {
public:
    promise() : shared_(std::make_shared<detail::Shared<T>>()) {}
    promise(promise&&) noexcept = default;
    promise& operator=(promise&&) noexcept = default;
    ~promise() {
        if (shared_ && !shared_->is_ready())
            shared_->set_exception(
                std::make_exception_ptr(future_error(future_errc::broken_promise)));
    }

    future<T> get_future() {
        if (std::exchange(is_asked_, true)) throw future_error(future_errc::future_already_retrieved);
        return future<T>(shared_);
    }
    template <class... Given>
    void set_value(Given&&... value) {  // Nothing for a promise of void.
        using Value = typename detail::Shared<T>::Value;
        shared_->set(Value(std::forward<Given>(value)...));
    }
    void set_exception(std::exception_ptr exception) { shared_->set_exception(std::move(exception)); }

private:
    std::shared_ptr<detail::Shared<T>> shared_;
    bool is_asked_ = false;
};

template <class Signature>
class packaged_task;

template <class Result, class... Arguments>
class packaged_task<Result(Arguments...)> {
public:
    packaged_task() = default;
    template <class Function>
    explicit packaged_task(Function function)
        : function_(std::make_shared<Function>(std::move(function))), call_(&call<Function>) {}
    packaged_task(packaged_task&&) noexcept = default;
    packaged_task& operator=(packaged_task&&) noexcept = default;

    bool valid() const noexcept { return function_ != nullptr; }
    future<Result> get_future() { return promise_.get_future(); }
    void operator()(Arguments... arguments) {
        try {
            if constexpr (std::is_void_v<Result>) {
                call_(function_.get(), std::forward<Arguments>(arguments)...);
                promise_.set_value();
            } else {
                promise_.set_value(call_(function_.get(), std::forward<Arguments>(arguments)...));
            }
        } catch (const redeliver::sim::Killed&) {
            throw;
        } catch (...) {
            promise_.set_exception(std::current_exception());
        }
    }

private:
    template <class Function>
    static Result call(void* function, Arguments... arguments) {
        return std::invoke(*static_cast<Function*>(function),
                           std::forward<Arguments>(arguments)...);
    }

    std::shared_ptr<void> function_;
    Result (*call_)(void*, Arguments...) = nullptr;
    promise<Result> promise_;
};

template <class Function, class... Arguments>
    requires(!std::same_as<std::decay_t<Function>, launch>)
auto async(Function&& function, Arguments&&... arguments) {
    using Result = std::invoke_result_t<std::decay_t<Function>, std::decay_t<Arguments>...>;
    packaged_task<Result(std::decay_t<Arguments>...)> task(std::forward<Function>(function));
    future<Result> result = task.get_future();
    fiber(std::move(task), std::forward<Arguments>(arguments)...).detach();
    return result;
}
template <class Function, class... Arguments>
auto async(launch, Function&& function, Arguments&&... arguments) {
    return async(std::forward<Function>(function), std::forward<Arguments>(arguments)...);
}

}  // namespace simulated

}  // namespace boost::fibers

namespace boost::this_fiber {

inline void yield() { fibers::detail::self().sleep_for({}); }
template <class Rep, class Period>
void sleep_for(const std::chrono::duration<Rep, Period>& duration) {
    fibers::detail::self().sleep_until(fibers::detail::after(duration));
}
template <class Clock, class Duration>
void sleep_until(const std::chrono::time_point<Clock, Duration>& instant) {
    fibers::detail::self().sleep_until(fibers::detail::at(instant));
}
inline const void* get_id() { return &fibers::detail::self(); }

}  // namespace boost::this_fiber
