// The smallest test of your own worker: one promise, and the crash that tells right from wrong.
#include <redeliver/redeliver.h>

#include <cstdio>
#include <string>

using namespace std::chrono_literals;

// What the worker reports: the mail about an order has left.
struct Mailed {
    std::string order;
};

struct Mailer : redeliver::System {
    redeliver::Redis redis{*this};
    redeliver::Duration idle_threshold = setting("idle_threshold", 60s);
    std::string acknowledge = setting("acknowledge", "after_mail", {"after_mail", "before_mail"},
                                      {.mistakes = {"before_mail"}});

    Mailer() {
        for (const char* const order : {"o-1", "o-2", "o-3"})
            redis.publish("orders", {{"order", order}});
        actor("mailer", [this] { send_mails(); });
        at_least_once<Mailed>();
    }

    void send_mails() {
        redeliver::RedisClient client = redis.client();
        const redeliver::Group group{"orders"};
        while (!client.create(group).arrived()) {}
        while (true) {
            // What the worker held when it crashed comes first.
            auto orders = client.claim(group, "mailer", idle_threshold);
            if (!orders.arrived() || orders->empty()) orders = client.read(group, "mailer");
            if (!orders.arrived()) continue;
            for (const redeliver::Entry& entry : orders.value()) {
                if (acknowledge == "before_mail") client.acknowledge(group, entry);
                record(Mailed{std::string(entry["order"])});
                if (acknowledge == "after_mail") client.acknowledge(group, entry);
            }
        }
    }
};

// Without the faults in which Redis itself loses orders, which no worker can prevent.
redeliver::CheckResult check_with(const std::string& setting) {
    return redeliver::check<Mailer>()
        .set(setting)
        .every_single_fault()
        .without("lose_server")
        .without("fail_over_server")
        .run();
}

int main() {
    const redeliver::CheckResult wrong = check_with("acknowledge=before_mail");
    std::puts(wrong.text.c_str());
    return !wrong.holds && check_with("acknowledge=after_mail").holds ? 0 : 1;
}
