"""The job system on each broker. `redeliver run` checks its stories, and the manual its table."""

import json
import unittest

from program import ProgramTest

ONE_JOB = {"runs": 0, "messages": [{"number": 1, "session": 1, "at": "1s"}]}
# Repaired designs on RocketMQ and Pulsar, with settings that make their trials short. This test also runs
# under sanitizers, so it has only a sample. The test of docs/systems/jobs.md explores all of them.
REPAIRED = {
    "sync-flush-keeps-job": [],
    "database-backs-queue-lock": [],
    "individual-ack-keeps-failed-job": ["negativeAckRedeliveryDelay=1s"],
    "dead-letter-topic-subscribed": ["maxRedeliverCount=1", "negativeAckRedeliveryDelay=1s"],
    "key-shared-keeps-key-order": [],
}


def sets(settings):
    return [word for each in settings for word in ("--set", each)]


def pinned(*faults):
    return f"faults.pinned={json.dumps(faults)}"


class Jobs(ProgramTest):
    def trial(self, story, *settings):
        return json.loads(self.call(0, "replay", story, "--seed", "1", "--json", *sets(settings)))

    def steps(self, trial, kind):
        return [step for step in trial["steps"] if step["kind"] == kind]

    def test_every_broker_survives_random_faults(self):
        for broker in ("redis", "kafka", "rabbitmq", "sqs", "rocketmq", "pulsar"):
            self.call(
                0, "run", "three-jobs", "--seeds", "10", "--set", f"broker={broker}", "--set", "batch=2"
            )

    def test_rabbitmq_and_sqs_survive_every_single_fault(self):
        for broker in ("rabbitmq", "sqs"):
            expect = {"holds": ["nobody_throws", "done_at_most_once", "done_none_lost"]}
            self.call(
                0, "explore", self.story({"kind": "jobs", "broker": broker}, workload=ONE_JOB, expect=expect)
            )

    def test_only_the_chosen_broker_has_a_node(self):
        self.call(
            0, "report", "worker-dies-with-a-job", "--seed", "1", "--set", "broker=sqs", "--out", "page"
        )
        trace = (self.folder / "page" / "trace.jsonl").read_text()
        nodes = {node["name"] for node in json.loads(trace.splitlines()[0])["nodes"]}
        self.assertEqual(nodes, {"sqs", "sender", "worker-1", "worker-2"})
        self.assertIn('"queue jobs-dead"', trace)

    def test_sweep_counts_repeated_work_as_run_does(self):
        story = ("worker-dies-with-a-job", "--seeds", "2")
        (run,) = self.json(0, "run", *story)["stories"]
        swept = self.json(0, "sweep", *story, "--vary", "batch=1,2")
        self.assertEqual((run["outcomes"]["worked_twice"], swept["rows"][0]["worked_twice"]), (2, 2))

    def test_rabbitmqs_acknowledgements_need_rabbitmq(self):
        self.assertIn("it needs broker=rabbitmq", self.call(64, "run", "auto-ack", "--set", "broker=sqs"))

    def test_a_restart_of_rabbitmq_requeues_what_is_unacknowledged(self):
        trial = self.trial("worker-dies-with-a-job", "faults.pinned.0.target=rabbitmq")
        (requeued,) = self.steps(trial, "MessageRequeued")
        self.assertIn("the broker has restarted", requeued["how"])

    def test_rabbitmq_closes_the_connection_of_a_paused_worker(self):
        pause = [{"operation": "work", "subject": "job-1", "point": "middle", "pause": {"lasts": "2m"}}]
        trial = self.trial(
            "worker-dies-with-a-job", f"faults.pinned={json.dumps(pause)}", "faults.until=5m", "timeout=30m"
        )
        self.assertIn(
            "it has missed its heartbeats", [step["how"] for step in self.steps(trial, "ChannelClosed")]
        )

    def test_a_released_message_is_visible_at_once(self):
        trial = self.trial("job-always-fails", "broker=sqs", "release=true")
        (dead,) = self.steps(trial, "MessageDeadLettered")
        self.assertLess(dead["at_us"], 2_000_000)

    def test_a_fifo_queue_drops_a_repeated_send(self):
        lost = [{"operation": "SendMessage", "subject": "job-1", "point": "after_apply", "drop": {}}]
        trial = self.trial("jobs-of-one-key", "broker=sqs", "fifo=true", f"faults.pinned={json.dumps(lost)}")
        self.assertEqual(len(self.steps(trial, "MessageDeduplicated")), 1)

    def test_repairs_on_rocketmq_and_pulsar_survive_every_single_fault(self):
        for story, settings in REPAIRED.items():
            with self.subTest(story):
                report = self.json(0, "explore", story, *sets(settings))
                self.assertTrue(report["scope"]["complete"])

    def test_single_faults_find_the_mistakes_on_rocketmq(self):
        for story, fault in (
            ("async-flush-loses-job", "lose_server"),
            ("flush-timeout-ignored", "lose_server"),
            ("paused-worker-loses-queue-lock", "long_pause"),
        ):
            with self.subTest(story):
                self.assertEqual(
                    self.json(0, "explore", story, "--only", fault, "--no-hints")["outcome"], "as_expected"
                )

    def test_an_asynchronous_flush_survives_a_process_crash(self):
        crash = pinned({"at": "2200ms", "target": "rocketmq", "crash": {"restart_after": "2s"}})
        trial = self.trial("sync-flush-keeps-job", "flushDiskType=ASYNC_FLUSH", crash)
        self.assertEqual(trial["totals"]["done"], 2)

    def test_pulsar_refuses_a_second_exclusive_consumer_and_keeps_a_failover_one_waiting(self):
        for kind, subscribed in (("exclusive", 1), ("failover", 2)):
            trial = self.trial("worker-dies-with-a-job", "broker=pulsar", f"subscriptionType={kind}")
            first, second = self.steps(trial, "MessageDispatched")
            early = [step for step in self.steps(trial, "ConsumerSubscribed") if step["at_us"] < 1_000_000]
            self.assertEqual(len(early), subscribed)
            self.assertEqual(first["actor"], early[0]["actor"])
            self.assertNotEqual(second["actor"], first["actor"])

    def test_a_failover_subscription_waits_a_second_before_it_serves_the_next_consumer(self):
        trial = self.trial("worker-dies-with-a-job", "broker=pulsar", "subscriptionType=failover")
        (requeued,) = self.steps(trial, "MessageRequeued")
        again = self.steps(trial, "MessageDispatched")[1]
        self.assertEqual((again["at_us"] - requeued["at_us"]) // 100_000, 10)

    def test_key_shared_handles_two_keys_at_once(self):
        done = self.steps(self.trial("key-shared-keeps-key-order"), "MessageSettled")
        self.assertEqual([step["subject"] for step in done], ["job-3", "job-1", "job-2"])

    def test_a_key_waits_until_its_old_consumer_has_finished(self):
        for worker in ("worker-1", "worker-2"):
            late = pinned({"at": "500ms", "target": worker, "crash": {"restart_after": "1s"}})
            trial = self.trial("key-shared-keeps-key-order", late)
            done = [step["subject"] for step in self.steps(trial, "MessageSettled")]
            self.assertLess(done.index("job-1"), done.index("job-2"))

    def test_a_restart_of_pulsar_resets_the_redelivery_count(self):
        restart = pinned({"at": "150s", "target": "pulsar", "crash": {"restart_after": "1s"}})
        trial = self.trial("job-always-fails", "broker=pulsar", restart, "faults.until=3m")
        counts = [int(step["how"].split()[-1]) for step in self.steps(trial, "MessageDispatched")]
        self.assertEqual(counts, [0, 1, 2, 0, 1, 2, 3])
        self.assertEqual(len(self.steps(trial, "RedeliveryCountLost")), 1)

    def test_ack_timeouts_count_towards_the_dead_letter_topic(self):
        trial = self.trial("job-always-fails", "broker=pulsar", "work_time=10m", "maxRedeliverCount=1")
        (dead,) = self.steps(trial, "MessageDeadLettered")
        self.assertEqual(dead["at_us"] // 1_000_000, 121)

    def test_only_shared_subscriptions_delay_a_message(self):
        for kind, second in (("shared", 601), ("key_shared", 601), ("failover", 1), ("exclusive", 1)):
            trial = self.trial(
                "jobs-of-one-key", "broker=pulsar", f"subscriptionType={kind}", "deliverAfter=10m"
            )
            self.assertEqual(self.steps(trial, "MessageDispatched")[0]["at_us"] // 1_000_000, second)

    def test_a_failover_subscription_redelivers_the_receiver_queue_too(self):
        trial = self.trial(
            "jobs-of-one-key",
            "broker=pulsar",
            "subscriptionType=failover",
            "batch=3",
            "negativeAckRedeliveryDelay=10ms",
            "expect.totals={}",
        )
        requeued = [step["subject"] for step in self.steps(trial, "MessageRequeued")]
        self.assertEqual(requeued, ["job-1", "job-2", "job-3"])
        self.assertEqual(trial["totals"]["done"], 3)

    def test_a_report_shows_pulsars_subscriptions_while_consumers_come_and_go(self):
        self.call(0, "report", "database-counts-crashes", "--seed", "1", "--out", "page")
        self.assertIn('"subscription jobs/workers"', (self.folder / "page" / "trace.jsonl").read_text())

    def test_a_cumulative_ack_needs_a_single_active_consumer(self):
        refusal = self.call(64, "run", "cumulative-ack-covers-failed-job", "--set", "subscriptionType=shared")
        self.assertIn("subscriptionType=exclusive or failover", refusal)


if __name__ == "__main__":
    unittest.main()
