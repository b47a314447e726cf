#include "tester/world/servers/stub_answers.h"

#include <fnmatch.h>

#include <fmt/format.h>

#include "scenarios/format/reader.h"
#include "scenarios/json/parse.h"

namespace redeliver::tester {

bool StubAnswer::fits(const std::string& its_host, const std::string& its_method,
                      const std::string& its_path) const {
    return ::fnmatch(host.c_str(), its_host.c_str(), FNM_CASEFOLD) == 0 &&
           ::fnmatch(method.c_str(), its_method.c_str(), FNM_CASEFOLD) == 0 &&
           ::fnmatch(path.c_str(), its_path.c_str(), 0) == 0;
}

std::vector<StubAnswer> read_stub_answers(std::string_view text, const std::string& file) {
    using scenarios::json::Reader;
    using scenarios::json::Value;
    constexpr std::size_t most_answers = 1000;
    const Value document = scenarios::json::parse(text, file);
    Reader in(file, document);
    std::uint32_t version = 1;
    in.number("answers_file", version, {1, 1});
    const Value* const list = in.take("answers");
    in.require({"answers"});
    in.finish();
    if (list->kind != Value::Kind::list || list->children.size() > most_answers)
        in.reject("answers", fmt::format("found {}, allowed is a list of at most {} answers",
                                         describe(*list), most_answers));
    std::vector<StubAnswer> answers;
    for (const Value& item : list->children) {
        Reader entry(file, item, fmt::format("/answers/{}", answers.size()));
        StubAnswer& answer = answers.emplace_back();
        answer.host = entry.text("host").value_or(answer.host);
        answer.method = entry.text("method").value_or(answer.method);
        answer.path = entry.text("path").value_or(answer.path);
        entry.number("status", answer.status, {200, 599});
        if (const Value* const body = entry.take("body")) answer.body = setting_text(*body);
        entry.finish();
        if (!answer.path.starts_with('/') && !answer.path.starts_with('*'))
            entry.reject("path", fmt::format("found '{}', allowed is a path such as /v1/charges/*",
                                             answer.path));
    }
    return answers;
}

}  // namespace redeliver::tester
