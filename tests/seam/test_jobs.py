"""The job system on each broker. `redeliver run` checks its stories, and the manual its table."""

import json
import unittest

from program import ProgramTest

ONE_JOB = {"runs": 0, "messages": [{"number": 1, "session": 1, "at": "1s"}]}


class Jobs(ProgramTest):
    def trial(self, story, *settings):
        sets = [word for each in settings for word in ("--set", each)]
        return json.loads(self.call(0, "replay", story, "--seed", "1", "--json", *sets))

    def steps(self, trial, kind):
        return [step for step in trial["steps"] if step["kind"] == kind]

    def test_every_broker_survives_random_faults(self):
        for broker in ("redis", "kafka", "rabbitmq", "sqs"):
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


if __name__ == "__main__":
    unittest.main()
