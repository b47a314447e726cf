"""The checkout system under single faults. `redeliver run` checks its stories."""

import unittest

from program import ProgramTest

# Each kind of server and each repair of the consumer is in at least one of these designs.
REPAIRED = [
    ("business-key-survives-resend",),
    ("outbox-to-kafka",),
    ("notification-reconciled", "filter=set_after_commit"),
    ("early-refund-retried",),
    ("version-rejects-stale-event",),
]

# Each mistake, a kind of fault that finds it, and the promise that breaks.
MISTAKES = [
    ("commit-then-send", "lose_reply", "no_event_lost"),
    ("send-then-commit", "crash", "no_phantom_event"),
    ("half-message-commit-lost", "lose_request", "no_event_lost"),
    ("check-rolls-back-open-transaction", "lose_request", "no_event_lost"),
    ("kafka-transaction-misses-database", "crash", "no_event_lost"),
    ("message-id-as-key", "lose_request", "reserved_at_most_once"),
    ("early-refund-acknowledged", "lose_request", "no_event_lost"),
    ("stale-event-overwrites", "lose_request", "no_event_lost"),
    ("setnx-in-front-of-inbox", "crash", "no_event_lost"),
    ("keys-in-memory", "crash", "reserved_at_most_once"),
]


def options(settings):
    return [word for each in settings for word in ("--set", each)]


def count(trial, kind):
    return sum(step["kind"] == kind for step in trial["steps"])


class Checkout(ProgramTest):
    def trial(self, code, story, *settings):
        return self.json(code, "replay", story, "--seed", "1", *options(settings))

    def test_repaired_designs_survive_every_single_fault(self):
        for story, *settings in REPAIRED:
            with self.subTest(story):
                self.call(0, "explore", story, *options(settings))

    def test_a_single_fault_finds_each_mistake(self):
        for story, kind, promise in MISTAKES:
            with self.subTest(story):
                found = self.json(0, "explore", story, "--only", kind, "--no-hints")
                (verdicts,) = [each["verdicts"] for each in found["promises"] if each["name"] == promise]
                self.assertGreater(verdicts["violated"], 0)
                self.assertGreater(verdicts["held"], 0)

    def test_an_order_that_is_never_sent_counts_as_lost(self):
        self.assertRegex(self.call(0, "run", "commit-then-send"), r"commit-then-send +3 +3 +0")
        self.assertIn("order-1 is placed, but", self.call(0, "replay", "commit-then-send", "--seed", "1"))

    def test_a_declined_order_rolls_back_its_half_message(self):
        trial = self.trial(
            0,
            "half-message-checked-back",
            "faults.pinned=[]",
            "workload.messages.0.content=poison",
            "expect={}",
        )
        self.assertEqual(count(trial, "HalfMessageRolledBack"), 1)
        self.assertEqual(count(trial, "MessagePulled"), 0)
        self.assertEqual(trial["totals"]["checks"], 0)

    def test_the_producers_own_commit_still_counts_after_a_rollback_or_parking(self):
        for setting in ("check_back=commit_or_rollback", "transaction_time=10m"):
            trial = self.trial(
                0, "check-waits-for-open-transaction", "faults.pinned=[]", "expect.totals={}", setting
            )
            self.assertEqual(count(trial, "MessagePulled"), 1)

    def test_read_committed_waits_for_the_kafka_transaction(self):
        waits = self.call(
            0,
            "run",
            "outbox-to-kafka",
            *options(["method=kafka_transaction", "transaction_time=5s", "faults.pinned=[]"]),
        )
        self.assertRegex(waits, r"outbox-to-kafka +3 +0 +0 +0 +5(\.\d)?s")

    def test_keys_in_memory_survive_a_crash_once_they_are_stored(self):
        # The relay sends its second copy after 21 s, and the stock service has restarted by then.
        faults = (
            '[{"operation": "SendMessage", "subject": "order-1", "point": "after_reply", '
            '"crash": {"restart_after": "20s"}}, {"at": "8s", "target": "stock", "crash": {}}]'
        )
        settings = ["deduplication=memory", f"faults.pinned={faults}", "faults.until=30s"]
        self.trial(0, "business-key-survives-resend", *settings)
        self.trial(1, "business-key-survives-resend", *settings, "flush_interval=10s")

    def test_the_bloom_filters_losses_depend_on_its_size(self):
        self.trial(1, "inbox-without-bloom-filter", "filter=bloom")
        self.trial(0, "inbox-without-bloom-filter", "filter=bloom", "bloom_bits=100000")

    def test_a_method_needs_its_broker(self):
        self.assertIn(
            "it needs broker=kafka",
            self.call(64, "run", "three-checkouts", "--set", "method=kafka_transaction"),
        )


if __name__ == "__main__":
    unittest.main()
