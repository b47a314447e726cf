#include "cli/io/output_secrets.h"

#include "tester/campaign/result/run_result.h"

namespace redeliver::cli {

tester::Secrets& output_secrets() {
    static tester::Secrets secrets;
    return secrets;
}

void learn_secrets_of(const tester::Result& result) {
    tester::Secrets& secrets = output_secrets();
    for (const tester::Result& operation : result.operations) learn_secrets_of(operation);
    if (result.replay) secrets.learn_from(result.replay->record);
    if (const auto& failure = result.failure) {
        if (failure->log()) secrets.learn("", failure->log()->text());
        for (const auto& log : failure->other_logs()) secrets.learn("", log->text());
    }
    if (!result.campaign) return;
    secrets.learn_from(result.campaign->calm);
    for (const tester::Finding& example : result.campaign->examples)
        secrets.learn_from(example.record);
    for (const tester::Finding& finding : result.campaign->findings) {
        secrets.learn_from(finding.record);
        for (const auto& log : finding.record.logs) secrets.learn("", log->text());
        // In source code, most such values are expressions, as in `password=settings.password`.
        for (const auto& [step, line] : finding.sources)
            for (const tester::FoundSecret& each : tester::secrets_in_command(line.code))
                if (tester::looks_random(each.value.substr(each.value.rfind(' ') + 1)))
                    secrets.learn("password", each.value);
    }
}

std::string masked_program_text(std::string_view text) {
    output_secrets().learn("", text);
    return output_secrets().masked(text);
}

}  // namespace redeliver::cli
