"""A right and a wrong consumer on each common Kafka client get their verdicts. kafka_clients.sh runs this.

It needs REDELIVER, and KAFKA_CLIENTS with a built copy of the folder kafka_clients.
"""

import json
import os
import unittest
from pathlib import Path

from test_verdicts import ONE, InAFolder

CLIENTS = Path(os.environ["KAFKA_CLIENTS"])
ALONE = ("--workers", "1")
CRASHES = ("killed-before", "killed-after", "killed-late")


def only(*kinds):
    return tuple(word for kind in kinds for word in ("--only", kind))


def python(script, *habit):
    return ("--", CLIENTS / "python/venv/bin/python3", CLIENTS / "python" / script, *habit)


def kafkajs(habit):
    return ("--", "node", CLIENTS / "node/worker.mjs", habit)


def go(client, habit):
    return ("--", CLIENTS / "go/worker", client, habit)


def java(habit):
    quick_start = ("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC")
    return (
        "--",
        "java",
        *quick_start,
        "-classpath",
        f"{CLIENTS}/java:{CLIENTS}/java/jars/*",
        "Worker",
        habit,
    )


def faults_with(outcome, report):
    """Returns the kind and the step of each fault whose trial had this outcome."""
    trials = (each for each in report["tried"] if each["outcome"] == outcome)
    return {(each["fault"]["kind"], each["fault"]["command"]) for each in trials}


class WithClients(InAFolder):
    def finds(self, findings, *arguments, jobs=2):
        """Expects exactly these findings, each of them confirmed, and returns the report."""
        process = self.start("--json", "--jobs", str(jobs), *arguments)
        output = self.expect_of(process, 1 if findings else 0)
        report = json.loads(output[output.index("{\n") :])
        found = {(each["what"], each["confirmed"]) for each in report["findings"]}
        self.assertEqual(found, {(each, True) for each in findings}, output)
        return report

    def passes(self, *arguments, jobs=2):
        report = self.finds(set(), *arguments, jobs=jobs)
        self.assertEqual({each["outcome"] for each in report["tried"]}, {"as_promised"}, report)
        return report


class Clients(WithClients):
    def check_right_form(self, command):
        self.passes(*ONE, *ALONE, *only(*CRASHES, "answer-lost", "failed", "expelled"), *command)

    def check_loss(self, kind, command):
        """The message is lost when this fault keeps the call from reaching the service."""
        report = self.finds({"LOST"}, *ONE, *ALONE, *only(kind), *command)
        self.assertIn((kind.replace("-", " "), "POST /charges"), faults_with("broken", report))

    def test_aiokafka(self):
        self.check_right_form(python("aiokafka_worker.py", "right"))

    def test_aiokafka_with_its_default_auto_commit(self):
        self.check_loss("killed-late", python("aiokafka_worker.py", "auto_commit"))

    def test_kafkajs(self):
        self.check_right_form(kafkajs("right"))

    def test_kafkajs_without_await(self):
        self.check_loss("killed-late", kafkajs("no_await"))

    def test_java(self):
        self.check_right_form(java("right"))

    def test_java_with_auto_commit_and_an_executor(self):
        self.check_loss("killed-late", java("executor"))

    def test_kafka_go(self):
        self.check_right_form(go("kafka-go", "right"))

    def test_kafka_go_with_read_message(self):
        self.check_loss("killed-before", go("kafka-go", "read_message"))

    def test_kafka_go_with_a_writer_that_asks_for_no_acks(self):
        # Under an outage, the verdict depends on whether the record or the commit leaves the client first.
        options = (*ONE, *ALONE, "--topic", "orders", "--topic", "copies", *only("request-lost"))
        report = self.finds({"LOST", "TWICE"}, *options, *go("kafka-go", "copies_without_acks"))
        broken = {
            each["fault"]["command"]: each["breaches"][0]["what"]
            for each in report["tried"]
            if "breaches" in each
        }
        self.assertEqual(broken, {"Produce copies": "LOST", "OffsetCommit orders": "TWICE"})

    def test_franz_go(self):
        self.check_right_form(go("franz-go", "right"))

    def test_franz_go_with_greedy_auto_commit(self):
        self.check_loss("killed-late", go("franz-go", "greedy_commit"))

    def test_sarama(self):
        self.check_right_form(go("sarama", "right"))

    def test_sarama_that_marks_before_the_work(self):
        self.check_loss("killed-late", go("sarama", "marks_first"))


if __name__ == "__main__":
    unittest.main()
