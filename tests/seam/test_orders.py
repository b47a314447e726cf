"""The order system goes through every command. `redeliver run` checks its stories."""

import json
import subprocess
import unittest

from program import PROGRAM, ProgramTest

SAFE = ["nobody_throws", "charged_at_most_once", "charged_none_lost"]
ONE_ORDER = {"runs": 0, "messages": [{"number": 1, "session": 1, "at": "1s"}]}


def lost_reply(operation, subject):
    return {"operation": operation, "subject": subject, "point": "after_apply", "drop": {}}


class Orders(ProgramTest):
    def survives(self, settings, fault):
        story = self.story(
            {"kind": "orders", "num.partitions": 1, "consumers": 1, **settings},
            workload=ONE_ORDER,
            faults={"pinned": [fault]},
            expect={"holds": SAFE, "totals": {"paid_orders": 1}},
            seeds=2,
        )
        self.assertIn("as expected", self.call(0, "run", story, "--no-hints"))

    def test_a_record_that_a_replaced_leader_commits_counts_as_published(self):
        # The consumer commits once such a leader has acknowledged its copy, before the successor has
        # taken over (1791) or after (42329).
        for seed in ("1791", "42329"):
            self.assertIn("as expected", self.call(0, "replay", "orders-under-all-faults", "--seed", seed))

    def test_a_trial_waits_for_consumers_that_have_not_subscribed_yet(self):
        crash = {"at": "1us", "target": "coordinator", "crash": {}}
        self.survives({"commit": "in_transaction"}, crash)

    def test_a_lost_begin_does_not_block_the_partition(self):
        settings = {"on_failure": "park_key", "partition_key": "customer"}
        self.survives(settings, lost_reply("BEGIN", "payment-1"))

    def test_orders_keep_their_order_when_numbers_do_not_follow_arrivals(self):
        for setting, flaky in (({"on_failure": "park_key"}, 4), ({"publish": "outbox"}, 0)):
            with self.subTest(setting):
                story = self.story(
                    {"kind": "orders", "partition_key": "customer", **setting},
                    workload={"runs": 12, "flaky": flaky, "span": "20ms"},
                    expect={"holds": [*SAFE, "charged_in_order"]},
                    seeds=5,
                )
                self.call(0, "run", story)

    def test_an_interrupted_payment_aborts_its_kafka_transaction(self):
        settings = {"commit": "in_transaction", "charge": "topic", "deduplication": "none"}
        self.survives(settings, lost_reply("INSERT payments", "order-1"))

    def test_the_groups_metadata_also_stops_a_zombie(self):
        settings = (
            "--set",
            "send_offsets_with=group_metadata",
            "--set",
            "expect=" + json.dumps({"holds": SAFE}),
        )
        self.call(0, "run", "zombie-producer-commits", *settings)

    def test_an_owner_that_its_transaction_timeout_has_fenced_goes_on(self):
        settings = {
            "commit": "in_transaction",
            "charge": "topic",
            "deduplication": "none",
            "transactional.id": "per_partition",
            "session.timeout.ms": "2m",
        }
        pause = {
            "operation": "COMMIT",
            "subject": "order-1",
            "point": "after_reply",
            "pause": {"lasts": "80s"},
        }
        self.survives(settings, pause)

    def test_two_unclean_shutdowns_in_an_isr_of_two_lose_an_order(self):
        faults = [
            {"at": "1ms", "target": "payment-1", "crash": {"restart_after": "60s"}},
            {"at": "1ms", "target": "kafka-3", "crash": {"restart_after": "60s"}},
            {"at": "15s", "target": "kafka-2", "crash": {"of": "machine"}},
            {"at": "15s", "target": "kafka-1", "crash": {"of": "machine"}},
        ]
        story = self.story(
            {"kind": "orders", "num.partitions": 1, "consumers": 1},
            workload=ONE_ORDER,
            faults={"pinned": faults, "until": "70s"},
            expect={"breaks": ["charged_none_lost"], "reaches": ["record_lost"]},
            seeds=2,
        )
        self.call(0, "run", story, "--no-hints")

    def test_settings_that_need_each_other_come_in_any_order(self):
        one = ["--set", "brokers=1", "--set", "replication.factor=1"]
        self.call(0, "run", "six-orders", "--seeds", "1", *one, "--set", "min.insync.replicas=1")
        refusal = self.call(64, "run", "six-orders", *one)
        self.assertEqual(refusal.count("\n"), 1)
        self.assertIn("each replica needs its own broker", refusal)

    def test_a_setting_without_a_story_chooses_the_system(self):
        def stories(*settings):
            arguments = ["run", "--seeds", "1", "--explain-seconds", "0", "--json", *settings]
            done = subprocess.run([PROGRAM, *arguments], capture_output=True, check=False)
            return [each["name"] for each in json.loads(done.stdout)["stories"]]

        chat = stories("--set", "worker.batch=5")
        self.assertIn("lab-check", chat)
        self.assertNotIn("six-orders", chat)
        self.assertEqual(stories("--set", "flush_time=1ms")[0], "orders")

    def test_init_writes_a_story_with_kafkas_names(self):
        self.call(0, "init", "orders")
        self.assertIn('"min.insync.replicas": 2', (self.folder / "mine.json").read_text())
        self.call(0, "run", "mine.json", "--seeds", "20", "--no-hints")

    def test_run_counts_repeated_work_and_is_silent_about_optional_promises(self):
        lines = self.call(0, "run", "charge-with-idempotency-key", "--seeds", "3").splitlines()
        self.assertEqual(lines[1].split()[1:5], ["3", "0", "0", "3"])
        self.assertNotIn("p99_under_2s", "".join(lines))

    def test_explain_uses_the_events_sentences_and_suggests_the_key(self):
        text = " ".join(self.call(0, "explain", "charge-outside-transaction", "--seed", "1").split())
        self.assertIn("provider charges the customer for order-2", text)
        self.assertIn("--set charge=provider_with_key", text)

    def test_the_trace_has_the_tables_of_kafka(self):
        self.call(0, "report", "acks-1", "--seed", "1", "--out", "page", "--no-hints")
        text = (self.folder / "page" / "trace.jsonl").read_text()
        for title in ["consumer groups", "partitions", "replicas", "logs of kafka-1"]:
            self.assertIn(json.dumps(title), text)

    def test_sweep_keeps_a_name_with_dots_and_plots_the_lag(self):
        vary = ["--vary", "num.partitions=3,6", "--seeds", "1"]
        text = self.call(0, "sweep", "more-consumers-than-partitions", *vary)
        self.assertRegex(text, r"lag over time.*\nnum\.partitions +0s")


if __name__ == "__main__":
    unittest.main()
