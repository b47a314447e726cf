#pragma once

#include <string>
#include <string_view>

#include "explore/bugs/bug_bench.h"
#include "reports/text/look.h"

namespace redeliver::reports {

/// The case of a bug with the fewest faults, messages and steps, whoever found it; nothing when
/// nobody did.
const explore::SmallCase* smallest_case(const explore::BugResult& result);

/// One row for each bug: what it needs, and for each strategy how many attempts and milliseconds it
/// took; what is not as it should be; a last line.
std::string bug_bench_text(const explore::BugBench& bench, const Look& look);

/// That line: `62 of 62 bugs found, all as the catalogue says`.
std::string bug_bench_summary(const explore::BugBench& bench);

/// The same for a page about many trials, with the mistakes in words. Links lead to the smallest
/// case of each bug, `CASES/<bug>/case.json`; where `cases` is empty, from the page's own folder.
std::string bug_bench_html(const explore::BugBench& bench, std::string_view cases);

/// A page that holds nothing else.
std::string bug_bench_page(const explore::BugBench& bench, std::string_view command);

/// The same as a page in Markdown, with the mistakes in words.
std::string bug_bench_markdown(const explore::BugBench& bench);

/// `bench --bugs --json`; docs/schemas/bug-bench-report.schema.json describes it.
std::string bug_bench_document(const explore::BugBench& bench);

}  // namespace redeliver::reports
