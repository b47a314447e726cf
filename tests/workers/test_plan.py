"""The default plan tries retry code, silences, long waits and real rebalances. verdicts.sh runs this."""

import shlex
import sys

from test_accounting import POST
from test_applications import only, service
from test_promises import ALONE, WithRows, new_database
from test_verdicts import HERE, ONE

PROGRAMS = "plan/programs.py"
JOBS = """create table jobs (name text); create table invoices (name text);
create function wake() returns trigger language plpgsql as 'begin notify jobs; return null; end';
create trigger wake after insert on jobs execute function wake()"""


def worker(*arguments):
    return (*ONE, "--", sys.executable, HERE / PROGRAMS, *arguments)


def listener(*habits):
    request = ("--request", 'psql -q "$DATABASE_URL" -c "insert into jobs values (\'{key}\')"')
    return (*service("runner", PROGRAMS, "listener", *habits), *new_database(JOBS), *request, "--jobs", "1")


def delayed(seconds, *job):
    services = (*service("web", PROGRAMS, "web", str(seconds)), *service("worker", PROGRAMS, *job))
    return (*services, "--request", f"{POST}/{{key}}", "--jobs", "1")


class Essentials(WithRows):
    def test_retry_that_is_published_after_the_acknowledgement(self):
        [finding] = self.report(1, *worker("rabbitmq", "acks_first")).findings
        self.assertEqual((finding["what"], finding["shape"]), ("LOST", "gap"))
        self.assertRegex(finding["title"], "after basic.ack.* and before basic.publish")

    def test_read_without_a_timeout_is_a_stall_that_can_be_accepted(self):
        arguments = ("--accept", "known.txt", *ALONE, *worker("stream", "patient"))
        [finding] = self.report(1, *arguments).findings
        self.assertEqual(finding["what"], "DEAF")
        self.assertIn("takes no work for 2 hours", finding["sentence"])
        self.gives(0, ["no new violation"], *arguments)

    def test_poison_fails_each_call(self):
        report = self.report(1, *ALONE, *worker("stream", "ships_once"))
        self.assertIn("POST /parcels", str(report.rows["poison"]) + str(report.questions))

    def test_within_is_refused_for_a_schedule(self):
        self.gives(64, ["cannot be combined with --within"], "--scheduled", "--within", "5m", "--", "true")


class RetryCode(WithRows):
    def test_right_retry_passes_with_the_same_faults_each_time(self):
        documents = [self.report(0, *worker("rabbitmq")).document for _ in range(3)]
        self.assertEqual(documents[0]["pairs"]["planned"], 2)
        for other in documents[1:]:
            self.assertEqual([other["tried"], other["pairs"]], [documents[0]["tried"], documents[0]["pairs"]])

    def test_outage_does_not_count_against_a_start(self):
        self.gives(0, ["passed"], "--faults", "2", *only("killed-before", "long-outage"), *worker("rabbitmq"))


class Stalls(WithRows):
    def test_missing_nack(self):
        [finding] = self.report(1, *only("failed"), *worker("rabbitmq", "forgets")).findings
        self.assertEqual((finding["what"], finding["shape"]), ("STUCK", "stall"))
        self.assertIn("until the broker's consumer timeout", finding["sentence"])
        self.assertRegex(finding["next"], "^30 minutes later, ")

    def test_missing_nack_after_a_timeout(self):
        self.assertEqual(self.report(1, *only("slow-reply"), *worker("rabbitmq", "forgets")).kinds, {"STUCK"})
        [finding] = self.report(1, *only("call-never-answered"), *worker("rabbitmq", "forgets")).findings
        self.assertNotIn("no timeout", str(finding.get("seen")))

    def test_own_timer_ends_the_wait(self):
        self.gives(0, ["passed"], *only("failed"), *worker("rabbitmq", "ponders"))

    def test_read_with_a_timeout(self):
        tried = self.report(0, *ALONE, *worker("stream")).document["tried"]
        self.assertEqual(str(tried).count("silent connection"), 1)

    def test_work_arrives_while_postgresql_is_silent(self):
        for habits in ((), ("never_checks",)):
            with self.subTest(habits):
                self.assertEqual(self.report(1, *listener(*habits)).kinds, {"DEAF"})
        late = self.report(1, *listener(), *only("silent-connection"), "--within", "30m")
        self.assertIn("LATE", late.kinds)
        self.gives(0, ["passed"], *listener("checks"))

    def test_job_that_circles(self):
        publish = ("--publish", shlex.join([sys.executable, str(HERE / PROGRAMS), "push"]) + " {keys}")
        [finding] = self.report(1, *ALONE, *only("killed-before"), *publish, *worker("circles")).findings
        self.assertEqual((finding["what"], finding["after"]), ("STUCK", "SETNX lock:{}"))


class LateWork(WithRows):
    def test_break_in_the_middle_of_a_wait(self):
        options = (*only("idle-break"), "--within", "70m")
        [finding] = self.report(1, *options, *delayed(3600, "reminds", "resends")).findings
        self.assertEqual(finding["what"], "LATE")
        self.assertIn("while delayed work waits", finding["when"])
        self.gives(0, ["passed"], *options, *delayed(3600, "reminds"))

    def test_endless_schedule_gets_faults_in_its_first_rounds_only(self):
        tried = self.report(0, *only("killed-before"), *delayed(0, "polls")).document["tried"]
        occurrences = {each["fault"]["occurrence"] for each in tried}
        self.assertIn("POST /greetings", {each["fault"]["command"] for each in tried})
        self.assertLessEqual(occurrences, {1, 2})

    def test_job_that_starts_late_overlaps(self):
        options = only("requests-overlap")
        self.assertEqual(self.report(1, *options, *delayed(60, "deposits")).kinds, {"DIFFERENT"})
        self.gives(0, ["passed"], *options, *delayed(60, "deposits", "adds"))


class Rebalances(WithRows):
    def test_partition_moves_whatever_the_assignor(self):
        for assignor in ("cooperative-sticky", "range"):
            with self.subTest(assignor):
                options = ("--broker", "kafka", *ALONE, *only("joined"))
                self.assertEqual(self.report(1, *options, *worker("kafka", assignor)).kinds, {"TWICE"})
                right = self.report(0, *options, *worker("kafka", assignor, "flushes"))
                self.assertNotIn("moves a partition", right.not_checked)

    def test_rebalance_that_moves_nothing_is_listed(self):
        report = self.report(0, "--broker", "kafka", *ALONE, *only("joined"), *worker("kafka", "consumer"))
        self.assertIn("a rebalance that moves a partition", report.not_checked)
