add_folder_library(checkout
    SOURCES
        checkout.cpp
        order_service.cpp
        stock_service.cpp
    USES system)

# Every story, in the order in which `redeliver list` shows them.
embed_files(redeliver_checkout FUNCTION embedded_checkout_stories FOLDER stories FILES
    three-checkouts.json
    commit-then-send.json
    commit-with-outbox.json
    send-then-commit.json
    half-message-stays-hidden.json
    half-message-commit-lost.json
    half-message-checked-back.json
    check-rolls-back-open-transaction.json
    check-waits-for-open-transaction.json
    checks-run-out.json
    checks-outlast-the-outage.json
    kafka-transaction-misses-database.json
    outbox-to-kafka.json
    notification-gives-up.json
    notification-reconciled.json
    key-without-operation.json
    key-with-operation.json
    message-id-as-key.json
    business-key-survives-resend.json
    early-refund-acknowledged.json
    early-refund-retried.json
    stale-event-overwrites.json
    version-rejects-stale-event.json
    bloom-filter-drops-new-orders.json
    inbox-without-bloom-filter.json
    setnx-in-front-of-inbox.json
    redis-key-after-commit.json
    failover-forgets-redis-key.json
    inbox-behind-redis-key.json
    keys-in-memory.json
    keys-in-the-transaction.json)
