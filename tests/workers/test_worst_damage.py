"""A finding leads with the worst damage, and shows the window that does it. verdicts.sh runs this."""

import json
import re
import shlex
import sys

from public_clients import python
from test_accounting import POST
from test_applications import only, service
from test_promises import ALONE, WithRows, new_database
from test_verdicts import HERE, ONE

SERVICES = "worst_damage/services.py"
CELERY = "celery[redis]==5.5.3 packaging"
# Most of a trial would go into the polls of the default two hours.
SHORT = ("--jobs", "1", "--horizon", "2m")
REQUEST = ("--request", f"{POST}/{{key}}")
LETTERS = """create table letters
(name text primary key, position int default 0, sent int default 0, done bool default false)"""
PLANS = """create table plans (name text, cents int); insert into plans values ('basic', 900);
create table subscriptions (name text, plan text)"""
OUTBOX = "create table outbox (name text primary key, sent_at timestamp); create table notices (name text)"
INTO_OUTBOX = ("--request", """psql -qc "insert into outbox values ('{key}')" """)


def app(*arguments):
    return (*service("app", SERVICES, *arguments), *SHORT)


def worker(*habits):
    return ("--", sys.executable, str(HERE / SERVICES), "stream", *habits)


def subscriptions(*habits):
    return (*app("plans", *habits), *new_database(PLANS), *REQUEST, *only("request-lost"))


def shapes_in(report):
    return [(each["what"], each.get("shape")) for each in report.findings]


def headings_in(output):
    """The label and the title of each bug, each on one line."""
    headings = re.findall(r"(?m)^([A-Z]{4}[A-Z ]{6}) [A-Z][^:]*: (.*(?:\n {11}(?!\S+:\d+ )\S.*)*)", output)
    return [" ".join(f"{label} {title}".split()) for label, title in headings]


class WithFindings(WithRows):
    def printed(self):
        """What the terminal shows for the last run."""
        return self.command(1, "review", "--out", "out/review")

    def promise_on_page(self, finding):
        page = (self.folder / finding["page"]).read_text()
        return json.JSONDecoder().raw_decode(page, page.index('"promises":[') + len('"promises":'))[0][0]


class Essentials(WithFindings):
    def test_lost_order_comes_before_an_optional_call(self):
        report = self.report(1, *app("optional_call"), *REQUEST, *only("request-lost"))
        lost, *others = report.findings
        self.assertEqual((lost["what"], lost["shape"]), ("LOST", "error"))
        self.assertRegex(lost["title"], "^POST /orders can be lost if app gets an error at .*POST /orders")
        self.assertEqual(lost["fault"]["command"], "POST /orders")
        self.assertEqual([each["what"] for each in others], ["DIFFERENT"])
        self.assertEqual(headings_in(self.printed())[0].split()[0], "LOST")

    def test_failed_request_that_has_sent_its_mail_twice(self):
        report = self.report(1, *app("welcome"), *REQUEST, *only("answer-lost"))
        self.assertEqual(report.kinds, {"TWICE"})
        [finding] = report.findings
        self.assertRegex(finding["rows"][0], r"^extra in mail: to=ann@shop\.test")
        step = finding["fault"]["command"]
        old_line = self.accepting("version 11", f"HALF DONE  answer lost  {step} in app")
        self.command(0, "review", *old_line)

    def test_hint_about_quotes(self):
        message = ("--message", "user=u-{n} name=Ann Lee")
        self.gives(64, ['a value with a space needs quotes, as in name="Ann Lee"'], *message, *worker())


class Windows(WithFindings):
    def test_position_that_is_stored_before_the_mails(self):
        options = (*new_database(LETTERS), *REQUEST, *only("killed-before", "answer-lost"))
        report = self.report(1, *app("newsletter"), *options)
        lost = report.findings[0]
        self.assertEqual((lost["what"], lost["after"]), ("LOST", "UPDATE letters (position)"))
        self.assertEqual([kind for kind, _ in shapes_in(report)].count("LOST"), 1)
        output = self.printed()
        self.assertRegex(output, r"missing in mail: to=(ann|bob)@shop\.test")

        promise = self.promise_on_page(lost)
        self.assertEqual(promise["title"].replace(":", "", 1), headings_in(output)[0])
        self.assertIn(len(promise["why"]), range(3, 13))
        self.assertEqual([line for line in promise["why"] if line.get("side")], [])

    def test_older_event_is_not_blamed_on_idempotence(self):
        publish = "redis-cli -u $REDIS_URL XADD orders '*' user {key} version "
        requests = ("--request", publish + "1", "--request", publish + "2")
        [finding] = self.report(1, *app("stream"), *requests, "--first").findings
        self.assertIn("can differ from the baseline", finding["title"])
        self.assertNotIn("repeat", finding["untested_advice"])

    def test_replica_that_works_as_soon_as_it_starts(self):
        options = (*new_database(OUTBOX), *INTO_OUTBOX, *only("second-replica"))
        report = self.report(1, *app("relay"), *options)
        self.assertEqual(shapes_in(report), [("TWICE", "race")])
        why = self.promise_on_page(report.findings[0])["why"]
        self.assertRegex("\n".join(line["text"] for line in why), r"app-2.*INSERT notices")

    def test_race_has_two_sides_on_its_page(self):
        self.command(
            1, "review", str(HERE.parent / "tester/corpus/cause-lost-update.jsonl.gz"), "--out", "out"
        )
        [page] = self.folder.glob("out/*/report.html")
        why = self.promise_on_page({"page": page})["why"]
        self.assertLessEqual(len(why), 12)
        self.assertLessEqual({"held", "other"}, {line.get("side") for line in why})

    def test_stream_gets_no_advice_for_other_brokers(self):
        options = (*ONE, *ALONE, *only("request-lost"), "--patience", "60")
        report = self.report(1, *options, *worker("never_claims"))
        self.assertEqual(shapes_in(report), [("STUCK", "stall")])
        self.assertIn("no attempt follows", report.findings[0]["next"])
        self.assertNotRegex(json.dumps(report.findings), "(?i)reject|requeue|kafka")


class SwallowedErrors(WithFindings):
    def headings_for(self, habit):
        return headings_in(self.gives(1, [], *app("swallows", habit), *REQUEST, *only("request-lost")))

    def test_two_handlers_are_two_findings(self):
        title = "LOST POST /{0} can be lost if app gets an error at POST /{0}".format
        self.assertCountEqual(self.headings_for("two_handlers"), [title("invoices"), title("parcels")])

    def test_one_handler_is_one_finding(self):
        [heading] = self.headings_for("one_handler")
        self.assertIn("can be lost if app gets an error", heading)

    def test_one_source_line_is_one_finding(self):
        [heading] = self.headings_for("one_line")
        self.assertIn("can be lost if app gets an error", heading)


class Statements(WithFindings):
    def case_at_select(self):
        report = self.report(1, *subscriptions())
        self.assertIn("SELECT plans", {each["fault"]["command"] for each in report.document["tried"]})
        [finding] = [each for each in report.findings if each["fault"]["command"] == "SELECT plans"]
        return self.folder / finding["case"]

    def test_files_with_the_former_name_of_a_select_still_match(self):
        case = self.case_at_select()
        stored = json.loads(case.read_text())
        del stored["statement"]
        stored["worker_case"] = 15
        stored["fault"]["command"] = "SELECT"
        (self.folder / "old.json").write_text(json.dumps(stored))
        self.assertNotIn("another statement", self.gives(1, ["LOST"], "--case", "old.json"))

        insert = "LOST  request lost  INSERT subscriptions in app"
        self.gives(1, ["LOST"], *subscriptions(), *self.accepting("version 11", insert))
        self.command(0, "review", *self.accepting("version 11", insert, "LOST  request lost  SELECT in app"))

    def test_replay_warns_once_its_statement_has_changed(self):
        case = self.case_at_select()
        self.assertNotIn("another statement", self.gives(1, ["LOST"], "--case", str(case)))
        case.write_text(case.read_text().replace("services.py plans", "services.py plans by_price"))
        texts = ["the fault fired at another statement", "order by cents"]
        self.gives(1, texts, "--case", str(case))

    def test_statement_stands_in_for_a_source_line(self):
        relay = ("--service", f"relay: {shlex.quote(str(HERE / 'worst_damage/relay.sh'))}", *SHORT)
        options = (*new_database(OUTBOX), *INTO_OUTBOX, *only("killed-before", "second-replica"))
        output = self.gives(1, ["update outbox set sent_at = now() where name = "], *relay, *options)
        self.assertGreater(len(headings_in(output)), 1, output)
        self.assertEqual(" ".join(output.split()).count("no source lines"), 1, output)


class Wording(WithFindings):
    def test_hint_about_the_newest_state(self):
        options = ("--message", "user=u-7 version={n}", *only("killed-before"))
        self.gives(64, ["if it keeps only the newest state, put {k} into the field"], *options, *worker())

    def test_limit_names_the_column_that_stays_empty(self):
        options = (*new_database(OUTBOX), *INTO_OUTBOX, *only("lasting-outage"))
        self.gives(0, ["outbox.sent_at stays NULL"], *app("mailer"), *options)


class Celery(WithFindings):
    def setUp(self):
        super().setUp()
        self.tasks = shlex.join([str(python("", CELERY)[0]), str(HERE / "worst_damage/tasks.py")])
        self.web = ("--service", f"web: {self.tasks} web", *REQUEST)

    def expect_early_acknowledgement(self, sender, *, has_beat):
        command = f"worker: {self.tasks} worker --concurrency 1"
        command += f" --beat --schedule {self.folder}/beat" if has_beat else ""
        options = (*only("killed-before"), "--jobs", "1", "--horizon", "4m")
        report = self.report(1, *sender, "--service", command, *options)
        self.assertEqual(
            {each["after"].removeprefix("the last ") for each in report.findings if each["what"] == "LOST"},
            {"BRPOP celery", "EXEC (ZREM HDEL)"},
        )
        self.assertNotRegex(json.dumps(report.findings), "(?i)kafka")

    def test_without_a_periodic_task(self):
        self.expect_early_acknowledgement(self.web, has_beat=False)

    def test_periodic_task_changes_no_window(self):
        self.expect_early_acknowledgement(self.web, has_beat=True)

    def test_periodic_task_changes_no_window_if_the_request_command_sends_the_job(self):
        self.expect_early_acknowledgement(("--request", f"{self.tasks} order {{key}}"), has_beat=True)


class Kafka(WithFindings):
    def test_first_stops_at_the_refused_commit(self):
        consumer = ("--", python("", "aiokafka==0.15.0")[0], HERE / "worst_damage/deaf_consumer.py")
        report = self.report(1, "--jobs", "1", "--first", *consumer)
        [finding] = report.findings
        self.assertEqual(finding["what"], "DEAF")
        self.assertIn("OffsetCommit orders (gets refused", finding["next"])
        self.assertNotRegex(finding["title"] + finding["untested_advice"], "broken connection|keepalive")
        self.assertLess(len(report.document["tried"]), 60)
