"""Delayed work with each mechanism. `redeliver run` checks its stories."""

import csv
import json
import unittest

from program import ProgramTest


def sets(*settings):
    return [word for each in settings for word in ("--set", each)]


def messages(*times, session=1):
    listed = [{"number": n, "session": session, "at": at} for n, at in enumerate(times, 1)]
    return "workload=" + json.dumps({"runs": 0, "messages": listed})


class Delays(ProgramTest):
    def trial(self, story, *settings):
        return self.json(
            0, "replay", story, "--seed", "1", *sets('expect={"holds": ["nobody_throws"]}', *settings)
        )

    def events(self, trial, name):
        return [(step["at_us"] // 1000, step["how"]) for step in trial["steps"] if step["what"] == name]

    def lateness(self, trial):
        return [int(how.removeprefix("late_ms=")) for _, how in self.events(trial, "Done")]

    def explore(self, code, settings, *options):
        """Returns the kinds of fault that break a promise, and those promises."""
        found = self.json(
            code, "explore", "two-short-delays", "--no-hints", *sets(*settings.split()), *options
        )
        self.assertTrue(found["scope"]["complete"])
        self.assertEqual(found["inconclusive"], 0)
        faults = {step["fault"] for step in found["steps"] if step["broke"]}
        return faults, {each["promise"] for each in found["breaches"]}

    def test_the_brokers_survive_every_single_fault(self):
        for mechanism in ("rocketmq_timer", "rabbitmq"):
            with self.subTest(mechanism):
                self.explore(0, f"mechanism={mechanism}")

    def test_the_stores_survive_every_single_fault_that_leaves_them_their_data(self):
        lost = {"done_at_least_once"}
        self.assertEqual(self.explore(1, "mechanism=table"), ({"fail_over_server"}, lost))
        # Redis flushes its first write at once, so it takes a third task to find the second unflushed.
        found = self.explore(1, "mechanism=redis", "--set", messages("100ms", "200ms", "300ms"))
        self.assertEqual(found, ({"fail_over_server", "lose_server"}, lost))

    def test_a_rebuilt_wheel_survives_every_single_fault(self):
        self.explore(0, "mechanism=wheel")

    def test_a_single_fault_finds_each_mistake(self):
        for fault, promise, settings in (
            ("crash", "done_at_least_once", "mechanism=redis claim=zrem"),
            ("crash", "done_at_least_once", "mechanism=wheel rebuild=false"),
            ("lose_server", "done_at_least_once", "mechanism=rocketmq_timer flush=async"),
            ("clock_forward", "never_early", "mechanism=rabbitmq check_due_time=false"),
            ("crash", "done_at_most_once", "mechanism=table deduplication=false"),
            ("crash", "done_at_most_once", "mechanism=wheel deduplication=false"),
        ):
            with self.subTest(settings):
                self.assertEqual(self.explore(1, settings, "--only", fault)[1], {promise})

    def test_levels_turn_47_minutes_into_an_hour_and_keep_30(self):
        seconds = [late // 1000 for late in self.lateness(self.trial("delay-level-rounds-up"))]
        self.assertEqual(seconds, [0, 13 * 60])

    def test_one_of_two_workers_wins_the_zrem(self):
        trial = self.trial("zrem-claim-loses-task", "faults={}")
        self.assertEqual(len(self.events(trial, "Claimed")), 1)
        self.assertEqual(len(self.events(trial, "ClaimedByOther")), 1)

    def test_a_poller_is_late_by_up_to_one_period(self):
        trial = self.trial("two-short-delays", "poll_period=5s", messages("3100ms", "5s", "7900ms"))
        self.assertEqual([late // 100 for late in self.lateness(trial)], [49, 30, 1])

    def test_only_for_update_makes_a_poller_wait(self):
        waits = self.events(self.trial("pollers-wait-for-each-other"), "SelectWaited")
        self.assertEqual(int(waits[0][1].removeprefix("waited_ms=")) // 1000, 20)
        self.assertEqual(self.events(self.trial("pollers-skip-locked-rows"), "SelectWaited"), [])

    def test_a_timer_of_90_seconds_moves_down_once(self):
        trial = self.trial("wheel-rounds-up", "cancel_after=90s", messages("0s"), "rebuild=false")
        self.assertEqual(self.events(trial, "Placed"), [(0, "level=2 slot=1")])
        self.assertEqual(self.events(trial, "MovedDown"), [(60_000, "level=1 slot=30")])

    def test_kafkas_wheel_needs_five_levels_for_47_minutes(self):
        trial = self.trial("wheel-rounds-up", "tick=1ms", "slots=20", messages("1234567us", session=2))
        moves = self.events(trial, "Placed") + self.events(trial, "MovedDown")
        self.assertEqual([how.split()[0] for _, how in moves], [f"level={n}" for n in (5, 4, 3, 2, 1)])

    def test_a_wheel_of_any_shape_is_late_by_less_than_a_tick(self):
        for slots in (2, 7, 1000):
            workload = 'workload={"runs": 30, "sessions": 2, "span": "90s"}'
            delays = ("cancel_after=1s", "remind_after=77s")
            trial = self.trial("wheel-rounds-up", "tick=30ms", f"slots={slots}", workload, *delays)
            lateness = self.lateness(trial)
            self.assertEqual(len(lateness), 30)
            # The work takes 10 ms.
            self.assertTrue(all(10 <= late < 40 for late in lateness), lateness)

    def test_the_page_shows_the_levels_and_a_crash_empties_them(self):
        self.call(0, "report", "wheel-rebuilt-from-database", "--seed", "1", "--out", "page")
        self.assertIn("30: task-2, 47: task-1", (self.folder / "page" / "trace.jsonl").read_text())
        steps = self.trial("crash-empties-the-wheel")["steps"]
        (due, _) = (step["number"] for step in steps if step["what"] == "Due")
        tables = self.call(0, "replay", "crash-empties-the-wheel", "--seed", "1", "--at", str(due))
        self.assertNotIn("47: task-1", tables)

    def test_faults_go_on_until_the_tasks_are_due(self):
        self.call(0, "init", "delays", "mine.json")
        self.assertNotIn("unsafe: rocketmq_levels", (self.folder / "mine.json").read_text())
        crash = {
            "operation": "ZREM",
            "subject": "task-1",
            "point": "after_apply",
            "crash": {"restart_after": "1s"},
        }
        story = self.story(
            {"kind": "delays", "mechanism": "redis", "claim": "zrem", "poll_period": "1m"},
            workload={"runs": 1},
            faults={"pinned": [crash]},
            seeds=1,
        )
        self.assertIn("done_at_least_once broke", self.call(1, "run", story, "--explain-seconds", "0"))
        self.assertIn("comes too late", self.call(2, "run", story, "--set", "faults.until=46m"))

    def test_sweep_divides_a_total_by_the_messages(self):
        sweep = ["sweep", "wheel-rebuilt-from-database", "--vary", "work_time=10ms,1s", "--per-message"]
        rows = self.json(0, *sweep, "late_ms")["rows"]
        self.assertEqual([row["per_message"] for row in rows], [{"late_ms": 10}, {"late_ms": 1000}])
        self.assertRegex(self.call(0, *sweep, "late_ms"), r"late_ms/msg\n.* 10\n.* 1,000\n")
        self.call(0, *sweep, "requests", "--out", "swept")
        rows = csv.DictReader((self.folder / "swept" / "sweep.csv").read_text().splitlines())
        self.assertEqual([float(row["requests_per_message"]) for row in rows], [3, 3])
        self.assertIn("nearest is 'requests'", self.call(64, *sweep, "request"))


if __name__ == "__main__":
    unittest.main()
