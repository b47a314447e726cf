"""Leased shards under faults. `redeliver run` checks the stories, with all 256 shards."""

import json
import unittest

from program import ProgramTest

# One shard for each worker gives the same steps as 256, at a small part of the cost.
TWO_SHARDS = ("--set", "shards=2")
ORDER = ["nobody_throws", "written_in_order", "never_goes_back"]
LOSES_DATA = ("lose_server", "fail_over_server")


def each(option, words):
    return [part for word in words for part in (option, word)]


def expect(**members):
    return ("--set", f"expect={json.dumps(members)}")


class Shards(ProgramTest):
    def test_the_token_alone_survives_every_single_fault_that_loses_no_data(self):
        holds = [*ORDER, "written_none_lost", "written_before_settling"]
        report = self.call(
            0,
            "explore",
            "--verbose",
            "shards-keep-order",
            *TWO_SHARDS,
            *each("--without", LOSES_DATA),
            *expect(holds=holds),
        )
        self.assertRegex(report, r"in_parallel [\d,]+, fenced_off [1-9]")

    def test_a_version_check_keeps_the_order_when_a_server_loses_data(self):
        story = ("explore", "shards-keep-order", *TWO_SHARDS, "--no-hints", *each("--only", LOSES_DATA))
        self.call(0, *story, *expect(holds=["written_in_order"], breaks=["never_goes_back"]))
        self.call(0, *story, *expect(holds=ORDER), "--set", "version_check=true")

    def test_single_pauses_find_the_missing_token(self):
        options = ("--only", "long_pause", "--no-hints", "--verbose")
        report = self.call(0, "explore", "paused-owner-writes-last", *TWO_SHARDS, *options)
        self.assertRegex(report, r"never_goes_back +breaks +[1-9]")

    def test_a_late_copy_of_an_xadd_needs_the_version_check(self):
        story = ("run", "users-on-shards", *TWO_SHARDS, "--seeds", "40")
        late = ("--set", 'faults.random={"latency_burst": [1, 1]}')
        self.assertIn("never_goes_back broke", self.call(1, *story, *late))
        self.call(0, *story, *late, "--set", "version_check=true")

    def test_a_shard_returns_to_its_home_worker(self):
        updates = [{"number": n, "session": 1, "at": at} for n, at in enumerate(["1s", "70s"], 1)]
        trial = self.json(
            0,
            "replay",
            "token-stops-paused-owner",
            "--seed",
            "1",
            *TWO_SHARDS,
            "--set",
            f"workload.messages={json.dumps(updates)}",
        )
        deleted_by = [step["actor"] for step in trial["steps"] if step["kind"] == "HeadDeleted"]
        self.assertEqual(deleted_by, ["worker-2", "worker-1"])

    def test_a_worker_without_a_shard_stays_idle(self):
        self.call(0, "run", "shard-owner-dies", "--set", "shards=1", "--set", "workers=3")


if __name__ == "__main__":
    unittest.main()
