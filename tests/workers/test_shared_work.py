"""Trials share kills, processes and the horizon, and still find what --exhaustive finds."""

import json
import shlex
import sys

from test_applications import WithApplication, only, service
from test_verdicts import HERE, ONE, REAL_FOLDER

PROGRAM = (sys.executable, "-B", str(HERE / "shared_work_programs.py"))
KILLS = only("killed-before", "killed-after")
BREAKS = only("answer-lost", "request-lost")


def queue(worker, publisher, workers="1"):
    publish = shlex.join([*PROGRAM, "publisher", publisher]) + " {keys}"
    options = ("--publish", publish, "--effects-in", "paid:{}", "--workers", workers, "--jobs", "1", *ONE)
    return (*options, "--", *PROGRAM, "worker", worker)


def api(design):
    request = ("--request", "curl -sSf -X POST localhost:5000/{key}")
    return (*service("api", "shared_work_programs.py", "api", design), *request, "--jobs", "1", *BREAKS)


class Compared(WithApplication):
    def finds_both_ways(self, kinds, *arguments):
        quick, slow = (self.finds(kinds, *more, *arguments) for more in ((), ("--exhaustive",)))
        for kind in kinds:
            self.assertEqual(quick[kind]["extent"], slow[kind]["extent"], json.dumps([quick, slow]))
            self.assertEqual(quick[kind]["fault"], slow[kind]["fault"])


class Kills(Compared):
    def test_kills_with_nothing_between_them_run_once(self):
        options = (*KILLS, *queue("right", "plain"))
        self.gives(0, ["5 of 5 tried", "(3 run, 2 covered"], *options)
        self.assertNotIn("covered", self.gives(0, ["5 of 5 tried"], "--exhaustive", *options))

    def test_write_that_no_request_shows_keeps_them_apart(self):
        for design in ("new_file", "folder", "program", "open_file", "mapped_file", "sqlite"):
            with self.subTest(design):
                self.gives(1, ["TWICE", "killed after INCR"], "--first", *KILLS, *queue(design, "plain"))


class Publisher(Compared):
    def count_processes(self, *arguments):
        """Of the publisher and of the worker, in a run that passes."""
        log = self.folder / "processes"
        log.write_text("")
        self.expect(0, "passed", *REAL_FOLDER, *arguments, PROCESS_LOG=str(log))
        return [len(set(each)) for each in zip(*map(str.split, log.read_text().splitlines()), strict=True)]

    def test_one_process_serves_all_faults_with_fresh_times(self):
        options = (*BREAKS, "--only", "short-outage", *queue("right", "deadline", "2"))
        publishers, workers = self.count_processes(*options)
        # Three of them are for the baselines, and one is for the source lines.
        self.assertEqual((publishers, workers), (5, 3))
        publishers, workers = self.count_processes("--exhaustive", *options)
        self.assertGreater(publishers, 10)
        self.assertGreater(workers, 2)

    def test_command_that_differs_with_many_keys_runs_for_each_trial(self):
        for design in ("bulk", "one_key", "one_deadline", "file"):
            with self.subTest(design):
                self.assertGreater(self.count_processes(*BREAKS, *queue("right", design))[0], 7)
        self.assertEqual(set((self.folder / "published").read_text().split()), {"1"})

    def test_bug_that_only_the_first_key_shows(self):
        self.finds_both_ways({"TWICE"}, *BREAKS, *queue("by_position", "position"))


class Horizon(Compared):
    def test_retry_in_memory_after_the_data_is_right(self):
        self.finds_both_ways({"TWICE"}, *api("timed_retry"))

    def test_retry_that_counts_its_sleeps(self):
        self.finds_both_ways({"TWICE"}, *api("counted_retry"))

    def test_rate_limit_gets_time_between_requests(self):
        self.gives(0, ["6 of 6 tried"], *api("rate_limit"))
