"""Each effect is judged by what its store or its receiver would hold. verdicts.sh runs this."""

import os
import shlex
import shutil
import sys

from test_accounting import KILLS, POST
from test_applications import only, service
from test_promises import WithRows, new_database, psql
from test_verdicts import HERE, ONE

TABLES = """drop table if exists credits, accounts; create table credits (id text primary key, order_id text);
create table accounts (points int); insert into accounts values (0)"""
SCHEMA = """
create table deliveries (id uuid default gen_random_uuid(), name text primary key, sent bool default false);
create table events (name text primary key);
create table attempts (name text references events, n int, status text, primary key (name, n));
create table monitors (name text primary key, due timestamptz);
create table alarms (id serial primary key, name text, shown bool default false)"""
REQUEST = ("--request", f"{POST}/{{key}}")


def consumer(*arguments):
    return ("--", sys.executable, HERE / "effects/consumers.py", *arguments)


def application(program, kind):
    web, relay = (service(role, "effects/services.py", role, program) for role in ("web", "relay"))
    return (*new_database(SCHEMA), *web, *relay, *REQUEST, *only(kind))


class Essentials(WithRows):
    def test_write_after_a_mark_is_lost(self):
        texts = ["LOST", "lacks a write: Redis balance changes by 0 instead of 999"]
        self.gives(1, texts, "--first", *KILLS, *consumer("marks_first"))
        [case] = self.folder.glob("out/lost*.json")
        self.gives(1, ["LOST"], "--case", str(case), *consumer("marks_first"))

    def test_repaired_write_passes_and_is_named(self):
        report = self.report(0, *KILLS, *consumer("marks_first", "repaired"))
        self.assertEqual(report.rows["none lost"]["places"], ["Redis balance", "paid:{}"])

    def test_damage_beside_a_named_effect_is_a_question_that_review_settles(self):
        report = self.report(2, "--effects-in", "paid:{}", *ONE, *KILLS, *consumer("marks_first"))
        self.assertEqual(report.claims, {"Redis balance is best effort"})
        self.assertIn("QUESTION", self.command(2, "review"))
        self.answer("no Redis balance is best effort")
        self.assertIn("LOST", self.command(2, "review"))
        self.answer("yes Redis balance is best effort")
        self.assertIn("passed", self.command(0, "review"))

    def test_answer_about_a_key_holds_for_one_url(self):
        arguments = (*ONE, *KILLS, *consumer("pays_with_a_field", "idempotency_key"))
        payments, refunds = (
            f"idempotency_key of POST /{path} is an idempotency key" for path in ("payments", "refunds")
        )
        self.assertEqual(self.report(2, *arguments).claims, {payments, refunds})
        self.answer(f"yes {payments}")
        self.assertEqual(self.report(2, *arguments).claims, {refunds})

    def test_customer_id_is_no_key(self):
        arguments = ("--first", *ONE, *KILLS, *consumer("pays_with_a_field", "customer_id"))
        self.gives(1, ["TWICE", "the calls 'POST /payments' can be repeated"], *arguments)


class Writes(WithRows):
    def on_database(self, code, *arguments):
        psql(TABLES)
        return self.report(code, "--postgres", os.environ["PG"], *ONE, *KILLS, *arguments)

    def test_update_that_is_lost_without_a_fault(self):
        arguments = ("--first", "--workers", "2", "--messages", "4", *only("killed-after"))
        self.gives(1, ["LOST", "Redis balance", "without any fault"], *arguments, *consumer("writes_back"))

    def test_lost_removal_of_what_the_message_has_added(self):
        options = ("--effects-in", "paid:{}", *ONE, *KILLS)
        for variant, seen in (("row", "holds keeps 1 new item"), ("field", "order:{}.hold ends as NULL")):
            with self.subTest(variant):
                self.gives(2, [seen], *options, *consumer("clears_its_hold", variant))
        self.assertNotIn(
            "holds", self.report(0, *options, *consumer("clears_its_hold", "repaired")).not_checked
        )

    def test_one_of_two_increments_is_repeated(self):
        self.gives(1, ["TWICE", "total:"], "--first", *ONE, *KILLS, *consumer("repeats_the_tax"))

    def test_harmless_call_is_not_blamed_for_another_write(self):
        output = self.gives(1, ["Redis usage changes by"], "--first", *KILLS, *consumer("puts_and_adds"))
        self.assertNotIn("repeats PUT", output)
        self.assertNotIn("Idempotency-Key", output)

    def test_narrow_answers_allow_only_their_column(self):
        self.answer("yes Redis capture:{}.attempts counts attempts\nyes Redis job_log is a log")
        options = ("--effects-in", "POST /charges", *ONE, *KILLS)
        self.gives(0, ["counts attempts"], *options, *consumer("counts_and_logs"))
        self.gives(2, ["capture:{}.cents"], *options, *consumer("counts_and_logs", "wrong"))

    def test_fresh_member_of_a_sorted_set(self):
        report = self.report(2, *ONE, *KILLS, *consumer("adds_a_fresh_member"))
        self.assertEqual(report.claims, {"Redis receipts may be written twice"})

    def test_upsert_with_a_fresh_id(self):
        self.assertEqual(self.on_database(1, "--first", *consumer("upserts_a_fresh_id")).kinds, {"TWICE"})

    def test_rollback_to_the_outer_savepoint(self):
        report = self.on_database(0, *consumer("rolls_back_to_the_outer_savepoint"))
        self.assertIn("accounts", report.rows["none twice"]["places"])

    def test_reads_are_named_by_their_tables(self):
        report = self.on_database(0, *consumer("only_reads"))
        steps = {each["fault"]["command"] for each in report.document["tried"]}
        self.assertEqual(
            steps, {"XREADGROUP", "SELECT credits", "DO", "SELECT accounts", "POST /charges", "XACK"}
        )


class Calls(WithRows):
    def test_repeated_get_and_delete_are_not_checked(self):
        for program, call in (("sends_by_get", "GET /send"), ("cancels", "DELETE /subscriptions/{}")):
            with self.subTest(program):
                self.assertIn(call, self.report(0, *ONE, *KILLS, *consumer(program)).not_checked)

    def test_second_id_in_a_path(self):
        message = ("--message", "order=o-{n} customer=cus_{n}", "--key", "o-{n}", *ONE, *KILLS)
        for named in ((), ("--effects-in", "POST /customers/*/charges")):
            with self.subTest(named):
                self.gives(0, ["POST /customers/"], *message, *named, *consumer("charges_a_customer"))

    def test_old_put_replaces_a_newer_one(self):
        options = ("--message", "user=u-{k} version=v-{n}", "--workers", "1", *only("request-lost"))
        self.assertEqual(self.report(1, *options, *consumer("puts")).kinds, {"OVERTAKEN"})

    def test_key_that_comes_again_after_a_day(self):
        report = self.report(2, *ONE, *KILLS, *consumer("charge", "late"))
        self.assertEqual(report.claims, {"POST /charges remembers its keys for longer than a day"})

    def test_job_with_a_growing_delay_is_still_retried(self):
        runner = [sys.executable, str(HERE / "effects/slow_retries.py")]
        options = ("--publish", shlex.join(runner) + " {keys}", *ONE, *only("always-fails"))
        self.assert_row(self.report(0, *options, "--", *runner), "poison", "not required", "still retried")


class Applications(WithRows):
    def test_delivery_id_is_a_question_that_accept_leaves_open(self):
        arguments = ("--accept", "known.txt", *application("webhook", "killed-before"))
        for _ in range(2):
            claims = self.report(2, *arguments).claims
            self.assertEqual(claims, {"acme-delivery-id of POST /hook is an idempotency key"})

    def test_row_of_a_failed_attempt_is_a_question(self):
        report = self.report(2, *application("attempts", "request-lost"))
        self.assertEqual(report.claims, {"attempts gets a row for each attempt"})

    def test_second_alarm_after_a_second_deadline(self):
        self.assert_row(self.report(0, *application("monitor", "requests-overlap")), "none twice", "held")

    def test_huey_in_sqlite(self):
        shutil.copy(HERE / "effects/huey_in_sqlite.py", self.folder / "shop.py")
        web, worker = 'web: python3 -c "import shop; shop.serve()"', "worker: huey_consumer shop.queue"
        options = ("--sqlite", "huey.db", "--service", web, "--service", worker, *REQUEST)
        self.gives(0, ["the storage of Huey"], *options, *only("request-repeated"))
