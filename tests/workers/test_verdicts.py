"""The right verdict of `redeliver test` for workers that are easy to misjudge. verdicts.sh runs this.

It needs REDELIVER, and PG with the tables paid, paid_once and paid_uuid. The class Libraries also needs
ARQ_BIN, because arq wants an older redis-py. REDELIVER_OPTIONS adds options to every run.
"""

import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
ONE = ("--messages", "1")
KILLED_BEFORE = ("--only", "killed-before")
KILLED_AFTER = ("--only", "killed-after")
# For a test that reads what its worker has written.
REAL_FOLDER = ("--allow-path", ".")


def stream_worker(*habit):
    return ("--", sys.executable, HERE / "stream_habits.py", "{name}", *habit)


def queue_worker(habit):
    script = HERE / "queue_habits.py"
    return (
        "--publish",
        f"'{sys.executable}' '{script}' {habit} {{keys}}",
        "--",
        sys.executable,
        script,
        habit,
    )


def rows_of(table):
    return ("--postgres", os.environ["PG"], "--effects", f"select order_id from {table}")


class InAFolder(unittest.TestCase):
    # Only ends a run that hangs.
    most_seconds = 400

    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        (self.folder / "done").mkdir()

    def start(self, *arguments, **environment):
        options = [] if "--case" in arguments else os.environ.get("REDELIVER_OPTIONS", "").split()
        process = subprocess.Popen(
            [os.environ["REDELIVER"], "test", "--verbose", *options, *arguments],
            cwd=self.folder,
            env=os.environ | environment,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
        )
        self.enterContext(process)
        self.addCleanup(process.kill)
        return process

    def expect_of(self, process, code, *texts):
        output = process.communicate(timeout=self.most_seconds)[0]
        self.assertEqual(process.returncode, code, output)
        for text in texts:
            self.assertIn(text, " ".join(output.split()))
        return output

    def expect(self, code, text, *arguments, **environment):
        return self.expect_of(self.start(*arguments, **environment), code, text)

    def processes(self):
        found = []
        for link in Path("/proc").glob("[0-9]*/cwd"):
            try:
                if link.readlink() == self.folder:
                    found.append(link)
            except OSError:
                continue
        return found


class NoUntruePass(InAFolder):
    def test_pickled_job(self):
        self.expect(1, "LOST", "--effects-output", ".", *ONE, *KILLED_AFTER, *queue_worker("pickled"))

    def test_payload_that_cannot_be_decoded(self):
        self.expect(1, "LOST", "--effects-output", ".", *KILLED_AFTER, *queue_worker("scrambled"))

    def test_acknowledgement_by_job_number(self):
        output = self.expect(
            1, "TWICE", "--effects-output", ".", *ONE, *KILLED_BEFORE, *queue_worker("numbered")
        )
        self.assertIn("LREM", output)

    def test_no_request_settles(self):
        arguments = ("--effects-output", ".", "--workers", "1", "--patience", "2", "--only", "paused", *ONE)
        self.expect(2, "no step settles a message", *arguments, *queue_worker("cursor"))

    def test_step_that_names_no_message(self):
        worker = stream_worker("marks_by_hash")
        self.expect(1, "killed after SETNX seen:*", "--effects", "ls done", *KILLED_AFTER, *worker)
        self.expect(1, "LOST", "--case", "out/lost-o-1.json", *worker)

    def test_encoded_call_beside_an_idempotent_one(self):
        for form in ("percent", "gzip", "newline"):
            with self.subTest(form):
                self.expect(
                    1, "twice in the calls 'POST /mail'", *ONE, *KILLED_BEFORE, *stream_worker("mails", form)
                )

    def test_advice_names_the_call_without_a_key(self):
        worker = stream_worker("mails", "percent")
        self.expect(1, "It must be safe to repeat the calls 'POST /mail'.", *ONE, *KILLED_BEFORE, *worker)

    def test_call_that_names_no_message(self):
        worker = stream_worker("mails", "hashed")
        self.expect(2, "POST /mail gets 2 calls instead of 1", *ONE, *KILLED_BEFORE, *worker)
        self.expect(1, "TWICE", "--effects-in", "POST /mail", *KILLED_BEFORE, *worker)

    def test_idempotency_key_with_another_body(self):
        self.expect(1, "STUCK", *ONE, *KILLED_BEFORE, *stream_worker("reuses_key"))

    def test_look_before_insert(self):
        uuids = ("--message", "order=00000000-0000-4000-8000-{n:12}", *rows_of("paid_uuid"))
        for how, options in (("slow", rows_of("paid")), ("copy", rows_of("paid")), ("uuid", uuids)):
            with self.subTest(how):
                self.expect(
                    1, "TWICE", *options, *ONE, "--only", "paused", *stream_worker("looks_first", how)
                )

    def test_database_that_is_not_used(self):
        self.expect(
            2, "--postgres is given", "--postgres", os.environ["PG"], *KILLED_AFTER, *stream_worker("adds")
        )

    def test_printed_effect(self):
        self.expect(
            1, "TWICE", "--effects-output", "^charged ", *ONE, *KILLED_BEFORE, *stream_worker("prints")
        )

    def test_effect_that_expires_while_time_is_skipped(self):
        options = ("--effects-in", "paid:{}", *ONE, *KILLED_BEFORE)
        self.expect(1, "TWICE", *options, *stream_worker("expires", "counts"))

    def test_three_increments_are_three_effects(self):
        for amounts in ("1,1,1", "999,999"):
            worker = stream_worker("increments", amounts)
            self.expect_of(self.start(*ONE, *KILLED_BEFORE, *worker), 1, "TWICE", "without any fault")

    def test_an_amount_is_one_effect_until_it_is_added_again(self):
        for amounts in ("2", "3", "100,19", "n"):
            options = ("--messages", "2", "--first", *KILLED_BEFORE)
            output = self.expect_of(self.start(*options, *stream_worker("increments", amounts)), 1, "TWICE")
            self.assertNotIn("without any fault", output)

    def test_key_across_two_lines_of_a_mail(self):
        self.expect(1, "TWICE", "--smtp", *ONE, *KILLED_BEFORE, *stream_worker("sends_wrapped_mail"))

    def test_two_runs_in_one_folder(self):
        options = ("--effects", "ls done", *KILLED_AFTER)
        right = self.start(*options, "--messages", "10", "--out", "other", *stream_worker("touches"))
        self.expect(1, "LOST", *options, *ONE, *stream_worker("acknowledges_first"))
        self.expect_of(right, 0)

    def test_worker_that_survives_its_kill(self):
        launcher = self.start(
            *("--no-isolation", "--workers", "1"),
            *("--", "sh", "-c", "echo {port} > port.new; mv port.new port; sleep 60"),
        )
        while not (self.folder / "port").exists():
            time.sleep(0.05)
        address = {"REDIS_HOST": "127.0.0.1", "REDIS_PORT": (self.folder / "port").read_text().strip()}
        outside = subprocess.Popen(
            stream_worker("adds")[1:], env=os.environ | address, stderr=subprocess.DEVNULL
        )
        self.enterContext(outside)
        self.addCleanup(outside.kill)
        self.expect_of(launcher, 64, "Run redeliver inside the container")


class NoFalseAlarm(InAFolder):
    def passes(self, *arguments, **environment):
        self.expect(0, "passed", *ONE, *arguments, **environment)

    def test_polling_queue(self):
        self.passes("--effects-in", "paid", *KILLED_BEFORE, "--only", "paused", *queue_worker("polls"))

    def test_job_in_a_string_key(self):
        self.passes("--effects-in", "paid", *KILLED_AFTER, *queue_worker("by_id"))

    def test_back_off_beside_a_claimer(self):
        self.passes("--workers", "1", "--only", "request-lost", *stream_worker("adds", "backs_off"))

    def test_sleeping_thread(self):
        self.passes("--only", "request-lost", *KILLED_AFTER, *stream_worker("adds", "sleeping_thread"))

    def test_start_that_is_slower_than_patience(self):
        self.passes("--patience", "2", "--only", "answer-lost", *stream_worker("adds", "slow_start"))

    def test_slow_effects_command(self):
        self.passes("--effects", "sleep 1; ls done", "--only", "answer-lost", *stream_worker("touches"))

    def test_effect_that_expires(self):
        self.passes("--effects-in", "paid:{}", "--only", "terminated", *stream_worker("expires"))

    def test_key_that_is_a_bare_number(self):
        self.passes("--message", "order={n}", *KILLED_AFTER, *stream_worker("waits_for_replica"))

    def test_wait_with_a_real_server_and_a_space_in_tmpdir(self):
        (self.folder / "a b").mkdir()
        worker = stream_worker("waits_for_replica")
        self.passes("--redis", "real", *KILLED_AFTER, *worker, TMPDIR=str(self.folder / "a b"))

    def test_users_and_databases(self):
        for broker in ((), ("--redis", "real")):
            for how in ("user", "db"):
                with self.subTest(how, broker=broker):
                    self.passes(
                        *broker, "--workers", "1", *KILLED_AFTER, *stream_worker("uses_redis_py", how)
                    )

    def test_large_batch(self):
        self.passes(
            *rows_of("paid_once"), "--workers", "1", "--only", "terminated", *stream_worker("writes_a_batch")
        )

    def test_database_that_remembers_an_earlier_run(self):
        for _ in range(2):
            options = ("--postgres", os.environ["PG"], "--message", "order=r-{n}", "--only", "failed")
            self.passes(*options, *stream_worker("remembers"))

    def test_url_with_a_driver(self):
        url = os.environ["PG"].replace("postgres://", "postgresql+psycopg://")
        options = ("--postgres", url, *rows_of("paid_once")[2:], "--workers", "1", *KILLED_AFTER)
        self.passes(*options, *stream_worker("uses_sqlalchemy"))

    def test_run_without_any_fault_is_inconclusive(self):
        self.expect(2, "has no step for: 'failed'", "--only", "failed", *stream_worker("adds"))

    def test_newer_servers(self):
        if not os.environ.get("NEWER_SERVERS"):
            self.skipTest("NEWER_SERVERS names no folder with redis8/ and valkey/")
        for server, habit in (("redis8", "claim_option"), ("valkey", "")):
            with self.subTest(server):
                path = f"{os.environ['NEWER_SERVERS']}/{server}/bin:{os.environ['PATH']}"
                self.passes("--redis", "real", *KILLED_BEFORE, *stream_worker("adds", habit), PATH=path)


class ClearRefusals(InAFolder):
    def test_tls_and_lua(self):
        self.expect(64, "with TLS: add --tls", *stream_worker("uses_redis_py", "tls"))
        self.expect(64, "add --redis real", *stream_worker("uses_redis_py", "lock"))

    def test_input_without_end(self):
        self.expect(64, "more than 64 MiB", "--workers", "1", *stream_worker("floods"))
        self.expect(64, "more than 64 MiB", "--effects", "yes o-1", *stream_worker("adds"))

    def test_cause_above_the_stack(self):
        script = (
            r"printf '\033[31mError\033[0m: no settings\n    at load\n  code: 1,\n  path: 2\nNode.js v20\n'"
        )
        output = self.expect(64, "Error: no settings", "--workers", "1", "--", "sh", "-c", script)
        self.assertNotIn("[31m", output)
        self.assertIn("at load", (self.folder / "out/failed/worker-1.log").read_text())

    def test_replay_line_with_a_line_break(self):
        worker = ("--", "sh", "-c", 'cd .\nexec "$@"', "sh", *stream_worker("prints")[1:])
        output = self.expect(1, "TWICE", "--effects-output", "charged", *ONE, *KILLED_BEFORE, *worker)
        line = next(each for each in output.splitlines() if each.startswith("replay "))
        command = line.replace("replay     redeliver", '"$REDELIVER"')
        replayed = subprocess.run(["bash", "-c", command], cwd=self.folder, capture_output=True, check=False)
        self.assertEqual(replayed.returncode, 1, replayed.stderr)

    def test_seconds_end_a_start_up(self):
        self.expect(2, "--seconds ran out", "--seconds", "1", "--", "sleep", "1000")

    def test_no_signal_leaves_a_process(self):
        for number, code in ((signal.SIGHUP, 129), (signal.SIGKILL, -9)):
            with self.subTest(number):
                worker = (
                    "--",
                    "sh",
                    "-c",
                    'setsid sleep 1000 & "$@"; echo',
                    "sh",
                    *stream_worker("adds")[1:],
                )
                process = self.start("--messages", "20", *worker)
                self.assertIn("baseline", process.stdout.readline())
                process.send_signal(number)
                self.expect_of(process, code)
                for _ in range(100):
                    time.sleep(0.1 if self.processes() else 0)
                self.assertEqual(self.processes(), [])


class Libraries(InAFolder):
    def finds(self, finding, folder, module, *command):
        shutil.copy(HERE / f"libraries/{module}.py", self.folder)
        publish = ("--publish", f"'{folder}/python3' {module}.py {{keys}}", "--effects-output", "^charged")
        self.expect(
            1, finding, *publish, *ONE, "--restart", "--first", "--", Path(folder, command[0]), *command[1:]
        )

    def test_arq(self):
        self.finds("TWICE", os.environ["ARQ_BIN"], "arq_shop", "arq", "arq_shop.Settings")

    def test_dramatiq(self):
        self.finds(
            "TWICE", Path(sys.executable).parent, "dramatiq_shop", "dramatiq", "dramatiq_shop", "-p1", "-t1"
        )

    def test_huey(self):
        self.finds("LOST", Path(sys.executable).parent, "huey_shop", "huey_consumer", "huey_shop.huey")


if __name__ == "__main__":
    unittest.main()
