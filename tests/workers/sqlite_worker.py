"""A worker that keeps an SQLite file open: sqlite_worker.py NAME HABIT

With the habit `deaf`, it stays alive after a broken connection, and never reads again.
"""

import os
import signal
import sqlite3
import sys
import time
import urllib.parse

from group import Group
from redis_client import Lost, Redis

name, habit = sys.argv[1:]
address = urllib.parse.urlparse(os.environ["REDIS_URL"])
group = Group(Redis(address.hostname, address.port), name)
database = sqlite3.connect("paid.db", timeout=60, isolation_level=None)
group.make()
while True:
    try:
        for number, fields in group.claim(30000) or group.read(">", "BLOCK", 2000):
            database.execute("insert or ignore into paid values (?)", [fields[1]])
            group.acknowledge(number)
    except Lost:
        signal.pause() if habit == "deaf" else time.sleep(1)
