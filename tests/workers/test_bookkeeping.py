"""Metrics and logs are one question, and clutter changes no cause. verdicts.sh runs this."""

import json
import shlex
import sys

from test_applications import only, service
from test_questions import WithReview
from test_verdicts import HERE

SCRIPT = "cluttered_service.py"
DATABASE = ("--postgres", "empty", "--set-up", shlex.join([sys.executable, str(HERE / SCRIPT), "schema"]))
METRICS = "yes  Redis metrics:* is best effort"


def api(*words):
    request = "curl -sf -X POST localhost:5000/{key}"
    return (*service("api", SCRIPT, *words), "--request", request, "--jobs", "1")


def billing(form):
    return (*service("cron", SCRIPT, "billing", form), *DATABASE, "--scheduled", *only("killed-before"))


def worker(form):
    return ("--workers", "1", "--", sys.executable, str(HERE / SCRIPT), "worker", form)


class WithAnswers(WithReview):
    def answers_for(self, *arguments):
        output = self.gives(2, [], "--json", *arguments)
        report = json.loads(output[output.index("{\n") :])
        self.assertEqual(report["findings"], [])
        return [line for question in report["questions"] for line in question["answers"]]

    def answer(self, line):
        (self.folder / "redeliver-accept.txt").write_text(f"version 11\n{line}\n")


class Essentials(WithAnswers):
    def test_metric_is_one_question_that_a_new_file_leaves_open(self):
        options = (*api("orders", "right"), *only("killed-before", "request-lost", "request-repeated"))
        self.assertEqual(self.answers_for(*options), [METRICS])
        self.command(2, "review", "--accept", "new.txt")
        self.assertIn(f"\n# {METRICS}\n", (self.folder / "new.txt").read_text())
        self.command(0, "review", "--ignore", "metrics:*")
        self.assertIn("'metrix:*'", self.command(2, "review", "--ignore", "metrix:*"))
        self.answer(METRICS)
        self.command(0, "review")

    def test_first_stops_at_the_bug_beside_the_metric(self):
        found = self.finds({"HALF DONE"}, *api("orders", "two_writes"), *only("killed-before"), "--first")
        self.assertEqual(found["HALF DONE"]["shape"], "gap")
        self.assertIn("leaves changes in Redis order:{key}", found["HALF DONE"]["sentence"])


class Bookkeeping(WithAnswers):
    def test_counter_that_a_step_reads_is_a_finding_which_review_can_answer(self):
        self.finds({"HALF DONE"}, *api("orders", "reads_counter"), *only("killed-before"))
        self.assertIn("A yes would hide", self.review_in_terminal(0, b"y\n"))
        text = (self.folder / "redeliver-accept.txt").read_text()
        self.assertIn("yes  Redis metrics:requests is best effort", text)

    def test_get_that_writes_only_a_metric(self):
        flow = "curl -sf localhost:5000/prices && curl -sf -X POST localhost:5000/{key}"
        options = (*service("api", SCRIPT, "orders", "right"), "--flow", flow, *only("request-lost"))
        self.assertEqual(self.answers_for(*options), [METRICS])

    def test_table_of_runs_hides_no_stray_commit(self):
        (line,) = self.answers_for(*billing("right"))
        self.assertEqual(line, "yes  job_runs is best effort")
        self.answer(line)
        self.command(0, "review")
        finding = self.finds({"TWICE"}, *billing("stray_commit"), "--first")["TWICE"]
        self.assertEqual(finding["shape"], "repeat")
        self.assertEqual([each["step"] for each in finding["source"]], ["INSERT invoices", "UPDATE plans"])

    def test_log_of_a_worker(self):
        options = (*only("killed-before"), *worker("audits"))
        (line,) = self.answers_for(*options)
        self.assertEqual(line, "yes  Redis audit_log is best effort")
        self.answer(line)
        self.gives(0, [], *options)


class CheckedWindows(WithAnswers):
    def test_race_opens_at_its_read(self):
        options = (*api("router"), *DATABASE, *only("requests-overlap"), "--first")
        self.gives(1, ["api is between SELECT agents and"], *options)

    def test_three_attempts_are_not_called_one(self):
        command = (sys.executable, str(HERE / SCRIPT), "impatient_worker")
        options = ("--json", "--workers", "1", "--messages", "1", "--restart", *only("long-outage"))
        output = self.gives(1, [], *options, "--", *command)
        self.assertNotIn("no attempt follows", output)

    def test_resent_mark(self):
        options = ("--first", *only("answer-lost"), *worker("marks_first"))
        self.gives(1, ["gets no reply to SET", "(gets nothing in place of OK, after SET"], *options)

    def test_request_that_succeeds_is_not_called_retried(self):
        options = (*api("swallows_error"), *DATABASE, *only("request-retried"), "--first")
        output = self.gives(1, ["gets an error at UPDATE plans"], *options)
        self.assertNotIn("is retried", " ".join(output.split()))

    def test_swallowed_error_is_one_finding_with_and_without_a_retry(self):
        options = (*api("swallows_error"), *DATABASE, *only("request-retried", "request-lost"))
        output = self.gives(1, [], "--json", *options)
        findings = json.loads(output[output.index("{\n") :])["findings"]
        self.assertEqual([each["shape"] for each in findings], ["error"])
