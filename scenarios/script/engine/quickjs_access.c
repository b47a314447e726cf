/* Compiles QuickJS with a simulated clock, and with access to its bytecode. This depends on the
   internals of the one version that cmake/quickjs.cmake accepts. */

#include "quickjs_access.h"

#include <stdio.h>
#include <sys/time.h>
#include <time.h>

static int simulated_time(struct timeval* time) {
    const int64_t milliseconds = redeliver_js_now();
    time->tv_sec = milliseconds / 1000;
    time->tv_usec = milliseconds % 1000 * 1000;
    return 0;
}

static int error_text(char* text, size_t size, const char* format, va_list arguments,
                      enum redeliver_js_error kind) {
    const int length = vsnprintf(text, size, format, arguments);
    redeliver_js_note_error(kind, text);
    return length;
}

#define gettimeofday(time, zone) simulated_time(time)
#define localtime_r gmtime_r
/* QuickJS calls vsnprintf only where it creates an error. */
#undef vsnprintf
#define vsnprintf(text, size, format, arguments)                                \
    error_text(text, size, format, arguments,                                   \
               error_num == JS_REFERENCE_ERROR  ? redeliver_js_reference_error  \
               : error_num == JS_INTERNAL_ERROR ? redeliver_js_internal_error   \
                                                : redeliver_js_other_error)

#include <quickjs.c>

static int is_call(int op) {
    return (op >= OP_call && op <= OP_tail_call_method) || op == OP_apply ||
           (op >= OP_call0 && op <= OP_call3);
}

void redeliver_js_list_uses(JSContext* context, JSValue compiled,
                            void (*visit)(void* visitor, const struct redeliver_js_use* use),
                            void* visitor) {
    if (JS_VALUE_GET_TAG(compiled) != JS_TAG_FUNCTION_BYTECODE) return;
    JSFunctionBytecode* const function = JS_VALUE_GET_PTR(compiled);
    for (int at = 0; at < function->byte_code_len;) {
        const uint8_t* const instruction = function->byte_code_buf + at;
        at += short_opcode_info(*instruction).size;
        if (!is_call(*instruction) && *instruction != OP_get_var) continue;
        struct redeliver_js_use use = {function->byte_code_buf + at};
        use.line = find_line_num(context, function, at - 1, &use.column);
        use.global = *instruction == OP_get_var ? get_u32(instruction + 1) : JS_ATOM_NULL;
        visit(visitor, &use);
    }
    for (int each = 0; each < function->cpool_count; ++each)
        redeliver_js_list_uses(context, function->cpool[each], visit, visitor);
}

const void* redeliver_js_position(JSContext* context, JSAtom file, int* line) {
    for (JSStackFrame* frame = context->rt->current_stack_frame; frame; frame = frame->prev_frame) {
        JSFunctionBytecode* const function = JS_GetFunctionBytecode(frame->cur_func);
        if (!function || !function->has_debug || function->debug.filename != file) continue;
        int column;
        if (line)
            *line = find_line_num(context, function, frame->cur_pc - function->byte_code_buf - 1, &column);
        return frame->cur_pc;
    }
    return NULL;
}

int redeliver_js_has_global(JSContext* context, JSAtom name) { return JS_CheckGlobalVar(context, name); }

JSValue redeliver_js_global(JSContext* context, JSAtom name) { return JS_GetGlobalVar(context, name, FALSE); }

void redeliver_js_disable_eval(JSContext* context) { context->eval_internal = NULL; }

void redeliver_js_interrupt_soon(JSContext* context) { context->interrupt_counter = 0; }

size_t redeliver_js_pending_jobs(JSRuntime* runtime) {
    size_t count = 0;
    struct list_head* job;
    list_for_each(job, &runtime->job_list) ++count;
    return count;
}

JSValue redeliver_js_new_promise(JSContext* context) {
    const JSValue promise = JS_NewObjectClass(context, JS_CLASS_PROMISE);
    JSPromiseData* const data = JS_IsException(promise) ? NULL : js_mallocz(context, sizeof *data);
    if (!data) return JS_EXCEPTION;
    data->promise_state = JS_PROMISE_PENDING;
    data->promise_result = JS_UNDEFINED;
    init_list_head(&data->promise_reactions[0]);
    init_list_head(&data->promise_reactions[1]);
    JS_SetOpaque(promise, data);
    return promise;
}

void redeliver_js_settle(JSContext* context, JSValue promise, JSValue value, int rejects) {
    fulfill_or_reject_promise(context, promise, value, rejects);
}

int redeliver_js_returns_value(JSValue value) {
    const JSFunctionBytecode* const function = JS_GetFunctionBytecode(value);
    if (!function) return 1;
    for (int at = 0; at < function->byte_code_len; at += short_opcode_info(function->byte_code_buf[at]).size) {
        const int op = function->byte_code_buf[at];
        if (op == OP_return || op == OP_return_async || op == OP_tail_call || op == OP_tail_call_method) return 1;
    }
    return 0;
}
