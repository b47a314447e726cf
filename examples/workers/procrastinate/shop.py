"""A Procrastinate worker with default timers: python3 shop.py set-up | work | send ORDER

With FORM=wrong, a payment has no unique key, so a job that runs again pays twice.
"""

import os
import sys

import procrastinate  # type: ignore[import-not-found,unused-ignore]
import psycopg  # type: ignore[import-not-found,unused-ignore]

URL = os.environ["DATABASE_URL"]
app = procrastinate.App(connector=procrastinate.PsycopgConnector(conninfo=URL))


def pay(order: str) -> None:
    key = None if os.environ.get("FORM") == "wrong" else order
    with psycopg.connect(URL, autocommit=True) as database:
        database.execute("insert into payments values (%s, %s) on conflict do nothing", [order, key])


async def retry_stalled_jobs(timestamp: int) -> None:
    """The library leaves the job of a dead worker where it is, unless a task does this."""
    print("looking for stalled jobs at", timestamp)
    for job in await app.job_manager.get_stalled_jobs():
        await app.job_manager.retry_job(job)


payments = app.task(name="pay", retry=procrastinate.RetryStrategy(wait=10))(pay)
app.periodic(cron="*/10 * * * *")(app.task(name="retry_stalled_jobs")(retry_stalled_jobs))

match sys.argv[1:]:
    case ["work"]:
        app.run_worker()
    case ["send", order]:
        with app.open():
            payments.defer(order=order)
    case _:
        with app.open(), psycopg.connect(URL) as database:
            app.schema_manager.apply_schema()
            database.execute("create table payments (order_id text, key text unique)")
