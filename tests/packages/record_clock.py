"""Runs a Python worker, and appends the time that its clock shows to clock.txt twice a second.

record_clock.py WORKER [ARGUMENT...]
"""

import runpy
import sys
import threading
import time
from pathlib import Path


def record():
    with Path("clock.txt").open("a", buffering=1) as file:
        while True:
            file.write(f"{int(time.time())}\n")
            time.sleep(0.5)


threading.Thread(target=record, daemon=True).start()
del sys.argv[0]
runpy.run_path(sys.argv[0], run_name="__main__")
