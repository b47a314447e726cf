"""The right verdict of `redeliver test` for Kafka consumers. verdicts.sh runs this, with REDELIVER set."""

import os
import sys
import unittest

from test_verdicts import HERE, KILLED_AFTER, KILLED_BEFORE, ONE, REAL_FOLDER, InAFolder

ALONE = ("--workers", "1")
FAILED = ("--only", "failed")
KILLED_LATE = ("--only", "killed-late")
NO_FAULT = ["inconclusive: no fault was injected"]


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
        self.gives(1, ["LOST", "killed late: POST /charges"], "--case", case, *command)

    def test_auto_commit_with_nothing_to_hold(self):
        options = ("--broker", "kafka", "--effects-output", "^charged", *ONE, *ALONE, *KILLED_LATE)
        self.gives(2, ["the loss of a message by auto-commit"], *options, *consumer("auto_commit_and_print"))

    def test_bad_options(self):
        self.gives(
            64, ["--broker: found 'pulsar', expected redis, kafka"], "--broker", "pulsar", "--", "true"
        )
        self.gives(64, ["--topic: found 'a b'"], "--topic", "a b", "--", "true")
        self.gives(64, ["--topic: found '0'"], "--topic", "orders:0", "--", "true")
        self.gives(64, ["found '@file=no', expected a readable file"], "--message", "@file=no", "--", "true")
        (self.folder / "same").write_text("no number")
        self.gives(64, ["expected {n} in the file"], "--message", "@file=same", "--", "true")
        self.gives(64, ["--producer needs --publish"], "--producer", "--", "true")


class Verdicts(WithKafka):
    def test_right_consumer_under_every_fault(self):
        for protocol in ("classic", "consumer"):
            self.gives(0, ["passed"], *ONE, *consumer("right", f"group.protocol={protocol}"))

    def test_several_partitions(self):
        self.gives(
            0, ["passed"], "--topic", "orders:3", *KILLED_AFTER, "--only", "joined", *consumer("right")
        )

    def test_duplicate_without_a_crash(self):
        for fault in ("expelled", "slow", "paused"):
            self.gives(1, ["TWICE"], *ONE, "--first", "--only", fault, *consumer("no_key"))

    def test_deadline_does_not_cover_the_session_timeout(self):
        options = ("--within", "10m", *ONE, *KILLED_AFTER)
        self.gives(0, ["the part of a delay that is session.timeout.ms"], *options, *consumer("right"))

    def test_work_that_no_request_shows(self):
        self.gives(0, ["passed"], *ONE, *FAILED, *consumer("waits_unseen", "session.timeout.ms=6000"))

    def test_loop_that_hangs_behind_heartbeats(self):
        self.gives(1, ["DEAF"], *ONE, *FAILED, "--first", *consumer("hangs_after_error"))

    def test_worker_that_skips_one_record_is_not_deaf(self):
        command = consumer("skips_a_record_after_an_error")
        output = self.gives(1, ["LOST", "o-2 is never processed"], *ONE, *ALONE, *FAILED, *command)
        self.assertNotIn("DEAF", output)

    def test_commit_after_a_timeout_is_no_commit_during_the_work(self):
        texts = ["LOST", "moves the offset past this message", "does not get through for a while"]
        output = self.gives(1, texts, *ONE, *KILLED_LATE, *consumer("commits_after_timeout"))
        self.assertNotIn("is under way", output)

    def test_redis_beside_kafka(self):
        self.gives(1, ["LOST", "SET"], *ONE, *KILLED_AFTER, "--first", *consumer("marks_in_redis_first"))

    def test_retry_topic_of_ten_minutes(self):
        texts = ["passed", "a message in 'orders.retry' is retried after about 10 minutes"]
        self.gives(0, texts, *ONE, *FAILED, "--poison", "order=p-{n}", *consumer("forwards"))

    def test_poison_must_reach_a_dead_letter_topic_soon(self):
        command = (*ONE, *ALONE, *FAILED, *consumer("retries_in_place"))
        self.gives(0, ["passed"], "--poison", "order=p-{n} seconds=3", *command)
        self.gives(1, ["LOST", "reaches no dead-letter topic"], "--poison", "order=p-{n}", *command)
        texts = ["STUCK", "holds up its partition for 4 minutes"]
        self.gives(1, texts, "--poison", "order=p-{n} seconds=250", *command)

    def test_value_from_a_file(self):
        (self.folder / "order.bin").write_bytes(b'{"order": "o-{n}",\r\n "note": "\xc3\xa9"}')
        options = (*REAL_FOLDER, "--effects", "cat records.txt", *ONE, *ALONE, *KILLED_LATE)
        message = "@file=order.bin @type=paid"
        self.gives(2, NO_FAULT, *options, "--message", message, *consumer("prints_record"))
        line = (self.folder / "records.txt").read_text().splitlines()[0]
        self.assertIn(r"""b'o-1' b'{"order": "o-1",\r\n "note": "\xc3\xa9"}' [('type', b'paid')]""", line)

    def test_retry_topic_that_others_read(self):
        texts = ["LOST", "ends up in 'orders.retry', which no worker reads"]
        self.gives(1, texts, *ONE, *FAILED, "--first", *consumer("forwards_to_others"))

    def test_healthy_message_in_the_dead_letter_topic(self):
        self.gives(1, ["LOST", "ends up in 'orders.dlq'"], *ONE, *FAILED, "--first", *consumer("gives_up"))

    def test_transactions(self):
        options = (*ONE, *ALONE, *KILLED_AFTER)
        self.gives(0, ["the topic 'copies'", "EndTxn"], *options, *consumer("offsets_in_transaction"))
        self.gives(1, ["TWICE"], *options, "--first", *consumer("offsets_after_transaction"))

    def test_records_and_offsets_that_never_repeat(self):
        options = (*REAL_FOLDER, "--effects", "cat records.txt", *ONE, *ALONE, *KILLED_LATE)
        for message in ("order=o-{n} cents=999 @type=paid", '{"order": "o-{n}"}'):
            self.gives(2, NO_FAULT, *options, "--message", message, *consumer("prints_record"))
        lines = (self.folder / "records.txt").read_text().splitlines()
        self.assertRegex(lines[0], r"""b'(o-\d+)' b'{"order": "\1", "cents": 999}' \[\('type', b'paid'\)\]""")
        self.assertRegex(lines[-1], r"""b'(o-\d+)' b'{"order": "\1"}' None""")
        self.assertEqual(len({line.split()[1] for line in lines}), len(lines))

    def test_schema_registry_and_its_outage(self):
        script = HERE / "avro_worker.py"
        publish = ("--broker", "kafka", "--publish", f"'{sys.executable}' '{script}' publish {{keys}}")
        command = (*publish, *ONE, *ALONE, "--first", "--only", "long-outage", "--", sys.executable, script)
        self.gives(0, ["passed", "idle (schema registry)"], *command, "retries")
        texts = ["LOST", "the schema registry is down for a minute"]
        self.gives(1, texts, *command, "skips")

    def test_real_time(self):
        self.gives(0, ["passed"], "--real-time", *ONE, *KILLED_AFTER, *consumer("right"))


class Producers(WithKafka):
    def relay(self, *habit):
        script = HERE / "outbox_relay.py"
        publish = f"'{sys.executable}' '{script}' insert {{keys}}"
        options = ("--producer", "--postgres", os.environ["PG"], "--publish", publish, *ALONE)
        return (*options, "--", sys.executable, script, *habit)

    def test_relay_that_marks_rows_last(self):
        for broker, place in (("kafka", "the topic 'orders'"), ("redis", "the stream 'orders'")):
            self.gives(0, ["passed", place, "reached the broker twice"], *ONE, *self.relay(broker))

    def test_relay_that_marks_rows_first(self):
        for broker in ("kafka", "redis"):
            texts = ["LOST", "it never reaches the broker"]
            self.gives(1, texts, "--first", *KILLED_BEFORE, *self.relay(broker, "marks_first"))


if __name__ == "__main__":
    unittest.main()
