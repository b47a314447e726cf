"""What redeliver::System offers to systems with a workload. The systems are in shop/shop.cpp."""

import unittest
from typing import Any

from program import ProgramTest

NO_FAULTS = ("--set", "faults.random={}")


def sets(*settings: str) -> list[str]:
    return [word for setting in settings for word in ("--set", setting)]


class ShopTest(ProgramTest):
    def replay(self, code: int, system: str, *settings: str) -> str:
        """One trial of two messages without faults, with single blanks between its words."""
        given = sets("workload.runs=2", "workload.sessions=1", *settings)
        printed = self.call(code, "replay", system, "--seed", "1", "--verbose", *NO_FAULTS, *given)
        return " ".join(printed.split())

    def end(self, code: int, *settings: str) -> tuple[str, float]:
        """How a trial of the scripted system ends, and after how many seconds."""
        text = self.replay(code, "scripted", "workload.runs=1", *settings)
        words = text[text.rindex(" end ") :].split()
        return words[1], float(words[words.index("at") + 1].removesuffix("s").replace(",", ""))

    def outcomes(self, code: int, *settings: str) -> Any:
        report = self.json(code, "run", "shop", "--seeds", "1", *NO_FAULTS, *sets(*settings))
        return report["stories"][0]["outcomes"]


class Settings(ShopTest):
    def test_names_and_values_are_written_as_for_kafka(self) -> None:
        plain = {"acks": 0, "enable.deduplication": False, "work.ms": 70, "max.poll.records": 2}
        quoted = {"acks": "0", "enable.deduplication": "false", "work.ms": "70ms", "max.poll.records": 2}
        given = sets("acks=0", "system.enable.deduplication=false", "work.ms=70", "max.poll.records=2")

        def fingerprint(code: int, system: dict[str, Any], *more: str) -> Any:
            story = self.story({"kind": "shop", **system})
            return self.json(code, "replay", story, "--seed", "1", *more)["fingerprint"]

        expected = fingerprint(1, quoted)
        self.assertEqual(fingerprint(1, plain), expected)
        self.assertEqual(fingerprint(1, {}, *given), expected)
        self.assertNotEqual(fingerprint(0, {}), expected)

    def test_bad_values_get_one_line(self) -> None:
        for setting, says in [
            ("replication.factor=6", "from 1 to 5"),
            ("work.ms=60001", 'from "0s" to "1m"'),
            ("work.ms=-1", "or a number of milliseconds"),
            ("acks=2", "allowed are '0', '1', 'all'"),
            ("min.insync.replica=1", "nearest is 'min.insync.replicas'"),
            ("replication.factor=1", "cannot use min.insync.replicas=2: it exceeds"),
        ]:
            (line,) = self.call(64, "run", "shop", "--set", setting).splitlines()
            self.assertIn(f"--set {setting}", line)
            self.assertIn(says, line)
        self.assertIn("its unit", self.call(64, "run", "scripted", "--set", "delay=5"))

    def test_every_command_refuses_an_impossible_combination(self) -> None:
        story = self.story({"kind": "shop", "min.insync.replicas": 4})
        for command in (["run"], ["explore"], ["explain"], ["replay"], ["sweep", "--vary", "acks=1,all"]):
            (line,) = self.call(64, *command, story).splitlines()
            self.assertIn("mine.json:1: /system/min.insync.replicas: cannot use", line)
        varied = ("--vary", "replication.factor=2,3", "--vary", "min.insync.replicas=2,3")
        self.assertIn("cannot use min.insync.replicas=3", self.call(64, "sweep", "shop", *varied))

    def test_explain_and_twins_use_dotted_names(self) -> None:
        # On its way, explain also tries replication.factor=1, which the shop refuses.
        story = self.story(
            {"kind": "shop", "enable.deduplication": False},
            workload={"runs": 1, "duplicates": 1},
            expect={"breaks": ["charged_at_most_once"]},
            repaired_by={"scenario": "shop", "differs": "/system/enable.deduplication"},
            seeds=2,
        )
        self.call(0, "run", story)
        self.assertIn("--set enable.deduplication=true", self.call(0, "explain", story))

    def test_pauses_are_tried_around_the_thresholds_only(self) -> None:
        # The pause makes the order late, so explore prints it. The retention is longer than both.
        for variant, lasts in (("long_pause", "301s"), ("over_lease", "46s")):
            load = sets("workload.runs=2", "workload.sessions=1")
            text = self.call(0, "explore", "shop", "--verbose", "--only", variant, *load)
            self.assertIn(f'"pause":{{"lasts":"{lasts}"}}', text)


class Endings(ShopTest):
    def test_an_empty_backlog_is_not_given_the_threshold(self) -> None:
        # The worker polls memory, which cannot be told from work. So the quiet time must pass.
        how, seconds = self.end(0, "threshold=5m")
        self.assertEqual(how, "quiet")
        self.assertAlmostEqual(seconds, 133, delta=1)

    def test_a_declared_delay_is_waited_for(self) -> None:
        self.assertGreater(self.end(0, "does=delay")[1], 600)
        self.assertLess(self.end(1, "does=delay", "declares_delay=false")[1], 600)

    def test_a_backlog_is_given_twice_the_threshold(self) -> None:
        how, seconds = self.end(1, "does=stall", "declares_delay=false", "threshold=5m")
        self.assertEqual(how, "quiet")
        self.assertAlmostEqual(seconds, 613, delta=1)

    def test_the_deadline_of_a_broker_is_waited_for(self) -> None:
        self.assertGreater(self.end(0, "does=wait_for_deadline", "declares_delay=false")[1], 600)

    def test_background_traffic_does_not_use_up_the_events(self) -> None:
        # Polling ten times a second for so long takes more than two million events.
        self.assertEqual(self.end(1, "does=stall", "delay=56h")[0], "quiet")


class Actors(ShopTest):
    def test_a_sender_gets_the_interrupted_message_again(self) -> None:
        self.assertIn("submissions 3 ", self.replay(0, "scripted", "does=crash_sender"))

    def test_a_duplicate_arrives_twice(self) -> None:
        self.assertIn("submissions 3 ", self.replay(0, "shop", "workload.duplicates=1"))

    def test_a_crash_is_no_exception(self) -> None:
        self.assertRegex(self.replay(0, "scripted", "does=crash_once"), r"payer \S+ crash")

    def test_a_spawned_process_runs(self) -> None:
        self.assertRegex(self.replay(0, "scripted", "does=spawn"), "payer Charged order-2")

    def test_work_has_injection_points(self) -> None:
        load = sets("work.ms=10", "workload.runs=2", 'expect.holds=["charged_at_most_once"]')
        text = self.call(0, "explore", "shop", "--verbose", "--only", "crash", *load)
        for point in ("start", "middle", "end"):
            self.assertRegex(text, rf"work +{point} +2\b")


class Promises(ShopTest):
    def test_a_sender_that_reorders_is_caught(self) -> None:
        self.assertIn("which was sent later", self.replay(1, "scripted", "does=swap"))

    def test_an_acknowledged_message_is_owed(self) -> None:
        self.assertIn("order-2 was reported as sent and has no Charged", self.replay(1, "shop", "acks=0"))

    def test_only_the_last_copy_must_not_be_settled_early(self) -> None:
        self.replay(0, "scripted", "does=forward")
        for does in ("settle", "drop"):
            self.assertIn("is settled before its Charged", self.replay(1, "scripted", f"does={does}"))

    def test_outcomes_count_lost_and_duplicate_messages(self) -> None:
        outcomes = self.outcomes(1, "acks=0", "enable.deduplication=false", "workload.duplicates=3")
        self.assertEqual((outcomes["lost"], outcomes["answered_twice"]), (1, 3))
        self.assertIsNone(outcomes["p99_us"])

    def test_poison_is_neither_lost_nor_waited_for(self) -> None:
        given = sets("does=give_up_poison", "workload.runs=4", "workload.poison=2", "workload.sessions=1")
        given += sets('expect.holds=["charged_none_lost"]')
        (story,) = self.json(0, "run", "scripted", "--seeds", "1", *NO_FAULTS, *given)["stories"]
        self.assertEqual(story["outcomes"]["lost"], 0)
        self.assertLessEqual(story["outcomes"]["longest_us"], 200_000)

    def test_a_lost_row_is_taken_back(self) -> None:
        fault = 'faults.pinned=[{"at": "2500ms", "target": "postgres", "failover": {"lag": "3s"}}]'
        text = self.replay(1, "shop", fault)
        self.assertIn("lost row in payments order-1 order_id=order-1 cents=999", text)
        self.assertIn("has no Charged", text)

    def test_only_default_promises_must_hold(self) -> None:
        self.assertRegex(self.replay(0, "shop", "work.ms=3000"), r"cost order-\d is done late")
        self.replay(1, "shop", "work.ms=3000", 'expect.holds=["charged_in_time"]')


class BuiltIn(ShopTest):
    def test_init_writes_a_story_that_runs(self) -> None:
        self.call(0, "--built-in", "init", "shop")
        text = (self.folder / "mine.json").read_text()
        self.assertIn(
            '// Copies that a write needs. Allowed: a number from 1 on.\n    "min.insync.replicas": 2,', text
        )
        self.assertIn('"runs": 12', text)
        self.assertIn("You can add: charged_in_time", text)
        self.assertIn("5 hold", self.call(0, "--built-in", "run", "mine.json", "--seeds", "5"))

    def test_lists_have_a_heading_for_each_system(self) -> None:
        text = self.call(0, "--built-in", "list", "--settings")
        self.assertRegex(text, r"(?s)^System chat:.*worker\.batch.*System shop:\n\nreplication\.factor")
        self.assertNotIn("System shop", self.call(0, "--built-in", "list", "shop", "--settings"))


if __name__ == "__main__":
    unittest.main()
