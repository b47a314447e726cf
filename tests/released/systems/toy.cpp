// A payment service on the toy log, a broker that is written with <redeliver/part.h>.

#include <chrono>
#include <set>
#include <span>
#include <string_view>

#include <redeliver/redeliver.h>

#include "toy_log.h"

namespace {

using namespace std::chrono_literals;
using toy::Log;

struct Paid {
    std::uint32_t offset;
};

struct Toy : redeliver::System {
    static constexpr std::string_view summary = "Payments on a replicated log with three nodes.";
    static constexpr bool runs_in_threads = true;

    Log log{*this};
    std::string acks = setting("acks", "majority", {"majority", "leader"},
                               {.says = "when an append is acknowledged", .mistakes = {"leader"}});
    std::string commit =
        setting("commit", "after_work", {"after_work", "before_work"},
                {.says = "when the offset is committed", .mistakes = {"before_work"}});
    redeliver::Counter payments = total("payments");

    std::set<redeliver::MessageId> paid;  // The payer's database.
    std::optional<std::uint32_t> last_offset;

    Toy() {
        workload("order-", [this](const redeliver::Arrival& order) { publish(order.id); });
        actors("payer", 1, [this](int) { pay(); });
        none_lost<Paid>();
        at_most_once<Paid>();
        settled_after<Paid>();
        at_every<Paid>("offsets_grow", "Payments are made in the order of the log.",
                       [this](const Paid& event) -> std::optional<std::string> {
                           if (std::exchange(last_offset, event.offset) < event.offset) return {};
                           return "is paid after a later offset";
                       });
    }

    void publish(redeliver::MessageId order) {
        Log::Client client(log);
        decided("acks", order);
        while (!client.append(order, acks == "leader" ? Log::Acks::leader : Log::Acks::majority))
            sleep_for(100ms);
    }

    void pay() {
        Log::Client client(log);
        while (true) {
            const auto next = client.read();
            if (!next) {
                sleep_for(100ms);
                continue;
            }
            if (commit == "before_work") client.commit(*next);
            if (paid.insert(next->message).second) {
                payments.add();
                record(next->message, Paid{next->offset});
            }
            if (commit == "after_work") client.commit(*next);
        }
    }
};

}  // namespace

int main(int argc, char** argv) { return redeliver::main<Toy>(argc, argv); }
