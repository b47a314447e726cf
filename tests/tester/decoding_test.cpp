// Finding the key of a message in the encodings that workers use.

#include "tester/evidence/messages/decoding.h"

#include <gtest/gtest.h>

namespace redeliver::tester {
namespace decoding_test {

using namespace std::string_literals;

bool mentions(std::string_view bytes, std::string_view key = "o-1") {
    return DecodedText(bytes).mentions(key);
}

TEST(DecodedText, TellsAKeyFromALongerOne) {
    EXPECT_TRUE(mentions("paid:o-1"));
    EXPECT_TRUE(mentions(R"({"order":"o-1"})"));
    EXPECT_FALSE(mentions("o-17"));
    EXPECT_FALSE(mentions("foo-1"));
    EXPECT_EQ(with_placeholder("o-1, o-17 and o-1", "o-1"), "{}, o-17 and {}");
}

TEST(DecodedText, UndoesPercentEncodingAndJsonEscapes) {
    EXPECT_TRUE(mentions("/charges?order=o%2D1"));
    EXPECT_FALSE(mentions("/charges?order=o%2D17"));
    EXPECT_TRUE(mentions(R"({"order": "shop\/1"})", "shop/1"));
}

TEST(DecodedText, UndoesBase64AndGzip) {
    EXPECT_TRUE(mentions("eyJvcmRlciI6ICJvLTEifQ=="));
    EXPECT_FALSE(mentions("eyJvcmRlciI6ICJvLTE3In0="));
    // The text "order o-1, order o-1", compressed with gzip and then encoded with base64.
    EXPECT_TRUE(mentions("H4sIAAAAAAACA8svSkktUsjXNdRRyIcxAWcgY9IUAAAA"));
}

TEST(DecodedText, FindsAKeyInAPickle) {
    // In protocol 2, the letter q follows a string directly.
    EXPECT_TRUE(mentions("\x80\x02X\x03\0\0\0o-1q\0."s));
    EXPECT_FALSE(mentions("\x80\x02X\x04\0\0\0o-17q\0."s));
}

TEST(DecodedText, FindsAUuidInBinary) {
    const std::string bytes = "\x7c\x1a\xb2\xa5\x6b\x3a\x4b\x0e\x9f\x5d\x0b\x2a\x2a\x4f\x4f\x11";
    EXPECT_TRUE(mentions(bytes, "7c1ab2a5-6b3a-4b0e-9f5d-0b2a2a4f4f11"));
    EXPECT_FALSE(mentions(bytes, "7c1ab2a5-6b3a-4b0e-9f5d-0b2a2a4f4f12"));
}

}  // namespace decoding_test
}  // namespace redeliver::tester
