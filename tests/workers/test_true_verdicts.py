"""Workers that could crash `redeliver test`, pass wrongly or get the wrong blame. It needs REDELIVER.

CI leaves out the classes whose names end in AtLength.
"""

import json
import os
import shutil
import socket
import subprocess
import sys
import unittest

from test_kafka import consumer
from test_verdicts import HERE, KILLED_AFTER, KILLED_BEFORE, ONE, REAL_FOLDER, InAFolder, queue_worker

ALONE = ("--workers", "1")
# It needs no restart, and so is the quickest fault.
QUICK = ("--only", "published-twice")
POISON = ("--poison", "order=p-{n}")
REAL_TIME = "workers run in real time"


def on_rabbitmq(*habit):
    return ("--broker", "rabbitmq", "--", sys.executable, HERE / "amqp_habits.py", *habit)


def on_redis(*habit):
    return ("--", sys.executable, HERE / "ledger_worker.py", *habit)


class WithOneWorker(InAFolder):
    def gives(self, code, texts, *arguments, **environment):
        """Returns the output without its line breaks."""
        process = self.start(*ONE, *ALONE, *arguments, **environment)
        return " ".join(self.expect_of(process, code, *texts).split())

    def listen(self, address, family=socket.AF_INET):
        return self.enterContext(socket.create_server(address, family=family, backlog=1000))

    def waits(self, how, code, texts):
        build = ("cc", "-O2", "-D_FORTIFY_SOURCE=2", "-o", self.folder / "worker", HERE / "waiting_worker.c")
        subprocess.run(build, check=True)
        options = ("--only", "request-lost", "--horizon", "60", "--first", "--jobs", "1")
        return self.gives(code, texts, *options, "--", "./worker", how)


class NoCrash(WithOneWorker):
    def test_poison_message_that_is_never_acknowledged(self):
        texts = ["STUCK", "this poison message"]
        self.gives(1, texts, *POISON, *QUICK, *on_rabbitmq("holds_poison"))


class NothingSeenIsDropped(WithOneWorker):
    def test_violation_that_does_not_recur(self):
        for jobs in ("1", "2"):
            with self.subTest(jobs=jobs):
                (self.folder / "raced").unlink(missing_ok=True)
                texts = [
                    "TWICE",
                    "a violation was seen and not confirmed",
                    f"logs {jobs}/twice-o-1/worker-1.log",
                ]
                options = (*REAL_FOLDER, "--jobs", jobs, "--out", jobs, *KILLED_BEFORE)
                self.gives(2, texts, *options, *on_rabbitmq("races_once"))
                self.assertIn("raced", (self.folder / jobs / "twice-o-1/worker-1.log").read_text())
                self.assertTrue((self.folder / jobs / "twice-o-1.json").exists())

    def test_unseen_server(self):
        port = str(self.listen(("127.0.0.1", 0)).getsockname()[1])
        text = f"reach outside the test: 127.0.0.1:{port} "
        options = ("--allow-port", port, *QUICK)
        self.gives(0, [text], *options, *on_rabbitmq("mails", port))
        # In real time, redeliver only samples the open sockets, and a brief connection may fall in between.
        self.gives(0, [text], "--real-time", *options, *on_rabbitmq("keeps_connection", port))
        path = str(self.folder / "mail.socket")
        self.listen(path, socket.AF_UNIX)
        options = ("--allow-path", path, *QUICK)
        self.gives(0, [f"reach outside the test: {path} "], *options, *on_rabbitmq("mails", path))

    def test_own_server_is_not_unseen(self):
        self.assertNotIn("outside the test", self.gives(0, [], *QUICK, *on_rabbitmq("calls_itself")))

    def test_result_names_what_else_is_read(self):
        def result(*arguments, **environment):
            return self.gives(0, [], *QUICK, *arguments, **environment).partition("not checked")[2]

        self.assertIn("'refunds'", result("--topic", "orders", *consumer("reads_two_topics")))
        self.assertIn("--queue 'deadlines'", result(*on_rabbitmq("right"), QUEUES="orders deadlines"))
        self.assertIn("--stream 'refunds'", result(*on_redis("reads_two_streams", "refunds")))
        self.assertNotIn("also read", result(*on_redis("right")))


class NoVerdictFromAName(WithOneWorker):
    def drops_poison(self, code, texts, *options, **topics):
        command = ("--broker", "kafka", *POISON, *QUICK, *options, *consumer("drops_poison"))
        return self.gives(code, texts, *command, **topics)

    def test_topic_named_failed_and_its_accept_file(self):
        accept = ("--accept", "new.txt")
        self.drops_poison(1, ["LOST", "reaches no dead-letter topic"], *accept, TOPIC="payment-failed")
        self.assertIn("version 13\nLOST  poison message\n", (self.folder / "new.txt").read_text())
        with (self.folder / "new.txt").open("a") as file:
            file.write("twice  paused  XAKC  # a typo\r")
        texts = ["passed: no new violation", "matched no violation: 'twice paused XAKC # a typo' "]
        self.drops_poison(0, texts, *accept, TOPIC="payment-failed")

    def test_ledger_named_entries(self):
        self.gives(1, ["TWICE", "the list 'entries'"], *QUICK, *on_redis("appends_to", "entries"))

    def test_ledger_named_like_attempts_or_failures(self):
        for name in ("attempts", "failed-payments"):
            texts = ["inconclusive", f"Redis {name} gets 2 new items instead of 1"]
            self.gives(2, texts, *QUICK, *on_redis("appends_to", name))
        (self.folder / "redeliver-accept.txt").write_text("yes  Redis attempts may be written twice\n")
        self.gives(0, ["passed"], *QUICK, "--effects-in", "paid", *on_redis("appends_to", "attempts"))


class NamesAtLength(WithOneWorker):
    drops_poison = NoVerdictFromAName.drops_poison

    def test_retry_topic_that_inherits_the_word(self):
        self.drops_poison(1, ["LOST"], "--topic", "failed", TOPIC="failed", RETRY="failed-later")

    def test_dead_letter_topic_that_a_worker_reads(self):
        texts = ["'orders-dlt', which is taken for a dead-letter queue because of its name"]
        self.drops_poison(0, texts, TOPIC="orders", RETRY="orders-dlt")


class Heartbeats(WithOneWorker):
    def test_work_that_outlasts_the_brokers_default(self):
        texts = ["STUCK", "without any fault", "misses its heartbeats", "two heartbeat timeouts of 60 s"]
        self.gives(1, texts, "--patience", "1", *QUICK, *on_rabbitmq("blocks", "200"))

    def test_long_work_beside_the_heartbeats(self):
        output = self.gives(0, [], "--patience", "1", *QUICK, *on_rabbitmq("works_in_a_thread", "200"))
        self.assertNotIn("heartbeat", output)


class HeartbeatsAtLength(WithOneWorker):
    def test_work_that_outlasts_a_short_timeout(self):
        texts = ["STUCK", "misses its heartbeats", "two heartbeat timeouts of 1 s"]
        self.gives(1, texts, *QUICK, *on_rabbitmq("blocks", "4"), SETTINGS="?heartbeat=1")

    def test_cpu_time_counts_against_the_timeout(self):
        texts = ["STUCK", "misses its heartbeats", "two heartbeat timeouts of 1 s"]
        self.gives(1, texts, *QUICK, *on_rabbitmq("computes", "3"), SETTINGS="?heartbeat=1")
        self.gives(0, ["passed"], *QUICK, *on_rabbitmq("computes", "0.3"), SETTINGS="?heartbeat=1")


class NoFalseDeafness(WithOneWorker):
    def test_bytes_that_are_still_in_the_kernel(self):
        self.gives(0, ["passed"], "--only", "long-outage", *on_redis("splits_writes"))

    def test_waits_that_follow_the_clock(self):
        for how in ("pthread_mutex_timedlock", "fortified_poll", "setitimer", "timer_settime", "raw_timerfd"):
            self.assertNotIn(REAL_TIME, self.waits(how, 0, ["passed"]))

    def test_wait_that_the_clock_does_not_know(self):
        self.waits("sigtimedwait", 0, ["passed", REAL_TIME, "the worker waits in sigtimedwait"])

    def test_heartbeat_that_passes_for_a_step(self):
        step = {"command": "PUBLISH heartbeats", "message": 1, "occurrence": 1, "inferred": True}
        case = {"worker_case": 4, "messages": 1, "fault": {"kind": "answer lost"} | step}
        case["breach"] = {"what": "DEAF", "message": 0}
        (self.folder / "case.json").write_text(json.dumps(case))
        self.expect(1, "DEAF", "--case", "case.json", "--effects-in", "paid", *queue_worker("beats_on"))

    def test_publisher_that_waits_for_the_result(self):
        options = ("--effects-in", "paid", "--only", "published-twice")
        self.gives(0, ["passed"], *options, *queue_worker("by_id"), AWAITS_RESULTS="1")

    def test_worker_that_is_deaf(self):
        self.assertNotIn(REAL_TIME, self.waits("never", 1, ["DEAF"]))


class WaitsAtLength(WithOneWorker):
    def test_handshake_of_rabbitmq_client(self):
        shutil.copy(HERE / "rabbitmq_client/worker.mjs", self.folder)
        install = ("npm", "install", "--silent", "--prefix", self.folder, "rabbitmq-client@3.3.0")
        subprocess.run(install, check=True)
        faults = ("--only", "paused", "--only", "request-lost", "--only", "broker-restarts")
        self.expect(0, "passed", "--jobs", "1", "--messages", "2", *faults, "--", "node", "worker.mjs")

    def test_other_waits_that_the_clock_does_not_know(self):
        for how in ("epoll_pwait2", "SO_RCVTIMEO"):
            with self.subTest(how):
                self.waits(how, 0, ["passed", REAL_TIME])


class RightBlame(WithOneWorker):
    def test_scram(self):
        login = ("security.protocol=SASL_PLAINTEXT", "sasl.username=a", "sasl.password=b")
        command = consumer("right", "sasl.mechanism=SCRAM-SHA-512", *login)
        output = self.gives(64, ["worker-1 asks for the SASL mechanism 'SCRAM-SHA-512'"], *command)
        self.assertNotIn("Redis", output)

    def test_partitions_assigned_by_hand(self):
        texts = ["workers assign themselves 'orders'", "OffsetCommit orders", "passed"]
        self.gives(0, texts, *KILLED_BEFORE, *consumer("assigns_by_hand", "auto.offset.reset=earliest"))

    def test_owner_that_never_fetches(self):
        texts = ["worker-1, which owns partition 0 of 'orders' and never fetches it"]
        output = self.gives(64, texts, "--topic", "orders", "--horizon", "60", *consumer("never_fetches"))
        self.assertNotIn("--topic", output)

    def test_new_group_at_each_start(self):
        texts = ["LOST", "a worker starts in another consumer group, which skips it", "did not exist before"]
        self.gives(1, texts, "--broker", "kafka", "--first", *KILLED_BEFORE, *consumer("takes_a_new_group"))

    def test_refused_database_shows_no_password(self):
        output = self.gives(64, ["--postgres"], "--postgres", "host=localhost password=hunter2", "--", "true")
        self.assertNotIn("hunter2", output)

    def test_workers_get_no_pghostaddr(self):
        command = (
            "--postgres",
            os.environ["PG"],
            "--",
            "sh",
            "-c",
            'echo "is ${PGHOSTADDR-unset}"',
        )
        self.gives(64, ["is unset"], *command, PGHOSTADDR="127.0.0.1")

    def test_utf_16(self):
        for name, text in (("a.txt", "TWICE paused XACK"), ("m.txt", "o-{n}"), ("w.JSON", json.dumps({}))):
            (self.folder / name).write_text(text, encoding="utf-16")
        for name, *options in (
            ("a.txt", "--accept", "a.txt"),
            ("m.txt", "--message", "@file=m.txt"),
            ("w.JSON", "w.JSON"),
            ("w.JSON", "--case", "w.JSON"),
        ):
            self.gives(64, [f"{name}:", "found UTF-16"], *options, "--", "true")


class BlameAtLength(WithOneWorker):
    def test_topic_that_is_subscribed_before_it_is_named(self):
        command = ("--jobs", "1", *KILLED_AFTER, "--", sys.executable, HERE / "kafka_python_worker.py")
        self.assertNotIn("incomplete", self.gives(1, ["TWICE"], *command))


if __name__ == "__main__":
    unittest.main()
