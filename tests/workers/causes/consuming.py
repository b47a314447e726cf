"""Bugs in how a RabbitMQ consumer handles a message."""

import contextlib
import json
import os
import threading
import uuid
from urllib.request import Request, urlopen

import psycopg
from common import REPAIRED, Application, connect, mark_seen, pay, pay_once, publish, run


class AckBeforeWork(Application):
    def on_message(self, channel, tag, message):
        if REPAIRED:
            self.work(**message)
            channel.basic_ack(tag)
        else:
            channel.basic_ack(tag)
            self.work(**message)


class AnswerBeforeWork(Application):
    def request(self, key):
        if REPAIRED:
            self.work(key)
        else:
            threading.Timer(1, self.work, [key]).start()


class SwallowedError(Application):
    def on_message(self, channel, tag, message):
        try:
            self.work(**message)
        except psycopg.Error as error:
            print(error, flush=True)
            if REPAIRED:
                channel.basic_reject(tag, requeue=True)
                return
        channel.basic_ack(tag)


class NotIdempotent(Application):
    def work(self, key):
        with connect() as db:
            if REPAIRED:
                pay_once(db, key)
            else:
                pay(db, key)


class KeyBeforeWork(Application):
    def work(self, key):
        with connect() as db:
            if REPAIRED:
                pay_once(db, key)
            elif mark_seen(db, key):
                pay(db, key)


class ChangingKey(Application):
    def work(self, key):
        headers = {"Idempotency-Key": f"charge-{key}" if REPAIRED else str(uuid.uuid4())}
        body = json.dumps({"order": key}).encode()
        urlopen(Request(os.environ["REDELIVER_SERVICE_URL"] + "/charges", body, headers)).read()


class ErrorAsFinal(Application):
    extra_schema = "create table charges (key text primary key, status text)"

    def work(self, key):
        url = os.environ["REDELIVER_SERVICE_URL"] + "/charges"
        with connect() as db:
            db.execute("insert into charges values (%s, 'open') on conflict do nothing", [key])
            try:
                urlopen(Request(url, key.encode(), {"Idempotency-Key": key})).read()
                db.execute("update charges set status = 'paid' where key = %s", [key])
            except OSError:
                if REPAIRED:
                    raise
                db.execute("update charges set status = 'declined' where key = %s", [key])


class ErrorAsDecline(ErrorAsFinal):
    """The request itself calls, and fails. One statement stores either result."""

    def request(self, key):
        while True:
            with contextlib.suppress(OSError, psycopg.Error):
                status = self.charge(key)
                break
        if status != "paid":
            raise RuntimeError(status)

    def charge(self, key):
        url = os.environ["REDELIVER_SERVICE_URL"] + "/charges"
        with connect() as db:
            db.execute("insert into charges values (%s, 'open') on conflict do nothing", [key])
            try:
                urlopen(Request(url, key.encode(), {"Idempotency-Key": key})).read()
                status = "paid"
            except OSError:
                if REPAIRED:
                    raise
                status = "declined"
            db.execute("update charges set status = %s where key = %s", [status, key])
        return status


class OlderEventWins(Application):
    extra_schema = "create table parcels (key text primary key, status text, version int)"

    def request(self, key, status, version):
        publish({"key": key, "status": status, "version": int(version)})

    def work(self, key, status, version):
        with connect() as db:
            if REPAIRED:
                db.execute(
                    """insert into parcels values (%s, %s, %s) on conflict (key)
                       do update set status = excluded.status, version = excluded.version
                       where parcels.version < excluded.version""",
                    [key, status, version],
                )
            else:
                db.execute(
                    """insert into parcels values (%s, %s) on conflict (key)
                       do update set status = excluded.status""",
                    [key, status],
                )


run(globals())
