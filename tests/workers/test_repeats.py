"""Each program gets the same verdict five times on an idle machine, and five times beside eight busy loops.

kafka_clients.sh runs this. Let nothing else run meanwhile.
"""

import json
import os
import shlex
import shutil
import subprocess
import sys
import time
import unittest

from test_kafka_clients import go, java, kafkajs, only
from test_verdicts import HERE, ONE, InAFolder

RUNS = 5
BUSY_LOOPS = 8
PYTHON = os.environ["WORKERS_PYTHON"]
QUICKSTART = HERE.parents[1] / "examples/quickstart/worker.py"
# Between them, these need a restart, a reconnect, a takeover and a long wait.
FAULTS = only("killed-before", "answer-lost", "paused", "long-outage")


def application(design):
    script = shlex.join([PYTHON, str(HERE / "ending_service.py")])
    request = ("--request", f"curl -sf -X POST localhost:5000/{design}/{{key}}")
    return (
        "--service",
        f"api: {script} api",
        "--postgres",
        "empty",
        "--set-up",
        f"{script} schema",
        *request,
    )


class Repeats(InAFolder):
    def verdict(self, arguments):
        process = self.start("--json", *(() if "--request" in arguments else ONE), *arguments)
        output = process.communicate(timeout=900)[0]
        self.assertIn("{\n", output)
        report = json.loads(output[output.index("{\n") :])
        findings = {(each["what"], each["confirmed"]) for each in report["findings"]}
        return (process.returncode, findings), output

    def repeat(self, findings, *arguments):
        expected = (1 if findings else 0, {(each, True) for each in findings})
        for loops in (0, BUSY_LOOPS):
            # Linux may share the processors out by session, and each worker has one of its own.
            spin = ["sh", "-c", "while :; do :; done"]
            busy = [subprocess.Popen(spin, start_new_session=True) for _ in range(loops)]
            try:
                began = time.monotonic()
                for run in range(RUNS):
                    verdict, output = self.verdict(arguments)
                    self.assertEqual(verdict, expected, f"run {run + 1}, {loops} busy loops: {output}")
                seconds = (time.monotonic() - began) / RUNS
                print(f"{seconds:.1f} s a run beside {loops} busy loops", file=sys.stderr)
            finally:
                for loop in busy:
                    loop.kill()
                    loop.wait()

    def test_right_python_on_redis(self):
        self.repeat(set(), *FAULTS, "--", PYTHON, QUICKSTART)

    def test_right_node_on_rabbitmq(self):
        shutil.copy(HERE / "rabbitmq_client/worker.mjs", self.folder)
        install = ("npm", "install", "--silent", "--prefix", self.folder, "rabbitmq-client@3.3.0")
        subprocess.run(install, check=True)
        self.repeat(set(), *FAULTS, "--", "node", "worker.mjs")

    def test_right_go_on_kafka(self):
        self.repeat(set(), *FAULTS, *go("franz-go", "right"))

    def test_right_jvm_on_kafka(self):
        self.repeat(set(), *FAULTS, *java("right"))

    def test_wrong_python_on_sqs(self):
        worker = ("--effects", "ls done", "--", PYTHON, HERE / "sqs_worker.py", "deletes_first")
        self.repeat({"LOST"}, "--broker", "sqs", *only("killed-after", "paused"), *worker)

    def test_wrong_node_on_kafka(self):
        self.repeat({"LOST"}, *only("killed-late", "paused"), *kafkajs("no_await"))

    def test_wrong_go_on_kafka(self):
        self.repeat({"LOST"}, *only("killed-before", "paused"), *go("kafka-go", "read_message"))

    def test_wrong_jvm_on_kafka(self):
        self.repeat({"LOST"}, "--workers", "1", *only("killed-late"), *java("executor"))

    def test_right_application_with_a_date(self):
        self.repeat(
            set(), *only("answer-lost", "request-retried", "requests-overlap"), *application("due_date")
        )

    def test_wrong_application_with_an_amount_that_varies(self):
        self.repeat({"DIFFERENT"}, *only("answer-lost"), *application("debit"))


if __name__ == "__main__":
    unittest.main()
