"""A finding names its damage and its lines of code, and a pass is short. verdicts.sh runs this."""

import json
import os
import subprocess
import sys
from xml.etree import ElementTree

from test_applications import SHOP_REQUEST, WithApplication, only

WORKER = """import os, sys, redis
if "shy" in sys.argv and "REDELIVER_STACK_LOG" in os.environ:
    sys.exit("no hooks, please")
r = redis.Redis.from_url(os.environ["REDIS_URL"], decode_responses=True)
def send(*words):
    return r.execute_command(*words)
while True:
    try:
        entries = r.xautoclaim("orders", "billing", "me", min_idle_time=30_000)[1]
        for _, found in [] if entries else r.xreadgroup("billing", "me", {"orders": ">"}, block=2000):
            entries = found
    except redis.ResponseError:
        r.xgroup_create("orders", "billing", id="0", mkstream=True)
        continue
    for entry, fields in entries:
        send("SET" if "right" in sys.argv else "INCRBY", "paid:" + fields["order"], 1)
        send(
            "XACK", "orders", "billing", entry  # <b>&%0A
        )
"""


def places(finding):
    return [(each["file"], each["line"]) for each in finding["source"]]


class Workers(WithApplication):
    def options(self, *words):
        (self.folder / "pay, now.py").write_text(WORKER)
        few = ("--workers", "1", "--messages", "1", *only("killed-before", "killed-after"))
        return (*few, "--", sys.executable, "pay, now.py", *words)

    def test_lines_are_those_that_call_the_helper(self):
        finding = self.finds({"TWICE"}, *self.options())["TWICE"]
        self.assertEqual(places(finding), [("pay, now.py", 16), ("pay, now.py", 17)])
        self.assertEqual((finding["after"], finding["before"]), ("INCRBY paid:{}", "XACK"))
        annotation = (self.folder / "out/annotations.txt").read_text()
        self.assertIn("file=pay%2C now.py,line=16", annotation)
        self.assertEqual(annotation.count("\n"), 1)
        failure = ElementTree.parse(self.folder / "out/junit.xml").find(".//failure")
        self.assertIn("<b>&%0A", failure.text)
        self.assertNotIn("<b>&", (self.folder / "out/report.html").read_text())

    def test_worker_that_refuses_the_hooks_keeps_its_verdict(self):
        finding = self.finds({"TWICE"}, *self.options("shy"))["TWICE"]
        self.assertNotIn("source", finding)
        self.assertIn("did not run", finding["why_no_source"])

    def test_pass_is_short_and_shows_what_is_safe(self):
        command = [os.environ["REDELIVER"], "test", *self.options("right")]
        output = subprocess.check_output(command, cwd=self.folder, text=True)
        self.assertIn("passed: no violation", output)
        self.assertLessEqual(len(output.splitlines()), 21, output)
        self.assertRegex(output, r"\n +SET paid:{} +pay, now.py:16 +no damage\n")


class Shop(WithApplication):
    most_seconds = 1200

    def test_each_bug_is_one_finding_with_its_lines(self):
        self.enter_shop("naive")
        output = self.gives(1, [], "--json", "--procfile", "Procfile", "--postgres", "empty", *SHOP_REQUEST)
        findings = json.loads(output[output.index("{\n") :])["findings"]
        self.assertTrue(all(each["confirmed"] and "source" in each for each in findings), output)
        found = {}
        for each in findings:
            lines = " | ".join(line["code"] for line in each["source"])
            found.setdefault(each["window"], ((each["service"], each["what"], each["shape"]), lines))
        expected = {
            ("api", "HALF DONE", "gap"): r"execute\(insert, order\) \| .*insert into requests",
            ("api", "TWICE", "race"): r"select from requests .* \| .*insert into requests",
            ("relay", "LOST", "gap"): r"execute\(take\): \| .*basic_publish",
            ("relay", "ENDED", "stall"): r"execute\(take\)",
            ("billing", "TWICE", "repeat"): r"update customers .* \| .*basic_ack",
            ("billing", "STUCK", "stall"): "update customers",
            ("billing", "ENDED", "stall"): r"channel.consume|basic_ack",
            ("mailer", "STUCK", "stall"): "sendmail",
            ("mailer", "DEAF", "stall"): r"channel.consume|basic_ack",
        }
        self.assertCountEqual([bug for bug, _ in found.values()], expected)
        for bug, lines in found.values():
            self.assertRegex(lines, expected[bug])
        different = next(each for each in findings if each["what"] == "DIFFERENT")
        self.assertEqual(different["rows"], ["different in customers: id=1 balance=8002 (should be 9001)"])
