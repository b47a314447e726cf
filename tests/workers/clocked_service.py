"""Services that record in the folder $RECORDS when they start, and when their scheduled jobs run."""

import asyncio
import contextlib
import os
import signal
import sys
import time
from pathlib import Path

import redis


def record(name, value):
    with (Path(os.environ["RECORDS"]) / name).open("a") as file:
        print(value, file=file)


def run_job(name):
    record(f"runs-{name}-{os.getpid()}", time.time())


def wsgi():
    def app(_, start_response):
        redis.Redis().sadd("visits", 1)
        start_response("204 No Content", [])
        return []

    record(f"starts-{os.getppid()}", os.getpid())
    return app


def asgi():
    async def app(scope, _, send):
        if scope["type"] == "http":
            redis.Redis().sadd("visits", 1)
            await send({"type": "http.response.start", "status": 204})
            await send({"type": "http.response.body"})

    record(f"starts-{os.getppid()}", os.getpid())
    return app


def apscheduler():
    from apscheduler.schedulers.blocking import BlockingScheduler

    scheduler = BlockingScheduler(timezone="UTC")
    scheduler.add_job(run_job, "interval", ["20"], seconds=20)
    scheduler.add_job(run_job, "cron", ["60"], minute="*")
    scheduler.start()


def apscheduler_in_a_busy_loop():
    """The loop's short ticks hide the scheduler's timer, as under uvicorn."""
    from apscheduler.schedulers.asyncio import AsyncIOScheduler

    async def main():
        scheduler = AsyncIOScheduler(timezone="UTC")
        scheduler.add_job(run_job, "interval", ["47"], seconds=47)
        scheduler.start()
        while True:
            await asyncio.sleep(0.1)

    asyncio.run(main())


def celery_with_beat():
    from celery import Celery

    app = Celery(broker=os.environ["REDIS_URL"])
    app.task(name="job")(run_job)
    app.conf.beat_schedule = {"job": {"task": "job", "schedule": 30, "args": ["30"]}}
    app.worker_main(["worker", "--beat", "--concurrency", "1"])


def exits_after_a_stall():
    while True:
        before = time.monotonic()
        time.sleep(1)
        if time.monotonic() - before > 30:
            sys.exit("stalled")


def prints_at_each_minute():
    while True:
        time.sleep(1)
        if time.time() % 60 < 1:
            print("a new minute")


def loses_jobs_under_an_alarm():
    """Like Laravel's queue:work, it sets an alarm in each turn of its loop. The alarm would end it."""
    queue = redis.Redis()
    while True:
        signal.alarm(60)
        with contextlib.suppress(redis.ConnectionError):
            if job := queue.rpop("jobs"):
                for _ in range(50):
                    time.sleep(1)
                queue.sadd("done", job)
            else:
                time.sleep(3)


if __name__ == "__main__":
    globals()[sys.argv[1]]()
