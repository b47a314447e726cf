"""Runs `redeliver test` from pytest or unittest.

def test_worker():
    check_worker(["--effects-in", "paid:{}", "--", sys.executable, "worker.py"])
"""

from __future__ import annotations

import ctypes
import json
import os
import signal
import subprocess
import tempfile
from collections.abc import Mapping, Sequence
from importlib import metadata
from pathlib import Path
from typing import Any

__all__ = ["WorkerTestError", "check_worker", "program_path"]

_PR_SET_PDEATHSIG = 1
_SECONDS_TO_STOP = 10
_EXIT_REASONS = {
    0: "redeliver gave no passing report",
    1: "the worker failed the test",
    2: "the test is inconclusive",
    64: "the worker cannot be tested",
}


class WorkerTestError(AssertionError):
    """The worker did not pass. The message has the findings, or the reason why there is no result."""

    exit_code: int
    """The exit code of `redeliver test`, or 128 plus the number of the signal that ended it."""
    folder: Path
    """The output folder of this run."""


def program_path() -> Path:
    """Returns the program that was installed with this package, even if it is not on the PATH."""
    # After `pip install --target`, the package's list of files has a wrong path for the program.
    candidates = [Path(__file__).parent.parent / "bin/redeliver"]
    candidates += [Path(f.locate()) for f in metadata.files("redeliver") or [] if f.match("bin/redeliver")]
    for path in candidates:
        if path.is_file():
            return path.resolve()
    raise FileNotFoundError("the redeliver program is missing; install the wheel again")


def check_worker(
    args: Sequence[str | os.PathLike[str]],
    *,
    cwd: str | os.PathLike[str] | None = None,
    env: Mapping[str, str] | None = None,
    out: str | os.PathLike[str] = "out",
) -> None:
    """Runs `redeliver test` with these arguments, and raises WorkerTestError unless the worker passes.

    `cwd` is the working directory of the run, and `env` adds to its environment. Each call writes its
    results into a new folder inside `out`.

    The worker runs in a sandbox: its file writes are private, and it reaches a mock server only with
    `--allow-port`. If the machine denies user namespaces, the error has exit code 64 and shows the fix.
    """
    __tracebackhide__ = True  # pytest then shows the caller's line.
    if isinstance(args, (str, bytes)) or not all(isinstance(arg, (str, os.PathLike)) for arg in args):
        raise TypeError('args must be a list of strings or paths, such as ["--", "python3", "worker.py"]')
    folder = _new_folder(Path(out).resolve())
    command = [program_path(), "test", "--json", "--out", folder, *args]
    status, stdout, stderr = _run(command, cwd, {**os.environ, **(env or {})})
    report = _parse_report(stdout)
    if report:
        (folder / "report.json").write_text(stdout, encoding="utf-8")
    if status == 0 and report.get("as_expected") is True:
        if _trials(report):
            return
        reason = "no fault was injected, so nothing was tested"
    elif status < 0 or status > 128:
        reason = f"redeliver was ended by signal {-status if status < 0 else status - 128}"
    else:
        reason = _EXIT_REASONS.get(status, "redeliver failed")
    exit_code = 128 - status if status < 0 else status
    lines = [f"{reason} (exit code {exit_code})", *_describe(report)]
    lines += [line for line in stderr.splitlines() if not line.startswith("progress")]
    error = WorkerTestError("\n".join([*lines, f"results    {folder}"]))
    error.exit_code, error.folder = exit_code, folder
    raise error


def _new_folder(out: Path) -> Path:
    out.mkdir(parents=True, exist_ok=True)
    folder = Path(tempfile.mkdtemp(prefix="test-", dir=out))
    folder.chmod(0o755)  # CI may collect the results as another user.
    # Runs share the message counter, because the worker's database remembers the keys of earlier runs.
    (folder / ".next-numbers").symlink_to("../.next-numbers")
    return folder


def _run(
    command: Sequence[str | os.PathLike[str]], cwd: str | os.PathLike[str] | None, env: Mapping[str, str]
) -> tuple[int, str, str]:
    prctl = ctypes.CDLL(None).prctl
    with subprocess.Popen(
        command,
        cwd=cwd,
        env=env,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        encoding="utf-8",
        errors="replace",
        # If the test runner is killed, the kernel stops redeliver, which stops its workers.
        preexec_fn=lambda: prctl(_PR_SET_PDEATHSIG, signal.SIGTERM),
    ) as process:
        try:
            stdout, stderr = process.communicate()
        except BaseException:  # Ctrl-C, or the timeout of a test runner.
            process.terminate()
            try:
                process.communicate(timeout=_SECONDS_TO_STOP)
            except subprocess.TimeoutExpired:
                process.kill()
            raise
    return process.returncode, stdout, stderr


def _parse_report(stdout: str) -> dict[str, Any]:
    try:
        return dict(json.loads(stdout))
    except ValueError:
        return {}


def _trials(report: dict[str, Any]) -> list[dict[str, Any]]:
    groups = [report, *(report.get(name, {}) for name in ("starts", "pairs", "random"))]
    return [trial for group in groups for trial in group.get("tried", [])]


def _describe(report: dict[str, Any]) -> list[str]:
    rows = []
    for finding in report.get("findings", []):
        key = f"{finding['message']}: " if finding.get("message") else ""
        doubt = "" if finding.get("confirmed") else " (not confirmed)"
        rows.append((finding["what"], key + finding["sentence"] + doubt))
        rows += [
            (name, finding[name]) for name in ("title", "operation", "page", "replay") if name in finding
        ]
    for question in report.get("questions", []):
        rows += [("QUESTION", question["text"]), ("risk", question["risk"])]
        rows += [("answer", line) for line in question["answers"]]
    if "stopped" in report:
        rows.append(("stopped", report["stopped"]))
    rows += [("not tested", gap["text"]) for gap in report.get("not_tested", []) if gap["prevents_pass"]]
    for outcome, label in (("not_reached", "missed"), ("undecided", "undecided")):
        if trials := [trial for trial in _trials(report) if trial["outcome"] == outcome]:
            fault, why = trials[0]["fault"], trials[0].get("why", "the fault never fired")
            rows.append((label, f"{len(trials)}, such as '{fault['kind']}' at {fault['command']}: {why}"))
    rows += [("note", note) for note in report.get("notes", [])]
    return [f"{label:<10} {text}" for label, text in rows]
