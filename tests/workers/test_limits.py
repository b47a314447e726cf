"""Faults that last until the program reacts, and faults at idle connections. verdicts.sh runs this."""

import json
import sys

from test_applications import WithApplication, only, service
from test_verdicts import HERE, ONE

TABLES = """create table jobs (name text primary key, status text default 'pending', attempts int default 0);
    create table leader (until timestamptz); insert into leader values ('2000-01-01');
    create table reports (id serial primary key, title text)"""
DATABASE = ("--postgres", "empty", "--set-up", f'psql -qc "{TABLES}"', "--ignore", "leader")
JOB = ("--request", "psql -qc \"insert into jobs (name) values ('{key}'); notify jobs\"")
OUTAGE = only("lasting-outage")
STUB = "an outage of the HTTP stub"


def consumer(*habits):
    effects = ("--effects-in", "POST /charges")
    return (*ONE, *effects, "--", sys.executable, HERE / "limit_worker.py", "{name}", *habits)


def application(*role):
    return (*DATABASE, *JOB, *service("relay", "limit_service.py", *role))


class WithLimits(WithApplication):
    def run_test(self, kinds, *arguments):
        """Expects exactly these findings. Returns them, and the limits by their faults."""
        output = self.gives(1 if kinds else 0, [], "--json", *arguments)
        self.report = json.loads(output[output.index("{\n") :])
        found = {each["what"]: each for each in self.report["findings"] if each["confirmed"]}
        self.assertEqual(set(found), kinds, output)
        self.review_agrees(self.report)
        return found, {each["fault"]: each for each in self.report.get("survives", [])}

    def expect_limit(self, limit, seconds, text):
        self.assertTrue(limit["limit_reached"], limit)
        self.assertAlmostEqual(limit["seconds"], seconds, delta=seconds / 5)
        self.assertIn(text, limit["text"])


class Essentials(WithLimits):
    def test_dead_letter_is_a_limit_and_no_finding(self):
        _, limits = self.run_test(set(), *OUTAGE, *consumer("dead_letters"))
        self.expect_limit(limits[STUB], 255, "then the message ends up in 'dead-letters'")
        self.assertEqual(limits["an outage of Redis"]["text"], "2 hours, the longest that was tried")
        self.assertIn("ends up in 'dead-letters'", (self.folder / "out/report.html").read_text())

    def test_parked_row_is_a_limit_and_no_finding(self):
        _, limits = self.run_test(set(), *OUTAGE, *application("parks"))
        self.expect_limit(limits[STUB], 290, "then jobs.status stays 'failed'")

    def test_slow_work_that_is_repeated(self):
        habits = ("no_key", "never_renews")
        _, limits = self.run_test(set(), *only("slow-reply"), *consumer(*habits))
        self.expect_limit(limits["a slow POST /charges"], 70, "is processed again (up to one period sooner")
        self.run_test({"TWICE"}, *only("slow"), *consumer(*habits))
        self.gives(1, ["TWICE"], "--case", "out/twice-o-1.json", *consumer(*habits)[4:])


class Workers(WithLimits):
    def test_work_that_is_dropped_without_a_record(self):
        found, limits = self.run_test({"LOST"}, *OUTAGE, *consumer("drops"))
        self.assertIn("the HTTP stub is down for 2 hours", found["LOST"]["when"])
        self.expect_limit(limits[STUB], 255, "then the message is lost")

    def test_sleep_after_the_last_attempt_is_no_part_of_the_limit(self):
        _, limits = self.run_test(set(), *OUTAGE, *consumer("dead_letters", "sleeps_last"))
        self.expect_limit(limits[STUB], 255, "then the message ends up in 'dead-letters'")

    def test_worker_that_stops_reconnecting(self):
        found, limits = self.run_test({"DEAF"}, *OUTAGE, *consumer("stops_reconnecting"))
        self.assertEqual(found["DEAF"]["shape"], "stall")
        self.expect_limit(limits["an outage of Redis"], 300, "then the worker takes no new work")

    def test_age_from_earlier_trials_is_not_blamed_on_a_fault(self):
        options = (*only("slow-reply", "lasting-outage"), "--jobs", "1", "--horizon", "550")
        self.run_test(set(), *options, *consumer("ages"))
        self.assertIn("a longer --horizon", " ".join(self.report["notes"]))
        self.assertIn("only after earlier trials", str(self.report["not_tested"]))

    def test_outage_shows_a_standby_that_goes_deaf_with_age(self):
        found, _ = self.run_test({"DEAF"}, *OUTAGE, *consumer("standby_ages"))
        self.assertIn("the HTTP stub is down", found["DEAF"]["when"])

    def test_worker_that_never_gives_up(self):
        _, limits = self.run_test(set(), *OUTAGE, *consumer())
        self.assertEqual([each["limit_reached"] for each in limits.values()], [False, False])

    def test_timeout_beyond_the_idle_threshold_is_a_limit(self):
        _, limits = self.run_test(set(), *only("slow"), *consumer("no_key"))
        self.expect_limit(limits["a slow POST /charges"], 600, "then the worker gives up the call")

    def test_race_that_only_a_short_pause_shows(self):
        script = HERE / "racing_worker.py"
        worker = (*ONE, "--publish", f"'{sys.executable}' '{script}' {{keys}}", "--", sys.executable, script)
        self.run_test({"LOST"}, *only("short-pause"), *worker, "wrong")
        self.run_test(set(), *only("short-pause"), *worker, "right")


class Applications(WithLimits):
    def test_row_that_is_deleted_after_the_last_attempt(self):
        found, limits = self.run_test({"LOST"}, *OUTAGE, *application("deletes"))
        self.assertIn("is down for 2 hours", found["LOST"]["when"])
        self.expect_limit(limits[STUB], 290, "then the work is lost")

    def test_waiting_job_of_a_deaf_service_is_not_called_dropped(self):
        self.run_test({"DEAF"}, *OUTAGE, *application("never_reconnects"))
        self.assertNotIn("is dropped", " ".join(self.report["notes"]))

    def test_relay_that_never_gives_up(self):
        _, limits = self.run_test(set(), *OUTAGE, *application("parks", "right"))
        self.assertEqual([each["limit_reached"] for each in limits.values()], [False, False])

    def test_replica_does_not_hide_a_child_that_has_exited(self):
        options = (*only("idle-break"), "--replicas", "relay=2")
        found, _ = self.run_test({"DEAF"}, *options, *application("leads"))
        self.assertIn("has exited, and was not replaced", found["DEAF"]["damage"])
        self.run_test(set(), *options, *application("leads", "right"))

    def test_next_scheduled_run_must_come(self):
        options = (*only("idle-break"), *application("parks", "right"))
        found, _ = self.run_test({"LOST"}, *options, *service("clock", "limit_service.py", "reports"))
        self.assertIn("no longer comes", found["LOST"]["damage"])
        self.run_test(set(), *options, *service("clock", "limit_service.py", "reports", "right"))

    def test_standby_that_never_reconnects(self):
        options = (*only("idle-break"), *DATABASE, "--replicas", "clock=2")
        found, _ = self.run_test({"LOST"}, *options, *service("clock", "limit_service.py", "stands_by"))
        self.assertIn("lost if the idle connections of one replica break", found["LOST"]["title"])
        self.run_test(set(), *options, *service("clock", "limit_service.py", "stands_by", "right"))

    def test_our_own_pause_is_no_delay(self):
        pauses = only("paused", "second-replica")
        self.run_test(set(), *pauses, "--within", "30s", *application("parks", "right"))
        self.assertIn("--within in trials that pause a process", json.dumps(self.report))

    def test_no_jump_fires_the_timeout_of_a_poll(self):
        poller = service("poller", "limit_service.py", "times_out")
        self.run_test(set(), *only("killed-before"), *application("parks", "right"), *poller)
        self.assertNotIn("to try other jumps of the clock", json.dumps(self.report))

    def test_lease_of_a_leader_is_listed_and_is_no_scheduled_work(self):
        options = (*DATABASE[:-2], *JOB, *service("relay", "limit_service.py", "parks", "right"))
        options += (*service("lease", "limit_service.py", "renews"), *only("killed-before", "deployment"))
        self.run_test(set(), *options)
        self.assertIn("are not compared (use --scheduled): leader", json.dumps(self.report))

    def test_steps_of_postgresql_go_silent_only_on_request(self):
        self.run_test(set(), *only("killed-before"), *application("listens", "right"))
        self.assertLess(self.report["longest_delay"]["seconds"], 10)
        output = self.gives(2, [], "--json", *application("listens", "right"))
        silent = [each["fault"] for each in json.loads(output[output.index("{\n") :])["tried"]]
        silent = [each["command"] for each in silent if each["kind"] == "silent connection"]
        self.assertEqual(silent, ["idle (PostgreSQL)"])
