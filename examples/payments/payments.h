// An example worker that charges cards. It has two kinds of effects: calls to external APIs, which
// no transaction can roll back, and rows in its own table.
#pragma once

#include <redeliver/redeliver.h>

#include <set>
#include <string>

// The events that are recorded for an order. Promises count them, and timelines show them.
struct Charged {
    std::string order;
    int cents = 0;
};
struct MailSent {
    std::string order;
};

// The requests and replies of the card service and the mail service.
struct Charge {
    std::string order;
    int cents = 0;
    std::string idempotency_key;
};
struct Receipt {
    std::string payment;
};
struct Mail {
    std::string order;
};
struct Queued {};

struct Payments : redeliver::System {
    redeliver::Redis redis{*this};
    redeliver::Database database{*this,
                                 "CREATE TABLE payments (order_id text PRIMARY KEY, receipt text)"};
    redeliver::Server<Charge, Receipt> card{*this, "card"};
    redeliver::Server<Mail, Queued> mail{*this, "mail"};

    redeliver::Duration idle_threshold = setting("idle_threshold", std::chrono::seconds{60},
                                                 {.says = "when an order is taken over"});
    std::string key = setting("idempotency_key", "order", {"order", "none"},
                              {.says = "what a charge is known by", .mistakes = {"none"}});
    std::string acknowledge =
        setting("acknowledge", "last", {"last", "first"},
                {.says = "before or after the charge and the mail", .mistakes = {"first"}});

    // Models the card service's disk: a member of the system survives the service's crashes.
    std::set<std::string> known_keys;

    Payments() {
        card.on("charge", [&](const Charge& charge) {
            const bool is_new =
                charge.idempotency_key.empty() || known_keys.insert(charge.idempotency_key).second;
            if (is_new) record(Charged{charge.order, charge.cents});
            return Receipt{"payment of " + charge.order};
        });
        mail.on("send", [&](const Mail& sent) {
            record(MailSent{sent.order});
            return Queued{};
        });
        for (const char* const order : {"o-1", "o-2", "o-3", "o-4", "o-5"})
            redis.publish("payments", {{"order", order}, {"cents", "999"}});
        for (const char* const name : {"payer-1", "payer-2"})
            actor(name, [this, name] { pay(name); });
        exactly_once<Charged>();
        exactly_once("payments");
        at_least_once<MailSent>();
    }

    // The worker, as it would be in production.
    void pay(const std::string& name) {
        redeliver::RedisClient client = redis.client();
        redeliver::DatabaseClient books = database.client();
        auto charges = card.client();
        auto mails = mail.client();
        const redeliver::Group group{"payments"};
        while (!client.create(group).arrived()) {}
        while (true) {
            auto orders = client.claim(group, name, idle_threshold);
            if (!orders.arrived() || orders->empty()) orders = client.read(group, name);
            if (!orders.arrived()) continue;
            for (const redeliver::Entry& entry : orders.value()) {
                const std::string order(entry["order"]);
                if (acknowledge == "first") client.acknowledge(group, entry);
                const Charge charge{order, 999, key == "order" ? order : ""};
                const auto receipt = charges.call("charge", charge);
                if (!receipt.arrived()) continue;  // The order stays pending, and is claimed later.
                const auto stored =
                    books.query("INSERT INTO payments VALUES ($1, $2) ON CONFLICT DO NOTHING",
                                {order, receipt->payment});
                if (!stored.arrived() || !stored->ok()) continue;
                if (!mails.call("send", {order}).arrived()) continue;
                if (acknowledge == "last") client.acknowledge(group, entry);
            }
        }
    }
};
