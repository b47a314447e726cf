"""No write, byte or slow request goes unnoticed. verdicts.sh runs this."""

import json
import os
import subprocess
import sys

from test_applications import only, service
from test_questions import WithReview
from test_verdicts import HERE

TABLES = """drop table if exists payments, balance; create table payments (id text primary key);
create table balance (cents int, at float); insert into balance values (0)"""
KILLS = (*only("killed-before"), "--workers", "1")
POST = "curl -sSf -X POST localhost:5000"
CANCELLATION = ("--flow", f"{POST}/bookings/$({POST}/bookings)/cancel", "--operation", "*cancel")
NOT_RETRIED = "requests without a key are not retried"


def worker(*arguments):
    return ("--", sys.executable, HERE / "accounting_programs.py", *arguments)


def web(*arguments):
    return service("web", "accounting_programs.py", *arguments)


class WithAnswers(WithReview):
    def answer(self, text):
        (self.folder / "redeliver-accept.txt").write_text(text + "\n")

    def payments(self, effects="select id from payments"):
        subprocess.run(["psql", "--quiet", os.environ["PG"], "-c", TABLES], check=True, capture_output=True)
        return ("--postgres", os.environ["PG"], "--effects", effects, *KILLS)


class Essentials(WithAnswers):
    def test_doubled_balance_is_a_question_and_then_a_finding(self):
        arguments = (*self.payments(), *worker("balance", "wrong"))
        texts = ["balance.cents changes by", "yes balance may be written twice", "1 question to answer"]
        self.gives(2, texts, *arguments)
        self.answer("no balance may be written twice")
        self.gives(1, ["TWICE", "is written twice: balance.cents changes by"], *arguments)
        [case] = self.folder.glob("out/twice*.json")
        self.gives(1, ["TWICE"], "--case", str(case), *worker("balance", "wrong"))

    def test_right_balance_passes_and_is_listed(self):
        self.gives(0, ["'select id from payments', balance"], *self.payments(), *worker("balance"))

    def test_metric_passes_only_with_a_yes(self):
        self.gives(2, ["yes Redis handled may be written twice"], *KILLS, *worker("metric"))
        (self.folder / "older.txt").write_text("version 10\n")
        self.gives(2, ["Redis handled changes by"], "--accept", "older.txt", *KILLS, *worker("metric"))
        self.answer("yes Redis handled may be written twice")
        self.gives(0, ["answered: Redis handled may be written twice"], *KILLS, *worker("metric"))

    def test_one_key_of_a_job_library_is_compared(self):
        request = ("--request", f"{POST}/{{key}}", *only("request-repeated"))
        output = self.gives(2, ["Redis stat:processed has other values"], *web("counter"), *request)
        self.assertNotIn("Sidekiq", output)


class Workers(WithAnswers):
    def test_balance_that_is_read_and_written_back(self):
        self.gives(2, ["balance.cents changes by"], *self.payments(), *worker("balance_by_orm", "wrong"))
        self.gives(0, [], *self.payments(), *worker("balance_by_orm"))

    def test_older_worker_file_gets_the_question(self):
        command = [str(word) for word in worker("metric")[1:]]
        (self.folder / "worker.json").write_text(json.dumps({"worker_file": 13, "command": command}))
        self.gives(2, ["Redis handled changes by"], "worker.json", *KILLS)

    def test_quantity_of_two_is_one_effect(self):
        self.gives(0, ["3 effects"], *KILLS, *worker("quantity"))

    def test_total_in_redis(self):
        real = ("--redis", "real")
        self.gives(64, ["use --effects-in 'total'"], *real, *KILLS, *worker("total"))
        self.gives(0, ["seen in the keys 'total'"], *real, "--effects-in", "total", *worker("total"))
        self.gives(1, ["TWICE"], "--effects-in", "total", *KILLS, *worker("total", "wrong"))

    def test_total_in_postgresql(self):
        self.gives(0, [], *self.payments("select cents from balance"), *worker("balance"))
        self.gives(1, ["TWICE"], *self.payments("select cents from balance"), *worker("balance", "wrong"))

    def test_worker_may_create_the_table_of_its_effects(self):
        options = self.payments()
        subprocess.run(["psql", "--quiet", os.environ["PG"], "-c", "drop table payments"], check=True)
        self.gives(0, ["3 effects"], *options, *worker("balance", "creates"))

    def test_application_does_not_pass_an_order_that_it_has_not_tested(self):
        options = ("--redis", "real", *only("killed-before"), *web("quantity"))
        self.gives(2, ["the order that {k} asks for"], *options, "--message", "order=o-{n} account={k}")

    def test_long_job_works_or_names_the_option(self):
        self.gives(1, ["TAKEN"], "--first", *worker("long_job"))
        self.gives(64, ["raise --patience"], "--first", *worker("long_job", "threads"))
        self.gives(1, ["TAKEN"], "--first", "--patience", "120", *worker("long_job", "threads"))


class Applications(WithAnswers):
    def test_cancellation_is_retried(self):
        arguments = (*web("bookings", "wrong"), *CANCELLATION)
        output = self.gives(2, [f"yes {NOT_RETRIED}", "1 question to answer"], *arguments)
        self.assertEqual(output.count("QUESTION"), 1)
        self.answer(f"yes {NOT_RETRIED}")
        self.assertIn(f"answered: {NOT_RETRIED}", " ".join(self.command(0, "review").split()))
        self.answer(f"no {NOT_RETRIED}")
        self.gives(1, ["DIFFERENT", "retried"], *arguments, "--first")

    def test_older_accept_file_gets_the_retry(self):
        self.answer("version 10\nyes jobs is a log")
        self.gives(2, [NOT_RETRIED], *web("bookings", "wrong"), *CANCELLATION)

    def test_safe_cancellation_asks_nothing(self):
        self.gives(0, ['"request retried"'], *web("bookings"), *CANCELLATION, "--json")

    def test_password_hash_of_two_seconds(self):
        self.gives(0, [], *web("password"), "--flow", f"{POST}/{{key}}", *only("killed-before"))

    def test_write_behind_a_set_statement(self):
        database = ("--postgres", "empty", "--set-up", f'psql "$DATABASE_URL" -c "{TABLES}"')
        request = ("--request", f"{POST}/{{key}}", *only("killed-after"))
        self.gives(1, ["HALF DONE", "after INSERT payments"], *web("batch"), *database, *request)

    def test_bytes_that_are_no_http(self):
        request = ("--request", f"{POST}/{{key}}", *only("killed-before"))
        self.gives(2, ["inconclusive", "from web-1 to HTTP has a malformed"], *web("garbage"), *request)
