"""A broker and a system that the project does not know go through every command."""

import json
import shutil
import subprocess
import unittest

from program import PROGRAM, ProgramTest

MISTAKE = "leader-acknowledges"
REPAIR = "majority-acknowledges"


class Toy(ProgramTest):
    def losing_seed(self):
        promises = self.json(0, "run", MISTAKE)["stories"][0]["promises"]
        lost = next(each for each in promises if each["name"] == "paid_none_lost")
        return str(lost["first_violating_seed"])

    def trace(self, *arguments):
        self.call(0, "report", *arguments, "--out", "page", "--format", "html,json")
        self.assertIn("entries of log-3", (self.folder / "page" / "report.html").read_text())
        (path,) = (self.folder / "page").glob("*.jsonl")
        return [json.loads(line) for line in path.read_text().splitlines()]

    def test_run_shows_the_mistake_and_its_repair(self):
        one = self.json(0, "run", "toy", "--jobs", "1")["stories"]
        self.assertEqual([each["name"] for each in one], ["toy", MISTAKE, REPAIR])
        two = self.json(0, "run", "--jobs", "2")["stories"]
        self.assertEqual([each["fingerprint"] for each in one], [each["fingerprint"] for each in two])

    def test_shards_merge_only_with_the_program_that_ran_them(self):
        for shard in ("1/2", "2/2"):
            self.call(0, "run", MISTAKE, "--shard", shard, "--out", "shards")
        self.assertEqual(self.json(0, "merge", "shards"), self.json(0, "run", MISTAKE))
        rebuilt = shutil.copy(PROGRAM, self.folder / "rebuilt")
        with rebuilt.open("ab") as file:
            file.write(b"other code")
        done = subprocess.run(
            [rebuilt, "merge", "shards"], cwd=self.folder, capture_output=True, text=True, check=False
        )
        self.assertEqual(done.returncode, 64)
        self.assertIn("merge with that build", done.stderr)

    def test_run_checks_the_total_and_the_twin(self):
        self.assertIn("found 3", self.call(1, "run", REPAIR, "--set", "expect.totals.payments=4"))
        twin = f'repaired_by={{"scenario": "{REPAIR}", "differs": "/system/commit"}}'
        self.assertIn(REPAIR, self.call(1, "run", MISTAKE, "--set", twin))

    def test_explore_tries_the_parts_faults_and_leaves_its_background_alone(self):
        self.call(0, "explore", REPAIR)
        found = self.call(1, "explore", REPAIR, "--set", "acks=leader", "--only", "kill_leader")
        self.assertIn("paid_none_lost", found)
        self.assertIn("APPEND", found)
        self.assertNotIn("FETCH", found)

    def test_explain_uses_the_parts_words_and_suggests_the_repair(self):
        text = " ".join(self.call(0, "explain", MISTAKE, "--seed", self.losing_seed()).split())
        self.assertIn("--set acks=majority", text)
        self.assertIn("was published and has no Paid", text)
        self.assertIn("follows acks = leader", text)

    def test_replay_shows_steps_and_tables(self):
        seed = self.losing_seed()
        text = self.call(0, "replay", MISTAKE, "--seed", seed)
        for step in ("Appended", "Elected", "Truncated", "offset=0"):
            self.assertIn(step, text)
        state = self.call(0, "replay", MISTAKE, "--seed", seed, "--at", "50")
        self.assertIn("entries of log-2", state)

    def test_report_names_the_node_and_meaning_of_each_step(self):
        head, *steps = self.trace(MISTAKE, "--seed", self.losing_seed())
        brokers = [each["name"] for each in head["nodes"] if each["role"] == "broker"]
        self.assertEqual(brokers, ["log-1", "log-2", "log-3"])
        published = [each for each in steps if each.get("meaning") == "published"]
        self.assertEqual({each["kind"] for each in published}, {"Appended"})
        self.assertLessEqual({each["node"] for each in published}, set(brokers))

    def test_sweep_measures_the_backlog(self):
        report = self.json(0, "sweep", REPAIR, "--vary", "workload.runs=3,30", "--seeds", "5")
        small, large = (each["backlog"] for each in report["rows"])
        self.assertGreater(small, 0)
        self.assertGreater(large, small)

    def test_sweep_plots_the_lag_and_measures_the_drain_time(self):
        sweep = ("sweep", MISTAKE, "--set", "faults={}", "--vary", "workload.runs=3,60", "--seeds", "3")
        small, large = self.json(0, *sweep)["rows"]
        self.assertEqual(max(large["lag"]["peaks"]), large["backlog"])
        self.assertEqual(large["lag"]["at_end"], 0)
        self.assertGreater(large["drain_us"], small["drain_us"])
        self.assertRegex(self.call(0, *sweep), rf"(?m)^ +60 .*[█#].* {large['backlog']} +[\d.]+m?s$")

    def test_list_shows_what_it_adds(self):
        self.assertIn(REPAIR, self.call(0, "list"))
        faults = self.call(0, "list", "--faults")
        self.assertIn("kill_leader", faults)
        self.assertNotIn("trim_stream", faults)
        self.assertIn("leader_changed", self.call(0, "list", "--paths"))
        self.assertIn("offsets_grow", self.call(0, "list", "--promises"))

    def test_init_writes_a_story_that_runs(self):
        self.call(0, "init")
        self.call(0, "run", "mine.json")

    def test_a_story_can_pin_a_fault_on_the_leader(self):
        fault = {"operation": "APPEND", "subject": "order-1", "point": "after_reply", "crash": {}}
        for target, code in (("leader", 1), ("log-2", 0), ("leeder", 64)):
            story = self.story(
                {"kind": "toy", "acks": "leader"},
                faults={"pinned": [{**fault, "target": target}]},
                seeds=20,
            )
            self.call(code, "run", story)

    def test_it_can_be_a_second_built_in_system(self):
        overview = self.call(0, "--built-in", "list")
        self.assertRegex(overview, r"(?m)^chat .*(\n.*)*\ntoy ")
        self.assertLessEqual(overview.count("\n"), 4 * overview.count(" stories: "))
        self.assertNotIn("crash-before-xack", self.call(0, "--built-in", "list", "toy"))
        self.assertEqual(len(self.json(0, "--built-in", "run", "toy")["stories"]), 3)
        self.call(0, "--built-in", "run", "crash-before-xack", MISTAKE)
        self.call(0, "--built-in", "init", "toy", "ours.json")
        self.assertIn('"kind": "toy"', (self.folder / "ours.json").read_text())


if __name__ == "__main__":
    unittest.main()
