#include "reports/trial/edit_lines.h"

#include <gtest/gtest.h>

namespace redeliver::reports {
namespace edit_lines_test {

std::string shown(const explore::Variation::Edit& edit) {
    std::string text;
    for (const EditLine& line : edit_lines(edit)) text += line.text + "\n";
    return text;
}

TEST(EditLines, MarkOnlyTheStepsThatChange) {
    EXPECT_EQ(
        shown(
            {"handlers.pay.steps", R"(["call card","insert receipts","ack"])",
             R"([{"call":"card","key":"message"},{"insert":"receipts","if_exists":["nack"]},"ack"])"}),
        "handlers.pay.steps:\n"
        "  - call card\n"
        "  + call card, key: message\n"
        "    insert receipts\n"
        "  +   if_exists:\n"
        "  +     nack\n"
        "    ack\n");
}

TEST(EditLines, ShowEachStepOfANewHandler) {
    EXPECT_EQ(shown({"handlers.relay", {}, R"({"on":{"rows":"outbox"},"steps":["publish jobs"]})"}),
              "handlers.relay:\n"
              "  + on {\"rows\":\"outbox\"}\n"
              "  +   steps:\n"
              "  +     publish jobs\n");
}

TEST(EditLines, KeepAValueOnOneLine) {
    EXPECT_EQ(shown({"tables.seen", "plain", "unique"}),
              "- tables.seen: plain\n+ tables.seen: unique\n");
}

}  // namespace edit_lines_test
}  // namespace redeliver::reports
