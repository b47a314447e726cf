"""Tests the installed wheel. check.sh runs this file outside the source tree."""

import contextlib
import json
import os
import re
import signal
import socket
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from redeliver import WorkerTestError, check_worker, program_path

QUICK = ["--only", "killed-after", "--messages", "1", "--workers", "1"]
WITHOUT_NAMESPACES = Path(__file__).with_name("without_namespaces.sh")


def python(*args):
    return subprocess.run([sys.executable, *args], capture_output=True, text=True)


@pytest.fixture
def worker(tmp_path, monkeypatch):
    """The command of the example worker. Its path marks the processes of one test."""
    monkeypatch.chdir(tmp_path)
    assert python("-m", "redeliver", "examples", "examples").returncode == 0
    return [sys.executable, str(tmp_path / "examples/quickstart/worker.py")]


def processes_of(worker):
    """Maps the pids of the worker's processes and of its redeliver to their arguments."""
    found = {}
    for file in Path("/proc").glob("[0-9]*/cmdline"):
        with contextlib.suppress(OSError):
            args = file.read_text(errors="replace").split("\0")[:-1]
            if worker[1] in args:
                found[int(file.parent.name)] = args
    return found


def wait_until(condition, seconds=30):
    deadline = time.monotonic() + seconds
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.05)


def endless(worker):
    return ["--random", "10000", "--jobs", "1", "--", *worker]


def after(code, worker):
    """The command of a worker that first runs this Python code."""
    return [sys.executable, "-c", f"{code}; import runpy; runpy.run_path({worker[1]!r}, run_name='__main__')"]


def write_test(args):
    Path("test_it.py").write_text(
        f"from redeliver import check_worker\ndef test_it(): check_worker({args!r})\n"
    )


def failure_of(args, **options):
    with pytest.raises(WorkerTestError) as caught:
        check_worker(args, **options)
    return caught.value


def test_a_faulty_worker_fails_pytest_with_the_finding_and_its_page(worker):
    write_test([*QUICK, "--first", "--", *worker, "wrong"])
    run = python("-m", "pytest", "test_it.py")
    assert run.returncode == 1
    assert re.search(r"TWICE +o-1: its worker is killed after INCR", run.stdout), run.stdout
    assert "<html" in Path(re.search(r"page +(/.*)", run.stdout)[1]).read_text()


def test_correct_workers_pass_in_parallel_with_their_own_folders(worker):
    with ThreadPoolExecutor() as pool:
        list(pool.map(check_worker, [[*QUICK, "--", *worker]] * 2))
    assert len(list(Path("out").glob("test-*/junit.xml"))) == 2


def test_denied_namespaces_fail_pytest_with_the_fix(worker):
    write_test([*QUICK, "--", *after("open('started', 'w')", worker)])
    command = [WITHOUT_NAMESPACES, sys.executable, "-m", "pytest", "test_it.py"]
    run = subprocess.run(command, capture_output=True, text=True)
    assert run.returncode == 1
    assert re.search(r"(?s)\(exit code 64\).*user\.max_user_namespaces=", run.stdout), run.stdout
    assert not Path("started").exists()


def test_the_writes_of_a_worker_are_private(worker):
    Path("orders.txt").write_text("real")
    check_worker([*QUICK, "--", *after("open('orders.txt', 'w')", worker)])
    assert Path("orders.txt").read_text() == "real"


def test_a_mock_server_is_reached_only_with_allow_port(worker):
    with socket.create_server(("127.0.0.1", 0)) as mock:
        mock.setblocking(False)
        port = mock.getsockname()[1]
        caller = after(f"import socket; socket.create_connection(('127.0.0.1', {port}))", worker)
        assert f"--allow-port {port}" in re.sub(r"\s+", " ", str(failure_of([*QUICK, "--", *caller])))
        with pytest.raises(BlockingIOError):
            mock.accept()
        check_worker([*QUICK, "--allow-port", str(port), "--", *caller])
        mock.accept()[0].close()


def test_a_run_without_faults_fails(worker):
    assert "no fault was injected" in str(failure_of(["--only", "failed", "--", *worker]))


@pytest.mark.parametrize(
    ("args", "exit_code", "reason"),
    [
        (["--no-such-option", "--", "true"], 64, "--no-such-option"),
        (["--out", "mine", "--", "true"], 64, "--out"),
        (["--help"], 0, "no passing report"),
        (["--", sys.executable, "-c", "import no_such_client"], 64, "No module named 'no_such_client'"),
        (["--", "$(touch injected); 'x'"], 64, "cannot start $(touch injected); 'x'"),
    ],
)
def test_bad_usage_fails_with_the_reason(tmp_path, args, exit_code, reason):
    error = failure_of(args, cwd=tmp_path, out=tmp_path)
    assert error.exit_code == exit_code
    assert reason in str(error)
    assert not (tmp_path / "injected").exists()


def test_a_command_line_in_one_string_is_refused():
    with pytest.raises(TypeError, match="list of strings"):
        check_worker("-- python3 worker.py")


def test_the_program_on_the_path_is_the_program_itself():
    assert program_path() == Path(sys.prefix, "bin/redeliver").resolve()
    assert program_path().read_bytes().startswith(b"\x7fELF")


@pytest.mark.slow
def test_an_inconclusive_run_fails(worker):
    error = failure_of(["--seconds", "1", *endless(worker)])
    assert error.exit_code == 2
    assert "--seconds ran out" in str(error)


@pytest.mark.slow
def test_later_runs_use_new_message_keys(worker):
    errors = [failure_of([*QUICK, "--first", "--", *worker, "wrong"]) for _ in range(2)]
    assert errors[0].folder != errors[1].folder
    counters = [(error.folder / ".next-numbers").resolve() for error in errors]
    assert counters == [Path("out/.next-numbers").resolve()] * 2
    assert int(counters[0].read_text().split()[0]) > 1
    assert json.loads((errors[0].folder / "report.json").read_text())["findings"][0]["what"] == "TWICE"


@pytest.mark.slow
def test_cwd_and_env_reach_the_worker(tmp_path):
    code = "import os, sys; sys.exit(os.environ['COLOUR'] + ' in ' + os.getcwd())"
    error = failure_of(["--", sys.executable, "-c", code], cwd=tmp_path, env={"COLOUR": "red"}, out=tmp_path)
    assert f"red in {tmp_path}" in re.sub(r"\n +", " ", str(error))


@pytest.mark.slow
@pytest.mark.parametrize("number", [signal.SIGTERM, signal.SIGKILL])
def test_a_signal_fails_the_test(worker, number):
    with ThreadPoolExecutor() as pool:
        result = pool.submit(failure_of, endless(worker))
        wait_until(lambda: worker in processes_of(worker).values())
        for pid in processes_of(worker):
            with contextlib.suppress(FileNotFoundError):
                if f"PPid:\t{os.getpid()}\n" in Path(f"/proc/{pid}/status").read_text():
                    os.kill(pid, number)
    assert f"ended by signal {number.value} (exit code {128 + number})" in str(result.result())
    wait_until(lambda: not processes_of(worker))


@pytest.mark.slow
def test_a_killed_runner_leaves_no_worker(worker):
    write_test(endless(worker))
    with subprocess.Popen([sys.executable, "-m", "pytest", "test_it.py"]) as runner:
        try:
            wait_until(lambda: worker in processes_of(worker).values())
        finally:
            runner.kill()
    wait_until(lambda: not processes_of(worker), seconds=8)


@pytest.mark.slow
@pytest.mark.parametrize("method", ["signal", "thread"])
def test_the_timeout_of_the_runner_fails_the_test_and_leaves_no_worker(worker, method):
    write_test(endless(worker))
    run = python("-m", "pytest", "--timeout=3", f"--timeout-method={method}", "test_it.py")
    assert run.returncode == 1
    assert "Timeout" in run.stdout
    wait_until(lambda: not processes_of(worker), seconds=8)


@pytest.mark.slow
def test_mypy_accepts_the_example_and_refuses_a_wrong_type(worker):
    assert python("-m", "mypy", "--strict", "examples/quickstart/test_worker.py").returncode == 0
    write_test([1])
    assert "[list-item]" in python("-m", "mypy", "--check-untyped-defs", "test_it.py").stdout
