"""Compares redeliver's reading of compose projects with `docker-compose config`.

Usage: compare.py RESOLVED_PROJECT DOCKER_COMPOSE COUNT [FILE...]

It compares the projects of the seeds below COUNT, and each compose FILE.
"""

import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path

from generate import SHELL, Generator


def expanded(words, copies):
    """What the shell of a service makes of the words."""
    script = f"for word in {' '.join(words)}; do printf '%s\\0' \"$word\"; done"
    return subprocess.check_output(["/bin/sh", "-c", script], env=SHELL | copies).decode().split("\0")[:-1]


def output_of(command, folder):
    """None if the program refuses the project."""
    result = subprocess.run(command, cwd=folder, env=SHELL, capture_output=True, text=True, check=False)
    assert result.returncode >= 0, f"{command[0]} crashed in {folder}"
    return json.loads(result.stdout) if result.returncode == 0 else None


def expected_of(name, service):
    """In the form of resolved_project. It leaves out what a Dockerfile may supply."""
    networks = [network or {} for network in service.get("networks", {}).values()]
    names = [name, service.get("container_name"), service.get("hostname")]
    deploy = service.get("deploy", {})
    expected = {
        "image": service.get("image", ""),
        "environment": service.get("environment", {}),
        "depends_on": sorted(service.get("depends_on", {})),
        "host_names": sorted(
            {*filter(None, names), *(alias for network in networks for alias in network.get("aliases", []))}
        ),
        "replicas": deploy.get("replicas", service.get("scale", 1)),
        "binds": {
            os.path.normpath(volume["target"]): os.path.normpath(volume["source"])
            for volume in service.get("volumes", [])
            if volume["type"] == "bind"
        },
    }
    expected |= {key: service[key] for key in ("command", "entrypoint") if service.get(key) is not None}
    if "working_dir" in service:
        expected["working_dir"] = os.path.normpath(service["working_dir"])
    if "restart_policy" not in deploy:
        expected["restarts"] = service.get("restart", "no") != "no"
    build = service.get("build")
    if build:
        arguments = {key: value for key, value in build.get("args", {}).items() if value is not None}
        context = os.path.normpath(build["context"])
        expected["build"] = {"context": context, "target": build.get("target", ""), "args": arguments}
    has_dockerfile = build and Path(build["context"], build.get("dockerfile", "")).exists()
    if "expose" not in service and not has_dockerfile:
        expected["ports"] = sorted(
            {
                (port["target"], int(port.get("published", "0").partition("-")[0]))
                for port in service.get("ports", [])
                if port["protocol"] == "tcp"
            }
        )
    return expected


def differences(ours, theirs):
    if ours is None:
        return ["only redeliver refuses it"]
    # `config` doubles each dollar sign, so that its output can be read again.
    services = json.loads(json.dumps(theirs["services"]).replace("$$", "$"))
    if set(ours["services"]) != set(services):
        return [f"services: {sorted(ours['services'])}, expected {sorted(services)}"]
    found = []
    for name, service in services.items():
        own = ours["services"][name]
        own |= {key: expanded(own[key], ours["copies"]) for key in ("command", "entrypoint")}
        words = {key: word for key, word in own["environment"].items() if word is not None}
        own["environment"].update(zip(words, expanded(words.values(), ours["copies"]), strict=True))
        own |= {key: sorted(set(own[key])) for key in ("depends_on", "host_names")}
        own["ports"] = sorted(set(map(tuple, own["ports"])))
        for key, value in expected_of(name, service).items():
            if own[key] != value:
                found.append(f"{name}.{key}: {own[key]!r}, expected {value!r}")
    return found


def main():
    resolver, compose, count, *files = sys.argv[1:]
    compared = refused = failed = 0
    with tempfile.TemporaryDirectory() as scratch:
        projects = {file: (Path(file).parent, [Path(file).name]) for file in files}
        for seed in range(int(count)):
            folder = Path(scratch, f"p{seed}").resolve()
            Generator(seed).write(folder)
            projects[f"seed {seed}"] = (folder, [])
        for name, (folder, named) in projects.items():
            options = [f"--file={file}" for file in named]
            theirs = output_of([compose, *options, "config", "--format=json"], folder)
            ours = output_of([resolver, *named], folder)
            if theirs is None:
                refused += 1
                continue
            compared += 1
            found = differences(ours, theirs)
            failed += bool(found)
            for line in found:
                print(f"{name}: {line}")
    print(f"{compared} projects compared, {failed} differ; Compose refused {refused} more")
    return 1 if failed or compared <= refused else 0


if __name__ == "__main__":
    sys.exit(main())
