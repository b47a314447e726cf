"""Every result answers for the four promises, and lists what it did not check. verdicts.sh runs this.

The class Mongodb needs its option --mongodb, and NewerRedis needs --newer-servers.
"""

import json
import os
import re
import shlex
import subprocess
import sys

from test_accounting import KILLS, POST, WithAnswers
from test_applications import only, service
from test_verdicts import HERE, ONE

PROMISES = ["none lost", "none twice", "poison", "order"]
ALONE = ("--workers", "1")
# The default trial with a message that always fails does not run with --only.
KINDS = """killed-before killed-after request-lost answer-lost paused terminated renamed failed outage
published-twice rolling-deployment break-during-recovery"""
DROPPED = "messages that keep failing may be dropped"
OVERTAKE = "messages of one group may overtake each other"
EVENT = ("--request", "redis-cli -u $REDIS_URL XADD orders '*' order {key}")
SAVE = f"{POST}/save/{{key}} -d title="
CACHE_OLD_PAGE = f"{SAVE}old && curl -sSf localhost:5000/show/{{key}}"
UPDATE = ("--prepare", CACHE_OLD_PAGE, "--request", f"{SAVE}new", *only("request-lost"))


def all_without(*kept):
    return tuple(word for kind in KINDS.split() if kind not in kept for word in ("--without", kind))


QUICK = (*ONE, *ALONE, *all_without("killed-after"))


def consumer(*arguments):
    return ("--", sys.executable, str(HERE / "promises/consumers.py"), *arguments)


def web(*arguments):
    return service("web", "promises/services.py", *arguments)


def new_database(schema):
    return ("--postgres", "empty", "--set-up", f'psql -q "$DATABASE_URL" -c {shlex.quote(schema)}')


def psql(sql):
    command = ["psql", "-qAtX", "--set=ON_ERROR_STOP=1", os.environ["PG"], "-c", sql]
    return subprocess.run(command, check=True, capture_output=True, text=True).stdout


class Report:
    """The document that --json prints."""

    def __init__(self, output):
        self.document = json.loads(output[output.index("{\n") :])
        self.rows = {row["promise"]: row for row in self.document["promises"]}
        self.findings = [each for each in self.document["findings"] if each["confirmed"]]
        self.kinds = {each["what"] for each in self.findings}
        self.questions = self.document.get("questions", [])
        self.claims = {line.split(maxsplit=1)[1] for each in self.questions for line in each["answers"]}
        gaps = [gap for gap in self.document["not_tested"] if gap["specific"]]
        self.not_checked = "\n".join(" ".join([gap["text"], *gap["names"]]) for gap in gaps)
        self.notes = "\n".join(self.document["notes"])


class WithRows(WithAnswers):
    maxDiff = None

    def report(self, code, *arguments):
        return Report(self.gives(code, [], "--json", *arguments))

    def report_with_any_code(self, *arguments):
        return Report(self.begin("--json", *arguments).communicate(timeout=self.most_seconds)[0])

    def assert_row(self, report, promise, state, text=""):
        row = report.rows[promise]
        self.assertEqual(row["state"], state, row)
        self.assertIn(text, row["text"])

    def accepting(self, *lines):
        """A single worker reads an accept file only if an option names it."""
        self.answer("\n".join(lines))
        return ("--accept", "redeliver-accept.txt")


class Essentials(WithRows):
    def test_rows_in_the_terminal_on_the_page_and_in_the_summary(self):
        output = self.command(0, "test", *QUICK, *consumer("stream", "charge", "buries"))
        rows = (
            r"none lost +held in \d+ trials +POST /charges\nnone twice +held in \d+ trials +POST /charges\n"
            r"poison +held +it ends in orders:dead after 3 failures[^|]*\norder +not tested +"
        )
        self.assertRegex(output, rows)
        self.assertNotRegex(output, r"(?m)^not tested")
        page = (self.folder / "out/report.html").read_text()
        summary = (self.folder / "out/summary.md").read_text()
        for promise, state in zip(PROMISES, ["held in", "held in", "held", "not tested"], strict=True):
            self.assertIn(f">{promise}</th><td>{state}", page)
            self.assertIn(f"- **{promise}**: {state}", summary)

    def test_rows_in_json(self):
        report = self.report(0, *QUICK, *consumer("stream", "charge"))
        self.assertEqual(list(report.rows), PROMISES)
        for promise in PROMISES[:2]:
            self.assert_row(report, promise, "held")
            self.assertEqual(report.rows[promise]["places"], ["POST /charges"])
            self.assertGreater(report.rows[promise]["trials"], 0)
        self.assert_row(report, "poison", "not required", "it is still retried")

    def test_dropped_message_is_a_question(self):
        arguments = (*QUICK, *consumer("stream", "charge", "drops"))
        report = self.report(2, *arguments)
        self.assertEqual(report.claims, {DROPPED})
        self.assert_row(report, "poison", "undecided", "gone without a record")
        report = self.report(0, *self.accepting(f"yes {DROPPED}"), *arguments)
        self.assert_row(report, "poison", "allowed", f"you have answered: {DROPPED}")
        report = self.report(1, *self.accepting(f"no {DROPPED}"), *arguments)
        self.assertEqual(report.kinds, {"LOST"})
        self.assert_row(report, "poison", "broke")

    def test_older_event_overwrites_a_newer_one(self):
        options = (*KILLS, "--message", "user=u-{k} version={n}")
        report = self.report(1, *options, "--first", *consumer("stream", "mirror", "wrong"))
        self.assertEqual(report.kinds, {"OVERTAKEN"})
        self.assert_row(report, "order", "broke")
        self.assert_row(self.report(0, *options, *consumer("stream", "mirror")), "order", "held")


class Rows(WithRows):
    def test_whole_pass_is_short(self):
        output = self.command(0, "test", *consumer("stream", "charge"))
        self.assertLessEqual(len(output.splitlines()), 22, output)
        self.assertEqual(re.findall(rf"(?m)^({'|'.join(PROMISES)})  ", output), PROMISES)

    def test_answer_allows_a_repeat(self):
        claim = "Redis handled may be written twice"
        report = self.report(0, *ONE, *KILLS, *self.accepting(f"yes {claim}"), *consumer("stream", "count"))
        self.assert_row(report, "none twice", "allowed", f"you have answered: {claim}")
        self.assert_row(report, "none lost", "held", "paid")

    def test_accepted_finding_allows_a_repeat(self):
        arguments = (*ONE, *KILLS, "--answer", '{"summary": "short"}', "--effects-in", "summary:{}")
        arguments += ("--accept", "known.txt", *consumer("stream", "summarise", "wrong"))
        self.begin(*arguments).communicate()
        self.assert_row(self.report(0, *arguments), "none twice", "allowed", "the accept file has TWICE")

    def test_rule_allows_a_repeat(self):
        mailer = service("mailer", "promises/consumers.py", "stream", "mail")
        report = self.report(0, *mailer, *EVENT, *only("killed-before"))
        self.assert_row(report, "none twice", "allowed", "the rule ")

    def test_shards_merge_their_rows(self):
        arguments = (*ALONE, *ONE, *all_without("killed-after", "killed-before"))
        worker = consumer("stream", "charge", "buries")
        shards = [
            self.report(0, *arguments, "--shard", f"{index}/2", "--out", f"shards/{index}", *worker)
            for index in (1, 2)
        ]
        merged = Report(self.command(0, "merge", "shards", "--json"))
        for promise in PROMISES[:2]:
            self.assert_row(merged, promise, "held", "POST /charges")
            trials = [shard.rows[promise]["trials"] for shard in shards]
            self.assertNotIn(0, trials)
            self.assertEqual(merged.rows[promise]["trials"], sum(trials))
        self.assert_row(merged, "poison", "held", "orders:dead")


class Poison(WithRows):
    def test_no_step_can_fail(self):
        report = self.report(0, *QUICK, "--effects", "ls done", *consumer("stream", "touch"))
        self.assert_row(report, "poison", "not tested", "no step of the work can fail")

    def check_option(self, broker, place, *options):
        options = (*options, *ONE, *ALONE, *only("killed-after"), "--poison", "order=p-{n}")
        report = self.report(1, *options, *consumer(broker, "charge", "drops"))
        self.assertEqual(report.kinds, {"LOST"})
        self.assert_row(report, "poison", "broke")
        self.assert_row(
            self.report(0, *options, *consumer(broker, "charge", "buries")), "poison", "held", place
        )

    def test_option_on_redis(self):
        self.check_option("stream", "orders:dead")

    def test_option_on_rabbitmq(self):
        self.check_option("rabbitmq", "orders.dlq")

    def test_option_on_sqs(self):
        queue = "orders:maxReceiveCount=3,deadLetterQueue=orders-dlq"
        self.check_option("sqs", "orders-dlq", "--broker", "sqs", "--queue", queue)


class Order(WithRows):
    FIFO = ("--broker", "sqs", "--queue", "orders.fifo", *ALONE, *only("failed"))

    def test_rest_of_a_group_is_lost(self):
        worker = consumer("sqs", "charge", "wrong")
        report = self.report(1, *self.FIFO, "--first", *worker)
        self.assertEqual(report.kinds, {"LOST"})
        self.gives(1, ["LOST"], "--case", report.findings[0]["case"], *worker)

    def test_overtaking_in_a_group_is_a_question(self):
        report = self.report(2, *self.FIFO, *consumer("sqs", "charge", "overtakes"))
        self.assertEqual((report.claims, report.kinds), ({OVERTAKE}, set()))
        self.assert_row(report, "order", "undecided")

    def test_group_that_waits_passes(self):
        self.assert_row(self.report(0, *self.FIFO, *consumer("sqs", "charge")), "none lost", "held")

    def test_overwriting_is_not_tested_without_a_shared_key(self):
        options = (*KILLS, "--message", "user=u-{n} version={n}")
        report = self.report(0, *options, *consumer("stream", "mirror", "wrong"))
        self.assert_row(report, "order", "not tested", "{k} in --message")

    def test_older_event_in_postgresql(self):
        psql("drop table if exists profiles; create table profiles (name text primary key, version int)")
        options = (*KILLS, "--message", "user=u-{k} version={n}", "--postgres", os.environ["PG"])
        options += ("--effects", "select name, version from profiles")
        report = self.report(1, *options, "--first", *consumer("stream", "mirror_in_sql", "wrong"))
        self.assertEqual(report.kinds, {"OVERTAKEN"})
        psql("truncate profiles")
        self.assert_row(self.report(0, *options, *consumer("stream", "mirror_in_sql")), "order", "held")


class OlderFiles(WithRows):
    def worker_file(self, version, *arguments):
        document = {"worker_file": version, "command": consumer(*arguments)[1:]}
        (self.folder / "worker.json").write_text(json.dumps(document))
        return "worker.json"

    def test_a_dropped_message_is_a_question(self):
        habit = ("stream", "charge", "drops")
        for arguments in (
            (self.worker_file(14, *habit),),
            (*self.accepting("version 11"), *consumer(*habit)),
        ):
            with self.subTest(arguments[0]):
                self.assertEqual(self.report(2, *QUICK, *arguments).claims, {DROPPED})

    def test_stale_key_is_a_question(self):
        self.answer("version 11\nyes jobs is a log")
        [claim] = self.report(2, *web("pages", "wrong", "86400"), *UPDATE).claims
        self.assertIn("may keep an old value", claim)


class Baselines(WithRows):
    ANSWER = ("--answer", '{"summary": "short"}')

    def check_dead_letter(self, *arguments):
        report = self.report(2, *arguments)
        [claim] = report.claims
        self.assertRegex(claim, "dead-letters is part of the real work")
        self.assertIn("--answer", json.dumps(report.questions))
        self.assertEqual(self.report(0, *self.accepting(f"yes {claim}"), *arguments).claims, set())
        self.assertIn("the real work", self.report(2, *self.accepting(f"no {claim}"), *arguments).not_checked)

    def test_application_whose_baseline_is_a_dead_letter(self):
        def application(*habits):
            worker = service("worker", "promises/consumers.py", "stream", "summarise", *habits)
            return (*worker, *EVENT, *only("killed-before"))

        self.assertEqual(self.report(1, *self.ANSWER, *application("wrong")).kinds, {"TWICE"})
        self.assert_row(self.report(0, *self.ANSWER, *application()), "none twice", "held", "summary:")
        self.check_dead_letter(*application("wrong"))

    def test_worker_whose_baseline_is_a_dead_letter(self):
        arguments = (*ONE, *KILLS, *consumer("stream", "summarise", "wrong"))
        self.assertEqual(self.report(1, *self.ANSWER, *arguments).kinds, {"TWICE"})
        self.check_dead_letter(*arguments)


class Caches(WithRows):
    def test_old_value_that_outlives_the_horizon(self):
        arguments = (*web("pages", "wrong", "86400"), *UPDATE)
        [claim] = self.report(2, *arguments).claims
        self.assertRegex(claim, "cache:.* may keep an old value")
        self.answer(f"no {claim}")
        self.assertIn("keeps its old value", json.dumps(self.report(1, *arguments).findings))

    def test_old_value_that_expires_soon(self):
        report = self.report(0, *web("pages", "wrong", "600"), *UPDATE)
        self.assertIn("old values that expire within the horizon", report.not_checked)

    def test_refill_race_is_not_checked(self):
        report = self.report(0, *web("pages", "86400"), *UPDATE)
        self.assertRegex(report.not_checked, "a race in which a read refills .*cache:")

    def test_second_request_changes_other_data(self):
        flow = ("--flow", f"{CACHE_OLD_PAGE} && {SAVE}new", *only("request-lost"))
        [finding] = self.report(1, *web("pages", "wrong"), *flow).findings
        self.assertEqual((finding["shape"], finding["operation"]), ("error", "POST /save/{id} (2)"))
        self.assert_row(self.report(0, *web("pages"), *flow), "none lost", "held", "cache:")

    def test_request_that_is_left_out_is_listed(self):
        flow = ("--flow", f"{SAVE}a && {SAVE}b && {SAVE}c", *only("request-lost"))
        self.assertRegex(self.report(0, *web("pages"), *flow).not_checked, r"POST /save/\S+ \(call 3\)")


class Requests(WithRows):
    def test_get_that_writes_by_function_or_with(self):
        schema = """create table users (name text primary key, confirmed bool default false);
            create table credits (name text);
            create function confirm(text) returns void language sql
                as 'update users set confirmed = true where name = $1';
            create function credit(text) returns void language sql as 'insert into credits values ($1)'"""
        options = (*new_database(schema), *only("killed-before"))
        for form in ("function", "with"):
            flow = ("--flow", f"{POST}/users/{{key}} && curl -sSf localhost:5000/{form}/{{key}}")
            with self.subTest(form):
                self.gives(1, ["HALF DONE", f"GET /{form}/"], *options, *flow, *web("users", "wrong"))
        self.gives(0, ["2 operations"], *options, *flow, *web("users"))

    def test_merge_beside_the_effect(self):
        psql("drop table if exists merged; create table merged (cents int); insert into merged values (0)")
        arguments = (*ONE, *self.payments())
        report = self.report(2, *arguments, *consumer("stream", "merge", "wrong"))
        self.assertEqual(report.claims, {"merged may be written twice"})
        self.assert_row(
            self.report(0, *arguments, *consumer("stream", "merge")), "none twice", "held", "merged"
        )

    def test_table_whose_name_ends_like_that_of_a_library(self):
        tables = ("parcels", "driver_job", "driver_queue")
        options = new_database(";".join(f"create table {each} (parcel text primary key)" for each in tables))
        options += ("--request", f"{POST}/parcels/{{key}}", *only("killed-before"))
        self.assertNotIn("River", self.gives(1, ["HALF DONE"], *options, *web("parcels", "wrong")))
        self.assert_row(self.report(0, *options, *web("parcels")), "none lost", "held", "driver_queue")

    def test_scheduled_writes_that_get_faults_are_no_gap(self):
        schema = """create table reports (period bigint primary key);
            create table schedule (id int primary key, next_run float)"""
        clock = service("clock", "promises/services.py", "clock")
        document = self.report_with_any_code(*clock, *new_database(schema), *only("killed-before")).document
        self.assertIn("UPDATE schedule", json.dumps(document["tried"]))
        self.assertNotIn("get no faults", json.dumps(document["not_tested"]))


class Kafka(WithRows):
    OPTIONS = (*only("expelled"), "--exhaustive")

    def test_healthy_member_does_not_hide_a_deaf_one(self):
        report = self.report(1, *self.OPTIONS, "--first", *consumer("kafka", "charge", "wrong"))
        self.assertEqual(report.kinds, {"DEAF"})

    def test_member_that_survives_a_refused_commit(self):
        self.assert_row(self.report(0, *self.OPTIONS, *consumer("kafka", "charge")), "none lost", "held")


class Mongodb(WithRows):
    def test_bulk_write_of_the_client(self):
        options = ("--mongodb", "empty", "--request", f"{POST}/orders/{{key}}", *only("killed-before"))
        self.assertEqual(self.report(1, *options, "--first", *web("invoices", "wrong")).kinds, {"HALF DONE"})
        self.assert_row(self.report(0, *options, *web("invoices")), "none lost", "held", "invoices")


class NewerRedis(WithRows):
    def test_increx_beside_the_effect(self):
        options = ("--redis", "real", "--effects-in", "paid", *ONE, *KILLS)
        path = f"{os.environ['NEWER_SERVERS']}/redis8/bin:{os.environ['PATH']}"
        process = self.start(*options, *consumer("stream", "count", "increx"), PATH=path)
        self.expect_of(process, 2, "yes Redis balance may be written twice")
