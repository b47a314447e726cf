#pragma once

#include <deque>
#include <exception>
#include <initializer_list>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "scenarios/script/engine/call.h"
#include "scenarios/script/engine/heap.h"
#include "scenarios/script/engine/program.h"
#include "scenarios/script/engine/quickjs_access.h"
#include "scenarios/script/engine/reply_values.h"

namespace redeliver::script {

/// One QuickJS runtime that has evaluated a script, like one Node.js process.
///
/// It never blocks. A call that takes time gives the script a promise, and Host::begin the call. So
/// no frame of the interpreter is on a stack when a process waits or is killed.
///
/// Its methods throw BadInput for a mistake in the script, even if the script catches the error.
class Interpreter {
public:
    explicit Interpreter(const Program& program);
    Interpreter(const Interpreter&) = delete;
    Interpreter& operator=(const Interpreter&) = delete;

    /// An interpreter in the state just after the script's evaluation. This thread reuses it once
    /// the last owner is gone. The program must outlive it.
    static std::shared_ptr<Interpreter> fresh(const Program& program);

    /// Calls one of the entry points of prelude.js, runs all that this makes ready, and returns the
    /// entry point's result as text.
    std::string call(Host& host, const char* entry,
                     std::initializer_list<std::string_view> arguments);
    /// Settles the promise of a call, and runs all that this makes ready.
    void settle(Host& host, const Call& call, const Reply& reply);

    /// A number that follows the script's flow through `await`, until the interpreter returns. It
    /// starts as 0. A Host may use these two while it is called.
    std::uint32_t tag() const { return tag_; }
    void set_tag(std::uint32_t tag);

    // For Program, which checks the script.

    struct GlobalUse {
        std::string name;
        std::uint32_t line = 0;
        std::uint32_t column = 0;
        bool is_defined = false;
        /// The part of the API that the variable holds, such as `db.query`, or empty.
        std::string api_name;
    };
    std::vector<GlobalUse> global_uses();
    /// Only their lines and columns are set.
    std::vector<Site> call_sites() const;
    /// Like `call`, for an entry point that makes no call.
    std::string ask_while_loading(const char* entry,
                                  std::initializer_list<std::string_view> arguments);

    // For QuickJS, on the interpreter that is running.

    void note_error(redeliver_js_error kind, std::string_view message);
    std::int64_t now();

private:
    /// A handler's function that has returned a promise.
    struct Watched {
        JSValue run;
        JSValue promise;
    };

    template <class Body>
    void enter(Host& host, const Body& body);
    void create_context();
    void evaluate();
    void run_jobs();
    void tag_pending_jobs();
    void finish_runs();
    /// Returns the value, or throws BadInput if it is an exception.
    JSValue checked(JSValue value);
    std::string text_of(JSValue value);
    JSValue call_entry(const char* entry, std::span<JSValue> arguments);
    JSValue value_of(const Reply& reply, SiteIndex site);
    Call read_call(int count, const JSValue* arguments);
    void add_argument(Call& call, JSValue value);
    /// Adds the parameters of a query, or the arguments of a Redis command with arrays flattened.
    void add_list(Call& call, JSValue list, bool is_outermost);
    SiteIndex current_site() const;
    /// Keeps the first failure for `enter` to throw, and stops the script.
    JSValue fail(std::exception_ptr failure);
    void fail_here(const std::string& message);

    // The functions that prelude.js gets.
    template <JSValue (Interpreter::*method)(int, const JSValue*)>
    static JSValue native(JSContext* context, JSValue self, int count, JSValue* arguments);
    JSValue send(int count, const JSValue* arguments);
    JSValue ask(int count, const JSValue* arguments);
    JSValue watch(int count, const JSValue* arguments);
    JSValue returns_value(int count, const JSValue* arguments);
    JSValue site(int count, const JSValue* arguments);
    JSValue line(int count, const JSValue* arguments);
    JSValue nearest(int count, const JSValue* arguments);
    JSValue duration(int count, const JSValue* arguments);
    static int is_interrupted(JSRuntime* runtime, void* interpreter);
    static void track_rejection(JSContext* context, JSValue promise, JSValue reason, int is_handled,
                                void* interpreter);

    const Program& program_;
    Heap heap_;
    // All of these point into the heap.
    JSRuntime* runtime_ = nullptr;
    JSContext* context_ = nullptr;
    JSValue entries_{};
    JSAtom file_ = 0;
    PropertyNames names_;
    std::vector<redeliver_js_use> globals_;
    /// By SiteIndex minus one.
    std::vector<redeliver_js_use> calls_;
    /// The site of each call's next instruction, sorted by address.
    std::vector<std::pair<const void*, SiteIndex>> sites_;

    // What a restart forgets.
    std::vector<JSValue> promises_;  // By ticket.
    std::vector<Watched> watched_;
    std::vector<std::uint32_t> free_tickets_;
    /// The rejected promises that nothing handles yet, and their errors.
    std::vector<std::pair<JSValue, JSValue>> rejections_;

    // The state of the current entry.
    Host* host_ = nullptr;
    std::exception_ptr failure_;
    std::uint32_t interrupts_ = 0;
    std::uint32_t tag_ = 0;
    bool has_tags_ = false;
    std::deque<std::uint32_t> job_tags_;
};

}  // namespace redeliver::script
