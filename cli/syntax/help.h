#pragma once

#include <string_view>

/// What `--help` teaches, below the options. help_page.cpp says how a text is wrapped.
namespace redeliver::cli::help {

inline constexpr const char* shard =
    "run part I of N into a journal in --out, or continue it; see 'merge'";

extern const std::string_view program;
extern const std::string_view after_program;
extern const std::string_view after_list;
extern const std::string_view after_init;
extern const std::string_view after_run;
extern const std::string_view after_sweep;
extern const std::string_view after_replay;
extern const std::string_view after_explain;
extern const std::string_view after_explore;
extern const std::string_view after_merge;
extern const std::string_view after_review;
extern const std::string_view after_report;
extern const std::string_view after_bench;
extern const std::string_view after_serve;
extern const std::string_view after_test;
/// It fits on two screens of 24 lines and 80 columns.
extern const std::string_view short_test;
/// `{0}` stands for the name of the program.
extern const std::string_view after_completion;

}  // namespace redeliver::cli::help
