#include "cli/command_line.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <exception>
#include <new>
#include <optional>
#include <string>

#include "cli/arguments.h"
#include "cli/intended_use.h"
#include "cli/io/errors.h"
#include "cli/io/interruption.h"
#include "cli/io/output.h"
#include "cli/io/output_secrets.h"
#include "cli/io/terminal.h"
#include "cli/results/output_folder.h"
#include "cli/results/shard_folder.h"
#include "cli/shard_files.h"
#include "cli/syntax/help.h"
#include "cli/syntax/help_page.h"
#include "cli/syntax/shell_files.h"
#include "cli/workers/flow_merge.h"
#include "cli/workers/test_merge.h"
#include "cli/workers/test_shard.h"
#include "explore/trial/trial.h"
#include "reports/text/words.h"
#include "scenarios/json/bad_input.h"
#include "scenarios/json/printable.h"
#include "sim/ensure.h"
#include "tester/setup/given_secrets.h"
#include "tester/trial/flows/sender.h"

namespace redeliver::cli {

namespace {

/// Holds the command's output folder until the command has ended.
class FolderClaim {
public:
    void take(const FolderUse& use) {
        is_tried_ = true;
        folder_.emplace(use);
    }

    /// For a command that has failed. If it never got as far as its folder, CI would publish the
    /// reports of an earlier run as its result.
    void take_after_error(const std::vector<std::string>& words) try {
        if (!is_tried_) take(intended_folder_use(words));
    } catch (const std::runtime_error&) {
        return;  // The user must fix the first error anyway, and then sees this one.
    }

private:
    bool is_tried_ = false;
    std::optional<OutputFolder> folder_;
};

std::optional<tester::Shard> shard_of(const std::optional<JournalHeader>& header) {
    if (!header) return {};
    return tester::Shard{static_cast<std::uint32_t>(header->shard),
                         static_cast<std::uint32_t>(header->shards)};
}

/// A merge of tests writes the reports of `redeliver test`.
FolderUse use_of_merged_tests(const MergeOptions& options) {
    FolderUse use = folder_use("test", options.folder.value_or("out"));
    if (use.folder.empty()) throw UsageError("--out: found '', expected a folder");
    if (is_folder_of_shard(use.folder))
        throw UsageError("--out: " + use.folder.string() +
                         " is the folder of a shard; choose another one");
    use.is_optional = false;
    if (!options.folder) use.marks = FolderUse::Marks::existing;
    return use;
}

/// Carries out one command.
struct CarryOut {
    Streams& streams;
    FolderClaim& claim;

    ExitCode operator()(const ListOptions& options) const {
        return list(options, streams.look, streams.out);
    }
    ExitCode operator()(const RunOptions& options) const {
        claim.take(folder_use("run", options.folder, shard_of(options.shard)));
        return run(options, streams);
    }
    ExitCode operator()(const SweepOptions& options) const {
        claim.take(folder_use("sweep", options.folder));
        return sweep(options, streams);
    }
    ExitCode operator()(const InitOptions& options) const { return init(options, streams); }
    ExitCode operator()(const InitWorkerOptions& options) const {
        return init_worker(options, streams);
    }
    ExitCode operator()(const ReplayOptions& options) const { return replay(options, streams); }
    ExitCode operator()(const ExplainOptions& options) const { return explain(options, streams); }
    ExitCode operator()(const ExploreOptions& options) const {
        claim.take(folder_use("explore", options.folder, shard_of(options.shard)));
        return explore(options, streams);
    }
    ExitCode operator()(const MergeOptions& options) const {
        const ShardFiles files = find_shard_files(options.places);
        if (files.journals.empty()) claim.take(use_of_merged_tests(options));
        if (!files.surveys.empty()) return merge_flows(files.surveys, options, streams);
        if (!files.tests.empty()) return merge_tests(files.tests, options, streams);
        const Merge merge(files.journals, options);
        // The folder may hold an earlier campaign than the one that its owner has in mind.
        streams.err.print(scenarios::printable("redeliver: merging " +
                                               reports::counted(merge.header().shards, "shard") +
                                               " of `" + merge.header().command() + "`") +
                          "\n");
        streams.err.flush();
        merge.tell_of_starts(streams);
        Command command = parse_arguments(merge.words());
        // Pages name the command that makes them again, on one machine.
        streams.typed = JournalHeader{.arguments = merge.words()}.command();
        if (auto* const of_run = std::get_if<RunOptions>(&command)) {
            of_run->merge = &merge;
            return (*this)(*of_run);
        }
        auto* const of_explore = std::get_if<ExploreOptions>(&command);
        if (of_explore == nullptr || of_explore->is_by_step)
            throw UsageError("no shard can have run `" + merge.header().command() + "`");
        of_explore->merge = &merge;
        return (*this)(*of_explore);
    }
    ExitCode operator()(const ReportOptions& options) const {
        FolderUse use = folder_use("report", options.folder);
        use.files.clear();
        for (const reports::Export* const form : options.forms) use.files.push_back(form->file);
        claim.take(use);
        return report(options, streams);
    }
    ExitCode operator()(const BenchOptions& options) const {
        claim.take(folder_use("bench", options.folder));
        return bench(options, streams);
    }
    ExitCode operator()(const ServeOptions& options) const {
        return serve(options, streams.out, streams.err);
    }
    ExitCode operator()(const TestOptions& options) const {
        // `--case` replays one trial, and leaves the reports of the full run alone.
        if (!options.replayed && !options.prints_schema)
            claim.take(folder_use("test", options.folder, options.shard));
        return test(options, streams);
    }
    ExitCode operator()(const LessonOptions& options) const { return lesson(options, streams); }
    ExitCode operator()(const ReviewOptions& options) const { return review(options, streams); }
    ExitCode operator()(const CourseOptions& options) const {
        if (!options.copy) claim.take(folder_use("course", options.folder));
        return course(options, streams);
    }
    ExitCode operator()(const GradeOptions& options) const { return grade(options, streams); }
    ExitCode operator()(const VersionOptions& options) const {
        return version(options.format, streams.out);
    }
    ExitCode operator()(const ShellFilesOptions& options) const {
        shell::write_shell_files(options.program, options.folder);
        return ExitCode::as_expected;
    }
    ExitCode operator()(const HelpWanted& wanted) const {
        if (!wanted.command)
            streams.out.print(help_page(wanted.program, streams.look));
        else if (wanted.command->name == "test" && !wanted.is_verbose)
            streams.out.print(
                short_help_page(wanted.program, *wanted.command, help::short_test, streams.look));
        else
            streams.out.print(help_page(wanted.program, *wanted.command, streams.look));
        return ExitCode::as_expected;
    }
    ExitCode operator()(const TextWanted& wanted) const {
        streams.out.print(wanted.text);
        return ExitCode::as_expected;
    }
    ExitCode operator()(const NothingWanted& nothing) const {
        streams.err.print(help_page(nothing.program, streams.err_look));
        streams.err.flush();
        return ExitCode::usage;
    }
};

/// The command's own end, or how it failed, in which case `complaint` says why.
ExitCode attempt(int argc, const char* const* argv, Streams& streams, FolderClaim& claim,
                 std::string& complaint) {
    try {
        const ExitCode code = std::visit(CarryOut{streams, claim}, parse_arguments(argc, argv));
        streams.out.flush();
        return code;
    } catch (const explore::Interrupted&) {
        return Interruption::exit_code();
    } catch (const UsageError& error) {
        complaint = error.what();
        return ExitCode::usage;
    } catch (const scenarios::BadInput& error) {
        complaint = error.what();
        return ExitCode::usage;
    } catch (const OutputError& error) {
        if (!error.is_unread()) complaint = error.what();
        if (streams.has_violation) return ExitCode::not_as_expected;
    } catch (const sim::HarnessError& error) {
        complaint = std::string("the harness itself is wrong: ") + error.what();
    } catch (const std::bad_alloc&) {
        complaint = "out of memory";
    } catch (const std::exception& error) {
        complaint = std::string("the harness itself failed: ") + error.what();
    }
    return ExitCode::harness;
}

/// The last words. Where even they cannot be written, the exit code has to do.
void complain(const std::string& complaint, Output& err) {
    try {
        err.print("redeliver: " + scenarios::printable(complaint) + "\n");
        err.flush();
    } catch (const OutputError&) {
        return;
    }
}

/// Takes the numbers of standard streams that the caller has closed, so that no file that is opened
/// later gets one and is written over. Writing to such a stream fails, as it should.
void occupy_closed_streams() {
    for (const int stream : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO})
        if (::fcntl(stream, F_GETFD) < 0) ::open("/dev/null", O_RDONLY);
}

std::string typed(int argc, const char* const* argv) {
    std::string line = "redeliver";
    for (int i = 1; i < argc; ++i) line += " " + reports::shell_word(argv[i]);
    return line;
}

}  // namespace

int run_command_line(int argc, const char* const* argv) {
    if (argc == 3 && argv[1] == tester::sender_argument)
        return tester::send_recorded_request(argv[2]);
    occupy_closed_streams();
    // A reader that is gone is a failed write, so that files are still written.
    std::signal(SIGPIPE, SIG_IGN);
    const Surroundings out_surroundings = surroundings_of(STDOUT_FILENO);
    const Surroundings err_surroundings = surroundings_of(STDERR_FILENO);
    Output out(STDOUT_FILENO, "standard output");
    Output err(STDERR_FILENO, "standard error");
    Streams streams{.out = out,
                    .err = err,
                    .look = look_in(out_surroundings),
                    .err_look = look_in(err_surroundings),
                    .err_is_terminal = err_surroundings.is_terminal,
                    .typed = typed(argc, argv)};
    // An error message may quote any of the arguments.
    if (argc > 1 && std::string_view(argv[1]) == "test")
        output_secrets() = tester::given_secrets({.command = {argv + 2, argv + argc}});
    FolderClaim claim;
    std::string complaint;
    const ExitCode code = attempt(argc, argv, streams, claim, complaint);
    if (code == ExitCode::usage || code == ExitCode::harness)
        claim.take_after_error({argv + std::min(argc, 1), argv + argc});
    if (!complaint.empty()) complain(complaint, err);
    return static_cast<int>(code);
}

}  // namespace redeliver::cli
