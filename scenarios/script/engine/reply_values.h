#pragma once

#include <functional>

#include "scenarios/script/engine/call.h"
#include "scenarios/script/engine/quickjs_access.h"

namespace redeliver::script {

/// The names that every query needs, so that they are looked up once.
struct PropertyNames {
    PropertyNames() = default;
    explicit PropertyNames(JSContext* context);

    JSAtom command = JS_ATOM_NULL;
    JSAtom row_count = JS_ATOM_NULL;
    JSAtom rows = JS_ATOM_NULL;
    JSAtom length = JS_ATOM_NULL;
};

/// The reply as the script gets it. `error_of` creates the error object for a failure.
JSValue reply_value(JSContext* context, const PropertyNames& names, const Reply& reply,
                    const std::function<JSValue(const Failure&)>& error_of);

}  // namespace redeliver::script
