"""Workers that depend on a clock, or on a server that comes back. Each adds its orders to the set `paid`.

timed_worker.py NAME HABIT [ARGUMENT]
"""

import asyncio
import contextlib
import http.client
import os
import random
import socket
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from group import Group
from redis_client import Lost, Redis, Refused

name, habit, argument = [*sys.argv[1:], ""][:3]
redis = Redis(os.environ["REDIS_HOST"], os.environ["REDIS_PORT"])
group = Group(redis, name)


def pay(entry_id, order):
    redis("SADD", "paid", order)
    group.acknowledge(entry_id)


def read_new():
    return group.read(">", "BLOCK", 2000)


def claim_or_read():
    return group.claim(30000) or read_new()


def process(fetch=claim_or_read, handle=pay):
    for entry_id, fields in fetch():
        handle(entry_id, fields[1])


def consume(fetch=claim_or_read, handle=pay):
    """Processes messages for ever, and survives broken connections."""
    while True:
        try:
            process(fetch, handle)
        except Lost:
            time.sleep(0.5)


def stay_alive_after(work):
    """The main thread does not notice that the consumer's thread has died."""
    threading.Thread(target=work, daemon=True).start()
    while True:
        time.sleep(3600)


def claims_every_ten_minutes():
    due = time.monotonic() + 600

    def fetch():
        nonlocal due
        if time.monotonic() < due:
            return read_new()
        due = time.monotonic() + 600
        return group.claim(30000)

    consume(fetch)


def claims_between_polls():
    """Each poll restarts the timer of the claim, and goes first if both are due."""
    while True:
        with contextlib.suppress(Lost):
            process(lambda: group.read(">"))
            next_poll = time.monotonic() + 0.2
            time.sleep(0.02)
            if time.monotonic() < next_poll:
                process(lambda: group.claim(30000))
                time.sleep(0.18)


def locks_for_a_day():
    def handle(entry_id, order):
        if redis("SET", "lock:" + order, name, "NX", "EX", 86400):
            pay(entry_id, order)
            redis("DEL", "lock:" + order)

    consume(handle=handle)


def exits():
    while True:
        process()


def loses_its_thread():
    stay_alive_after(exits)


def chokes():
    """Sets a poison message aside, and then lets the error end the thread."""

    def handle(entry_id, order):
        if order.startswith("p-"):
            group.acknowledge(entry_id)
            raise ValueError("cannot parse " + order)
        pay(entry_id, order)

    stay_alive_after(lambda: consume(handle=handle))


def stands_by():
    def fetch():
        if redis("GET", "leader") == name:
            redis("EXPIRE", "leader", 30)
        elif not redis("SET", "leader", name, "NX", "EX", 30):
            time.sleep(1)
            return []
        return claim_or_read()

    consume(fetch)


def charges():
    """Calls the HTTP stub. With the argument `gives_up`, it drops an order after three attempts."""

    def charge(order):
        stub = http.client.HTTPConnection(os.environ["REDELIVER_SERVICE_URL"].removeprefix("http://"))
        with contextlib.suppress(OSError, http.client.HTTPException), contextlib.closing(stub):
            stub.request("POST", "/charges", order, {"Idempotency-Key": order})
            return stub.getresponse().status == 200
        time.sleep(5)
        return False

    def handle(entry_id, order):
        if any(charge(order) for _ in range(3)) or argument == "gives_up":
            group.acknowledge(entry_id)

    consume(handle=handle)


def deduplicates():
    """Counts a payment once for each `entry_id`, or once for each `order`."""

    def handle(entry_id, order):
        mark = "seen:" + (entry_id if argument == "entry_id" else order)
        if redis("SET", mark, 1, "NX"):
            redis("INCR", "paid:" + order)
        group.acknowledge(entry_id)

    consume(handle=handle)


def retries_errors():
    """With the argument `creates_group`, it repairs the error NOGROUP."""
    while True:
        try:
            consume()
        except Refused as error:
            time.sleep(1)
            if argument == "creates_group" and "NOGROUP" in str(error):
                group.make()


def exits_on_timeout():
    """The read blocks for one second, so its timeout of two never fires in real time."""

    async def run():
        while True:
            try:
                entries = group.claim(600000)
                read = asyncio.to_thread(group.read, ">", "BLOCK", 1000)
                for entry_id, fields in entries or await asyncio.wait_for(read, 2):
                    pay(entry_id, fields[1])
            except Lost:
                await asyncio.sleep(0.5)
            except TimeoutError:
                os._exit(3)

    asyncio.run(run())


def notes_timeouts():
    """Like `exits_on_timeout`, but the thread is slow, and a timeout only creates the file `timed-out`.

    With the argument `future`, a thread waits for the read. Otherwise an event loop does, and the
    socket has a timeout too.
    """
    socket.setdefaulttimeout(None if argument == "future" else 5)
    claims_at = 0

    def read():
        entries = group.read(">", "BLOCK", 1000)
        sum(range(50_000))
        return entries

    def fetch():
        nonlocal claims_at
        if time.monotonic() >= claims_at:
            claims_at = time.monotonic() + 300
            return group.claim(600000)
        try:
            return wait_for(read)
        except TimeoutError:
            Path("timed-out").touch()
            raise

    def wait_for(work):
        if argument == "future":
            return pool.submit(work).result(2)
        return runner.run(asyncio.wait_for(asyncio.to_thread(work), 2))

    with ThreadPoolExecutor(1) as pool, asyncio.Runner() as runner:
        consume(fetch)


def binds_a_port():
    # Uneven starts let one job take the port while another job's worker is down.
    ready = time.process_time() + random.random()
    while time.process_time() < ready:
        pass
    with socket.create_server(("127.0.0.1", int(argument))):
        consume()


group.make()
globals()[habit]()
