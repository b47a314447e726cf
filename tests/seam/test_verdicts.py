"""Systems of users get the right verdict. They are in verdicts/systems.cpp."""

import unittest

from program import ProgramTest


class Verdicts(ProgramTest):
    def test_a_system_without_a_server_runs(self):
        self.assertIn("as expected", self.call(0, "run", "no-server", "--seeds", "30"))

    def test_a_job_is_done_when_its_lease_ends(self):
        report = self.json(0, "explore", "leased-jobs", "--only", "crash")
        self.assertGreater(report["tried"], 10)

    def test_a_duplicate_after_half_a_minute_is_seen(self):
        story = self.story({"kind": "runs-again-later"})
        self.assertIn("done_at_most_once", self.call(1, "run", story))

    def test_faults_that_end_before_the_work_prove_nothing(self):
        story = self.story({"kind": "works-late"}, faults={"random": {"crash_worker": [1, 2]}}, seeds=60)
        for command in (["run"], ["explore", "--strategy", "random", "--trials", "100"]):
            with self.subTest(command[0]):
                output = " ".join(self.call(2, *command, story).split())
                self.assertIn("random faults end at 10s, but every message takes at least", output)
                self.assertIn("done_at_least_once", self.call(1, *command, story, "--set", "declared=yes"))
                self.call(0, *command, story, "--set", "faults.until=10s")

    def test_a_story_without_expect_checks_every_promise(self):
        story = self.story({"kind": "always-twice"})
        self.assertIn("done_at_most_once", self.call(1, "run", story))
        self.assertIn("has a second Done", self.call(1, "explain", story))

    def test_what_cannot_be_evaluated_is_refused(self):
        for expect, says in [
            ({"reaches": ["retried_submission"]}, "declares no rare paths"),
            ({"totals": {"effects": 1}}, "effects"),
            ({"checks": [{"messages": [1, 1], "totals": {"replies": 1}}]}, "cannot evaluate checks"),
        ]:
            with self.subTest(expect):
                story = self.story({"kind": "always-twice"}, expect=expect)
                self.assertIn(says, self.call(64, "run", story))

    def test_each_delivery_promise_is_broken_by_its_mistake(self):
        for mistake, broken in {
            "none": set(),
            "drop": {"done_none_lost", "done_in_time"},
            "reverse": {"done_in_order"},
            "dawdle": {"done_in_time"},
            "ack_first": {"done_before_settling"},
            "give_up": {"dead_letters_are_deserved"},
        }.items():
            with self.subTest(mistake):
                story = self.story(
                    {"kind": "on-redis", "mistake": mistake},
                    workload={"runs": 6, "sessions": 2, "poison": 1},
                    seeds=3,
                )
                report = self.json(1 if broken else 0, "run", story)
                promises = report["stories"][0]["promises"]
                self.assertEqual({each["name"] for each in promises if each["verdicts"]["violated"]}, broken)


if __name__ == "__main__":
    unittest.main()
