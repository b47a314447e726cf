"""An application gets few trials and few starts, and still the right verdict. verdicts.sh runs this."""

import gzip
import json
import os
import shlex
import signal
import sys
from collections import Counter
from unittest import mock

from test_applications import WithApplication, only, service
from test_verdicts import HERE

HEAVY = "../bench/heavy_app.py"
REQUEST = ("--request", "curl -sf localhost:5000/order", "--jobs", "1")


def web(habit, name="web"):
    return service(name, "start_service.py", habit)


def heavy(mistake=""):
    return (
        *service("web", HEAVY, "web", mistake),
        *service("worker", HEAVY, "worker", mistake),
        *("--postgres", "empty", "--set-up", shlex.join([sys.executable, str(HERE / HEAVY), "schema"])),
        *("--request", "curl -sf -X POST localhost:5000/{key}"),
    )


def starts_by_reason(report):
    starts = Counter()
    for each in report["service_starts"]:
        starts[each["reason"]] += each["count"]
    return starts


class WithReport(WithApplication):
    def setUp(self):
        super().setUp()
        # No count depends on how long a start takes.
        self.enterContext(mock.patch.dict(os.environ, START_SECONDS="0"))

    def report(self, code, *arguments, texts=()):
        output = self.gives(code, texts, "--json", *arguments)
        return json.loads(output[output.index("{\n") :])

    def purposes(self):
        lines = gzip.decompress((self.folder / "out/evidence.jsonl.gz").read_bytes()).splitlines()
        return Counter(json.loads(line).get("purpose") for line in lines[1:])


class Essentials(WithReport):
    def test_two_starts_give_the_baselines_and_the_source_lines(self):
        report = self.report(1, *web("two_writes"), *REQUEST, *only("killed-before"), "--seconds", "300")
        starts = starts_by_reason(report)
        self.assertEqual(starts.pop("for the baselines"), 2)
        self.assertEqual(set(starts), {"after a fault has stopped it", "to confirm a finding"})
        self.assertIn("store.hset", report["findings"][0]["source"][0]["code"])
        self.gives(1, ["HALF DONE"], "--case", "out/half-done.json", "--jobs", "1", "--out", "again")

    def test_failed_start_is_not_repeated(self):
        self.gives(64, ["no such setting: COLOUR"], *web("broken"), *web("broken", "api"), *REQUEST)
        for name in ("web", "api"):
            self.assertEqual((self.folder / f"out/failed/{name}-1.log").read_text().count("COLOUR"), 1)


class Starts(WithReport):
    def test_trials_and_starts_of_a_heavy_application(self):
        report = self.report(0, *heavy(), "--jobs", "2", texts=["outside this sample (use --all-steps)"])
        self.assertGreater(report["calm"]["steps"], 80)
        kinds = Counter(each["fault"]["kind"] for each in report["tried"])
        last = sum(kinds[each] for each in ("lasting outage", "slow reply", "short pause", "idle break"))
        self.assertLessEqual(last, 6, kinds)
        # This includes the deployment, the backlog and the silent connection.
        self.assertLessEqual(report["planned"] - last, 62, kinds)
        self.assertGreater(report["not_sampled"], 1000)
        starts = starts_by_reason(report)
        self.assertEqual((starts["for the baselines"], starts["for another job"]), (4, 2))
        # A process may keep the failing job of the trial with poison, so both start again after it.
        self.assertEqual(starts.pop("because its process cannot be kept"), 2)
        # Each short pause starts a second replica, and their number has its own limit above.
        # `killed twice` takes two of the others.
        self.assertLessEqual(starts.total() - kinds["short pause"], 25, starts)
        self.review_agrees(report)

    def test_service_that_needs_another_fails_only_once(self):
        options = (*web("late"), *web("needs_web", "api"), *REQUEST, *only("killed-before"))
        report = self.report(0, *options, texts=["api-1 exited with exit code 1"])
        self.assertEqual(starts_by_reason(report)["after a failed start"], 1)
        self.assertNotIn("127.0.0.1:5000", json.dumps([report["not_tested"], report["notes"]]))

    def test_service_that_crashes_under_the_hooks(self):
        self.gives(0, ["start again without the hooks"], *web("shy"), *REQUEST, *only("killed-before"))

    def test_file_of_a_process_costs_a_start_only_if_it_is_read(self):
        for habit, is_kept in (("litter", True), ("token", False)):
            report = self.report(0, *web(habit), *REQUEST, *only("killed-before", "terminated"))
            self.assertEqual(starts_by_reason(report)["because its process cannot be kept"] == 0, is_kept)

    def test_value_of_a_process_varies(self):
        self.finds(set(), *web("own_name"), *REQUEST, *only("terminated", "paused"))
        self.assertEqual(self.purposes()["control"], 0)

    def test_total_in_memory_is_not_taken_for_random(self):
        report = self.report(0, *web("total"), *REQUEST, *only("paused"))
        self.assertGreater(starts_by_reason(report)["because its process cannot be kept"], 0)
        self.assertNotIn("total", json.dumps(report.get("excused")))

    def test_ending_that_does_not_recur_gets_a_fresh_control(self):
        set_up = ("--set-up", "redis-cli set morning $(date +%s)")
        # The first trial comes at night. A pause then fires at a read, and a lost reply finds no write.
        for kind in ("paused", "answer-lost"):
            self.finds(set(), *web("night"), *set_up, *REQUEST, *only(kind))
            self.assertGreater(self.purposes()["fresh"], 0)


class Time(WithReport):
    def test_horizon_shortens_the_idle_watch(self):
        texts = ["--horizon has shortened the idle watch", "plan 2 trials, about"]
        self.gives(0, texts, *web("housekeeping"), *REQUEST, *only("killed-before"), "--horizon", "10s")

    def test_job_that_a_short_watch_misses_is_no_finding(self):
        self.finds(set(), *web("rare_job"), *REQUEST, *only("paused"), "--horizon", "10m")
        self.assertGreater(self.purposes()["fresh"], 0)

    def test_wrong_port_does_not_wait_for_a_slow_idle_watch(self):
        self.gives(
            64, ["web listens on port 5000"], *web("housekeeping"), "--request", "curl -sf localhost:5001"
        )
        self.assertLess(int((self.folder / "out/failed/web-1.log").read_text().split()[-1]), 120)

    def test_interrupted_run_shows_its_progress_and_keeps_the_logs(self):
        process = self.begin(*web("housekeeping"), *REQUEST)
        self.assertRegex(
            next(line for line in process.stdout if "idle watch" in line), r"\(\d+ of 122 minutes on the"
        )
        process.send_signal(signal.SIGTERM)
        self.expect_of(process, 143, "the last output of the services is in out/stopped")
        self.assertIn("minute", (self.folder / "out/stopped/web-1.log").read_text())


class Sample(WithReport):
    """Wrong programs that aim at what the default plan leaves out."""

    def test_error_that_is_swallowed_around_one_table(self):
        found = self.finds({"DIFFERENT"}, *heavy("swallows_blocks"), "--first")
        self.assertEqual(found["DIFFERENT"]["fault"]["command"], "SELECT blocks")

    def test_lost_update_in_the_middle_of_a_transaction(self):
        self.finds({"DIFFERENT"}, *heavy("lost_update"), "--first")

    def test_error_that_is_swallowed_at_the_end_of_a_long_loop(self):
        found = self.finds({"LOST"}, *heavy("last_of_loop"), "--first")
        self.assertEqual(found["LOST"]["fault"]["occurrence"], 12)

    def test_one_of_ten_reads_of_a_table_needs_its_kind_at_all_steps(self):
        self.finds({"DIFFERENT"}, *heavy("swallows_users_e"), "--with", "request-lost", "--first")
