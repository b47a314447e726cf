#pragma once

#include <string>
#include <vector>

namespace redeliver::tester::compose {

/// A value of a worker file, or an item of a list.
struct Entry {
    std::string json;
    /// Each becomes a `// CHECK:` comment above it.
    std::vector<std::string> checks = {};
    bool is_commented_out = false;
};

struct Member {
    std::string key;
    std::vector<Entry> entries = {};
    bool is_list = false;
};

std::string json_string(const std::string& text);

/// `//` lines of about 100 columns. Nothing in the text can end the comment.
std::string comment_lines(const std::string& text, const std::string& indent = {});

/// A JSON object with comments. Every value ends in a comma, so that the user can comment any line
/// in or out. Members without entries are left out.
std::string object_text(const std::vector<Member>& members);

}  // namespace redeliver::tester::compose
