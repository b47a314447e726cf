#pragma once

#include <string>
#include <string_view>

#include "tester/evidence/write.h"

namespace redeliver::tester {

/// `POST /users/42/mail` is a row of `POST /users/{id}/mail` with 42 in `path.1`. `cells` are those
/// of its body and query.
Write write_of_call(const std::string& name, Row cells);
/// The name from which `write_of_call` has made the write.
std::string name_of_call(const Write& call);

/// Whether a call of this name replaces what its URL holds, as PUT and DELETE do.
bool replaces_content(std::string_view name);
/// The host, the path and the query, without the method.
std::string url_of(const Write& call);

/// A member of the body keeps its name.
void add_beside_body(Row& row, std::string column, std::string value);

}  // namespace redeliver::tester
