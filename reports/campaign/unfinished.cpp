#include "reports/campaign/unfinished.h"

#include <fmt/format.h>

#include "reports/campaign/overview.h"
#include "reports/exports/github_text.h"
#include "scenarios/build_info.h"

namespace redeliver::reports {

namespace {

std::string unfinished_sentence(std::string_view command) {
    return fmt::format("redeliver {} has not finished", command);
}

}  // namespace

std::string unfinished_page(std::string_view command) {
    const Headline headline{.outcome = Judgement::Outcome::inconclusive,
                            .sentence = unfinished_sentence(command),
                            .about = std::string(unfinished_advice),
                            .facts = {},
                            .command = {}};
    return overview_page(headline.sentence, headline_html(headline, {}));
}

JunitSuite unfinished_suite(std::string_view command) {
    const JunitCase result{.name = "result",
                           .outcome = JunitCase::Outcome::error,
                           .type = "not finished",
                           .message = std::string(unfinished_advice)};
    return {.name = fmt::format("redeliver {}", command),
            .properties = {{"build", scenarios::build_text()}},
            .cases = {result}};
}

std::string unfinished_junit(std::string_view command) {
    return junit_xml({unfinished_suite(command)});
}

std::string unfinished_summary(std::string_view command) {
    return fmt::format("## {}\n\n{}\n", unfinished_sentence(command), unfinished_advice);
}

std::string unfinished_annotations(std::string_view command) {
    return workflow_command("warning", unfinished_sentence(command),
                            {std::string(unfinished_advice)});
}

}  // namespace redeliver::reports
