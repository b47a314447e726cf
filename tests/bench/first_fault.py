#!/usr/bin/env python3
"""The CPU time until the first fault, for Flask under gunicorn with Celery, all with their defaults.

    tests/bench/first_fault.py PROGRAM

It compares that time with what the two services need to start without redeliver.
"""

import os
import shlex
import socket
import subprocess
import sys
import time
from pathlib import Path

from workers import FOLDER, PIP, run

APPLICATION = """
import os
from celery import Celery
from flask import Flask
from redis import Redis

web = Flask("shop")
jobs = Celery("shop", broker=os.environ["REDIS_URL"])
redis = Redis.from_url(os.environ["REDIS_URL"])

@jobs.task
def pay(order):
    redis.set(f"paid:{order}", 1)

@web.post("/<order>")
def place(order):
    pay.delay(order)
    return ""
"""
SERVICES = {"web": "gunicorn --bind 127.0.0.1:{} shop:web", "jobs": "celery --app shop:jobs worker"}


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return int(listener.getsockname()[1])


def cpu_so_far(pid: int) -> float:
    """Of a process that still runs, with its children."""
    tasks = list(Path(f"/proc/{pid}/task").iterdir())
    own = sum(int((task / "schedstat").read_text().split()[0]) for task in tasks) / 1e9
    return own + sum(
        cpu_so_far(int(child)) for task in tasks for child in (task / "children").read_text().split()
    )


def start_time(folder: Path) -> float:
    port = free_port()
    commands = [["redis-server", "--bind", "127.0.0.1", "--port", str(port), "--save", ""]]
    commands += [shlex.split(f"venv/bin/{each.format(free_port())}") for each in SERVICES.values()]
    environment = os.environ | {"REDIS_URL": f"redis://127.0.0.1:{port}"}
    processes = [
        subprocess.Popen(
            each, cwd=folder, env=environment, stdout=subprocess.DEVNULL, stderr=subprocess.STDOUT
        )
        for each in commands
    ]
    try:
        time.sleep(6)
        if any(each.poll() is not None for each in processes):
            sys.exit("first_fault.py: a service did not start")
        return sum(cpu_so_far(each.pid) for each in processes[1:])
    finally:
        for each in reversed(processes):
            each.terminate()
            each.wait()


def main(program: Path) -> None:
    folder = FOLDER / "flask"
    folder.mkdir(parents=True, exist_ok=True)
    if not (folder / "shop.py").exists():
        packages = "celery[redis]==5.5.3 flask==3.1.0 gunicorn==23.0.0"
        subprocess.run(f"{PIP} {shlex.join(packages.split())}", shell=True, cwd=folder, check=True)
    (folder / "shop.py").write_text(APPLICATION)
    services = " ".join(f"--service '{name}: {each.format(8000)}'" for name, each in SERVICES.items())
    # With one job, the first fault follows this line at once.
    command = f"redeliver test --jobs 1 {services} --request 'curl -sf -X POST localhost:8000/{{key}}'"
    first, start = run(program, folder, command, "baseline").cpu, start_time(folder)
    print(f"{first:.1f} CPU s until the first fault, or {first / start:.1f} times the start of {start:.2f} s")


if __name__ == "__main__":
    main(Path(sys.argv[1]).resolve()) if len(sys.argv) == 2 else sys.exit(__doc__)
