#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tester/evidence/messages/message_template.h"
#include "tester/evidence/messages/placeholders.h"

namespace redeliver::tester {

inline constexpr std::uint32_t most_workers = 16;
inline constexpr std::uint32_t most_messages = 1000;
inline constexpr std::uint32_t most_patience = 3600;
inline constexpr std::uint32_t most_horizon = 30 * 24 * 3600;

/// What logs and timelines call the --request command.
inline constexpr std::string_view request_name = "request";
inline constexpr std::string_view rival_name = "other-request";
inline constexpr std::string_view prepare_name = "prepare";

/// One request of a flow, in terms that hold for each of its runs.
struct FlowRequest {
    /// An index of `Setup::flows`.
    std::uint32_t flow = 0;
    /// `POST /orders/{id}/pay`, and which of the flow's requests with that name it is, from 1.
    std::string name = {};
    std::uint32_t occurrence = 1;
    friend bool operator==(const FlowRequest&, const FlowRequest&) = default;
};

/// A request of a flow that writes. It takes the place of the --request commands.
struct FlowOperation {
    /// Its name, with a number if another operation has the same.
    std::string label = {};
    /// Its own, and then those of the other operations that overlap it. If its own comes again,
    /// that one is sent with new keys.
    std::vector<FlowRequest> requests = {};
    /// A caller may send it again.
    bool is_idempotent = false;
    /// Its flow can run twice on the same data, and sends another request the second time.
    bool has_second_customer = false;
    friend bool operator==(const FlowOperation&, const FlowOperation&) = default;
};

/// What a command is tested with.
struct Setup {
    std::uint32_t workers = 2;
    std::uint32_t messages = 3;
    std::string message = "order=o-{n}";
    /// The word of `message` by which it is recognised. Otherwise the first with `{n}`.
    std::optional<std::string> key = {};
    /// `refunds refund=r-{n}`: further places that each get as many messages, and their fields.
    std::vector<std::string> inputs = {};
    /// What one more message looks like that comes first, and whose work always fails.
    std::optional<std::string> poison = {};
    /// The name of a broker in lower case. Without it, the workers show which one they use.
    std::optional<std::string> broker = {};
    /// `orders` or `orders:3`: topics that exist from the start. Messages go to the first.
    std::vector<std::string> topics = {};
    /// Queues that exist from the start, with their attributes. Messages go to the first.
    std::vector<std::string> queues = {};
    /// A file with the broker's exchanges, queues and policies.
    std::optional<std::string> definitions = {};
    /// False with --no-isolation, which turns the sandbox off.
    std::optional<bool> is_isolated = {};
    /// The ports of this machine that can be reached from the sandbox.
    std::vector<std::string> allowed_ports = {};
    /// Where the messages go; otherwise to the stream that the workers read.
    std::optional<std::string> stream = {};
    /// `real` for a redis-server instead of the modelled broker.
    std::optional<std::string> redis = {};
    /// A shell command that puts the messages into a queue there whose keys stand for `{keys}`.
    std::optional<std::string> publish = {};
    /// The workers only produce. `publish` gives them work, and each message must reach the broker.
    bool is_producer = false;
    /// The URL of the PostgreSQL database of which the workers get a private copy.
    std::optional<std::string> postgres = {};
    /// A shell command that prints a line with the key of the message for each effect, or a query
    /// that selects a row with it.
    std::optional<std::string> effects = {};
    /// Otherwise the place that shows them: `done` or `paid:{}` in the broker, or a call of the
    /// service, `POST /charges`.
    std::optional<std::string> effects_in = {};
    /// Or a regular expression: each matching line that a worker prints is an effect.
    std::optional<std::string> effects_output = {};
    /// What the service answers; otherwise its usual answer.
    std::optional<std::string> answer = {};
    /// Whether workers that end by themselves are started again.
    bool is_supervised = false;
    std::chrono::seconds patience{10};
    /// How long a worker may take to start. Without it, a minute, or `patience` if that is longer.
    std::optional<std::chrono::seconds> start_timeout = {};
    /// Whether workers keep the machine's clock.
    bool is_real_time = false;
    /// How much time must pass without progress before a message is lost or stuck. The default
    /// depends on the broker.
    std::optional<std::chrono::seconds> horizon = {};
    /// A message that takes effect later than this after it was published is late.
    std::optional<std::chrono::seconds> within = {};
    /// Starts the mail server.
    bool has_smtp = false;
    /// Ports of this machine whose servers are relayed.
    std::vector<std::string> relays = {};
    /// `kafka:9092`, `broker:19092=kafka`
    std::vector<std::string> hosts = {};
    /// See `offers_tls`.
    bool has_tls = false;
    /// Files in which the workers must find the run's CA.
    std::vector<std::string> ca_files = {};
    /// A file with answers of the HTTP stub.
    std::optional<std::string> answers = {};

    // Each of the next seven makes it the test of an application.

    /// Until its lines have become `services`.
    std::optional<std::string> procfile = {};
    /// `api: python3 api.py`
    std::vector<std::string> services = {};
    /// Shell commands that give the application its work, in their order.
    std::vector<std::string> requests = {};
    /// A shell command that creates the data that it needs.
    std::optional<std::string> set_up = {};
    /// Databases of which the services get a private copy, as they then do of `postgres`.
    std::optional<std::string> mysql = {};
    std::optional<std::string> mongodb = {};
    std::optional<std::string> sqlite = {};
    /// `billing=2`
    std::vector<std::string> replicas = {};
    /// Tables and columns that are not compared, and refusals that do not end the test.
    std::vector<std::string> ignored = {};
    /// Paths, folders and globs.
    std::vector<std::string> compared_files = {};
    /// Queries that must return no row, and commands that must succeed, at the end of each trial.
    std::vector<std::string> checks = {};
    /// A shell command that runs without faults before each request.
    std::optional<std::string> prepare = {};
    /// A file with variables. Cases hold its name and not its values, which may be secret.
    std::optional<std::string> env_file = {};
    /// Files, folders and sockets that stay real in the sandbox.
    std::vector<std::string> allowed_paths = {};
    /// The `UserAnswers` of the accept file. A case needs them to give the same verdict.
    std::map<std::string, bool> claims = {};
    /// Shell commands that use the application over HTTP, each with or without `NAME: ` before it.
    std::vector<std::string> flows = {};
    /// The one of their operations that is under test.
    FlowOperation operation = {};
    bool refuses_tls = false;
    /// A scheduled run takes the place of the request.
    bool is_scheduled = false;

    bool has_flows() const { return !flows.empty(); }
    bool has_preparation() const { return prepare || has_flows(); }
    std::size_t request_count() const { return has_flows() ? 1 : requests.size(); }
    bool has_request() const { return request_count() > 0; }
    /// Otherwise redeliver publishes a message.
    bool has_own_work() const { return has_request() || is_scheduled; }
    bool has_key(std::size_t request) const {
        if (has_flows()) return operation.is_idempotent;
        return requests.at(request).contains("{key");
    }
    bool has_keyed_request() const;
    bool is_application() const {
        return procfile || !services.empty() || has_own_work() || set_up || mysql || mongodb ||
               sqlite || postgres == "empty";
    }
    bool has_sandbox() const { return is_isolated.value_or(true); }
    /// Whether redeliver's servers accept TLS. A CA slows down the start of most runtimes, so a
    /// single worker gets one only if an option suggests that it needs TLS.
    bool offers_tls() const {
        const bool may_need_it = is_application() || has_smtp || !relays.empty() ||
                                 !hosts.empty() || !ca_files.empty() || answers;
        // Without the sandbox, the programs may need the real CAs for real servers.
        return !refuses_tls && (has_tls || (may_need_it && has_sandbox()));
    }
    bool compares_data() const {
        return is_application() && !effects && !effects_in && !effects_output;
    }
    bool is_kafka() const { return broker == "kafka"; }
    bool is_redis() const { return !broker || broker == "redis"; }
    bool has_groups() const { return (is_kafka() || is_application()) && !is_producer; }
    friend bool operator==(const Setup&, const Setup&) = default;
};

/// The two parts of an entry of `Setup::flows`. A flow without a name is called by its command.
std::string flow_name(const std::string& flow);
std::string flow_command(const std::string& flow);

/// The two parts of an entry of `Setup::inputs`. The second throws std::invalid_argument.
std::string input_name(const std::string& input);
MessageTemplate input_template(const std::string& input);
/// The messages of a full trial, with the poison.
std::uint32_t message_count_of(const Setup& setup);
/// 0 for a message like `Setup::message`, and from 1 for those of `Setup::inputs`.
std::size_t input_of(const Setup& setup, std::uint32_t message);
/// The key that a message is shown with. Real numbers go on from trial to trial.
std::string shown_key(const Setup& setup, std::uint32_t message);

}  // namespace redeliver::tester
