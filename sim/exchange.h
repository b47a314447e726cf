#pragma once

#include <concepts>
#include <memory>
#include <optional>
#include <stdexcept>
#include <type_traits>
#include <utility>
#include <vector>

#include "sim/ensure.h"
#include "sim/network.h"
#include "sim/process.h"
#include "sim/world.h"

namespace redeliver::sim {

/// What became of a request, as far as its client can know.
///
/// *Arrived*: an answer came, be it the server's error. *Refused*: nothing reached the network.
/// *Lost*: no answer will come, whether the server applied the request or never saw it.
template <class T>
class Outcome {
public:
    explicit Outcome(T value) : fate_(Fate::arrived), value_(std::move(value)) {}
    Outcome(std::in_place_t, T&& value) : fate_(Fate::arrived), value_(std::move(value)) {}
    explicit Outcome(Fate fate) : fate_(fate) {
        ensure(fate != Fate::arrived, "what has arrived has a value");
    }

    Fate fate() const { return fate_; }
    bool arrived() const { return fate_ == Fate::arrived; }
    bool refused() const { return fate_ == Fate::refused; }
    bool lost() const { return fate_ == Fate::lost; }

    T& value() {
        if (!arrived()) [[unlikely]]
            miss_value();
        return *value_;
    }
    const T& value() const {
        if (!arrived()) [[unlikely]]
            miss_value();
        return *value_;
    }
    T* operator->() { return &value(); }
    const T* operator->() const { return &value(); }

private:
    /// That is a mistake of whoever wrote the worker, and no wrong harness.
    [[noreturn]] static void miss_value() {
        throw std::logic_error(
            "a request got no answer, and its value was asked for: ask whether it arrived() first");
    }

    Fate fate_;
    std::optional<T> value_;
};

/// The requests under way to one server, with their answers. Slots are used again, and so is what
/// they have allocated.
template <class Request, class Reply>
class Exchanges {
public:
    struct Content {
        Request request{};
        Reply reply{};
    };

    Content& operator[](ExchangeId id) {
        return id.index < slots_ && contents_[id.index] ? *contents_[id.index] : make(id);
    }

private:
    [[gnu::cold, gnu::noinline]] Content& make(ExchangeId id) {
        if (id.index >= slots_) contents_.resize(slots_ = id.index + 8);
        return *(contents_[id.index] = std::make_unique<Content>());
    }

    std::vector<std::unique_ptr<Content>> contents_;
    std::uint32_t slots_ = 0;
};

/// Sends a request and blocks until its fate is known. `write(request)` writes it into its slot,
/// which may hold what is left of an earlier one. `read(reply)` takes what it needs out of the
/// answer, and does not block.
template <class Request, class Reply, std::invocable<Request&> Write, std::invocable<Reply&> Read>
auto request(Process& self, Exchanges<Request, Reply>& exchanges, const RequestTo& to, Write write,
             Read read) {
    using Result = Outcome<std::remove_reference_t<std::invoke_result_t<Read, Reply&>>>;
    Network& network = self.world().network();
    const ExchangeId id = network.begin(self, to);
    if (!Network::is_valid(id)) return Result(Fate::refused);
    auto& slot = exchanges[id];
    write(slot.request);
    // Nobody else runs, and takes the slot, before it has been read.
    const Fate fate = network.await(self, id, to.timeout);
    if (fate != Fate::arrived) return Result(fate);
    return Result(std::in_place, read(slot.reply));
}

/// The same for the whole answer.
template <class Request, class Reply, std::invocable<Request&> Write>
Outcome<Reply> request(Process& self, Exchanges<Request, Reply>& exchanges, const RequestTo& to,
                       Write write) {
    return request(self, exchanges, to, write,
                   [](Reply& reply) -> Reply&& { return std::move(reply); });
}

/// The same for a request at hand.
template <class Request, class Reply>
Outcome<Reply> request(Process& self, Exchanges<Request, Reply>& exchanges, const RequestTo& to,
                       std::type_identity_t<Request>&& what) {
    return request(self, exchanges, to, [&](Request& slot) { slot = std::move(what); });
}
template <class Request, class Reply>
Outcome<Reply> request(Process& self, Exchanges<Request, Reply>& exchanges, const RequestTo& to,
                       const std::type_identity_t<Request>& what) {
    return request(self, exchanges, to, [&](Request& slot) { slot = what; });
}

}  // namespace redeliver::sim
