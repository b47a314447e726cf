"""Kafka consumers that a naive harness would blame for its own mistakes. kafka_clients.sh runs this.

One more is in test_kafka.py: a message in a retry topic that other programs read is not lost.
"""

import unittest

from test_kafka_clients import ALONE, WithClients, faults_with, go, java, kafkajs, only, python
from test_verdicts import ONE, REAL_FOLDER

BOTH_TOPICS = ("--topic", "orders", "--topic", "copies")


def confluent(*habit):
    return python("confluent_worker.py", *habit)


class FalseAlarms(WithClients):
    def notes_of_worker(self):
        return (self.folder / "notes.txt").read_text().splitlines()

    def test_failed_commit_that_is_never_repeated(self):
        """kafkajs leaves the offset behind, and the next trial must not get the old message."""
        report = self.passes(*ONE, *ALONE, *only("failed", "killed-after", "expelled"), *kafkajs("right"))
        self.assertIn(("failed", "OffsetCommit orders"), faults_with("as_promised", report))

    def test_slow_work_after_the_commit_is_not_lost(self):
        for clock in ((), ("--real-time",)):
            with self.subTest(clock):
                self.passes(*clock, *ONE, *ALONE, *only("failed"), *confluent("commits_first"))

    def test_session_does_not_end_during_work_that_no_request_shows(self):
        command = confluent("waits_unseen", "session.timeout.ms=6000", "max.poll.interval.ms=6000")
        self.passes(*ONE, *only("failed"), *command)

    def test_worker_that_ignores_the_clock_keeps_its_session(self):
        _, *command = confluent("right", "session.timeout.ms=6000")
        report = self.passes(*ONE, *only("failed", "killed-late"), "--", "env", "-u", "LD_PRELOAD", *command)
        self.assertIn("real time", " ".join(report["notes"]))

    def test_long_wait_passes_in_short_steps(self):
        """A step of a minute would fire librdkafka's request timeouts."""
        self.passes(*REAL_FOLDER, *ONE, *ALONE, *only("slow", "long-outage"), *confluent("watches_clock"))
        jumps = [float(each) for each in self.notes_of_worker()]
        self.assertGreater(sum(jumps), 300)
        self.assertLess(max(jumps), 30)

    def test_member_that_its_own_process_has_abandoned(self):
        """The group waits for the silent member, although its process is alive."""
        self.passes(*REAL_FOLDER, *ONE, *only("paused", "expelled"), *confluent("joins_twice"))
        self.assertIn("joined twice", self.notes_of_worker())

    def test_java_client_after_a_pause(self):
        self.passes(*ONE, *only("paused"), *java("right"))

    def test_group_without_an_offset_does_not_skip_messages(self):
        command = confluent("never_commits", "auto.offset.reset=latest")
        report = self.passes(*ONE, *ALONE, *only("killed-before"), *command)
        self.assertIn(("killed before", "POST /charges"), faults_with("as_promised", report))

    def test_producer_that_never_asks_for_its_topic(self):
        options = (*ONE, *ALONE, *only("failed"))
        command = go("kafka-go", "copies")
        self.passes(*options, *BOTH_TOPICS, *command)
        self.expect(64, "--topic", *options, *command)

    def test_broken_connection_without_acks_does_not_spoil_the_next_trial(self):
        """The producer would write its next record into the dead connection, and never learn of it."""
        options = (*ONE, *ALONE, *BOTH_TOPICS)
        command = go("kafka-go", "copies_without_acks")
        report = self.passes(*options, *only("answer-lost", "failed"), *command, jobs=1)
        steps = [each["fault"]["command"] for each in report["tried"]]
        self.assertIn("Produce copies", steps[:-1])

    def test_spare_worker_does_not_fence_the_live_one(self):
        """All processes share a transactional.id, so a successor may start only after the crash."""
        self.passes(*ONE, *ALONE, *only("killed-before", "failed"), *confluent("copies_in_transactions"))

    def test_fetch_by_a_worker_without_the_partition_is_no_step(self):
        options = (*REAL_FOLDER, *ONE, *only("killed-after", "answer-lost"))
        report = self.passes(*options, *confluent("fetches_without_owning"))
        self.assertEqual(report["calm"]["steps"], 3)
        self.assertIn("dropped a record", self.notes_of_worker())

    def test_assignment_of_zero_bytes(self):
        """kafkajs sends it for the second worker, because there is only one partition."""
        self.passes(*ONE, "--workers", "2", *only("killed-after", "joined"), *kafkajs("right"))


if __name__ == "__main__":
    unittest.main()
