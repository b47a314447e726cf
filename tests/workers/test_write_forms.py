"""A doubled write and a split transaction are noticed in every form that the servers offer.

verdicts.sh runs this. promises/forms.py has the forms. Each form has its own key or table, so that one run
can test many of them.
"""

import json
import os
import re
import sys

import redis
from promises import forms
from test_accounting import KILLS, POST
from test_applications import free_port, only, service
from test_promises import WithRows, new_database, psql
from test_verdicts import HERE, ONE

SQL = list(forms.SQL_FORMS)
IDEMPOTENT_SQL = list(forms.IDEMPOTENT_SQL_FORMS)
REQUEST = ("--request", f"{POST}/all/{{key}}")
REPEATED = (*REQUEST, *only("request-repeated"))
SEEDED = ("--redis", "real", "--prepare", f"{POST}/seed/{{key}}")
CATALOGS = "pg_class pg_proc pg_trigger pg_rewrite pg_namespace pg_extension pg_event_trigger pg_publication"


def worker(*arguments):
    return ("--", sys.executable, HERE / "promises/writers.py", "worker", *arguments)


def web(*arguments):
    return service("web", "promises/writers.py", "web", *arguments)


def schema(is_unique=False):
    tables = "".join(forms.sql_schema(f"by_{name}", is_unique) for name in SQL)
    return f"drop table if exists marks; create table marks (id text primary key); {tables}"


class WithForms(WithRows):
    def assert_named(self, pattern, names, *parts):
        """The pattern, with each name in place of {}, must occur in these parts of a report."""
        text = json.dumps(parts)
        self.assertNotEqual(names, [])
        self.assertEqual([name for name in names if not re.search(pattern.format(name), text)], [], text)


class Redis(WithForms):
    KEY = r"\b{}\.form"
    OPTIONS = ("--redis", "real", "--effects-in", "paid", *ONE, *KILLS)

    def setUp(self):
        """Asks a real server which forms change its data when they are repeated."""
        super().setUp()
        port = free_port()
        self.serve(port, "redis-server", "--bind", "127.0.0.1", "--port", str(port), "--save", "")
        self.server = self.enterContext(redis.Redis(port=port, protocol=2))
        self.server.response_callbacks.clear()
        self.server.execute_command("FUNCTION", "LOAD", forms.LIBRARY)
        self.changing, self.idempotent = [], []
        for name in forms.REDIS_FORMS:
            seeded = self.data_after([["FLUSHALL"], *forms.redis_seed(name, "a")])
            once, twice = (self.data_after(forms.redis_write(name, "a")) for _ in range(2))
            self.assertNotEqual(once, seeded, name)
            (self.idempotent if once == twice else self.changing).append(name)

    def data_after(self, commands):
        for command in commands:
            self.server.execute_command(*command)
        return {key: (self.value_of(key), self.server.ttl(key) > 0) for key in self.server.keys("*")}

    def value_of(self, key):
        # Equal sets may differ in their dumps.
        return sorted(self.server.smembers(key)) if self.server.type(key) == b"set" else self.server.dump(key)

    def differences(self, report):
        """A finding lists only its first rows. Its page has a table for each place that differs."""
        pages = "".join((self.folder / each["page"]).read_text() for each in report.findings)
        return re.findall(r'"([^"]+), compared with the baseline"', pages)

    def test_every_writing_command_has_a_form_or_a_reason(self):
        commands = self.server.execute_command("COMMAND")
        commands += [subcommand for command in commands for subcommand in command[9]]
        writing = {name.decode() for name, _, flags, *_ in commands if b"write" in flags}
        with_form = {name.partition("_")[0] for name in forms.REDIS_FORMS}
        left_out = set(" ".join(forms.REDIS_LEFT_OUT.values()).split())
        self.assertGreater(len(writing), 90)
        self.assertEqual(writing - with_form - left_out, set())
        for name, (_, text) in forms.REDIS_FORMS.items():
            self.assertRegex(text, rf"\b{name.partition('_')[0].upper()}\b")

    def test_worker_doubles_a_write(self):
        report = self.report(2, *self.OPTIONS, *worker("redis", "doubled", *self.changing))
        self.assert_named(self.KEY, self.changing, sorted(report.claims))

    def test_worker_repeats_idempotent_writes(self):
        report = self.report(0, *self.OPTIONS, *worker("redis", "doubled", *self.idempotent))
        self.assert_row(report, "none twice", "held")

    def test_worker_splits_its_writes(self):
        # The effect is the mark, so a lost write beside it must at least be listed.
        report = self.report_with_any_code(*self.OPTIONS, *worker("redis", "halved", *forms.REDIS_FORMS))
        self.assert_named(self.KEY, list(forms.REDIS_FORMS), sorted(report.claims), report.not_checked)

    def test_repaired_worker(self):
        report = self.report(0, *self.OPTIONS, *worker("redis", "repaired", *forms.REDIS_FORMS))
        self.assert_row(report, "none twice", "held")

    def test_application_doubles_a_write(self):
        report = self.report(1, *SEEDED, *REPEATED, *web("redis", "doubled", *self.changing))
        self.assert_named(self.KEY, self.changing, self.differences(report), sorted(report.claims))

    def test_application_repeats_idempotent_writes(self):
        report = self.report(0, *SEEDED, *REPEATED, *web("redis", "doubled", *self.idempotent))
        self.assert_row(report, "none twice", "held")

    def test_application_splits_its_writes(self):
        options = (*SEEDED, *REQUEST, *only("killed-after"))
        report = self.report(1, *options, "--first", *web("redis", "split", *forms.REDIS_FORMS))
        self.assertEqual(report.kinds, {"HALF DONE"})
        self.assert_named(self.KEY, list(forms.REDIS_FORMS), self.differences(report), report.not_checked)

    def test_repaired_application(self):
        options = (*SEEDED, *REPEATED, *only("killed-before", "killed-after"))
        report = self.report(0, *options, *web("redis", "repaired", *forms.REDIS_FORMS))
        self.assert_row(report, "none lost", "held")


class SqlOfAWorker(WithForms):
    # A routine and a trigger's table are named after the table that they write to.
    TABLE = r"\bby_{}"

    def on_database(self, code, effects, *arguments, is_unique=False):
        """Also checks that the run installs nothing in the database."""
        psql(schema(is_unique))
        objects = " union all ".join(f"select '{each}', oid::text from {each}" for each in CATALOGS.split())
        objects += " union all select 'slot', slot_name from pg_replication_slots order by 1, 2"
        before = psql(objects)
        options = ("--postgres", os.environ["PG"], "--effects", f"select id from {effects}", *ONE, *KILLS)
        report = self.report(code, *options, *arguments)
        self.assertEqual(psql(objects), before)
        return report

    def test_doubled_write_beside_the_effect(self):
        report = self.on_database(2, "marks", *worker("sql", "doubled", *SQL))
        self.assert_named(self.TABLE, SQL, sorted(report.claims))

    def test_idempotent_forms(self):
        report = self.on_database(
            0, "marks", *worker("idempotent-sql", "doubled", *IDEMPOTENT_SQL), is_unique=True
        )
        self.assert_row(report, "none twice", "held")

    def test_split_transaction_loses_the_effect(self):
        for name in SQL:
            with self.subTest(name):
                report = self.on_database(1, f"by_{name}", "--first", *worker("sql", "split", name))
                self.assertEqual(report.kinds, {"LOST"})

    def test_split_transaction_loses_a_write_beside_the_effect(self):
        report = self.on_database(2, "marks", *worker("sql", "split", *SQL))
        self.assert_named(self.TABLE + " is best effort", SQL, sorted(report.claims))

    def test_repaired_worker(self):
        self.assert_row(self.on_database(0, "marks", *worker("sql", "repaired", *SQL)), "none twice", "held")


class SqlOfAnApplication(WithForms):
    TABLE = r"\bby_{}\b"

    def test_doubled_write(self):
        report = self.report(1, *new_database(schema()), *REPEATED, *web("sql", "doubled", *SQL))
        self.assert_named(self.TABLE, SQL, report.findings, report.questions)

    def test_idempotent_forms(self):
        program = web("idempotent-sql", "doubled", *IDEMPOTENT_SQL)
        report = self.report(0, *new_database(schema(is_unique=True)), *REPEATED, *program)
        self.assert_named(self.TABLE, IDEMPOTENT_SQL, report.rows["none twice"]["places"])

    def test_split_transaction(self):
        flow = " && ".join(f"{POST}/{name}/{name}-{{key}}" for name in SQL)
        options = (*new_database(schema()), "--flow", flow, *only("killed-before"))
        report = self.report(1, *options, *web("sql", "split"))
        self.assertEqual(report.kinds, {"HALF DONE"})
        self.assert_named(self.TABLE, SQL, report.findings)

    def test_repaired_application(self):
        options = (*new_database(schema()), *REPEATED, *only("killed-before"))
        report = self.report(0, *options, *web("sql", "repaired", *SQL))
        for promise in ("none lost", "none twice"):
            self.assert_named(self.TABLE, SQL, report.rows[promise]["places"])
