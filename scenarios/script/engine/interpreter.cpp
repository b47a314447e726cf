#include "scenarios/script/engine/interpreter.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>
#include <ranges>
#include <utility>

#include "scenarios/json/bad_input.h"
#include "scenarios/json/nearest.h"
#include "scenarios/json/units.h"
#include "scenarios/story/embedded.h"
#include "sim/ensure.h"
#include "sim/large_stack.h"

namespace redeliver::scenarios {
std::span<const EmbeddedFile> embedded_prelude();
}

namespace redeliver::script {

namespace {

/// QuickJS asks its interrupt handler after 10,000 branches and calls. So the limit counts
/// operations and not time, and is the same on every machine.
constexpr std::uint32_t most_interrupts = 1000;
constexpr std::size_t most_open_calls = 1000;
/// Stack that is left for the simulator's code when QuickJS's own check fires.
constexpr std::size_t spare_stack = std::size_t{96} << 10;
/// The name under which QuickJS knows the script. prelude.js finds it in stack traces.
constexpr const char* script_name = "<script>";

thread_local Interpreter* running = nullptr;

Heap& heap_of(const JSMallocState* state) { return *static_cast<Heap*>(state->opaque); }

// QuickJS starts its garbage collector by `malloc_size`.
void* allocate(JSMallocState* state, std::size_t size) {
    void* const block = heap_of(state).allocate(size);
    state->malloc_size += Heap::size_of(block);
    return block;
}

void release(JSMallocState* state, void* block) {
    state->malloc_size -= Heap::size_of(block);
    heap_of(state).release(block);
}

void* reallocate(JSMallocState* state, void* block, std::size_t size) {
    if (size > 0 && size <= Heap::size_of(block)) return block;
    void* const larger = size == 0 ? nullptr : allocate(state, size);
    if (larger != nullptr && block != nullptr) std::memcpy(larger, block, Heap::size_of(block));
    if (larger != nullptr || size == 0) release(state, block);
    return larger;
}

/// The host while the top level of a script runs. All processes start from the same copy of its
/// variables, so nothing there may depend on a process or on the time.
class LoadingHost final : public Host {
public:
    Reply answer(const Call&) override { throw std::logic_error(outside); }
    void begin(Call) override { throw std::logic_error(outside); }

private:
    static constexpr const char* outside =
        "found a call, a timer, the time or a random value outside all handlers; move it into "
        "onRequest, consume or loop";
};

}  // namespace

template <class Body>
void Interpreter::enter(Host& host, const Body& body) {
    sim::ensure(running == nullptr, "one interpreter runs at a time");
    running = this;
    host_ = &host;
    interrupts_ = tag_ = 0;
    has_tags_ = false;
    auto guarded = [&] {
        try {
            if (runtime_ != nullptr) JS_UpdateStackTop(runtime_);
            body();
            run_jobs();
        } catch (...) {
            if (!failure_) failure_ = std::current_exception();
        }
    };
    sim::run_on_large_stack([](void* call) { (*static_cast<decltype(guarded)*>(call))(); },
                            &guarded);
    running = nullptr;
    if (failure_) std::rethrow_exception(std::exchange(failure_, {}));
}

Interpreter::Interpreter(const Program& program) : program_(program) {
    LoadingHost host;
    enter(host, [&] {
        create_context();
        evaluate();
    });
    heap_.save();
}

std::shared_ptr<Interpreter> Interpreter::fresh(const Program& program) {
    constexpr std::size_t most_idle = 200;
    // The newest is last. Each entry has its program's number, because that program may be gone.
    thread_local std::vector<std::pair<std::uint64_t, std::unique_ptr<Interpreter>>> idle;
    const auto found = std::ranges::find(idle.rbegin(), idle.rend(), program.number,
                                         [](const auto& each) { return each.first; });
    std::unique_ptr<Interpreter> interpreter;
    if (found == idle.rend()) {
        interpreter = std::make_unique<Interpreter>(program);
    } else {
        interpreter = std::move(found->second);
        idle.erase(std::next(found).base());
        interpreter->heap_.restore();
        interpreter->promises_.clear();
        interpreter->watched_.clear();
        interpreter->free_tickets_.clear();
        interpreter->rejections_.clear();
    }
    return {interpreter.release(), [number = program.number](Interpreter* unused) {
                if (idle.size() == most_idle) idle.erase(idle.begin());
                idle.emplace_back(number, unused);
            }};
}

void Interpreter::create_context() {
    static constexpr JSMallocFunctions memory{allocate, release, reallocate, Heap::size_of};
    runtime_ = JS_NewRuntime2(&memory, &heap_);
    JS_SetMaxStackSize(runtime_, sim::large_stack_bytes() - spare_stack);
    JS_SetInterruptHandler(runtime_, is_interrupted, this);
    JS_SetHostPromiseRejectionTracker(runtime_, track_rejection, this);
    JSContext* const context = JS_NewContextRaw(runtime_);
    // Left out are weak references, which would show the garbage collector, and typed arrays, which
    // come with a wait in real time.
    for (const auto add : {JS_AddIntrinsicBaseObjects, JS_AddIntrinsicDate, JS_AddIntrinsicEval,
                           JS_AddIntrinsicRegExp, JS_AddIntrinsicJSON, JS_AddIntrinsicProxy,
                           JS_AddIntrinsicMapSet, JS_AddIntrinsicPromise})
        add(context);
    context_ = context;
    file_ = JS_NewAtom(context_, script_name);
    names_ = PropertyNames(context_);
}

void Interpreter::evaluate() {
    const JSValue host = JS_NewObject(context_);
    for (const auto& [name, function] : {std::pair{"send", &native<&Interpreter::send>},
                                         {"ask", &native<&Interpreter::ask>},
                                         {"watch", &native<&Interpreter::watch>},
                                         {"returnsValue", &native<&Interpreter::returns_value>},
                                         {"site", &native<&Interpreter::site>},
                                         {"line", &native<&Interpreter::line>},
                                         {"nearest", &native<&Interpreter::nearest>},
                                         {"duration", &native<&Interpreter::duration>}})
        JS_SetPropertyStr(context_, host, name, JS_NewCFunction(context_, function, name, 0));
    const JSValue verbs = JS_NewObject(context_);
    for (std::size_t verb = 0; verb < verb_names.size(); ++verb)
        JS_SetPropertyStr(context_, verbs, verb_names[verb],
                          JS_NewInt64(context_, static_cast<std::int64_t>(verb)));
    std::string prelude = "(host, verbs, values) => {";
    for (const scenarios::EmbeddedFile& file : scenarios::embedded_prelude()) prelude += file.text;
    prelude += "return entries}";
    // Without its text, the prelude makes each heap smaller, and so each restart faster.
    JS_SetStripInfo(runtime_, JS_STRIP_DEBUG);
    const JSValue start = checked(
        JS_Eval(context_, prelude.c_str(), prelude.size(), "prelude.js", JS_EVAL_FLAG_STRICT));
    JS_SetStripInfo(runtime_, JS_STRIP_SOURCE);
    std::array given = {
        host, verbs,
        checked(JS_ParseJSON(context_, program_.values.c_str(), program_.values.size(), ""))};
    entries_ = checked(JS_Call(context_, start, JS_UNDEFINED, given.size(), given.data()));

    const JSValue compiled =
        checked(JS_Eval(context_, program_.text.c_str(), program_.text.size(), script_name,
                        JS_EVAL_FLAG_STRICT | JS_EVAL_FLAG_COMPILE_ONLY));
    redeliver_js_disable_eval(context_);
    redeliver_js_list_uses(
        context_, compiled,
        [](void* self, const redeliver_js_use* use) {
            auto& interpreter = *static_cast<Interpreter*>(self);
            (use->global == JS_ATOM_NULL ? interpreter.calls_ : interpreter.globals_)
                .push_back(*use);
        },
        this);
    for (auto* const uses : {&calls_, &globals_})
        std::ranges::stable_sort(
            *uses, {}, [](const redeliver_js_use& use) { return std::pair(use.line, use.column); });
    for (const redeliver_js_use& each : calls_)
        sites_.emplace_back(each.next_instruction, sites_.size() + 1);
    std::ranges::sort(sites_, std::less(), [](const auto& each) { return each.first; });
    // The copy keeps the top level's code alive, so that no other code gets its addresses.
    checked(JS_EvalFunction(context_, JS_DupValue(context_, compiled)));
    call_entry("loaded", {});
}

JSValue Interpreter::checked(JSValue value) {
    if (failure_) std::rethrow_exception(failure_);
    if (!JS_IsException(value)) return value;
    JSValue error = JS_GetException(context_);
    sim::ensure(JS_IsObject(entries_), "prelude.js runs without an error");
    const JSValue line = call_entry("lineOf", {&error, 1});
    program_.refuse_at(static_cast<std::uint32_t>(JS_VALUE_GET_INT(line)),
                       text_of(call_entry("mistake", {&error, 1})));
}

std::string Interpreter::text_of(JSValue value) {
    std::size_t size = 0;
    const char* const bytes = JS_ToCStringLen(context_, &size, value);
    if (bytes == nullptr) checked(JS_EXCEPTION);
    std::string text(bytes, size);
    JS_FreeCString(context_, bytes);
    return text;
}

JSValue Interpreter::call_entry(const char* entry, std::span<JSValue> arguments) {
    const JSValue function = JS_GetPropertyStr(context_, entries_, entry);
    const JSValue result = JS_Call(context_, function, JS_UNDEFINED,
                                   static_cast<int>(arguments.size()), arguments.data());
    JS_FreeValue(context_, function);
    return checked(result);
}

std::string Interpreter::call(Host& host, const char* entry,
                              std::initializer_list<std::string_view> arguments) {
    std::string text;
    enter(host, [&] {
        boost::container::small_vector<JSValue, 4> values;
        for (const std::string_view each : arguments)
            values.push_back(JS_NewStringLen(context_, each.data(), each.size()));
        const JSValue result = call_entry(entry, {values.data(), values.size()});
        if (JS_IsString(result)) text = text_of(result);
        values.push_back(result);
        for (const JSValue each : values) JS_FreeValue(context_, each);
    });
    return text;
}

std::string Interpreter::ask_while_loading(const char* entry,
                                           std::initializer_list<std::string_view> arguments) {
    LoadingHost host;
    return call(host, entry, arguments);
}

JSValue Interpreter::value_of(const Reply& reply, SiteIndex site) {
    return checked(reply_value(context_, names_, reply, [&](const Failure& failure) {
        constexpr std::array kinds = {"refused", "no_answer", "error"};
        const auto text = [&](std::string_view each) {
            return JS_NewStringLen(context_, each.data(), each.size());
        };
        std::array fields = {text(kinds[std::to_underlying(failure.kind)]), text(failure.message),
                             text(failure.code), text(failure.constraint),
                             JS_NewInt32(context_, site == 0 ? 0 : calls_[site - 1].line)};
        const JSValue error = call_entry("failure", fields);
        for (const JSValue each : fields) JS_FreeValue(context_, each);
        return error;
    }));
}

void Interpreter::settle(Host& host, const Call& call, const Reply& reply) {
    enter(host, [&] {
        const JSValue promise = promises_[call.ticket];
        free_tickets_.push_back(call.ticket);
        const JSValue value = value_of(reply, call.site);
        redeliver_js_settle(context_, promise, value,
                            std::holds_alternative<Failure>(reply) ? 1 : 0);
        for (const JSValue each : {value, promise}) JS_FreeValue(context_, each);
    });
}

void Interpreter::set_tag(std::uint32_t tag) {
    if (!std::exchange(has_tags_, true)) job_tags_.clear();
    tag_pending_jobs();
    tag_ = tag;
}

// Jobs run in the order in which they were queued, so the tags can wait in a queue of their own.
void Interpreter::tag_pending_jobs() {
    job_tags_.resize(redeliver_js_pending_jobs(runtime_), tag_);
}

void Interpreter::run_jobs() {
    while (JS_IsJobPending(runtime_)) {
        if (has_tags_) {
            tag_pending_jobs();
            tag_ = job_tags_.front();
            job_tags_.pop_front();
        }
        JSContext* context = nullptr;
        checked(JS_ExecutePendingJob(runtime_, &context) < 0 ? JS_EXCEPTION : JS_UNDEFINED);
    }
    finish_runs();
    // As in Node.js, a rejection that is still unhandled now ends the process.
    if (!rejections_.empty()) call_entry("unhandled", {&rejections_.front().second, 1});
}

// Awaiting each handler in the prelude would take a second promise for every poll.
void Interpreter::finish_runs() {
    std::erase_if(watched_, [&](const Watched& each) {
        const JSPromiseStateEnum state = JS_PromiseState(context_, each.promise);
        if (state == JS_PROMISE_PENDING) return false;
        if (state == JS_PROMISE_FULFILLED) {
            host_->answer({Verb::finish, 0, {text_of(each.run)}});
        } else {
            std::array given = {each.run, JS_PromiseResult(context_, each.promise)};
            track_rejection(context_, each.promise, given[1], 1, this);
            call_entry("failed", given);
            JS_FreeValue(context_, given[1]);
        }
        for (const JSValue value : {each.run, each.promise}) JS_FreeValue(context_, value);
        return true;
    });
}

void Interpreter::track_rejection(JSContext* context, JSValue promise, JSValue reason,
                                  int is_handled, void* interpreter) {
    auto& rejections = static_cast<Interpreter*>(interpreter)->rejections_;
    if (is_handled == 0)
        return rejections.push_back({JS_DupValue(context, promise), JS_DupValue(context, reason)});
    const auto found =
        std::ranges::find(rejections, JS_VALUE_GET_PTR(promise),
                          [](const auto& each) { return JS_VALUE_GET_PTR(each.first); });
    if (found == rejections.end()) return;
    JS_FreeValue(context, found->first);
    JS_FreeValue(context, found->second);
    rejections.erase(found);
}

// ------------------------------------------------------------------ mistakes

JSValue Interpreter::fail(std::exception_ptr failure) {
    if (!failure_) failure_ = std::move(failure);
    redeliver_js_interrupt_soon(context_);
    return JS_Throw(context_, JS_NULL);
}

void Interpreter::fail_here(const std::string& message) {
    if (failure_) return;
    int line = 0;
    redeliver_js_position(context_, file_, &line);
    failure_ = std::make_exception_ptr(
        scenarios::BadInput({program_.file.name, static_cast<std::uint32_t>(line)}, message));
    redeliver_js_interrupt_soon(context_);
}

int Interpreter::is_interrupted(JSRuntime*, void* interpreter) {
    auto& self = *static_cast<Interpreter*>(interpreter);
    if (++self.interrupts_ > most_interrupts)
        // QuickJS notes its position only at calls.
        self.fail_here(
            "found an endless loop in or after this line: 10 million operations without a wait; "
            "await a call or sleep() "
            "in it");
    return self.failure_ ? 1 : 0;
}

void Interpreter::note_error(redeliver_js_error kind, std::string_view message) {
    if (context_ == nullptr) return;
    if (message == "stack overflow")
        fail_here("found an endless recursion; allowed are 200 nested calls");
    else if (message == "out of memory" || message == "string too long")
        fail_here(
            fmt::format("the script needs too much memory; allowed are {} MiB for each process",
                        Heap::limit >> 20));
    else if (message == "eval is not supported")
        fail_here("found eval or new Function, which scripts do not have");
    else if (kind != redeliver_js_other_error)
        fail_here(std::string(message));
    else if (const SiteIndex at = current_site();
             message == "not a function" && at < program_.sites.size())
        fail_here(
            fmt::format("found a call of {}, which is not a function",
                        program_.sites[at].callee.empty() ? "a value" : program_.sites[at].callee));
}

// ------------------------------------------------------------------ what prelude.js calls

template <JSValue (Interpreter::*method)(int, const JSValue*)>
JSValue Interpreter::native(JSContext*, JSValue, int count, JSValue* arguments) {
    Interpreter& self = *running;
    try {
        return self.failure_ ? self.fail({}) : (self.*method)(count, arguments);
    } catch (const sim::HarnessError&) {
        return self.fail(std::current_exception());
    } catch (const std::logic_error& mistake) {
        self.fail_here(mistake.what());
        return self.fail({});
    } catch (...) {
        return self.fail(std::current_exception());
    }
}

SiteIndex Interpreter::current_site() const {
    const void* const position = redeliver_js_position(context_, file_, nullptr);
    const auto found = std::ranges::lower_bound(sites_, position, std::less(),
                                                [](const auto& each) { return each.first; });
    return found == sites_.end() || found->first != position ? 0 : found->second;
}

Call Interpreter::read_call(int count, const JSValue* arguments) {
    const auto given = static_cast<SiteIndex>(JS_VALUE_GET_INT(arguments[1]));
    Call call{static_cast<Verb>(JS_VALUE_GET_INT(arguments[0])),
              given == 0 ? current_site() : given};
    // Polls make most calls, and spreading their arguments in JavaScript is slow.
    const bool ends_in_list =
        (call.verb == Verb::query || call.verb == Verb::redis) && JS_IsObject(arguments[count - 1]);
    constexpr std::size_t usually_enough = 12;
    call.arguments.reserve(ends_in_list ? usually_enough : static_cast<std::size_t>(count) - 2);
    for (const JSValue each : std::span(arguments + 2, arguments + count - (ends_in_list ? 1 : 0)))
        add_argument(call, each);
    if (ends_in_list) add_list(call, arguments[count - 1], true);
    return call;
}

void Interpreter::add_argument(Call& call, JSValue value) {
    if (JS_IsNull(value) || JS_IsUndefined(value)) {
        call.arguments.push_back(call.verb == Verb::redis ? std::optional<std::string>("")
                                                          : std::nullopt);
        return;
    }
    std::string text = text_of(value);
    if (call.verb < Verb::finish && text.contains("[object Promise]"))
        throw std::logic_error("found a Promise among the arguments; an await is missing");
    call.arguments.emplace_back(std::move(text));
}

void Interpreter::add_list(Call& call, JSValue list, bool is_outermost) {
    const int size = JS_VALUE_GET_INT(checked(JS_GetProperty(context_, list, names_.length)));
    for (int index = 0; index < size; ++index) {
        JSValue value =
            checked(JS_GetPropertyUint32(context_, list, static_cast<std::uint32_t>(index)));
        if (call.verb == Verb::query && JS_IsObject(value)) {
            const JSValue converted = call_entry("sqlParameter", {&value, 1});
            JS_FreeValue(context_, std::exchange(value, converted));
        }
        if (is_outermost && JS_IsArray(context_, value) > 0)
            add_list(call, value, false);
        else
            add_argument(call, value);
        JS_FreeValue(context_, value);
    }
}

JSValue Interpreter::send(int count, const JSValue* arguments) {
    Call call = read_call(count, arguments);
    if (free_tickets_.empty()) {
        if (promises_.size() == most_open_calls)
            throw std::logic_error(fmt::format(
                "found more than {} calls at a time in one process; is an await missing?",
                most_open_calls));
        free_tickets_.push_back(static_cast<std::uint32_t>(promises_.size()));
        promises_.emplace_back();
    }
    call.ticket = free_tickets_.back();
    free_tickets_.pop_back();
    const JSValue promise = checked(redeliver_js_new_promise(context_));
    promises_[call.ticket] = JS_DupValue(context_, promise);
    host_->begin(std::move(call));
    return promise;
}

JSValue Interpreter::ask(int count, const JSValue* arguments) {
    const Call call = read_call(count, arguments);
    if (call.verb == Verb::refuse && !call.text(1).empty())
        program_.refuse_at(static_cast<std::uint32_t>(std::stoul(call.text(1))), call.text(0));
    if (call.verb == Verb::refuse) throw std::logic_error(call.text(0));
    const Reply reply = host_->answer(call);
    const JSValue value = value_of(reply, call.site);
    return std::holds_alternative<Failure>(reply) ? JS_Throw(context_, value) : value;
}

JSValue Interpreter::watch(int, const JSValue* arguments) {
    watched_.push_back({JS_DupValue(context_, arguments[0]), JS_DupValue(context_, arguments[1])});
    return JS_UNDEFINED;
}

JSValue Interpreter::returns_value(int, const JSValue* arguments) {
    return JS_NewBool(context_, redeliver_js_returns_value(arguments[0]));
}

JSValue Interpreter::site(int, const JSValue*) { return JS_NewUint32(context_, current_site()); }

JSValue Interpreter::line(int, const JSValue*) {
    int number = 0;
    redeliver_js_position(context_, file_, &number);
    return JS_NewInt32(context_, number);
}

JSValue Interpreter::nearest(int count, const JSValue* arguments) {
    std::vector<std::string> texts;
    for (const JSValue each : std::span(arguments + 1, arguments + count))
        texts.push_back(text_of(each));
    const std::vector<std::string_view> words(texts.begin(), texts.end());
    const std::string found(scenarios::json::nearest(text_of(arguments[0]), words));
    return JS_NewString(context_, found.c_str());
}

JSValue Interpreter::duration(int, const JSValue* arguments) {
    const auto parsed = scenarios::json::parse_duration(text_of(arguments[0]));
    return parsed
               ? JS_NewFloat64(context_, std::chrono::duration<double, std::milli>(*parsed).count())
               : JS_UNDEFINED;
}

std::int64_t Interpreter::now() {
    // QuickJS reads the clock once while it creates a context, for a seed that no script uses.
    if (context_ == nullptr) return 0;
    try {
        return static_cast<std::int64_t>(std::get<double>(host_->answer({Verb::now})));
    } catch (const std::logic_error& mistake) {
        fail_here(mistake.what());
        return 0;
    }
}

// ------------------------------------------------------------------ for Program

std::vector<Interpreter::GlobalUse> Interpreter::global_uses() {
    std::vector<GlobalUse> all;
    LoadingHost host;
    enter(host, [&] {
        for (const redeliver_js_use& use : globals_) {
            JSValue value = checked(redeliver_js_global(context_, use.global));
            all.push_back({text_of(JS_AtomToString(context_, use.global)),
                           static_cast<std::uint32_t>(use.line),
                           static_cast<std::uint32_t>(use.column),
                           redeliver_js_has_global(context_, use.global) > 0,
                           text_of(call_entry("apiName", {&value, 1}))});
        }
    });
    return all;
}

std::vector<Site> Interpreter::call_sites() const {
    std::vector<Site> all(1);
    for (const redeliver_js_use& use : calls_)
        all.push_back(
            {static_cast<std::uint32_t>(use.line), static_cast<std::uint32_t>(use.column)});
    return all;
}

}  // namespace redeliver::script

void redeliver_js_note_error(redeliver_js_error kind, const char* message) {
    redeliver::script::running->note_error(kind, message);
}

std::int64_t redeliver_js_now() { return redeliver::script::running->now(); }
