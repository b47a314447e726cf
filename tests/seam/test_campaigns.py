"""Shards, their journals and `merge`: the result is that of one machine, or a refusal."""

import fcntl
import re
import shutil
import signal
import subprocess
import time
import unittest
import zlib

from program import PROGRAM, ProgramTest

SMALL = ("--set", "workload.runs=1")
BROKEN = ("ack-after-work", "--set", "worker.acknowledge=before_work", "--explain-seconds", "0")


def without_times(text):
    return re.sub(r"in [\d.]+ s|redeliver: (merging 3 shards of|shard ./3 started) .*\n", "", text)


class Campaigns(ProgramTest):
    def shards(self, command, count, folder="shards"):
        for shard in range(1, count + 1):
            self.call(0, *command, "--shard", f"{shard}/{count}", "--out", folder)

    def assert_merges_to_the_same(self, code, *command):
        self.shards(command, 3)
        self.assertEqual(self.call(code, "merge", "shards", "--json"), self.call(code, *command, "--json"))

    def test_run_of_several_stories(self):
        self.assert_merges_to_the_same(
            0, "run", "crash-before-xack", "manual-ack", "auto-ack", "--seeds", "130"
        )

    def test_run_that_fails(self):
        command = ("run", *BROKEN, "--seeds", "130", "--from", "7")
        self.assert_merges_to_the_same(1, *command)
        self.assertEqual(
            without_times(self.call(1, "merge", "shards")), without_times(self.call(1, *command))
        )
        self.assertIn(
            "broken      exactly_one_reply", self.call(0, *command, "--shard", "1/3", "--out", "shards")
        )

    def test_single_faults_with_their_findings_and_cases(self):
        command = ("explore", "auto-ack", "--only", "crash", "--only", "lose_reply", "--only", "lose_request")
        self.assert_merges_to_the_same(0, *command)
        self.call(0, "merge", "shards", "--out", "found")
        shutil.move(self.folder / "found", self.folder / "merged")
        self.call(0, *command, "--out", "found")
        cases = sorted((self.folder / "found").rglob("*.json"))
        self.assertGreater(len(cases), 1)
        for case in cases:
            merged = self.folder / "merged" / case.relative_to(self.folder / "found")
            self.assertEqual(merged.read_text(), case.read_text())

    def test_pairs_of_faults(self):
        self.assert_merges_to_the_same(
            2, "explore", "manual-ack", "--faults", "2", "--only", "crash", "--trials", "700"
        )

    def test_random_seeds(self):
        self.assert_merges_to_the_same(
            0, "explore", "three-jobs", "--strategy", "swarm", "--trials", "520", *SMALL
        )

    def test_a_killed_shard_continues_and_counts_nothing_twice(self):
        command = ("run", "standard", "--seeds", "1000000", "--jobs", "2", *SMALL, "--shard", "1/1")
        journal = self.folder / "shards" / "shard-1-of-1.journal"
        trials = []
        for end in (signal.SIGKILL, signal.SIGTERM):
            lines = journal.read_text().count("\n") if journal.exists() else 1
            with subprocess.Popen(
                [PROGRAM, *command, "--out", "shards"], cwd=self.folder, stdout=subprocess.PIPE, text=True
            ) as shard:
                while not journal.exists() or journal.read_text().count("\n") <= lines:
                    self.assertIsNone(shard.poll())
                    time.sleep(0.01)
                shard.send_signal(end)
                trials += re.findall(r"interrupted after ([\d,]+)", shard.communicate()[0])
            self.assertIn("unfinished or damaged shards: 1/1", self.call(64, "merge", "shards"))
        # An entry has its checksum, story, next block, milliseconds and seeds first.
        entries = [[int(word, 16) for word in line.split()] for line in journal.read_text().splitlines()[1:]]
        self.assertEqual(sum(entry[4] for entry in entries), entries[-1][2] * 64)
        self.assertEqual(trials, [f"{entries[-1][2] * 64:,}"])

    def test_a_journal_that_is_cut_anywhere_is_completed(self):
        command = ("run", "manual-ack", "auto-ack", "one-ack-for-each-job")
        whole = self.call(0, *command, "--json")
        self.shards(command, 1)
        journal = self.folder / "shards" / "shard-1-of-1.journal"
        text = journal.read_text()
        middle = len(text) * 2 // 3
        for left in ("", text[:20], text[:middle], text[:-1], text[:middle] + "x" + text[middle + 1 :]):
            journal.write_text(left)
            self.call(64, "merge", "shards")
            self.shards(command, 1)
            self.assertEqual(self.call(0, "merge", "shards", "--json"), whole)

    def test_missing_repeated_and_foreign_shards_are_named(self):
        self.call(0, "run", "manual-ack", "--shard", "2/3", "--out", "a")
        self.assertIn("missing shards: 1/3, 3/3", self.call(64, "merge", "a"))
        shutil.copytree(self.folder / "a", self.folder / "b" / "job-2")
        self.assertIn(
            "shard 2/3 is there twice: a/shard-2-of-3.journal and b/job-2/shard-2-of-3.journal",
            self.call(64, "merge", "a", "b"),
        )
        self.call(0, "run", "manual-ack", "--seeds", "2", "--shard", "1/3", "--out", "c")
        self.assertIn(
            "c/shard-1-of-3.journal is of `redeliver run manual-ack --seeds 2`",
            self.call(64, "merge", "a", "c"),
        )
        self.call(0, "run", "manual-ack", "--shard", "1/2", "--out", "d")
        self.assertIn("d/shard-1-of-2.journal is one of 2 shards", self.call(64, "merge", "a", "d"))
        self.assertIn(
            "choose another --out", self.call(64, "run", "auto-ack", "--shard", "2/3", "--out", "a")
        )

    def test_a_story_that_changed_is_refused(self):
        self.shards(("run", self.story({"kind": "jobs"}), "--seeds", "1"), 1)
        self.story({"kind": "jobs", "workers": 3})
        self.assertIn("has changed since", self.call(64, "merge", "shards"))

    def test_a_journal_starts_no_other_command(self):
        self.shards(("run", "manual-ack"), 1)
        journal = self.folder / "shards" / "shard-1-of-1.journal"
        # With a wrong checksum, it would be refused as damaged before its command is read.
        header = journal.read_text().splitlines()[0].replace('"run"', '"init"')
        journal.write_text(f"{header}\n{zlib.crc32(f'{header}end'.encode()):08x} end\n")
        self.assertIn("which no shard can have run", self.call(64, "merge", "shards"))
        self.assertEqual([path.name for path in self.folder.iterdir()], ["shards"])

    def test_a_shard_runs_only_once_at_a_time(self):
        self.shards(("run", "manual-ack"), 1)
        with (self.folder / "shards" / "shard-1-of-1.journal").open() as held:
            fcntl.flock(held, fcntl.LOCK_EX)
            said = self.call(64, "run", "manual-ack", "--shard", "1/1", "--out", "shards")
        self.assertIn("another process is running this shard", said)

    def test_what_cannot_be_split_is_refused(self):
        for shard in ("0/2", "3/2", "2", "a/b", "1/10001"):
            self.assertIn("allowed is I/N", self.call(64, "run", "--shard", shard, "--out", "a"))
        for more in (("--strategy", "mutate"), ("--seconds", "5")):
            self.assertIn(
                "--shard", self.call(64, "explore", "standard", *more, "--shard", "1/2", "--out", "a")
            )


if __name__ == "__main__":
    unittest.main()
