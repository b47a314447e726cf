"""ascoderu/lokole#1: each of gunicorn's workers runs the scheduled job.

With FIXED=1, a lock lets only one do that.
"""

import fcntl
import os
import smtplib
import time
from contextlib import suppress
from pathlib import Path

import psycopg
from apscheduler.schedulers.background import BackgroundScheduler


def send_outbox():
    with psycopg.connect(os.environ["DATABASE_URL"]) as database:
        for (key,) in database.execute("select key from outbox where not sent"):
            time.sleep(5)
            with smtplib.SMTP(os.environ["SMTP_HOST"], int(os.environ["SMTP_PORT"])) as smtp:
                smtp.sendmail("app@shop.test", "user@shop.test", f"Subject: {key}\r\n\r\nHello.")
            database.execute("update outbox set sent = true where key = %s", [key])


def app(environ, start_response):
    with psycopg.connect(os.environ["DATABASE_URL"]) as database:
        database.execute("insert into outbox values (%s) on conflict do nothing", [environ["PATH_INFO"][1:]])
    start_response("204 No Content", [])
    return []


lock = Path("scheduler.lock").open("w")  # noqa: SIM115
with suppress(BlockingIOError):
    if "FIXED" in os.environ:
        fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
    scheduler = BackgroundScheduler()
    scheduler.add_job(send_outbox, "cron", minute="*/10")
    scheduler.start()
