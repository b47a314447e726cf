"""Runs pika's acceptance tests of BlockingConnection against our broker. Start it with check.sh."""

from __future__ import annotations

import logging
import sys
import types
import unittest
from pathlib import Path

import brokers

# The tests that need something that our broker does not serve.
UNSUPPORTED = {
    "TestConnectionProperties": "bindings between exchanges",
    "TestExchangeBindAndUnbind": "bindings between exchanges",
    "TestInvalidExchangeTypeRaisesConnectionClosed": "an older RabbitMQ: it fails with 4.2.5 too",
    "TestTxCommit": "transactions",
    "TestTxRollback": "transactions",
}


def load(source: Path, port: int) -> unittest.TestSuite:
    """The tests use the pika that is next to them. They have its usual port in one place."""
    sys.path.insert(0, str(source))
    file = source / "tests/acceptance/blocking_adapter_test.py"
    text = file.read_text()
    if text.count("5672") != 1:
        sys.exit(f"{file} must name port 5672 exactly once")
    module = types.ModuleType(file.stem)
    exec(compile(text.replace("5672", str(port)), file, "exec"), module.__dict__)
    return unittest.defaultTestLoader.loadTestsFromModule(module)


def main(source: Path, redeliver: Path) -> int:
    logging.disable()  # The tests provoke errors, which pika would log.
    result = unittest.TestResult()
    with brokers.modelled(redeliver) as broker:
        load(source, broker.port).run(result)
    failed = {type(test).__name__: trace for test, trace in result.errors + result.failures}
    for name, trace in failed.items():
        print(f"  {name} needs {UNSUPPORTED[name]}" if name in UNSUPPORTED else f"FAILED: {name}\n{trace}")
    for name in UNSUPPORTED.keys() - failed.keys():
        print(f"FAILED: {name} passes now: remove it from UNSUPPORTED")
    passed = result.testsRun - len(failed) - len(result.skipped)
    print(f"pika's acceptance tests: {passed} of {result.testsRun} pass")
    return 0 if passed > 0 and failed.keys() == UNSUPPORTED.keys() else 1


if __name__ == "__main__":
    sys.exit(main(*map(Path, sys.argv[1:])))
