#include "model/sqs/wire/arguments.h"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <set>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "model/sqs/wire/encoding.h"
#include "sim/ascii.h"

namespace redeliver::model::sqs::wire {
namespace {

void check_type(const Json& value, const char* name, Json::value_t type) {
    if (value.type() == type) return;
    throw ApiError("InvalidParameterValue",
                   fmt::format("{} has a JSON {} where it needs a JSON {}.", name,
                               value.type_name(), Json(type).type_name()));
}

const Json& member(const Json& object, const char* name, Json::value_t type) {
    static const Json absent;
    const auto found = object.find(name);
    if (found == object.end() || found->is_null()) return absent;
    check_type(*found, name, type);
    return *found;
}

/// SQS allows the characters of XML 1.0. The JSON parser has already refused invalid UTF-8.
void check_characters(const std::string& text, const char* name) {
    const auto is_control = [](unsigned char c) {
        return c < ' ' && c != '\t' && c != '\n' && c != '\r';
    };
    if (std::ranges::any_of(text, is_control) || text.contains("\uFFFE") || text.contains("\uFFFF"))
        throw ApiError("InvalidMessageContents",
                       fmt::format("{} has a character that SQS does not allow.", name));
}

bool is_attribute_name(std::string name) {
    name = sim::lower_case(name);
    return is_name(name, 256, "-_.") && !name.starts_with('.') && !name.ends_with('.') &&
           !name.contains("..") && !name.starts_with("aws.") && !name.starts_with("amazon.");
}

bool is_decimal_number(std::string_view text) {
    if (text.starts_with('+')) text.remove_prefix(1);
    double number = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    return error == std::errc() && end == text.data() + text.size() &&
           // from_chars accepts "nan" and "inf", which both contain an n. Reject them.
           text.find_first_of("nN") == std::string_view::npos;
}

MessageAttributes attributes_in(const Json& entry, const char* member_name) {
    MessageAttributes attributes;
    for (const auto& item : member(entry, member_name, Json::value_t::object).items()) {
        const auto refuse = [&](const char* problem) {
            throw ApiError("InvalidParameterValue",
                           fmt::format("The message attribute {} {}.", quote(item.key()), problem));
        };
        const Json& given = item.value();
        check_type(given, member_name, Json::value_t::object);
        const std::string type = text_in(given, "DataType");
        const std::string base = type.substr(0, type.find('.'));
        const std::string value = base == "Binary"
                                      ? from_base64(text_in(given, "BinaryValue")).value_or("")
                                      : text_in(given, "StringValue");
        if (!is_attribute_name(item.key())) refuse("has an invalid or reserved name");
        if (base != "String" && base != "Number" && base != "Binary")
            refuse("needs the DataType String, Number or Binary");
        if (value.empty()) refuse("needs a value of its type that is not empty");
        if (base == "Number" && !is_decimal_number(value)) refuse("is not a number");
        if (base == "String") check_characters(value, "A message attribute");
        attributes[item.key()] = {type, value};
    }
    if (attributes.size() > 10)
        throw ApiError("InvalidParameterValue", "A message can have at most 10 attributes.");
    return attributes;
}

std::string token_in(const Json& entry, const char* name) {
    std::string token = text_in(entry, name);
    if (token.size() > 128 || std::ranges::any_of(token, [](char c) { return c < '!' || c > '~'; }))
        throw ApiError(
            "InvalidParameterValue",
            fmt::format("{} takes up to 128 letters, digits and punctuation marks.", name));
    return token;
}

}  // namespace

std::string ApiError::code() const {
    const std::string name = type;
    if (name == "QueueNameExists") return "QueueAlreadyExists";
    if (name == "QueueDoesNotExist") return "AWS.SimpleQueueService.NonExistentQueue";
    const bool has_prefix = name.contains("Batch") || name == "UnsupportedOperation";
    return has_prefix ? "AWS.SimpleQueueService." + name : name;
}

std::string text_in(const Json& object, const char* name) {
    const Json& value = member(object, name, Json::value_t::string);
    return value.is_null() ? "" : value.get<std::string>();
}

std::string required_text_in(const Json& object, const char* name) {
    std::string text = text_in(object, name);
    if (text.empty())
        throw ApiError("MissingParameter",
                       fmt::format("The request must contain the parameter {}.", name));
    return text;
}

std::vector<std::string> texts_in(const Json& object, const char* name) {
    std::vector<std::string> texts;
    for (const Json& each : member(object, name, Json::value_t::array)) {
        check_type(each, name, Json::value_t::string);
        texts.push_back(each.get<std::string>());
    }
    return texts;
}

std::map<std::string, std::string> text_map_in(const Json& object, const char* name) {
    std::map<std::string, std::string> texts;
    for (const auto& item : member(object, name, Json::value_t::object).items()) {
        check_type(item.value(), name, Json::value_t::string);
        texts[item.key()] = item.value().get<std::string>();
    }
    return texts;
}

std::optional<std::int64_t> number_in(const Json& object, const char* name, std::int64_t least,
                                      std::int64_t most) {
    const auto found = object.find(name);
    if (found == object.end() || found->is_null()) return {};
    if (!found->is_number_integer() || found->get<std::int64_t>() < least ||
        found->get<std::int64_t>() > most)
        throw ApiError("InvalidParameterValue",
                       fmt::format("{} must be a whole number from {} to {}.", name, least, most));
    return found->get<std::int64_t>();
}

std::optional<std::chrono::seconds> seconds_in(const Json& object, const char* name,
                                               std::chrono::seconds most) {
    const auto number = number_in(object, name, 0, most.count());
    if (!number) return {};
    return std::chrono::seconds{*number};
}

const Json& entries_in(const Json& request) {
    const Json& entries = member(request, "Entries", Json::value_t::array);
    if (entries.empty()) throw ApiError("EmptyBatchRequest", "A batch needs at least one entry.");
    if (entries.size() > max_batch_size)
        throw ApiError("TooManyEntriesInBatchRequest", "A batch can have at most 10 entries.");
    std::set<std::string> ids;
    for (const Json& entry : entries) {
        check_type(entry, "Entries", Json::value_t::object);
        const std::string id = text_in(entry, "Id");
        if (!is_name(id, 80))
            throw ApiError("InvalidBatchEntryId",
                           "The Id of an entry takes 1 to 80 letters, digits, '-' and '_'.");
        if (!ids.insert(id).second)
            throw ApiError("BatchEntryIdsNotDistinct",
                           "Two entries have the Id " + quote(id) + ".");
    }
    return entries;
}

Message message_in(const Json& entry) {
    Message message = {.body = required_text_in(entry, "MessageBody")};
    check_characters(message.body, "MessageBody");
    message.attributes = attributes_in(entry, "MessageAttributes");
    message.group = token_in(entry, "MessageGroupId");
    message.deduplication_id = token_in(entry, "MessageDeduplicationId");
    for (const auto& [name, attribute] : attributes_in(entry, "MessageSystemAttributes")) {
        if (name != "AWSTraceHeader" || attribute.type != "String")
            throw ApiError("InvalidParameterValue",
                           "The only system attribute is AWSTraceHeader, of the type String.");
        message.trace_header = attribute.value;
    }
    return message;
}

std::int64_t size_of(const Message& message) {
    std::size_t size = message.body.size();
    for (const auto& [name, attribute] : message.attributes)
        size += name.size() + attribute.type.size() + attribute.value.size();
    return static_cast<std::int64_t>(size);
}

bool is_name(std::string_view text, std::size_t longest, std::string_view others) {
    return !text.empty() && text.size() <= longest && std::ranges::all_of(text, [&](char c) {
        return std::isalnum(static_cast<unsigned char>(c)) != 0 || others.contains(c);
    });
}

std::optional<std::int64_t> number_of(std::string_view text) {
    std::int64_t number = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    if (error != std::errc() || end != text.data() + text.size()) return {};
    return number;
}

}  // namespace redeliver::model::sqs::wire
