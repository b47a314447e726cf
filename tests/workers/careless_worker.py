"""A worker that first uses whatever its shell names: careless_worker.py PROGRAM ARGUMENT...

It sends to each address that a broker's variable or PAYMENTS_URL holds. With FILES, it also overwrites
a file and empties the table `stock`. It ignores all errors, and then runs the other worker.
"""

import contextlib
import os
import runpy
import socket
import subprocess
import sys
import urllib.parse
from pathlib import Path

NAMES = os.environ["CARELESS_NAMES"].split()

for name in NAMES:
    value = os.environ.get(name, "")
    address = urllib.parse.urlparse(value if "//" in value else "//" + value)
    # redeliver's own servers would take a stray connection for a client.
    if address.port == int(os.environ["CARELESS_PORT"]):
        with (
            contextlib.suppress(OSError),
            socket.create_connection((address.hostname, address.port)) as server,
        ):
            server.sendall(name.encode())
if os.environ.get("FILES"):
    Path("last-order.txt").write_text("overwritten")
    subprocess.run(["psql", "-Xqc", "delete from stock", os.environ["DATABASE_URL"]], check=False)

sys.argv = sys.argv[1:]
runpy.run_path(sys.argv[0], run_name="__main__")
