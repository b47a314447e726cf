#pragma once

#include <sys/types.h>

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tester/world/process/activity.h"
#include "tester/world/process/descriptor.h"
#include "tester/world/process/thread_watch.h"

namespace redeliver::tester {

class NetworkFence;

/// A program finds `source` at the path `target`. Other processes do not.
struct Mount {
    std::string source;
    std::string target;
    /// A missing target is created. This is only for a private path in a sandbox.
    bool is_socket = false;
};

/// The descriptors by which a program enters a sandbox.
struct Confinement {
    /// -1 if there is none.
    int user_namespace = -1;
    int mount_namespace = -1;
    int ipc_namespace = -1;
    /// A pipe for `report_access`.
    int reports = -1;
};

/// A program with every process that it starts. None of them outlives this object or redeliver,
/// however redeliver ends.
class Child {
public:
    /// Where standard output and standard error go.
    enum class Output : std::uint8_t {
        one_pipe,
        two_pipes,
        terminal  ///< Programs do not buffer their lines there.
    };

    struct Command {
        std::vector<std::string> words;
        /// Added to redeliver's own environment.
        std::map<std::string, std::string> environment = {};
        Output output = Output::one_pipe;
        /// The program runs inside it, or does not start. Null for the machine's network.
        const NetworkFence* fence = nullptr;
        /// A prefix such as `AWS_`. Inherited variables that start with it are removed.
        std::string without_variables = {};
        /// In this order. Without root, they need a fence.
        std::vector<Mount> mounts = {};
        /// Only root can choose another user.
        std::optional<uid_t> user = {};
        /// `Sandbox::admit` sets these two.
        const Confinement* confinement = nullptr;
        std::string name = {};
    };

    /// The exit code or the signal.
    struct End {
        int code = 0;
        int signal = 0;
    };

    /// Throws NotTestable.
    explicit Child(const Command& command);
    ~Child();
    Child(const Child&) = delete;
    Child& operator=(const Child&) = delete;

    /// What it has printed since the last call, up to 1 MiB. It blocks if nobody reads.
    std::string read_output() const;
    std::string read_errors() const;
    /// They become readable when it prints or ends.
    std::vector<int> descriptors() const;

    /// Signals all of its processes.
    void signal(int number);
    /// The process group of the program, which its children usually share.
    pid_t group() const { return program_; }
    /// Nothing while the program runs.
    std::optional<End> end();
    /// Whether `end` has returned one.
    bool is_end_known() const { return end_.has_value(); }
    /// Kills all of its processes. Returns false if any survives, like one behind sudo.
    bool kill();

    Activity activity() const;
    /// Much quicker than `activity`.
    ThreadWatch& threads() { return threads_; }
    /// Threads that sleep now are background threads from now on.
    void mark_sleepers_as_background();
    std::vector<pid_t> processes() const;

private:
    /// Both ends stay open here, so that nothing is lost or hangs up when the program ends.
    struct Channel {
        Descriptor reader;
        Descriptor writer;
    };

    static Channel open_pipe();
    static Channel open_terminal();

    pid_t keeper_ = 0;
    pid_t program_ = 0;
    Descriptor control_;
    Channel output_;
    Channel errors_;
    std::optional<End> end_;
    ThreadWatch threads_{0};
    std::set<pid_t> background_threads_;
};

/// `exit code 1`, `signal 11 (Segmentation fault)`
std::string text(const Child::End& end);

/// The message for the current errno.
std::string system_error_text();

}  // namespace redeliver::tester
