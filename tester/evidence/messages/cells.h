#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "model/http/reply_parser.h"
#include "model/http/request_reader.h"
#include "tester/evidence/messages/mime.h"

/// Messages, calls and mails as rows, so that a part that varies does not hide the other parts.
namespace redeliver::tester {

/// The cells by the names of their columns.
using Row = std::map<std::string, std::string>;

/// A value that is a JSON object becomes one cell for each member: `payload.order.id`.
void add_cell(Row& row, const std::string& column, std::string value);

/// The members of a JSON object, `value.0` and so on for a JSON array, or else `value`. The body
/// may be compressed, and JSON may be in base64.
Row cells_of_body(std::string body);

/// Those of its body, with `value.NAME` for the fields of a form, and `query.NAME`.
Row cells_of_call(const model::http::Request& request);

/// The start of its body, inflated if it is compressed.
std::string plain_body(const model::http::Reply& reply);
/// Those of that body, and `@location`.
Row cells_of_answer(const model::http::Reply& reply);

/// `subject`, `text`, `text.html` beside a plain text, and `text.attachments` with their names.
/// Other headers and the bytes of attachments hold dates and random ids.
Row cells_of_mail(const std::vector<MimePart>& parts);

/// A JSON object, from which `add_cell` makes the row again. Binary cells become printable.
std::string json_of(const Row& row);

/// `1204 bytes, CRC 9ae0daaf`
std::string digest_of_bytes(std::string_view bytes);

}  // namespace redeliver::tester
