#include "model/kafka/wire/codec.h"

#include <gmock/gmock.h>

#include "model/kafka/wire/request.h"
#include "model/protocol.h"

namespace redeliver::model::kafka::wire {
namespace codec_test {

using namespace std::string_literals;
using testing::HasSubstr;

std::string refusal_of(const std::string& input) try {
    parse_request(first_frame(input).value());
    return "none";
} catch (const ProtocolViolation& violation) {
    return violation.what();
}

std::string framed(const std::string& content) {
    std::string frame;
    put_integer(frame, std::ssize(content), 4);
    return frame + content;
}

TEST(KafkaCodec, ReadsAnOldVersionAndFillsInWhatItLacks) {
    const Request request = parse_request("\0\14\0\0\0\0\0\7\0\2me\0\1g\377\377\377\376\0\1m"s);

    EXPECT_EQ(request.name(), "Heartbeat");
    EXPECT_EQ(request.client_id, "me");
    EXPECT_EQ(request.body["GenerationId"].number(), -2);
    EXPECT_EQ(request.body["MemberId"].text(), "m");
    EXPECT_TRUE(request.body["GroupInstanceId"].is_null());
    EXPECT_EQ(write_response(request, Value().set("ErrorCode", Error::rebalance_in_progress)),
              framed("\0\0\0\7\0\33"s));
}

TEST(KafkaCodec, ReadsAFlexibleVersionAndSkipsTaggedFields) {
    const Request request = parse_request("\0\14\0\4\0\0\0\7\377\377\1\11\2xy\2g\0\0\0\5\2m\2i\0"s);

    EXPECT_EQ(request.body["GroupId"].text(), "g");
    EXPECT_EQ(request.body["GroupInstanceId"].text(), "i");
    EXPECT_EQ(write_response(request, Value().set("ErrorCode", Error::rebalance_in_progress)),
              framed("\0\0\0\7\0\0\0\0\0\0\33\0"s));
}

TEST(KafkaCodec, WaitsForAWholeFrame) {
    EXPECT_FALSE(first_frame("\0\0"s));
    EXPECT_FALSE(first_frame("\0\0\0\3ab"s));
    EXPECT_EQ(first_frame("\0\0\0\3abcd"s), "abc");
}

TEST(KafkaCodec, SaysWhatToDoAboutInputThatItRefuses) {
    EXPECT_THAT(refusal_of("\x16\3\1\2\0"s), HasSubstr("TLS: add --tls"));
    EXPECT_THAT(refusal_of("GET / HTTP/1.1"), HasSubstr("the limit is 67108864"));
    EXPECT_THAT(refusal_of("\377\377\377\377"), HasSubstr("the limit is"));
    EXPECT_THAT(refusal_of(framed("")), HasSubstr("malformed Kafka request"));
    EXPECT_THAT(refusal_of(framed("\0\35\0\1\0\0\0\7"s)), HasSubstr("API key 29"));
    EXPECT_THAT(refusal_of(framed("\0\1\0\3\0\0\0\7"s)),
                HasSubstr("Fetch version 3, and versions 4 to 13"));
    EXPECT_THAT(refusal_of(framed("\0\14\0\0\0\0\0\7\0\0\377\377"s)), HasSubstr("GroupId is null"));
    EXPECT_THAT(refusal_of(framed("\0\3\0\1\0\0\0\7\0\0\177\377\377\377"s)),
                HasSubstr("malformed Metadata request (it ends too early)"));
}

TEST(KafkaCodec, KeepsAClientsTextOnOneLine) {
    EXPECT_EQ(quote("a\n\33b"), "'a??b'");
    EXPECT_EQ(quote(std::string(81, 'x')), "'" + std::string(80, 'x') + "...'");
}

}  // namespace codec_test
}  // namespace redeliver::model::kafka::wire
