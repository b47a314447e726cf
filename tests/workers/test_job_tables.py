"""Programs that work like real products with background jobs get true findings. verdicts.sh runs this."""

from test_accounting import POST
from test_applications import only, service
from test_promises import WithRows, new_database

SCHEMA = """create table jobs (id serial primary key, name text, kind text, state text default 'new',
claimed timestamptz, finished timestamptz, error text, unique (name, kind));
create table notes (name text primary key); create table tokens (name text);
create table tickets (name text primary key, title text); create table logs (line text);
create table hooks (id int primary key, is_on boolean); insert into hooks values (1, true);
create table api_keys (id int primary key, used timestamptz);
insert into api_keys values (1, '2020-01-01 10:00')"""

CLAIM = "UPDATE jobs (claimed)"


def app(*arguments, horizon="2m", sender="--request"):
    command = service("app", "job_table_service.py", *arguments)
    options = ("--jobs", "1", sender, f"{POST}/{{key}}", *(("--horizon", horizon) if horizon else ()))
    return (*command, *new_database(SCHEMA), *options)


def openings_in(report):
    """The shape of each finding, and the effect at which its window opens."""
    return {(each.get("shape"), each.get("after")) for each in report.findings}


class Time(WithRows):
    def test_lease_as_long_as_the_horizon(self):
        self.report(0, *app("note", "lease", horizon=None), *only("killed-before", "answer-lost"))

    def test_no_lease(self):
        report = self.report(1, *app("note", horizon=None), *only("killed-before"), "--first")
        self.assertEqual(openings_in(report), {("gap", CLAIM)})

    def test_jump_waits_for_a_slow_round_of_polls(self):
        report = self.report(0, *app("slow_round"), *only("killed-before"))
        self.assertNotIn("the clock skips at most", report.notes)


class Windows(WithRows):
    def test_job_that_is_taken_with_two_queries(self):
        report = self.report(1, *app("mapped_jobs"), *only("killed-before"))
        self.assertEqual(openings_in(report), {("gap", "UPDATE jobs (state)")})

    def test_failure_that_is_stored_with_the_usual_statement(self):
        [finding] = self.report(1, *app("mapped_jobs"), *only("failed")).findings
        self.assertIn("app gets an error at POST /pages", finding["title"])

    def test_work_after_the_answer_and_a_swallowed_commit_are_two_findings(self):
        report = self.report(1, *app("in_memory", "answers_first"), *only("killed-before", "request-lost"))
        self.assertEqual(openings_in(report), {("gap", "COMMIT (notes)"), ("error", "the start")})

    def test_update_that_records_a_failure_is_no_repeat(self):
        report = self.report(1, *app("hook"), *only("answer-lost"))
        [finding] = [each for each in report.findings if each["what"] == "DIFFERENT"]
        self.assertRegex(finding["next"], r"^app-1: UPDATE hooks")
        self.assertEqual(finding["untested_advice"], "")

    def test_check_behind_a_with_clause(self):
        [finding] = self.report(1, *app("announce"), *only("requests-overlap")).findings
        self.assertRegex(finding["title"], r"between SELECT \w+ and INSERT tickets")

    def test_finished_job_whose_row_stays_has_lost_only_its_delete(self):
        report = self.report(1, *app("events"), *only("request-lost"))
        self.assertEqual(len({each["window"] for each in report.findings}), 1, report.findings)

    def test_time_stamp_is_an_effect_like_any_other(self):
        (finding,) = self.report(1, *app("stamped"), *only("killed-before")).findings
        self.assertEqual((finding["shape"], finding["before"]), ("gap", "POST /pages"))

    def test_three_commits_around_a_call_are_one_gap(self):
        (finding,) = self.report(1, *app("invite"), *only("killed-before")).findings
        self.assertEqual((finding["after"], finding["before"]), ("INSERT tickets", "INSERT notes"))

    def test_session_cache_is_no_check(self):
        (finding,) = self.report(1, *app("with_session"), *only("requests-overlap")).findings
        self.assertIn("between SELECT tokens and INSERT tokens", finding["title"])

    def test_job_that_is_lost_before_it_starts(self):
        report = self.report(1, *app("pop_and_store"), *only("request-lost"))
        self.assertIn(("error", "BRPOP jobs"), openings_in(report))

    def test_claims_of_several_jobs_are_one_finding(self):
        report = self.report(1, *app("fan_out"), *only("killed-before", "killed-after", "request-lost"))
        self.assertEqual(openings_in(report), {("gap", CLAIM)})

    def test_job_that_records_its_first_error_as_final(self):
        report = self.report(1, *app("fan_out", "gives_up"), *only("request-lost"))
        self.assertEqual(openings_in(report), {("error", CLAIM)})

    def test_failure_is_recorded_after_a_commit_that_has_succeeded(self):
        report = self.report(1, *app("note", "gives_up", "lease"), *only("answer-lost"))
        titles = "\n".join(each["title"] for each in report.findings)
        self.assertRegex(titles, r"jobs can differ .* gets no reply to COMMIT \(notes, jobs\)")

    def test_advice_for_a_swallowed_error_warns_of_the_call_before_it(self):
        report = self.report(1, *app("page"), *only("request-lost"))
        (swallowed,) = [each for each in report.findings if "notes" in each["title"]]
        self.assertIn("What came before must be safe to repeat", swallowed["untested_advice"])

    def test_job_reads_before_the_request_has_written(self):
        report = self.report(1, *app("early_job", "polls_often"), *only("requests-overlap"))
        self.assertEqual(openings_in(report), {("race", "INSERT jobs")})

    def test_call_that_no_rollback_takes_back(self):
        (finding,) = self.report(1, *app("survey"), *only("killed-before")).findings
        self.assertEqual((finding["what"], finding["after"]), ("HALF DONE", "POST /surveys"))


class Outcomes(WithRows):
    def test_error_in_a_reply_with_status_200_fails_the_request(self):
        self.gives(
            0, [], *app("save_note", "graphql", sender="--flow"), *only("request-lost", "request-retried")
        )

    def test_long_outage_outlasts_retries_that_take_many_steps(self):
        report = self.report(1, *app("mapped_jobs", "retries"), *only("long-outage"))
        self.assertIn("POST /pages", {each["fault"]["command"] for each in report.findings})

    def test_ordinary_log_is_no_record_of_a_job(self):
        report = self.report(2, *app("in_memory"), *only("always-fails"))
        self.assertIn("messages that keep failing may be dropped", report.claims)


class Parts(WithRows):
    def test_timeout_in_a_hold_is_no_race(self):
        for program in ("page", "impatient"):
            with self.subTest(program):
                report = self.report(0, *app(program), *only("requests-overlap"))
                self.assertIn("the same harm with a second request as without", report.notes)
                self.assertIn("TWICE", self.report(1, *app(program), *only("answer-lost")).kinds)

    def test_loss_after_a_deadlock_is_not_called_held(self):
        report = self.report(0, *app("note", "gives_up", "lease"), *only("backlog"))
        self.assert_row(report, "none lost", "allowed", "deadlock")
        self.assertIn("--with deadlock", report.notes)


class Imports(WithRows):
    def report_of(self, code, habits, *options):
        services = [
            word for role in ("web", "worker") for word in service(role, "import_service.py", role, *habits)
        ]
        sender = ("--jobs", "1", "--request", f"{POST}/{{key}}", "--horizon", "2m")
        return self.report(code, *services, *new_database(SCHEMA), *sender, *options)

    def test_finished_job_comes_again_and_records_an_error(self):
        report = self.report_of(1, ["uses_up", "cancellable"], *only("killed-before"))
        of_worker = [each for each in report.findings if each["what"] == "DIFFERENT"]
        self.assertEqual([each["service"] for each in of_worker], ["worker"])
        self.assertIn("UPDATE", of_worker[0]["next"])

    def test_rate_limit_counts_a_refused_copy(self):
        self.report_of(0, ["limited"], *only("requests-overlap"))

    def test_job_in_the_list_of_retries_has_not_ended(self):
        report = self.report_of(0, ["patient"], *only("always-fails"))
        self.assert_row(report, "poison", "not required", "still")
