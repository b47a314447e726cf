"""Compares our Kafka broker with one node of Apache Kafka. real.sh runs this."""

from __future__ import annotations

import argparse
import signal
import sys

from answers import compare_answers
from brokers import Failure, real_broker
from trials import compare_trials

PARTS = {"answers": compare_answers, "trials": compare_trials}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("redeliver", help="the absolute path of the program")
    parser.add_argument("--only", choices=PARTS)
    options = parser.parse_args()
    # An exception stops the brokers and the worker on its way.
    signal.signal(signal.SIGTERM, lambda number, _: sys.exit(128 + number))
    parts = [PARTS[options.only]] if options.only else PARTS.values()
    try:
        with real_broker() as broker:
            results = [compare(options.redeliver, broker) for compare in parts]
    except Failure as failure:
        print(f"comparison with Kafka: FAILED: {failure}")
        return 1
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
