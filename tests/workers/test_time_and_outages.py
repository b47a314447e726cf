"""Skipped time, outages, duplicates, deaf workers and parallel trials. verdicts.sh runs this.

It needs REDELIVER. No test depends on how long it takes.
"""

import contextlib
import json
import socket
import subprocess
import sys
import unittest

from test_verdicts import HERE, KILLED_AFTER, KILLED_BEFORE, ONE, REAL_FOLDER, InAFolder

ALONE = ("--workers", "1")
PAID = ("--effects-in", "paid")
# Once in a run, redeliver waits this long for a worker that does not read.
BRIEFLY = ("--patience", "2")
REAL_TIME = "workers run in real time"


def worker(*habit):
    return ("--", sys.executable, HERE / "timed_worker.py", "{name}", *habit)


class WithOneMessage(InAFolder):
    def gives(self, code, texts, *arguments):
        """Returns the output without its line breaks."""
        return " ".join(self.expect_of(self.start(*ONE, *arguments), code, *texts).split())

    def passes(self, *arguments):
        return self.gives(0, ["passed"], *arguments)


class SkippedTime(WithOneMessage):
    def test_timer_of_ten_minutes(self):
        arguments = (*PAID, *ALONE, "--only", "answer-lost", *worker("claims_every_ten_minutes"))
        self.assertNotIn(REAL_TIME, self.passes(*arguments))
        self.gives(1, ["STUCK", "after 60 s"], "--horizon", "60", "--first", *arguments)

    def test_short_timer_that_each_poll_restarts(self):
        self.passes(*PAID, *ALONE, *KILLED_BEFORE, *worker("claims_between_polls"))

    def test_lock_that_expires_after_a_day(self):
        self.passes(*PAID, *ALONE, *KILLED_AFTER, *worker("locks_for_a_day"))

    def test_timeout_around_a_blocking_read(self):
        self.passes(*PAID, *ALONE, "--only", "answer-lost", *worker("exits_on_timeout"))

    def test_reply_comes_before_the_timeout_of_another_thread(self):
        for waiter in ("event_loop", "future"):
            options = (*REAL_FOLDER, *PAID, *ALONE, "--only", "answer-lost")
            self.passes(*options, *worker("notes_timeouts", waiter))
            self.assertFalse((self.folder / "timed-out").exists(), waiter)

    def test_real_time_on_request(self):
        output = self.passes("--real-time", *PAID, *ALONE, *KILLED_BEFORE, *worker("consume"))
        self.assertIn(REAL_TIME + ", because --real-time is given", output)

    def test_statically_linked_worker(self):
        build = ("cc", "-static", "-o", self.folder / "static", HERE / "static_worker.c")
        subprocess.run(build, check=True)
        output = self.passes("--effects-output", "^charged", *ALONE, *KILLED_AFTER, "--", "./static")
        self.assertIn(REAL_TIME + ", because the worker ignores the preloaded clock", output)


class DeafWorkers(WithOneMessage):
    def finds_dead_thread(self, *options):
        command = worker("loses_its_thread")
        output = self.gives(
            1, ["DEAF", "is alive"], *PAID, *options, "--only", "answer-lost", "--first", *command
        )
        case = self.folder / "out/deaf.json"
        self.assertIn("no_worker_goes_deaf", (self.folder / "out/deaf/report.html").read_text())
        self.expect(1, "DEAF", "--case", case, *command)
        self.expect(0, "held", "--case", case, *worker("consume"))
        return output

    def test_thread_that_dies(self):
        self.assertNotIn("another worker hides", self.finds_dead_thread(*ALONE))

    def test_thread_that_dies_beside_another_worker(self):
        self.assertIn("another worker hides", self.finds_dead_thread())

    def test_poison_message(self):
        options = (*PAID, *BRIEFLY, "--poison", "order=p-{n}", *KILLED_AFTER, "--first")
        self.gives(1, ["DEAF", "the poison message arrives"], *options, *worker("chokes"))

    def test_standby_is_not_deaf(self):
        self.passes(*PAID, *BRIEFLY, "--only", "answer-lost", *worker("stands_by"))


class Outages(WithOneMessage):
    def test_worker_that_reconnects(self):
        self.assertNotIn("was restarted", self.passes(*PAID, "--only", "outage", *worker("consume")))

    def test_worker_that_exits_is_restarted(self):
        output = self.passes(*PAID, *ALONE, "--only", "short-outage", *worker("exits"))
        self.assertIn("a worker exited because of an outage of Redis, and was restarted", output)

    def test_http_stub(self):
        self.passes(*ALONE, "--only", "long-outage", *worker("charges"))
        gives_up = worker("charges", "gives_up")
        self.passes(*ALONE, "--only", "short-outage", *gives_up)
        texts = ["LOST", "the HTTP stub is down for a minute"]
        self.gives(1, texts, *ALONE, "--only", "long-outage", "--first", *gives_up)

    def test_empty_restart(self):
        options = (*PAID, *ALONE, "--only", "failed", "--with", "empty-restart")
        self.gives(1, ["DEAF", "the broker restarts without its data"], *options, *worker("retries_errors"))
        self.passes(*options, *worker("retries_errors", "creates_group"))


class Duplicates(WithOneMessage):
    def test_deduplication(self):
        options = ("--effects-in", "paid:{}", *ALONE, "--only", "published-twice", "--first")
        self.gives(1, ["TWICE", "published a second time"], *options, *worker("deduplicates", "entry_id"))
        self.passes(*options, *worker("deduplicates", "order"))


class ParallelTrials(WithOneMessage):
    def test_worker_with_a_fixed_port(self):
        # Below the ports that the kernel hands out, or a client could take it while the worker restarts.
        for port in map(str, range(23000, 24000)):
            with contextlib.suppress(OSError), socket.create_server(("127.0.0.1", int(port))):
                break
        options = (*PAID, *ALONE, *KILLED_BEFORE, *KILLED_AFTER)
        command = worker("binds_a_port", port)
        self.assertNotIn("one at a time", self.passes(*options, *command))
        self.assertIn("trials ran one at a time", self.passes("--no-isolation", *options, *command))
        self.assertNotIn("one at a time", self.passes("--no-isolation", *options, *worker("consume")))


class FilesOfAnyAge(WithOneMessage):
    """The worker's idempotency key is the id of the entry, which a second publish changes."""

    WORKER = ("--", sys.executable, HERE / "stream_habits.py", "{name}", "charges_by_entry")
    # To be quick, leave out most kinds. Unlike --only, this names none that an older file lacked.
    OTHERS = (
        "killed-before",
        "killed-after",
        "request-lost",
        "answer-lost",
        "paused",
        "terminated",
        "outage",
    )
    QUICK = ("--first", *(word for kind in (*OTHERS, "slow") for word in ("--without", kind)))

    def test_worker_file(self):
        for version in (None, 1, 5, 7, 10, 13, 14, 15):
            with self.subTest(version):
                document = {"command": [str(word) for word in self.WORKER[1:]]}
                document |= {"worker_file": version} if version else {}
                (self.folder / "worker.json").write_text(json.dumps(document))
                self.gives(1, ["TWICE", "published twice"], "worker.json", *self.QUICK)

    def test_accept_file(self):
        for text in ("", *(f"version {each}\n" for each in (1, 2, 5, 7, 10, 11, 12))):
            with self.subTest(text):
                (self.folder / "known.txt").write_text(text)
                self.gives(
                    1, ["TWICE", "published twice"], "--accept", "known.txt", *self.QUICK, *self.WORKER
                )


if __name__ == "__main__":
    unittest.main()
