"""The workers in examples/workers get the right verdict. libraries.sh runs this file."""

import json
import os
import shutil
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

EXAMPLES = Path(__file__).resolve().parents[2] / "examples" / "workers"
# kombu 5.3.7 stops polling when Python collects a connection that failed during an outage, if that happens
# after the reconnect. This makes it happen then, and not by chance.
COLLECT_GARBAGE_AT_EACH_TASK = """
import gc
from celery.signals import task_received
gc.disable()
task_received.connect(lambda **_: gc.collect(), weak=False)
"""


class WithExample(unittest.TestCase):
    def install(self, name, *commands):
        """Copies an example into a new folder, and runs the commands that install it there."""
        scratch = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.folder = scratch / name
        shutil.copytree(EXAMPLES / name, self.folder)
        (scratch / "redeliver").symlink_to(os.environ["REDELIVER"])
        self.path = f"{scratch}:{self.folder}/venv/bin:{os.environ['PATH']}"
        for command in commands:
            done = subprocess.run(
                command, shell=True, cwd=self.folder, capture_output=True, text=True, check=False
            )
            self.assertEqual(done.returncode, 0, f"{command}: {done.stdout}{done.stderr}")

    def install_python(self, name, requirements="requirements.txt"):
        self.install(name, "python3 -m venv venv", f"venv/bin/pip install --requirement {requirements}")


class JobStorage(WithExample):
    """As an application, an example differs only in its own data, and never in its library's."""

    def check(self, library, worker, request="python3 shop.py {key}"):
        options = ["--redis", "real", "--restart", "--only", "killed-before", "--jobs", "1", "--json"]
        done = subprocess.run(
            ["redeliver", "test", "--service", f"worker: {worker}", "--request", request, *options],
            cwd=self.folder,
            env={**os.environ, "PATH": self.path, "FORM": "right"},
            capture_output=True,
            text=True,
            check=False,
        )
        self.assertIn(done.returncode, (0, 1), done.stdout + done.stderr)
        report = json.loads(done.stdout)
        self.assertIn(f"the storage of {library} ", " ".join(report["notes"]))
        rows = report["baseline_changes"] + [
            row for each in report.get("endings", []) for row in each["rows"]
        ]
        self.assertEqual([row for row in rows if " in Redis paid:" not in row], [])

    def test_python(self):
        for library, worker in {
            "arq": "arq shop.WorkerSettings",
            "Celery": "celery --app shop worker --concurrency 1",
            "Dramatiq": "dramatiq shop --processes 1 --threads 1",
            "Huey": "huey_consumer shop.huey --workers 1",
            "RQ": "rq worker",
            "SAQ": "saq shop.settings",
            "Taskiq": "taskiq worker shop:broker --workers 1",
        }.items():
            with self.subTest(library):
                self.install_python(library.lower())
                self.check(library, worker)

    def test_node(self):
        for library in ("Bee-Queue", "BullMQ"):
            with self.subTest(library):
                self.install(library.lower(), "npm ci")
                self.check(library, "node worker.mjs", "node publish.mjs {key}")

    def test_asynq(self):
        self.install("asynq", "./build.sh")
        self.check("asynq", "./worker", "./worker publish {key}")

    def test_sidekiq(self):
        self.install("sidekiq")
        self.check("Sidekiq", "sidekiq --require ./worker.rb --concurrency 1", "ruby publish.rb {key}")


class Libraries(WithExample):
    def check(self, form, findings, *options, **variables):
        """Runs test.sh to its end, and expects exactly these findings."""
        began = time.monotonic()
        done = subprocess.run(
            ["./test.sh", form, "--json", *options],
            cwd=self.folder,
            env={**os.environ, "PATH": self.path, **variables},
            capture_output=True,
            text=True,
            check=False,
        )
        self.assertEqual(done.returncode, 1 if findings else 0, done.stdout + done.stderr)
        report = json.loads(done.stdout)
        print(
            f"{self.folder.name} {form} {' '.join(options)}: {len(report['tried'])} trials in "
            f"{time.monotonic() - began:.0f} s, {' '.join(sorted(findings)) or 'no finding'}",
            file=sys.stderr,
        )
        confirmed = {each["what"] for each in report["findings"] if each["confirmed"]}
        self.assertEqual(confirmed, findings, done.stdout)
        return report

    def check_both_forms(self, line=None):
        self.check("right", set())
        report = self.check("wrong", {"TWICE"}, "--first")
        if line:
            self.assertIn(line, report["findings"][0]["source"][0]["code"])

    def check_without(self, setting, file, fault, shape):
        """The right form needs the setting that the manual names for this shape."""
        path = self.folder / file
        path.write_text(path.read_text().replace(setting, ""))
        findings = self.check("right", {"LOST"}, "--only", fault)["findings"]
        self.assertEqual(findings[0]["shape"], shape)

    def test_arq(self):
        self.install_python("arq")
        self.check_both_forms()

    def test_asynq(self):
        self.install("asynq", "./build.sh")
        self.check_both_forms()

    def test_bee_queue(self):
        self.install("bee-queue", "npm ci")
        self.check_both_forms()

    def test_bullmq(self):
        self.install("bullmq", "npm ci")
        self.check_both_forms("connection.incr(key)")

    def test_bullmq_needs_attempts(self):
        self.install("bullmq", "npm ci")
        self.check("right", set(), "--only", "memory-full")
        self.check_without("attempts: 5, ", "publish.mjs", "memory-full", "error")

    def test_bullmq_6_1_2_goes_deaf(self):
        self.install("bullmq", "npm install --save-exact bullmq@6.1.2")
        self.check("right", {"DEAF"})

    def test_celery(self):
        self.install_python("celery")
        self.check_both_forms("redis.incr(")
        self.check_without("task_acks_late=True,", "shop.py", "killed-before", "gap")

    def test_celery_with_kombu_5_3_7_goes_deaf(self):
        for requirements, findings in (("requirements-old.txt", {"DEAF"}), ("requirements.txt", set())):
            self.install_python("celery", requirements)
            with (self.folder / "shop.py").open("a") as shop:
                shop.write(COLLECT_GARBAGE_AT_EACH_TASK)
            self.check("right", findings, "--only", "outage")

    def test_dramatiq(self):
        self.install_python("dramatiq")
        self.check_both_forms()
        report = self.check("wrong", {"TWICE"}, "--only", "killed-before", DELAY_MS="1000")
        broken = {each["fault"]["command"] for each in report["tried"] if each["outcome"] == "broken"}
        self.assertIn("EVAL ack", broken)

    def test_faststream(self):
        self.install_python("faststream")
        self.check_both_forms()

    def test_faststream_0_6_3_never_claims(self):
        self.install_python("faststream", "requirements-old.txt")
        self.check("right", {"STUCK"})

    def test_graphile_worker(self):
        self.install("graphile-worker", "npm ci")
        self.check_both_forms()

    def test_pg_boss(self):
        self.install("pg-boss", "npm ci")
        self.check_both_forms()

    def test_pg_boss_with_a_backlog(self):
        """Its pool closes a connection while redeliver reads it."""
        self.install("pg-boss", "npm ci")
        self.check("right", set(), "--only", "backlog", "--horizon", "30m")

    def test_procrastinate(self):
        self.install_python("procrastinate")
        self.check_both_forms()

    def test_huey(self):
        self.install_python("huey")
        self.check_both_forms()

    def test_rq(self):
        self.install_python("rq")
        self.check_both_forms("redis.incr(")
        self.check_without(", retry=rq.Retry(max=5)", "shop.py", "killed-before", "gap")

    def test_rq_1_10_0_strands_a_job(self):
        self.install_python("rq", "requirements-old.txt")
        self.check("right", {"STUCK", "DEAF"})

    def test_saq(self):
        self.install_python("saq")
        self.check_both_forms()

    def test_saq_0_12_4_aborts_a_job(self):
        self.install_python("saq", "requirements-old.txt")
        self.check("right", {"LOST"})

    def test_sidekiq(self):
        self.install("sidekiq")
        self.check_both_forms("incr")

    def test_spring(self):
        self.install("spring", "mvn --quiet package")
        self.check("right", set())
        # The poison message cancels the listener, so no fault is needed.
        self.assertNotIn("fault", self.check("wrong", {"DEAF"})["findings"][0])

    def test_taskiq(self):
        self.install_python("taskiq")
        self.check("right", set())
        self.check_every_victim_is_named()

    def test_taskiq_0_5_5_loses_prefetched_tasks(self):
        self.install_python("taskiq", "requirements-old.txt")
        self.check_every_victim_is_named()

    def check_every_victim_is_named(self):
        report = self.check("wrong", {"LOST"}, "--workers", "1", "--only", "killed-before", MESSAGES="2")
        self.assertGreater(len(report["findings"][0]["other_messages"]), 0)

    def test_watermill(self):
        self.install("watermill", "go build")
        self.check_both_forms()


if __name__ == "__main__":
    unittest.main()
