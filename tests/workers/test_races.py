"""Retries, overlapping requests, second replicas and jobs that keep failing. verdicts.sh runs this."""

import shlex
import sys

from test_applications import WithApplication, only, service
from test_verdicts import HERE

OVERLAP = only("requests-overlap")


def application(*paths, api=(), worker=None):
    schema = shlex.join([sys.executable, str(HERE / "race_service.py"), "schema"])
    options = ["--postgres", "empty", "--set-up", schema, "--jobs", "1"]
    options += service("api", "race_service.py", "api", *api)
    if worker:
        options += service("worker", "race_service.py", "worker", worker)
    for path in paths:
        options += ["--request", f"curl -sf -X POST localhost:5000/{path}"]
    return options


class Essentials(WithApplication):
    def test_lost_update_shows_both_requests_and_replays(self):
        found = self.finds({"DIFFERENT"}, *application("read_then_write/k"), *OVERLAP)["DIFFERENT"]
        [row] = found["rows"]
        self.assertRegex(row, r"^different in accounts: \w+=\w+ cents=90 \(should be 80\)$")
        held = [line for line in found["overlap_steps"] if not line.startswith(" ")]
        other = [line.strip() for line in found["overlap_steps"] if line.startswith(" ")]
        self.assertEqual(held[1:3], ["api-1: SELECT accounts", "api-1: held before UPDATE accounts"])
        self.assertEqual(other, ["api-1: SELECT accounts", "api-1: UPDATE accounts", "api-1: COMMIT"])
        self.assertRegex(
            "\n".join(found["overlap_endings"]), r"held, then other .*=80 .*\noverlapping .*=90 "
        )
        self.gives(1, ["DIFFERENT", "held before UPDATE accounts"], "--case", found["case"])

    def test_request_that_waits_for_a_lock_is_right(self):
        self.finds(set(), *application("row_lock/{key}"), *OVERLAP)

    def test_key_that_is_recorded_first_loses_the_retry(self):
        found = self.finds(
            {"LOST"}, *application("set_if_missing/{key}"), *only("request-retried"), "--first"
        )
        self.assertIn("and the failed request is retried", found["LOST"]["sentence"])

    def test_bad_options(self):
        self.gives(64, ["requests overlap: this fault needs --request"], *application(), *OVERLAP)
        self.gives(64, ["killed twice: this fault needs --publish"], *only("killed-twice"), "--", "true")
        self.gives(64, ["found 11 requests, expected at most 10"], *application(*["pay/k"] * 11))


class Overlaps(WithApplication):
    def test_wrong_handlers(self):
        for handler, kind in (
            ("check_then_insert", "TWICE"),
            ("write_skew", "TWICE"),
            ("get_then_set", "TWICE"),
            ("unlock_before_commit", "DIFFERENT"),
        ):
            with self.subTest(handler):
                self.finds({kind}, *application(handler + "/k"), *OVERLAP, "--first")

    def test_right_handlers(self):
        for handler in ("one_update", "serializable", "unique_key", "set_if_missing"):
            with self.subTest(handler):
                self.finds(set(), *application(handler + "/{key}"), *OVERLAP)

    def test_both_callers_get_the_last_seat(self):
        found = self.finds({"DIFFERENT"}, *application("last_seat/{key}"), *OVERLAP)["DIFFERENT"]
        self.assertEqual((found["fault"]["rival"], found["extent"]), ("other key", 1))
        self.assertIn("both requests succeed", found["sentence"])

    def test_one_thread_and_a_lock_in_memory_need_a_second_replica(self):
        for options in (application("check_then_insert/k", api=["serial"]), application("lock_in_memory/k")):
            found = self.finds({"TWICE"}, *options, *OVERLAP, "--first")
            self.assertIn("runs in a second replica of api", found["TWICE"]["sentence"])
        self.gives(0, ["a second replica of services", ": api"], *options, *OVERLAP, "--replicas", "api=1")

    def test_job_that_starts_late(self):
        gap = "races between jobs, because the second job never came"
        for delay in (5, 60):
            job = f"delayed/{delay}/read_then_write/{{key}}"
            self.finds({"DIFFERENT"}, *application(job), *OVERLAP, "--first")
        self.gives(0, [gap], *application("delayed/60/read_then_write/one"), *OVERLAP)
        self.assertNotIn(gap, self.gives(0, [], *application("delayed/5/one_update/{key}"), *OVERLAP))

    def test_deadlock(self):
        found = self.finds({"STUCK"}, *application("forwards/a", "backwards/b"), *OVERLAP, "--first")
        self.assertIn("a request has not ended", found["STUCK"]["sentence"])

    def test_older_event_overwrites_a_newer_one(self):
        def events(handler):
            return application(
                *(f"later/{handler}/{{key}}/{version}" for version in (1, 2)), worker="retries"
            )

        found = self.finds({"DIFFERENT"}, *events("overwrite"), *OVERLAP)["DIFFERENT"]
        self.assertEqual((found["fault"]["rival"], found["fault"]["service"]), ("next request", "worker"))
        self.finds(
            set(), *events("keep_newest"), *only("requests-overlap", "second-replica", "killed-before")
        )

    def test_effects_that_the_user_names(self):
        options = (*OVERLAP, "--effects", "select key from payments", "--first")
        self.finds({"TWICE"}, *application("check_then_insert/{key}"), *options)
        self.finds(set(), *application("pay/{key}"), *options)


class Retries(WithApplication):
    def test_retry_is_a_default_only_with_a_key(self):
        found = self.finds({"TWICE"}, *application("pay/{key}"))["TWICE"]
        self.assertEqual(found["fault"]["kind"], "request retried")
        self.gives(1, ["TWICE"], "--case", found["case"])
        self.gives(0, ["(use --with KIND): ", ", request-retried"], *application("pay/k"))

    def test_retry_that_is_refused_for_ever(self):
        self.gives(
            1,
            ["LOST", "every retry fails"],
            *application("refuses_retries/{key}"),
            *only("request-retried"),
            "--first",
        )

    def test_repeated_request(self):
        self.finds({"TWICE"}, *application("pay/{key}"), *only("request-repeated"))
        self.finds(set(), *application("refuses_retries/{key}"), *only("request-repeated"))

    def test_later_request_gets_faults(self):
        options = (*application("unique_key/{key}", "pay/{key}"), *only("answer-lost", "request-retried"))
        self.assertEqual(self.finds({"TWICE"}, *options)["TWICE"]["fault"]["request"], 2)


class Jobs(WithApplication):
    def job(self, handler, habit, kind):
        return (*application(f"later/{handler}/{{key}}", worker=habit), *only(kind), "--first")

    def test_second_replica_takes_over(self):
        self.finds({"TWICE"}, *self.job("check_then_insert", "retries", "second-replica"))
        self.finds(set(), *self.job("unique_key", "retries", "second-replica"))

    def test_job_that_is_killed_twice_must_leave_a_record(self):
        self.gives(
            0,
            ["given up, with a record in 'RabbitMQ aside'"],
            *self.job("unique_key", "sets_aside", "killed-twice"),
        )
        self.finds({"LOST"}, *self.job("unique_key", "drops", "killed-twice"))

    def test_job_that_always_fails_must_end(self):
        self.gives(0, ["given up"], *self.job("unique_key", "sets_aside", "always-fails"))

    def queue_in_table(self, conflict):
        worker = f"""import os, time, psycopg
while True:
    try:
        with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as database:
            while True:
                for key, tries in database.execute(
                    "update jobs set tries = tries + 1 where state = 'new' returning key, tries"
                ).fetchall():
                    if tries > 3:
                        database.execute("update jobs set state = 'dead' where key = %s", [key])
                        continue
                    database.execute("insert into paid select %s {conflict}", [key])
                    database.execute("insert into receipts values (%s) on conflict do nothing", [key])
                    database.execute("update jobs set state = 'done' where key = %s", [key])
                time.sleep(5)
    except psycopg.OperationalError:
        time.sleep(1)"""
        (self.folder / "worker.py").write_text(worker)
        tables = (
            "create table jobs (key text, state text, tries int); create table paid (key text);"
            "create table receipts (key text primary key)"
        )
        request = "psql -c \"insert into jobs values ('{key}', 'new', 0)\""
        options = ("--postgres", "empty", "--set-up", f"psql -c '{tables}'", "--request", request)
        return (
            *options,
            "--service",
            "worker: python3 worker.py",
            "--ignore",
            "jobs.tries",
            "--horizon",
            "3m",
        )

    def test_statement_that_gives_a_job_up_does_not_fail(self):
        self.finds(set(), *self.queue_in_table("except select key from paid"), *only("always-fails"))

    def test_job_that_repeats_work_has_not_lost_the_rest(self):
        self.finds({"TWICE"}, *self.queue_in_table(""), *only("always-fails"))
