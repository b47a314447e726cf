"""Frameworks with their default settings complete a run with the right verdict. verdicts.sh runs this."""

import json
import sys
import time

from public_clients import java, node, python
from test_kafka import ALONE
from test_verdicts import ONE, InAFolder

NESTJS = (
    "@nestjs/common@11.2.12 @nestjs/core@11.2.12 @nestjs/microservices@11.2.12 reflect-metadata@0.2.2 "
    "rxjs@7.8.2 kafkajs@2.2.4 amqplib@0.10.9 amqp-connection-manager@4.1.14"
)


class Frameworks(InAFolder):
    def finds(self, findings, options, worker):
        """Expects a complete run with exactly these findings, and returns the kinds of fault that broke."""
        began = time.monotonic()
        output = self.expect_of(self.start("--json", *ONE, *options, "--", *worker), 1 if findings else 0)
        report = json.loads(output[output.index("{\n") :])
        print(f"{len(report['tried'])} trials in {time.monotonic() - began:.0f} s", file=sys.stderr)
        self.assertEqual({each["what"] for each in report["findings"]}, findings, output)
        self.assertEqual(len(report["tried"]), report["planned"])
        return {each["fault"]["kind"] for each in report["tried"] if each["outcome"] != "as_promised"}

    def test_faststream_on_rabbitmq(self):
        self.finds(set(), (), python("faststream_worker.py", "faststream[rabbit]==0.7.8"))

    def test_faust(self):
        worker = python("faust_worker.py", "faust-streaming==0.15.3 aiokafka==0.14.0")
        self.finds(set(), (), (*worker, "worker", "--without-web"))

    def test_kafka_streams_with_a_store(self):
        options = (*ALONE, "--topic", "orders", "--topic", "paid")
        self.finds(set(), options, (*java("streams"), "exactly_once_v2"))

    def test_nestjs_on_kafka(self):
        self.finds(set(), (), (*node("nestjs_worker.mjs", NESTJS), "kafka"))

    def test_nestjs_on_rabbitmq_ignores_a_cancel(self):
        message = ("--message", json.dumps({"pattern": "orders", "data": {"order": "o-{n}"}}))
        self.assertEqual(
            self.finds({"DEAF"}, message, (*node("nestjs_worker.mjs", NESTJS), "rabbitmq")), {"cancelled"}
        )

    def test_platformatic_keeps_its_old_coordinator(self):
        worker = node("platformatic_worker.mjs", "@platformatic/kafka@1.35.0")
        self.assertEqual(self.finds({"DEAF"}, ("--restart",), worker), {"leader moves"})

    def test_quix_streams_exits_when_a_commit_is_refused(self):
        self.finds({"ENDED"}, (), python("quix_worker.py", "quixstreams==3.28.1"))
