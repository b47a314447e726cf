"""Reads the suites, and builds and runs their programs. Everything that is built stays in build/kafka."""

from __future__ import annotations

import fcntl
import hashlib
import os
import re
import subprocess
import tempfile
import threading
import tomllib
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
BUILD = ROOT / "build/kafka"
COMPILER = [os.environ.get("CXX", "g++"), "-std=c++23", "-O0", "-D_GLIBCXX_ASSERTIONS"]
# The second compiler of the JVM takes more time than it saves here.
JVM_OPTIONS = ["-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"]
SECONDS_FOR_A_SCRIPT = 120

Script = list[str]


class Failure(Exception):
    """Ends the test, with a text that says why."""


@dataclass(frozen=True)
class WrongModel:
    """The model with `token` replaced, at the one place in `file` where `context` stands."""

    name: str
    file: str
    context: str
    token: str
    replacement: str

    def text(self) -> str:
        source = (ROOT / self.file).read_text()
        if source.count(self.context) != 1 or self.context.count(self.token) != 1:
            raise Failure(f"`{self.context}` must be in {self.file} once, and hold `{self.token}` once")
        return source.replace(self.context, self.context.replace(self.token, self.replacement))


@dataclass(frozen=True)
class Suite:
    name: str
    java_class: str  # With its package.
    sources: list[str]  # Patterns for the C++ files of the program, from tests/kafka.
    arguments: list[str]  # For the C++ program, before `answer` or `scripts`.
    scripts: int
    short_scripts: int
    cells: dict[str, list[str]]
    wrong_models: list[WrongModel]


def all_suites() -> dict[str, Suite]:
    suites = {}
    for file in sorted(HERE.glob("suites/*.toml")):
        fields = {"arguments": [], **tomllib.loads(file.read_text())}
        fields["wrong_models"] = [WrongModel(**wrong) for wrong in fields["wrong_models"]]
        suites[file.stem] = Suite(name=file.stem, **fields)
    return suites


def run(*command: str | Path) -> str:
    done = subprocess.run(command, capture_output=True, check=False, encoding="utf-8", cwd=ROOT)
    if done.returncode:
        raise Failure(f"{command[0]} ended with {done.returncode}:\n{done.stderr or done.stdout}")
    return done.stdout


def digest(files: list[Path], *more: object) -> str:
    return hashlib.sha256(repr(([file.read_text() for file in files], more)).encode()).hexdigest()[:16]


def made_once(output: Path, make: Callable[[Path], object]) -> Path:
    """Returns `output`. If it is missing, `make` writes it under another name first.

    Several suites may run at once. One makes the file or folder, and the others wait until it is whole.
    """
    BUILD.mkdir(parents=True, exist_ok=True)
    with (BUILD / f"{output.name}.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not output.exists():
            with tempfile.TemporaryDirectory(dir=BUILD) as folder:
                partial = Path(folder) / output.name
                make(partial)
                partial.rename(output)
    return output


def with_includes(files: list[Path]) -> list[Path]:
    found = list(files)
    for file in found:
        included = (ROOT / name for name in re.findall(r'^#include "(.+)"', file.read_text(), re.MULTILINE))
        found.extend(header for header in included if header not in found)
    return found


def compile_as_one(sources: list[Path], wrong: WrongModel | None) -> Path:
    """Returns an object file. It is compiled again only if a file that it reads has changed."""
    read = with_includes(sources)
    if wrong and ROOT / wrong.file not in read:
        wrong = None
    output = BUILD / f"{digest(read, COMPILER, wrong)}.o"
    if output.exists():
        return output
    BUILD.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=BUILD) as name:
        overlay = Path(name)
        if wrong:
            (overlay / wrong.file).parent.mkdir(parents=True)
            (overlay / wrong.file).write_text(wrong.text())
        unit = overlay / "unit.cpp"
        unit.write_text("".join(f'#include "{source.relative_to(ROOT)}"\n' for source in sources))
        run(*COMPILER, "-I", overlay, "-I", ROOT, "-c", unit, "-o", overlay / "unit.o")
        (overlay / "unit.o").rename(output)
    return output


class Model:
    """The C++ program of a suite."""

    def __init__(self, suite: Suite, wrong: WrongModel | None = None) -> None:
        units = [
            [ROOT / "sim/ensure.cpp"],
            sorted(ROOT.glob("model/kafka/core/*.cpp")),
            sorted(file for pattern in suite.sources for file in HERE.glob(pattern)),
        ]
        objects = [compile_as_one(unit, wrong) for unit in units]
        program = BUILD / digest([], objects)
        made_once(program, lambda file: run(*COMPILER, *objects, "-lfmt", "-o", file))
        self.command = [str(program), *suite.arguments]

    def scripts(self, first: int, count: int) -> list[Script]:
        scripts: list[Script] = []
        for line in run(*self.command, "scripts", str(first), str(count)).splitlines():
            if line.split()[0] == "reset":
                scripts.append([])
            scripts[-1].append(line)
        if len(scripts) != count:
            raise Failure(f"the program wrote {len(scripts)} scripts instead of {count}")
        return scripts

    def answer(self, scripts: list[Script]) -> list[list[str]]:
        """If the program crashes, that is its answer to the rest of the script."""
        answers: list[list[str]] = []
        while len(answers) < len(scripts):
            batch = scripts[len(answers) : len(answers) + 100]
            done = subprocess.run(
                [*self.command, "answer"],
                input="".join(f"{line}\n" for script in batch for line in script),
                capture_output=True,
                check=False,
                encoding="utf-8",
                timeout=SECONDS_FOR_A_SCRIPT,
            )
            lines = done.stdout.splitlines()
            crash = f"ended with {done.returncode}: {' '.join(done.stderr.split())}"
            for script in batch:
                answered, lines = lines[: len(script)], lines[len(script) :]
                answers.append(answered + [crash] * (len(script) - len(answered)))
                if len(answered) < len(script):
                    break
        return answers


def fetch_jars() -> Path:
    """Returns the folder with Kafka's jars, which it fetches unless that has been done."""
    pom = HERE / "pom.xml"
    maven = ["mvn", "-q", "-B", "-f", str(pom), "dependency:copy-dependencies"]
    jars = BUILD / f"jars-{digest([pom])}"
    return made_once(jars, lambda folder: run(*maven, f"-DoutputDirectory={folder}"))


def class_path() -> str:
    """Fetches Kafka's jars and compiles real/, unless that has been done."""
    pom = HERE / "pom.xml"
    jars = fetch_jars()
    sources = sorted(HERE.glob("real/**/*.java"))
    javac = ["javac", *(f"-J{option}" for option in JVM_OPTIONS), "-nowarn", "-proc:none", "-cp", f"{jars}/*"]
    classes = BUILD / f"classes-{digest([pom, *sources])}"
    made_once(classes, lambda folder: run(*javac, "-d", folder, *sources))
    return f"{classes}:{jars}/*"


class Kafka:
    """The Java class of a suite, in a JVM that keeps its files in `folder`."""

    def __init__(self, suite: Suite, folder: Path) -> None:
        properties = [f"-Djava.io.tmpdir={folder}", "-Dorg.slf4j.simpleLogger.defaultLogLevel=off"]
        self.errors = folder / "stderr"
        with self.errors.open("w") as errors:
            self.jvm = subprocess.Popen(
                ["java", *JVM_OPTIONS, *properties, "-cp", class_path(), suite.java_class],
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=errors,
                encoding="utf-8",
            )

    def __enter__(self) -> Kafka:
        return self

    def __exit__(self, *_: object) -> None:
        self.jvm.kill()
        self.jvm.wait()

    def answer(self, script: Script) -> list[str]:
        """A script must fit into a pipe (64 KiB), because it is written before its answers are read."""
        assert self.jvm.stdin and self.jvm.stdout
        watchdog = threading.Timer(SECONDS_FOR_A_SCRIPT, self.jvm.kill)
        watchdog.start()
        try:
            self.jvm.stdin.write("".join(f"{line}\n" for line in script))
            self.jvm.stdin.flush()
            answers = [self.jvm.stdout.readline() for _ in script]
        except BrokenPipeError:
            answers = [""]
        finally:
            watchdog.cancel()
        if "" in answers:
            lines = "\n".join(script[: answers.index("") + 1])
            raise Failure(f"the JVM ended or hung at the last of:\n{lines}\n{self.errors.read_text()}")
        return [answer.rstrip("\n") for answer in answers]
