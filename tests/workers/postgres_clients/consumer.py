"""A stream consumer that lets another program write to PostgreSQL: consumer.py HABIT MODES COMMAND...

That program reads lines of `MODE ARGUMENT`, and answers each with a line. The mode `plain` runs its argument
as SQL, and answers with the count of rows. Every other mode writes to the table `by_MODE`, for an order.

lost      commits a mark that the order is done, and then each write
doubled   makes its writes again for a repeat
repaired  commits the mark and the writes together, and skips a repeat
"""

import contextlib
import os
import subprocess
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).parents[1]))
from group import Group
from redis_client import Lost, Redis

habit, modes, *command = sys.argv[1:]
client = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)


def ask(mode, argument):
    print(mode, argument, file=client.stdin, flush=True)
    return client.stdout.readline().strip() or sys.exit("the client has ended")


def handle(order):
    if habit == "repaired":
        ask("plain", "begin")
    is_new = ask("plain", f"insert into marks values ('{order}') on conflict do nothing") == "1"
    if is_new or habit == "doubled":
        for mode in modes.split():
            ask(mode, order)
    if habit == "repaired":
        ask("plain", "commit")


ask("plain", "select 1")
group = Group(Redis(os.environ["REDIS_HOST"], os.environ["REDIS_PORT"]), str(os.getpid()))
group.make()
while True:
    with contextlib.suppress(Lost):
        for number, (_, order) in group.claim(30000) or group.read(">", "BLOCK", 2000):
            handle(order)
            group.acknowledge(number)
