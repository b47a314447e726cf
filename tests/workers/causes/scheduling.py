"""Bugs in recurring work, delayed work, batches and the order of events."""

import json
import os
import signal
import threading
import time
import urllib.request

from common import REPAIRED, Application, add_invoice, add_order, connect, keep_running, mark_seen, poll, run

HOUR = 3600


def post(path, body, key=None):
    headers = {"Idempotency-Key": key} if key else {}
    url = os.environ["REDELIVER_SERVICE_URL"] + path
    urllib.request.urlopen(
        urllib.request.Request(url, json.dumps(body).encode(), headers), timeout=30
    ).close()


def this_hour():
    return int(time.time() // HOUR)


def sleep_until_next_hour():
    time.sleep(HOUR - time.time() % HOUR)


class WithThread(Application):
    """An API that also runs `background`."""

    def request(self, key):
        with connect() as db:
            add_order(db, key)

    def api(self):
        threading.Thread(target=keep_running, args=[self.background], daemon=True).start()
        super().api()


class ScheduleInEachReplica(WithThread):
    def background(self):
        time.sleep(HOUR)
        with connect() as db:
            if not REPAIRED or mark_seen(db, str(this_hour())):
                post("/invoice-runs", {})


class ScheduleLostAtRestart(WithThread):
    """The wrong form takes a lock that nobody releases."""

    def background(self):
        with connect() as db:
            is_leader = REPAIRED or mark_seen(db, "leader")
        while True:
            sleep_until_next_hour()
            if is_leader:
                post("/invoice-runs", {}, key=str(this_hour()))


class ScheduleAddedAtEachStart(WithThread):
    extra_schema = "create table schedules (name text unique, due timestamptz)"

    def api(self):
        with connect() as db:
            add = "insert into schedules values (%s, now() + '1 hour') on conflict do nothing"
            db.execute(add, ["invoices" if REPAIRED else None])
        super().api()

    def background(self):
        def run_due(db):
            for _ in db.execute("update schedules set due = now() + '1 hour' where due < now() returning 1"):
                post("/invoice-runs", {})

        poll(run_due)


class TimerInMemory(WithThread):
    def request(self, key):
        with connect() as db:
            db.execute("insert into reminders values (%s, now() + '10 min') on conflict do nothing", [key])
        if not REPAIRED:
            threading.Timer(600, self.remind, [key]).start()

    extra_schema = "create table reminders (key text primary key, due timestamptz)"

    def remind(self, key):
        with connect() as db:
            add_invoice(db, key)

    def background(self):
        def run_due(db):
            due = "select key from reminders where due < now() except select key from invoices"
            for (key,) in db.execute(due) if REPAIRED else []:
                self.remind(key)

        poll(run_due)


class WithOutbox(Application):
    def request(self, key):
        with connect() as db:
            db.execute("insert into outbox (key) values (%s)", [key])


class LostInBatch(WithOutbox):
    """The wrong form marks the whole batch as sent after its first job."""

    def worker(self):
        def work(db):
            pending = "select key from outbox where not sent order by id"
            keys = [key for (key,) in db.execute(pending)]
            for key in keys:
                post("/shipments", {"order": key}, key=key)
                db.execute("update outbox set sent = true where key = any(%s)", [[key] if REPAIRED else keys])

        poll(work)


class RecoveryAtStart(WithOutbox):
    """Every start takes back the jobs of workers that have gone."""

    extra_schema = "alter table outbox add worker int"

    def worker(self):
        stopping = threading.Event()
        if REPAIRED:
            signal.signal(signal.SIGTERM, lambda *_: stopping.set())
        with connect() as db:
            db.execute(
                "update outbox set worker = null where worker not in (select pid from pg_stat_activity)"
            )
            claim = "update outbox set worker = pg_backend_pid() where worker is null returning key"
            while not stopping.wait(1):
                for (key,) in db.execute(claim):
                    post("/shipments", {"order": key}, key=key)
                    add_invoice(db, key)
                    db.execute("delete from outbox where key = %s", [key])


class EarlyEventDropped(Application):
    extra_schema = "create table parcels (key text primary key, status text)"

    def request(self, key, status):
        with connect() as db:
            if status == "created":
                db.execute("insert into parcels values (%s, %s) on conflict do nothing", [key, status])
                return
            updated = db.execute("update parcels set status = %s where key = %s", [status, key])
            if REPAIRED and updated.rowcount == 0:
                raise LookupError(key)


class Billing(Application):
    """Charges three customers who are due, and gets no request."""

    extra_schema = """create table customers as
        select id, current_date as due from generate_series(1, 3) as id;
        alter table customers add primary key (id)"""

    def billing(self):
        keep_running(self.bill_and_sleep)

    def bill_and_sleep(self):
        with connect() as db:
            for customer, due in db.execute("select * from customers where due <= now() order by id"):
                self.bill(db, customer, f"{customer}-{due}")
        time.sleep(HOUR)

    def mark(self, db, customer):
        db.execute("update customers set due = due + 30 where id = %s", [customer])


class RunRepeatsWork(Billing):
    def bill(self, db, customer, key):
        post("/charges", {"customer": customer}, key if REPAIRED else None)
        self.mark(db, customer)


class RunNotResumed(Billing):
    def bill(self, db, customer, key):
        if not REPAIRED:
            self.mark(db, customer)
        post("/charges", {"customer": customer}, key)
        if REPAIRED:
            self.mark(db, customer)


class ErrorEndsSchedule(Application):
    """The repaired form skips the run that fails."""

    def billing(self):
        def hourly():
            while True:
                sleep_until_next_hour()
                post("/reports", {"hour": this_hour()})

        threading.Thread(target=lambda: keep_running(hourly) if REPAIRED else hourly()).start()
        signal.pause()


run(globals())
