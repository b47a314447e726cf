/* What the simulator needs from QuickJS beyond its public header. This is C, because it is compiled
   together with QuickJS. */
#pragma once

#include <quickjs.h>

#ifdef __cplusplus
extern "C" {
#endif

/* A place where compiled code makes a call, or reads a global variable. */
struct redeliver_js_use {
    const void* next_instruction;
    int line;
    int column;    /* In characters, from 1. For a call, that of its opening bracket. */
    JSAtom global; /* JS_ATOM_NULL for a call. */
};

/* Visits the uses in a compiled script and in all its functions. */
void redeliver_js_list_uses(JSContext* context, JSValue compiled,
                            void (*visit)(void* visitor, const struct redeliver_js_use* use),
                            void* visitor);
/* The next instruction of the innermost function that is running and comes from `file`. Null if
   there is none. Unless `line` is null, it gets the line of that function's current instruction. */
const void* redeliver_js_position(JSContext* context, JSAtom file, int* line);
int redeliver_js_has_global(JSContext* context, JSAtom name);
JSValue redeliver_js_global(JSContext* context, JSAtom name);
/* Disables `eval` and `new Function`, whose code would have no lines. */
void redeliver_js_disable_eval(JSContext* context);
/* Makes the interpreter ask its interrupt handler at the next branch or call. */
void redeliver_js_interrupt_soon(JSContext* context);
size_t redeliver_js_pending_jobs(JSRuntime* runtime);
/* Whether any path of the function ends in a `return` with a value. */
int redeliver_js_returns_value(JSValue value);
/* A promise without its two resolving functions, which cost more than the promise itself. */
JSValue redeliver_js_new_promise(JSContext* context);
void redeliver_js_settle(JSContext* context, JSValue promise, JSValue value, int rejects);

/* QuickJS calls these two, which interpreter.cpp defines. */

enum redeliver_js_error {
    redeliver_js_reference_error,
    redeliver_js_internal_error,
    redeliver_js_other_error
};
/* QuickJS itself is about to throw an error, which the script may then catch. */
void redeliver_js_note_error(enum redeliver_js_error kind, const char* message);
/* The time for `Date`, in milliseconds since the Unix epoch. */
int64_t redeliver_js_now(void);

#ifdef __cplusplus
}
#endif
