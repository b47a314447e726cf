#include "exercises/worker_check.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <map>
#include <set>
#include <sstream>
#include <system_error>

#include "exercises/handout.h"
#include "reports/text/words.h"
#include "scenarios/format/reader.h"
#include "scenarios/json/parse.h"
#include "tester/campaign/coverage/no_injection_point.h"
#include "tester/world/process/not_testable.h"
#include "tester/world/process/private_folder.h"

namespace redeliver::exercises {

using scenarios::json::Value;

namespace {

struct WorkerCheck {
    std::string message = {};
    std::string effects_in = {};
    std::optional<std::string> poison = {};
    std::vector<std::string> faults = {};
    /// A violation that does not fail this check, as a line of an `--accept` file.
    std::string accept = {};
    std::uint64_t workers = 2;
    std::uint64_t messages = 1;
    /// How many processes must have done some work.
    std::uint64_t busy_workers = 0;
    /// How often the work on each message must fail. 0 leaves that unchecked.
    std::uint64_t failures = 0;
};

WorkerCheck read_check(const Exercise& exercise, const Value& own) {
    Value object = exercise.grading;
    merge(object, own);
    scenarios::json::Reader reader(exercise.name, object);
    WorkerCheck check{.message = reader.text("message").value_or(""),
                      .effects_in = reader.text("effects_in").value_or(""),
                      .poison = reader.text("poison"),
                      .faults = reader.text_list("faults"),
                      .accept = reader.text("accept").value_or("")};
    constexpr scenarios::json::NumberRange few{.least = 1, .most = 16};
    reader.number("workers", check.workers, few);
    reader.number("messages", check.messages, few);
    reader.number("busy_workers", check.busy_workers, few);
    reader.number("failures", check.failures, few);
    reader.finish();
    return check;
}

/// The client's `work` logs a line for each call: the process, the message, `done` or `failed`.
/// The log is a named pipe, so a worker cannot change the lines that it has written.
class WorkLog {
public:
    /// Where the workers find it.
    static constexpr const char* inside = "/work.log";

    WorkLog() {
        if (::mkfifo(path().c_str(), S_IRUSR | S_IWUSR) == 0)
            pipe_ = tester::Descriptor(::open(path().c_str(), O_RDWR | O_NONBLOCK | O_CLOEXEC));
        if (!pipe_.is_open() || ::fchmod(pipe_.get(), S_IWUSR | S_IWGRP | S_IWOTH) != 0)
            throw std::system_error(errno, std::generic_category(), "cannot create " + path());
        // A worker that waits for room in the pipe would seem to be idle.
        ::fcntl(pipe_.get(), F_SETPIPE_SZ, most_bytes);
    }

    std::string path() const { return folder_ / "work.log"; }
    const std::string& text() const { return text_; }

    void read() {
        std::array<char, 65'536> block{};
        for (std::size_t total = 0; total < most_bytes; total += block.size()) {
            const ::ssize_t size = ::read(pipe_.get(), block.data(), block.size());
            if (size <= 0) return;
            if (text_.size() < most_bytes)
                text_.append(block.data(), static_cast<std::size_t>(size));
        }
    }

private:
    static constexpr std::size_t most_bytes = 1U << 20U;

    tester::PrivateFolder folder_;
    tester::Descriptor pipe_;
    std::string text_;
};

std::vector<std::string> test_arguments(const WorkerCheck& check, std::chrono::seconds time_limit) {
    const std::string wait = std::to_string(std::max<std::int64_t>(1, time_limit.count() / 3));
    std::vector<std::string> words = {"test", "--json", "--restart", "--first"};
    const auto add = [&](const char* option, const std::string& value) {
        words.insert(words.end(), {option, value});
    };
    add("--jobs", "1");
    add("--horizon", "10m");
    add("--start-timeout", wait);
    add("--patience", wait);
    add("--workers", std::to_string(check.workers));
    add("--messages", std::to_string(check.messages));
    add("--message", check.message);
    add("--effects-in", check.effects_in);
    add("--accept", "accept.txt");
    add("--allow-path", WorkLog::inside);
    if (check.poison) add("--poison", *check.poison);
    for (const std::string& fault : check.faults) add("--only", fault);
    // To run only baseline trials, select a fault that exists only for Kafka. Exercises use Redis.
    if (check.faults.empty()) add("--only", "killed-late");
    return words;
}

struct TestRun {
    tester::Printed printed;
    std::string work_log;

    bool has_report() const { return printed.exit_code <= 2 && !printed.text.empty(); }
};

/// Nothing if the test does not finish in time.
std::optional<TestRun> run_test_of(const Answer& answer, const WorkerCheck& check,
                                   const Conditions& conditions) {
    struct TimeIsUp : std::exception {};
    const AnswerSandbox& sandbox = conditions.sandboxes.at(answer.language);
    const auto deadline = std::chrono::steady_clock::now() + conditions.time_limit;
    try {
        WorkLog log;
        tester::Jail jail = sandbox.jail;
        std::ranges::move(test_arguments(check, conditions.time_limit),
                          std::back_inserter(jail.words));
        jail.words.insert(jail.words.end(), {"--", sandbox.interpreter, answer.file, "{name}"});
        const std::string client = client_file(*answer.language);
        jail.files = {{client, std::string(code_file(client))},
                      {answer.file, answer.text},
                      {"accept.txt", check.accept + "\n"}};
        jail.shown[WorkLog::inside] = log.path();
        jail.environment["REDELIVER_WORK_LOG"] = WorkLog::inside;
        tester::Printed printed = run_in_jail(jail, [&] {
            conditions.attend();
            log.read();
            if (std::chrono::steady_clock::now() > deadline) throw TimeIsUp();
        });
        log.read();
        return TestRun{std::move(printed), log.text()};
    } catch (const TimeIsUp&) {
        return {};
    } catch (const tester::NotTestable& error) {
        throw tester::NotTestable(fmt::format("cannot grade {}: {}", answer.file, error.what()));
    }
}

/// The error message of a test that made no report.
std::string error_line_of(const tester::Printed& printed) {
    constexpr std::string_view prefix = "redeliver: ";
    std::string_view errors = printed.errors;
    if (errors.empty()) return fmt::format("the test ended with exit code {}", printed.exit_code);
    if (const std::size_t at = errors.find(prefix); at != std::string_view::npos)
        errors.remove_prefix(at + prefix.size());
    return std::string(errors.substr(0, errors.find('\n')));
}

Failure failure_in_report(const Value& report, const WorkerCheck& check) {
    const std::vector<Value>& findings = report.find("findings")->children;
    if (!findings.empty())
        return fmt::format("{}: {}", findings.front().find("what")->text,
                           findings.front().find("sentence")->text);
    if (const Value* const stopped = report.find("stopped")) return stopped->text;
    for (const Value& gap : report.find("not_tested")->children) {
        if (gap.find("prevents_pass")->text != "true") continue;
        if (gap.find("text")->text != tester::no_injection_point)
            return "not tested: " + gap.find("text")->text;
        // "No injection point" is only reported when nothing else prevents a pass. It is expected
        // in a check without faults, which needs only the baseline.
        if (check.faults.empty()) return {};
        return "no fault could be injected, so this part was not tested";
    }
    if (report.find("as_expected")->text != "true")
        return "a fault did not fire, or a trial had no clear result";

    return {};
}

Failure failure_in_log(const std::string& log, const WorkerCheck& check) {
    std::set<std::string> processes;
    std::map<std::string, std::uint64_t> failures;
    std::istringstream lines(log);
    for (std::string process, message, result; lines >> process >> message >> result;) {
        processes.insert(process);
        if (result == "failed") ++failures[message];
    }
    if (processes.size() < check.busy_workers)
        return fmt::format("{} of {} called work", processes.size(),
                           reports::counted(check.busy_workers, "worker"));
    if (check.failures == 0) return {};
    if (failures.empty()) return "the work on the poison message was never tried";
    for (const auto& [message, count] : failures)
        if (count != check.failures)
            return fmt::format("the poison message failed {}, and not {}",
                               reports::counted(count, "time"), check.failures);
    return {};
}

}  // namespace

void require_working_sandbox(const Exercise& exercise, const Answer& starter,
                             const Conditions& conditions) {
    Conditions patient = conditions;
    patient.time_limit = std::max(conditions.time_limit, Conditions().time_limit);
    const std::optional<TestRun> run =
        run_test_of(starter, read_check(exercise, scenarios::json::object_value()), patient);
    if (!run || !run->has_report())
        throw tester::NotTestable(fmt::format(
            "cannot grade {}: its starter does not run in the sandbox: {}", starter.file,
            run ? error_line_of(run->printed) : "the test did not finish"));
}

Failure check_worker(const Exercise& exercise, const Value& check, const Answer& answer,
                     const Conditions& conditions) {
    const WorkerCheck wanted = read_check(exercise, check);
    const std::optional<TestRun> run = run_test_of(answer, wanted, conditions);
    if (!run)
        return fmt::format("the test did not finish within {} s", conditions.time_limit.count());
    if (!run->has_report()) {
        // The advice after the cause names options that students cannot set.
        const std::string error = error_line_of(run->printed);
        return error.substr(0, error.find(';'));
    }
    const Value report = scenarios::json::parse(run->printed.text, "the report of the test");
    if (Failure failure = failure_in_report(report, wanted)) return failure;
    return failure_in_log(run->work_log, wanted);
}

}  // namespace redeliver::exercises
