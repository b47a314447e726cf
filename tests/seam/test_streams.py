"""The stream system. `redeliver run` checks its stories."""

import json
import unittest

from program import ProgramTest

# A lost machine or a failover takes back entries that Redis has acknowledged.
DURABLE = ("--without", "lose_server", "--without", "fail_over_server")


def sets(*settings):
    return [word for each in settings for word in ("--set", each)]


class Streams(ProgramTest):
    def violations(self, promise, story, *options):
        found = self.json(0, "explore", story, "--no-hints", *options)
        return next(each for each in found["promises"] if each["name"] == promise)["verdicts"]["violated"]

    def trial(self, story, *settings):
        return self.json(0, "replay", story, "--seed", "1", *sets(*settings))

    def times(self, trial, kind):
        return [step["at_us"] / 1e6 for step in trial["steps"] if step["kind"] == kind]

    def test_the_repaired_design_survives_every_single_fault(self):
        # All repairs are the defaults. This message takes every path: retries, dead letter, replay.
        self.call(
            0,
            "explore",
            "replay-with-the-same-key",
            "--no-hints",
            *DURABLE,
            *sets("workers=1", "fix_after=5s"),
        )

    def test_the_table_survives_every_single_fault(self):
        options = ("--without", "fail_over_server", *sets("queue=table", "poll_interval=10s"))
        self.call(0, "explore", "read-new-entries", "--no-hints", *options)

    def test_a_single_crash_finds_each_mistake(self):
        for story, promise in (
            ("backoff-xack-first", "reply_at_least_once"),
            ("backoff-copy-replies-twice", "reply_at_most_once"),
            ("replay-with-a-new-key", "reply_at_most_once"),
            ("derived-key-splits-a-retry", "reply_at_most_once"),
        ):
            with self.subTest(story):
                self.assertGreater(self.violations(promise, story, "--only", "crash", *sets("workers=1")), 0)

    def test_only_xclaim_without_a_min_idle_time_is_a_race(self):
        # One crash is the only fault. With this threshold, the seven other workers find the entry
        # within milliseconds of each other, so some seeds have the race.
        crash = {
            "operation": "work",
            "subject": "message-1",
            "point": "middle",
            "crash": {"restart_after": "2s"},
        }
        run = ("run", "xclaim-with-min-idle", "--seeds", "12")
        run += (*sets("workers=8", "idle_threshold=28s", f"faults.pinned={json.dumps([crash])}"),)
        self.assertIn("claims_are_exclusive", self.call(1, *run, *sets("claim=xclaim_0")))
        self.call(0, *run)
        self.call(0, *run, *sets("claim=xautoclaim", "expect.reaches=[]"))

    def test_a_replay_must_start_before_the_xadd_of_a_lost_reply(self):
        # message-3 is added at 5.3 s, and gets its reply at 5.5 s.
        late = "faults.pinned.1.order.words=XGROUP SETID prod:runs workers 1767225605400-0"
        said = self.call(1, "run", "rewind-fills-only-the-gap", "--explain-seconds", "0", *sets(late))
        self.assertIn("reply_at_least_once broke", said)

    def test_the_back_off_doubles(self):
        trial = self.trial("backoff-xadd-first", "faults.pinned=[]", "backoff=3s")
        starts, ends = self.times(trial, "WorkStarted"), self.times(trial, "WorkFinished")
        self.assertEqual(
            [round(start - end, 1) for start, end in zip(starts[1:], ends, strict=False)], [3, 6]
        )

    def test_a_backlog_grows_by_arrivals_minus_capacity(self):
        # 60 messages arrive in a second, and 20 are done. The other 40 take two more seconds.
        trial = self.trial("burst-into-a-stream")
        ends = self.times(trial, "WorkFinished")
        self.assertAlmostEqual(sum(end > 1 for end in ends), 40, delta=5)
        self.assertAlmostEqual(max(ends), 3, delta=0.3)

    def test_without_a_queue_requests_depend_on_the_database(self):
        self.assertGreater(
            self.violations("response_in_time", "outage-reaches-users", "--only", "crash_server"), 0
        )

    def test_with_a_stream_requests_depend_on_redis(self):
        said = self.call(1, "run", "outage-behind-a-stream", *sets("faults.pinned.0.target=redis"))
        self.assertIn("response_in_time", said)


if __name__ == "__main__":
    unittest.main()
