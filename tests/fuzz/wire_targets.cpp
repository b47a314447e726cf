// The targets for what real workers and their database send. None of them opens a socket.

#include "model/kafka/wire/batch.h"
#include "model/kafka/wire/bytes.h"
#include "model/kafka/wire/protocol.h"
#include "model/rabbitmq/wire/protocol.h"
#include "model/redis/wire/built_in_backend.h"
#include "model/redis/wire/protocol.h"
#include "model/sqs/wire/protocol.h"
#include "tester/world/servers/bson.h"
#include "tester/world/servers/dns.h"
#include "tester/world/servers/http_stub.h"
#include "tester/world/servers/namers.h"
#include "tester/world/servers/postgres_answers.h"
#include "tester/world/servers/postgres_reader.h"
#include "tester/world/servers/schema_registry.h"
#include "tester/world/servers/smtp_stub.h"
#include "tests/fuzz/conversation.h"
#include "tests/fuzz/target.h"

namespace redeliver::fuzz {
namespace {

namespace kafka = model::kafka::wire;

/// Overwrites four bytes, most significant first.
void set_number(std::string& bytes, std::size_t at, std::size_t number) {
    for (std::size_t index = 0; index < 4; ++index)
        bytes[at + index] = static_cast<char>(number >> (24 - 8 * index));
}

// Positions in the header of a record batch.
constexpr std::size_t batch_length_at = 8;
constexpr std::size_t batch_epoch_at = 12;
constexpr std::size_t batch_format_at = 16;
constexpr std::size_t batch_checksum_at = 17;
constexpr std::size_t batch_attributes_at = 21;

void repair_checksum(std::string& bytes, std::size_t batch, std::size_t size) {
    const std::string checked =
        bytes.substr(batch + batch_attributes_at, size - batch_attributes_at);
    set_number(bytes, batch + batch_checksum_at, kafka::crc32c(checked));
}

void repair_kafka_frame(std::string& frame) {
    if (frame.size() < 6) return;
    set_number(frame, 0, frame.size() - 4);
    const bool is_produce = frame[4] == 0 && frame[5] == 0;
    for (std::size_t at = 0; is_produce && at + batch_attributes_at <= frame.size(); ++at) {
        if (frame[at + batch_format_at] != 2 ||
            !frame.substr(at, 8).ends_with(std::string(8, '\0')))
            continue;
        const auto size =
            batch_epoch_at +
            static_cast<std::uint32_t>(
                kafka::ByteReader(std::string_view(frame).substr(at + batch_length_at)).integer(4));
        if (size >= batch_attributes_at && size <= frame.size() - at)
            repair_checksum(frame, at, size);
    }
}

void repair_amqp_frame(std::string& frame) {
    if (frame.size() < 8 || frame.starts_with("AMQP")) return;
    set_number(frame, 3, frame.size() - 8);
    frame.back() = '\xce';
}

void repair_postgres_message(std::string& message) {
    if (message.size() < 5) return;
    // Start-up messages have no type, so they begin with the high byte of their length.
    const std::size_t at = message.front() == 0 ? 0 : 1;
    set_number(message, at, message.size() - at);
}

void repair_content_length(std::string& request) {
    constexpr std::string_view field = "Content-Length: ";
    const std::size_t end = request.find("\r\n\r\n");
    const std::size_t found = request.find(field);
    if (end == std::string::npos || found > end) return;
    const std::size_t value = found + field.size();
    request.replace(value, request.find('\r', value) - value,
                    std::to_string(request.size() - end - 4));
}

bool fuzz_resp(std::string_view input) {
    model::redis::wire::RedisProtocol redis(model::redis::wire::built_in_backend(), {});
    return converse(redis, input, nullptr);
}

bool fuzz_kafka(std::string_view input) {
    return converse(*kafka::kafka_protocol({.topics = {{"orders", 2}}}), input, repair_kafka_frame);
}

bool fuzz_kafka_batch(std::string_view input) {
    std::string bytes(input);
    if (bytes.size() >= batch_attributes_at) {
        set_number(bytes, batch_length_at, bytes.size() - batch_epoch_at);
        repair_checksum(bytes, 0, bytes.size());
    }
    kafka::WireBatch batch;
    try {
        batch = kafka::read_batch(bytes);
    } catch (const kafka::Malformed&) {
        return false;
    }
    require(kafka::read_batch(kafka::write_batch(batch)).records == batch.records,
            "a batch keeps its records when it is written and read again");
    return true;
}

/// The first client's number chooses between `redeliver test` and `redeliver serve`.
bool is_for_test(std::string_view input) { return input.size() < 4 || input[3] % 2 == 0; }

bool fuzz_amqp(std::string_view input) {
    const auto broker = model::rabbitmq::wire::rabbitmq_protocol(
        {.queues = {"orders"}, .is_test = is_for_test(input)});
    return converse(*broker, input, repair_amqp_frame);
}

bool fuzz_sqs(std::string_view input) {
    const auto broker =
        model::sqs::wire::sqs_protocol({.queues = {"orders"}, .is_test = is_for_test(input)});
    return converse(*broker, input, repair_content_length);
}

bool fuzz_http(std::string_view input) {
    converse(*tester::schema_registry(), input, repair_content_length);
    return converse(*tester::http_stub(), input, repair_content_length);
}

/// Both directions of one connection through the proxy. Client 1 is the database server.
bool fuzz_postgres(std::string_view input) try {
    tester::PostgresReader reader;
    tester::PostgresAnswers answers;
    bool has_result = false;
    for (const Turn& turn : turns_in(input)) {
        const std::string message = frame_of(turn, repair_postgres_message);
        const std::size_t half = message.size() / 2;
        for (const std::string& part : {message.substr(0, half), message.substr(half)}) {
            if (turn.client == 1) {
                answers.feed(part);
                if (answers.is_complete()) has_result |= !answers.take_result().content.empty();
                continue;
            }
            reader.feed(part);
            while (const auto batch = reader.next()) answers.expect(batch->bytes);
            reader.take_greeting();
        }
    }
    return has_result;
} catch (const model::ProtocolViolation&) {
    return false;
}

bool fuzz_smtp(std::string_view input) { return converse(*tester::smtp_stub(), input, nullptr); }

bool fuzz_dns(std::string_view input) {
    const auto find = [](const std::string& name) {
        return name.ends_with(".test") ? std::optional<std::uint32_t>(1) : std::nullopt;
    };
    const std::string answer = tester::answer_dns_query(input, find).bytes;
    require(answer.empty() || answer.starts_with(input.substr(0, 2)),
            "an answer has the id of its query");
    return !answer.empty();
}

/// Both directions of one relayed connection. Client 1 is the server.
bool relay_through(tester::Namer& namer, std::string_view input, Repair repair) try {
    bool has_step = false;
    std::string pending;
    for (const Turn& turn : turns_in(input)) {
        const std::string frame = frame_of(turn, repair);
        for (std::string part :
             {frame.substr(0, frame.size() / 2), frame.substr(frame.size() / 2)}) {
            if (part.empty()) continue;
            if (turn.client == 1) {
                const std::size_t size = part.size();
                namer.hear(part);
                require(part.size() == size, "a reply keeps its size");
                continue;
            }
            pending += part;
            while (const auto request = pending.empty() ? std::nullopt : namer.next(pending)) {
                require(request->size > 0 && request->size <= pending.size(),
                        "a request lies within the bytes that have arrived");
                has_step |= !request->name.empty();
                pending.erase(0, request->size);
            }
        }
    }
    return has_step;
} catch (const model::ProtocolViolation&) {
    return false;
}

void set_leading_size(std::string& bytes, std::size_t width, std::size_t size) {
    for (std::size_t index = 0; index < width; ++index)
        bytes[index] = static_cast<char>(size >> (8 * index));
}

bool fuzz_mysql(std::string_view input) {
    return relay_through(*tester::mysql_namer(tester::MysqlPassword::removed), input,
                         [](std::string& packet) {
                             if (packet.size() >= 4) set_leading_size(packet, 3, packet.size() - 4);
                             tester::is_mysql_greeting(packet);
                             tester::skip_mysql_account_statement(packet);
                         });
}

void read_every_field(std::string_view document) {
    namespace bson = tester::bson;
    for (const bson::Field& field : bson::fields_of(document)) {
        bson::text_of(field);
        bson::bytes_of(field);
        const std::string alone = bson::document(bson::encoded(field));
        require(bson::field_of(alone, field.name).value == field.value,
                "a field keeps its value in another document");
        if (field.type == bson::Type::document || field.type == bson::Type::list)
            read_every_field(field.value);
    }
}

/// A frame is a document, unless the turn asks for damage: then it is a whole message.
bool fuzz_bson(std::string_view input) {
    return relay_through(*tester::mongodb_namer(), input, [](std::string& document) {
        if (document.size() < 4) return;
        set_leading_size(document, 4, document.size());
        read_every_field(document);
        document = tester::bson::message(document);
    });
}

}  // namespace

std::vector<Target> wire_targets() {
    return {{"resp", Input::text, fuzz_resp},
            {"kafka", Input::binary, fuzz_kafka},
            {"kafka-batch", Input::binary, fuzz_kafka_batch},
            {"amqp", Input::binary, fuzz_amqp},
            {"sqs", Input::text, fuzz_sqs},
            {"http", Input::text, fuzz_http},
            {"postgres", Input::binary, fuzz_postgres},
            {"mysql", Input::binary, fuzz_mysql},
            {"bson", Input::binary, fuzz_bson},
            {"smtp", Input::text, fuzz_smtp},
            {"dns", Input::binary, fuzz_dns}};
}

}  // namespace redeliver::fuzz
