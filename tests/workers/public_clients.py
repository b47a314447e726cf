"""Installs pinned versions of public clients in build/workers, each with a copy of the folder `public`."""

import fcntl
import hashlib
import shutil
import subprocess
from pathlib import Path

HERE = Path(__file__).resolve().parent
SOURCES = HERE / "public"


def installed(command):
    """Returns the folder in which this command has run once."""
    folder = (
        HERE.parents[1] / "build/workers" / ("public-" + hashlib.sha256(command.encode()).hexdigest()[:12])
    )
    folder.mkdir(parents=True, exist_ok=True)
    with (folder / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        shutil.copytree(SOURCES, folder, dirs_exist_ok=True)
        if not (folder / "complete").exists():
            subprocess.run(command, shell=True, cwd=folder, check=True, stdout=subprocess.DEVNULL)
            (folder / "complete").touch()
    return folder


def python(script, packages):
    folder = installed(f"python3 -m venv venv && venv/bin/pip install --quiet {packages}")
    return (folder / "venv/bin/python3", folder / script)


def node(script, packages):
    return ("node", installed(f"npm install --silent --prefix . {packages}") / script)


def go(name, module):
    prepare = f"cp service.go {name} && cd {name} && rm -f go.mod && go mod init worker && go get {module}"
    folder = installed(f"({prepare} && go mod tidy) 2>&1") / name
    shutil.copy(SOURCES / "service.go", folder)
    subprocess.run(["go", "build", "-buildvcs=false", "-o", "worker", "."], cwd=folder, check=True)
    return (folder / "worker",)


def java(name):
    fetch = "mvn --quiet --batch-mode dependency:copy-dependencies -DoutputDirectory=jars"
    pom = hashlib.sha256((SOURCES / name / "pom.xml").read_bytes()).hexdigest()
    folder = installed(f"cd {name} && {fetch} # {pom}") / name
    subprocess.run(["javac", "-classpath", "jars/*", "Worker.java"], cwd=folder, check=True)
    quick_start = ("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC")
    return ("java", *quick_start, "-classpath", f"{folder}:{folder}/jars/*", "Worker")
