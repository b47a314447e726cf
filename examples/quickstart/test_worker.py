import sys
from pathlib import Path

from redeliver import check_worker

WORKER = Path(__file__).with_name("worker.py")


def test_each_order_is_charged_once() -> None:
    check_worker(["--effects-in", "paid:{}", "--", sys.executable, WORKER])
