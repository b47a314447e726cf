"""The right verdict of `redeliver test` for Kafka consumers. verdicts.sh runs this, with REDELIVER set."""

import json
import sys
import unittest

from test_verdicts import HERE, KILLED_AFTER, KILLED_BEFORE, ONE, InAFolder

ALONE = ("--workers", "1")
FAILED = ("--only", "failed")
KILLED_LATE = ("--only", "killed-late")


def consumer(*habit):
    return ("--", sys.executable, HERE / "kafka_worker.py", *habit)


class WithKafka(InAFolder):
    def gives(self, code, texts, *arguments):
        return " ".join(self.expect_of(self.start(*arguments), code, *texts).split())


class Essentials(WithKafka):
    def test_right_consumer_is_found_without_a_flag(self):
        faults = (*KILLED_AFTER, *KILLED_LATE, "--only", "expelled")
        texts = ["Kafka: group 'payment' reads 'orders'", "OffsetCommit orders", "no violation in 7 trials"]
        self.gives(0, texts, *ONE, *faults, *consumer("right"))

    def test_auto_commit_loses_only_when_killed_late(self):
        command = consumer("auto_commit")
        self.gives(0, ["passed"], *ONE, *ALONE, *KILLED_BEFORE, *command)
        self.gives(1, ["LOST", "the committed offset moves past it"], *ONE, *ALONE, *KILLED_LATE, *command)
        case = self.folder / "out/lost-o-1.json"
        self.assertEqual(json.loads(case.read_text())["worker_case"], 5)
        self.gives(1, ["LOST", "killed late: POST /charges"], "--case", case, *command)

    def test_auto_commit_with_nothing_to_hold(self):
        options = ("--broker", "kafka", "--effects-output", "^charged", *ONE, *ALONE, *KILLED_LATE)
        self.gives(2, ["the loss of a message by auto-commit"], *options, *consumer("auto_commit_and_print"))

    def test_bad_options(self):
        self.gives(
            64, ["--broker: found 'pulsar', expected redis or kafka"], "--broker", "pulsar", "--", "true"
        )
        self.gives(64, ["--topic: found 'a b'"], "--topic", "a b", "--", "true")
        self.gives(64, ["--topic: found '0'"], "--topic", "orders:0", "--", "true")


class Verdicts(WithKafka):
    def test_right_consumer_under_every_fault(self):
        for protocol in ("classic", "consumer"):
            self.gives(0, ["passed"], *ONE, *consumer("right", f"group.protocol={protocol}"))

    def test_topic_without_messages_is_named(self):
        texts = ["also subscribe to 'refunds'"]
        self.gives(0, texts, *ONE, *ALONE, *FAILED, "--topic", "orders", *consumer("reads_two_topics"))

    def test_several_partitions(self):
        self.gives(
            0, ["passed"], "--topic", "orders:3", *KILLED_AFTER, "--only", "joined", *consumer("right")
        )

    def test_duplicate_without_a_crash(self):
        for fault in ("expelled", "slow", "paused"):
            self.gives(1, ["TWICE"], *ONE, "--first", "--only", fault, *consumer("no_key"))

    def test_work_that_no_request_shows(self):
        self.gives(0, ["passed"], *ONE, *FAILED, *consumer("waits_unseen", "session.timeout.ms=6000"))

    def test_loop_that_hangs_behind_heartbeats(self):
        self.gives(1, ["DEAF"], *ONE, *FAILED, "--first", *consumer("hangs_after_error"))

    def test_redis_beside_kafka(self):
        self.gives(1, ["LOST", "SET"], *ONE, *KILLED_AFTER, "--first", *consumer("marks_in_redis_first"))

    def test_retry_topic_of_ten_minutes(self):
        self.gives(0, ["passed"], *ONE, *FAILED, "--poison", "order=p-{n}", *consumer("forwards"))

    def test_retry_topic_that_others_read(self):
        self.gives(0, ["no worker reads 'orders.retry'"], *ONE, *FAILED, *consumer("forwards_to_others"))

    def test_healthy_message_in_the_dead_letter_topic(self):
        self.gives(1, ["LOST", "ends up in 'orders.dlq'"], *ONE, *FAILED, "--first", *consumer("gives_up"))

    def test_transactions(self):
        options = (*ONE, *ALONE, *KILLED_AFTER)
        self.gives(0, ["the topic 'copies'", "EndTxn"], *options, *consumer("offsets_in_transaction"))
        self.gives(1, ["TWICE"], *options, "--first", *consumer("offsets_after_transaction"))

    def test_records_and_offsets_that_never_repeat(self):
        options = ("--effects", "cat records.txt", *ONE, *ALONE, *KILLED_LATE)
        for message in ("order=o-{n} cents=999 @type=paid", '{"order": "o-{n}"}'):
            self.gives(0, [], *options, "--message", message, *consumer("prints_record"))
        lines = (self.folder / "records.txt").read_text().splitlines()
        self.assertRegex(lines[0], r"""b'(o-\d+)' b'{"order": "\1", "cents": 999}' \[\('type', b'paid'\)\]""")
        self.assertRegex(lines[-1], r"""b'(o-\d+)' b'{"order": "\1"}' None""")
        self.assertEqual(len({line.split()[1] for line in lines}), len(lines))

    def test_real_time(self):
        self.gives(0, ["passed"], "--real-time", *ONE, *KILLED_AFTER, *consumer("right"))


if __name__ == "__main__":
    unittest.main()
