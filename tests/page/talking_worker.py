"""tests/workers/worker.py, but it prints a line with markup for each message."""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parent.parent / "workers"))
from worker import Worker


class TalkingWorker(Worker):
    def write(self, order):
        print(f"charging {order} -> </script><x>")
        super().write(order)


TalkingWorker(*sys.argv[1:4]).run()
