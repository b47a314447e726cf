#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "tester/evidence/messages/cells.h"

/// The data of an application. Mail, HTTP calls and the keys of a cache are tables too.
namespace redeliver::tester {

/// In double quotes and with escapes, if it has one of the separators or an unusual character.
std::string quoted_if_needed(std::string_view text, std::string_view separators);
/// `cents=999 note="two words"`
std::string cells_text(const Row& row);

/// The name of a place or a step has `o-*` for the request's key, and reports show `{key}` there.
/// Both leave the part after a dot alone, because the name of a column has its own `{key}`.
std::string with_key_named(std::string_view text);
std::string with_key_masked(std::string_view text);

/// The cells of the key columns. A key that is a document has a cell for each member.
Row key_cells(const Row& row, const std::vector<std::string>& key);

inline constexpr std::uint32_t no_http_reply = 599;

/// Whether the rows are the calls of the HTTP stub, as in `POST api.payments.test/charges`.
bool holds_calls(std::string_view table);
/// Whether it is a queue, topic or exchange, such as `Kafka orders`.
bool holds_messages(std::string_view table);

}  // namespace redeliver::tester
