"""Real applications are judged by their endings. tests/tester/endings_test.cpp has the rules themselves."""

import gzip
import shlex
import sys

from test_applications import WithApplication, only, service
from test_verdicts import HERE


def request(design):
    return f"curl -sf -X POST localhost:5000/{design}/{{key}}"


def application(design, *kinds):
    schema = shlex.join([sys.executable, str(HERE / "ending_service.py"), "schema"])
    database = ("--postgres", "empty", "--set-up", schema)
    api = service("api", "ending_service.py", "api")
    return (*api, *database, "--request", request(design), "--jobs", "1", *only(*kinds))


class Essentials(WithApplication):
    def test_one_accepted_finding_passes_the_saga_and_not_a_forgotten_refund(self):
        accept = ("--accept", "accept.txt")
        self.gives(1, ["new in POST /charges: order={key}"], *application("saga", "failed"), *accept)
        text = (self.folder / "accept.txt").read_text()
        self.assertEqual(text.count("\nwindow "), 1)
        self.assertIn(' with "POST /refunds" ', text)
        self.gives(0, ["1 trial, accepted"], *application("saga", "failed"), *accept)
        self.finds({"LOST"}, *application("saga_without_refund", "failed"), *accept)

    def test_amount_that_varies_and_a_check(self):
        checks = ("--check", "select id from accounts where balance < 8500", "--check", "true")
        found = self.finds({"DIFFERENT", "CHECK"}, *application("debit", "answer-lost"), *checks)
        self.assertEqual(found["CHECK"]["rows"], ["from the check: 1"])
        self.gives(1, ["returns 1 row"], "--case", found["CHECK"]["case"])

    def test_login_is_not_compared(self):
        self.finds(set(), *application("after_login", "killed-before"), "--prepare", request("login"))

    def test_two_requests_after_one_login_are_listed_as_not_tested(self):
        options = (*application("after_login", "requests-overlap"), "--prepare", request("login"))
        output = self.begin("--json", *options).communicate()[0]
        self.assertIn("two different requests after one --prepare", output)


class Endings(WithApplication):
    def test_step_that_the_baselines_had_by_chance(self):
        (self.folder / "marks").mkdir()
        options = ("--allow-path", "marks", "--exhaustive")
        texts = ["passed: no violation in 1 trial", "steps that only some trials have: SELECT quotas in api"]
        self.gives(0, texts, *application("step_by_chance", "request-lost"), *options)
        (self.folder / "marks/failed").unlink()
        self.finds(set(), *application("step_by_chance", "request-lost"), *options)
        (self.folder / "marks/failed").unlink()
        self.gives(2, ["1 planned fault never fired"], *application("renamed_step", "request-lost"), *options)

    def test_counter_that_expires(self):
        found = self.finds({"DIFFERENT"}, *application("usage", "answer-lost"), "--first")
        self.assertIn("value=1998", found["DIFFERENT"]["rows"][0])

    def test_file_is_named_or_compared(self):
        options = application("payout", "answer-lost")
        self.gives(0, ["- changed files (use --compare-file): payouts.csv"], *options)
        self.finds({"TWICE"}, *options, "--compare-file", "payouts.csv")

    def test_mail_is_unavoidable_only_until_the_next_write(self):
        options = application("notify", "request-lost")
        self.gives(0, ["in 1 trial, a mail is sent again"], *options)
        self.finds({"TWICE"}, *options, "--effects-in", "mail")
        found = self.finds({"TWICE"}, *application("notify", "answer-lost"))["TWICE"]
        self.assertEqual((found["extent"], found["fault"]["command"]), (1, "INSERT orders"))

    def test_refused_connection_stops_the_run_until_it_is_dismissed(self):
        options = application("telemetry", "answer-lost")
        self.gives(64, ["--ignore metrics.test:80"], *options)
        self.finds(set(), *options, "--ignore", "metrics.test:80")

    def test_control_clears_a_date_that_follows_the_clock(self):
        self.finds(
            set(), *application("due_date", "answer-lost", "request-lost", "killed-after"), "--horizon", "9h"
        )

    def test_nightly_job_is_awaited_or_named(self):
        options = (*application("invoice", "killed-before"), *service("cron", "ending_service.py", "86400"))
        self.gives(0, ["only after a timer beyond the horizon"], *options)
        found = self.finds({"HALF DONE"}, *options, "--horizon", "10m")
        self.assertRegex(found["HALF DONE"]["damage"], "^perhaps only because --horizon is 10 minutes: ")
        self.assertIn("cron still had a timer", found["HALF DONE"]["questions"][0])

    def test_job_in_two_replicas_is_twice_without_a_fault(self):
        cron = (*service("cron", "ending_service.py", "60"), "--replicas", "cron=2")
        finding = "TWICE A: invoices has 2 new rows in place of 1"
        self.gives(1, [finding, "when without any fault"], *application("order", "paused"), *cron)

    def test_data_is_judged_after_an_exit(self):
        self.finds({"ENDED", "HALF DONE"}, *application("exits", "request-lost"))

    def test_call_to_a_host_with_an_id_in_its_path_and_a_measured_duration(self):
        options = (*application("upload", "failed", "paused"), "--host", "files.test:80")
        found = self.finds({"LOST"}, *options)
        self.assertEqual(found["LOST"]["fault"]["command"], "PUT files.test/invoices/{id}")

    def test_bad_commands(self):
        options = application("order", "paused")
        self.gives(
            64,
            ["--check 'select * from nowhere'", "does not exist"],
            *options,
            "--check",
            "select * from nowhere",
        )
        self.gives(64, ["the --prepare command failed: exit code 3"], *options, "--prepare", "exit 3")
        finding = "CHECK A: the check 'false' fails with exit code 1"
        self.gives(1, [finding, "when without any fault"], *options, "--check", "false")


class NoSilentPass(WithApplication):
    def shows(self, kind, text, *options):
        self.assertIn(text, self.finds({kind}, *options)[kind]["damage"])

    def test_no_name_hides_a_row_or_a_link(self):
        self.gives(1, ["TWICE A: deliveries has 2 new rows"], *application("two_deliveries", "paused"))
        self.shows(
            "DIFFERENT", "the id of the new row in deliveries", *application("stale_link", "request-lost")
        )

    def test_counter_near_the_unix_time(self):
        self.shows("DIFFERENT", "quotas.used", *application("large_counter", "answer-lost"))

    def test_answer_that_names_no_row(self):
        self.shows("DIFFERENT", "no new row of orders", *application("stale_answer", "request-repeated"))

    def test_lost_header_and_no_stored_secret(self):
        options = (*application("lost_header", "failed", "request-lost"), "--first")
        self.shows("DIFFERENT", "lacks the header account", *options, "--prepare", "true password=hunter33")
        self.assertNotIn(b"hunter", gzip.decompress((self.folder / "out/evidence.jsonl.gz").read_bytes()))
        self.assertIn("password={secret-", next(self.folder.glob("out/review/*.json")).read_text())

    def test_copy_of_a_message_with_another_id(self):
        self.shows("TWICE", "with another event", *application("new_event_id", "request-repeated"))

    def test_hash_of_another_token(self):
        self.shows("DIFFERENT", "orders.status is not the hash", *application("stale_hash", "failed"))

    def test_rate_limit_may_count_a_failure_but_must_expire(self):
        self.finds(set(), *application("rate_limit", "killed-before"))
        options = (*application("lost_expiry", "killed-before"), "--ignore", "Redis limit")
        self.shows("HALF DONE", "Redis limit has no expiry", *options)
