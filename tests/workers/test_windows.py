"""A finding is a window between two effects, and is accepted as one. verdicts.sh runs this."""

import sys

from test_accounting import POST
from test_applications import only, service
from test_promises import ALONE, WithRows, new_database
from test_questions import WithReview
from test_verdicts import HERE, ONE

PROGRAMS = "windows/programs.py"
SCHEMA = """create table alarms (name text primary key, done timestamptz);
create table checks (name text unique);
create table notices (name text, channel text); create table error_log (name text);
create table archive (name text)"""
KILLS = only("killed-before")


def alarms(*habits):
    services = (*service("web", PROGRAMS, "web"), *service("relay", PROGRAMS, "relay", *habits))
    return (
        *services,
        *new_database(SCHEMA),
        "--request",
        f"{POST}/{{key}}",
        "--jobs",
        "1",
        "--horizon",
        "2m",
    )


def worker(*arguments):
    return (*ONE, *ALONE, "--", sys.executable, HERE / PROGRAMS, *arguments)


def window_of(finding):
    return finding["shape"], finding["after"], finding["before"]


class Essentials(WithRows):
    def test_mark_before_two_channels_is_one_gap(self):
        report = self.report(1, *alarms(), *KILLS)
        [finding] = report.findings
        self.assertEqual(window_of(finding), ("gap", "UPDATE alarms (done)", "POST /hook"))
        self.assertIn("update alarms set done", finding["source"][0]["code"])
        self.assertIn("no attempt follows", finding["next"])
        rows = [
            (row["name"], [each["place"] for each in row["damage"]]) for row in report.document["effects"]
        ]
        self.assertEqual(
            rows[3:5], [("send mail", ["POST /hook", "notices"]), ("INSERT notices", ["POST /hook"])]
        )

    def test_lock_without_expiry_shows_the_refusal_and_its_writer(self):
        [finding] = self.report(1, *KILLS, *worker("locks")).findings
        self.assertEqual(window_of(finding), ("stall", "SETNX lock:{}", "EXPIRE lock:{}"))
        self.assertIn("SETNX (gets 0 in place of 1, after SETNX lock:o-* by worker-1)", finding["next"])
        self.assertNotRegex(finding["untested_advice"], "(?i)acknowledge")

    def test_window_in_the_branch_after_an_error(self):
        report = self.report(1, "--faults", "2", *only("failed", "killed-before"), *worker("retries"))
        [finding] = report.findings
        self.assertEqual(window_of(finding), ("gap", "XACK", "XADD orders"))
        self.assertIn("Too early", finding["source"][0]["code"])
        branch = [row["after_kill"] for row in report.document["effects"] if "after_error_at" in row]
        self.assertEqual(branch, ["damaged", "not_tried"])


class Observations(WithRows):
    def test_read_without_a_timeout(self):
        options = (*only("silent-connection"), "--within", "30m")
        [finding] = self.report(1, *options, *worker("pays", "waits")).findings
        self.assertRegex(finding["seen"][0], r"waits for \d+ hours .* no timeout")

    def test_row_in_a_log_is_no_record_of_a_job(self):
        report = self.report(1, *alarms(), *only("lasting-outage"))
        self.assertIn("the mail server is down", "\n".join(each["when"] for each in report.findings))
        self.assertNotIn("with a record", str(report.document["survives"]))
        claims = self.report(1, *alarms(), *only("always-fails")).claims
        self.assertIn("messages that keep failing may be dropped", claims)


class Accepting(WithRows, WithReview):
    def test_window_covers_other_stops_and_nothing_that_has_grown(self):
        accept = ("--accept", "known.txt")
        self.gives(1, [], *alarms(), *KILLS, *accept)
        [line] = [each for each in (self.folder / "known.txt").read_text().splitlines() if "after " in each]
        self.assertEqual(
            line,
            'window  gap  LOST "POST /hook" "mail" "notices"  in "relay"  '
            'after "UPDATE alarms (done)"  before "POST /hook"',
        )
        self.gives(0, ["accepted: LOST"], *alarms("checks"), *only("killed-before", "terminated"), *accept)
        [finding] = self.report(1, *alarms("archives"), *KILLS, *accept).findings
        self.assertIn("writes to archive can be lost", finding["title"])

    def test_review_replaces_fault_lines_with_their_window(self):
        steps = ("INSERT notices", "send mail", "POST /hook")
        self.answer("# Ours\n" + "\n".join(f"LOST  killed before  {step} in relay" for step in steps))
        self.gives(0, [], *alarms(), *KILLS)
        self.assertIn("Replace the lines", self.review_in_terminal(0, b"y\n"))
        lines = (self.folder / "redeliver-accept.txt").read_text().splitlines()
        self.assertEqual(
            [each.split()[0] for each in lines if each and "version" not in each], ["#", "window"]
        )
        self.gives(0, [], *alarms(), *KILLS)
