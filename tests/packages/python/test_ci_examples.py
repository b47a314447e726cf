"""Validates the jobs in examples/ci, and runs their shell lines as an ordinary user, on the example worker.

Nothing here runs GitHub's actions or GitLab's images.
"""

import contextlib
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

import pytest
import redeliver
from ruamel.yaml import YAML

EXAMPLES = Path(os.environ["CI_EXAMPLES"])
ALLOW_NAMESPACES = "sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0"
NOBODY = 65534
REDIS = "redis==8.2.1"


def load(name):
    return YAML(typ="safe").load(EXAMPLES / name)


@pytest.mark.parametrize(
    ("name", "schema"),
    [
        ("github.yml", "github-workflows"),
        ("github-application.yml", "github-workflows"),
        ("github-shards.yml", "github-workflows"),
        ("github-stories.yml", "github-workflows"),
        ("gitlab.yml", "gitlab-ci"),
    ],
)
def test_the_job_matches_the_public_schema(name, schema):
    checker = [sys.executable, "-m", "check_jsonschema", "--builtin-schema", f"vendor.{schema}"]
    subprocess.run([*checker, EXAMPLES / name], check=True)


def run_as_user(*command, **options):
    """Root needs no user namespace, so it would hide what a job lacks."""
    user = {"user": NOBODY, "group": NOBODY, "extra_groups": []} if os.geteuid() == 0 else {}
    return subprocess.run(command, **user, **options)


@pytest.fixture(scope="module")
def downloads():
    """A folder that every user can read, with the wheel of the worker's client and with our script."""
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run([sys.executable, "-m", "pip", "download", "-q", "--dest", folder, REDIS], check=True)
        shutil.copy(Path(__file__).with_name("without_namespaces.sh"), folder)
        subprocess.run(["chmod", "-R", "a+rX", folder], check=True)
        yield folder


@pytest.fixture
def project(downloads, monkeypatch):
    """Sets up the project that the jobs expect, with a new virtual environment on the PATH."""
    # Only their owner can enter pytest's own folders.
    with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder):
        shutil.copy(Path(redeliver.__file__).parent / "examples/quickstart/worker.py", ".")
        Path("Procfile").write_text("billing: python3 worker.py\n")
        Path("requirements.txt").write_text(f"{REDIS}\n")
        Path("vendor").mkdir()
        for wheel in Path(os.environ["PACKAGE_FOLDER"]).glob("*.whl"):
            shutil.copy(wheel, "vendor")
        if os.geteuid() == 0:
            subprocess.run(["chown", "-R", f"{NOBODY}:{NOBODY}", folder], check=True)
        pythons = Path(sys.executable).resolve().parent
        monkeypatch.setenv("PATH", f"{folder}/venv/bin:{pythons}:{downloads}:{os.environ['PATH']}")
        monkeypatch.setenv("HOME", folder)
        monkeypatch.setenv("PIP_NO_INDEX", "1")
        monkeypatch.setenv("PIP_FIND_LINKS", downloads)
        monkeypatch.setenv("GITHUB_STEP_SUMMARY", f"{folder}/step-summary.md")
        run_as_user("python3", "-m", "venv", "venv", check=True)
        yield


@pytest.fixture(params=["correct", "faulty"])
def is_faulty(request, project):
    if request.param == "faulty":
        worker = Path("worker.py")
        worker.write_text(worker.read_text().replace("if IS_IDEMPOTENT:", "if False:"))
    return request.param == "faulty"


def run_shell(script, *, is_denied):
    denial = ["without_namespaces.sh"] if is_denied else []
    return run_as_user(*denial, "bash", "-e", "-c", script).returncode


def scripts_of(job):
    return [step["run"] for step in job["steps"] if "run" in step]


def run_on_github(scripts):
    """Returns the steps' exit codes. As on Ubuntu, namespaces are denied until a step allows them."""
    is_denied = True
    codes = []
    for script in scripts:
        if script == ALLOW_NAMESPACES:  # A test must not change the settings of this machine.
            is_denied = False
        else:
            codes.append(run_shell(script, is_denied=is_denied))
    return codes


def check_results(folder, junit, is_faulty, finding="twice-*"):
    assert ("<failure" in Path(junit).read_text()) == is_faulty
    assert Path(folder, "report.html").is_file()
    assert any(Path(folder).glob(f"{finding}/report.html")) == is_faulty


@pytest.mark.parametrize(
    ("name", "job_name", "finding"),
    [("github.yml", "worker", "TWICE"), ("github-application.yml", "application", "DIFFERENT")],
)
def test_the_github_job(is_faulty, name, job_name, finding):
    job = load(name)["jobs"][job_name]
    assert run_on_github(scripts_of(job)) == [0, int(is_faulty), 0]
    assert (finding in Path("step-summary.md").read_text()) == is_faulty
    folder = job["steps"][-1]["with"]["path"]
    check_results(folder, Path(folder, "junit.xml"), is_faulty, f"{finding.lower()}*")


def test_the_github_jobs_with_shards(is_faulty, monkeypatch):
    jobs = load("github-shards.yml")["jobs"]
    install, *test = scripts_of(jobs["shard"])
    assert run_on_github([install]) == [0]
    shards = jobs["shard"]["strategy"]["matrix"]["shard"]
    for shard in shards:
        monkeypatch.setenv("SHARD", f"{shard}/{len(shards)}")
        assert run_on_github(test) in ([0], [int(is_faulty)])
    assert run_on_github(scripts_of(jobs["merge"])) == [0, int(is_faulty), 0]
    folder = jobs["merge"]["steps"][-1]["with"]["path"]
    check_results(folder, Path(folder, "junit.xml"), is_faulty)


def test_the_github_job_for_stories(is_faulty):
    Path("stories").mkdir()
    republish = "never" if is_faulty else "by_age_when_idle"
    story = {"name": "chat", "story": "Ours.", "system": {"republisher": {"republish": republish}}}
    Path("stories/chat.json").write_text(json.dumps(story))
    job = load("github-stories.yml")["jobs"]["stories"]
    assert run_on_github(scripts_of(job)) == [0, 0, int(is_faulty)]
    folder = Path(job["steps"][-1]["with"]["path"], "explore")
    check_results(folder, folder / "junit.xml", is_faulty, "chat/no_run_lost")


def test_the_gitlab_job(is_faulty):
    job = load("gitlab.yml")["test-worker"]
    assert run_shell("\n".join(job["script"]), is_denied=False) == int(is_faulty)
    check_results(job["artifacts"]["paths"][0], job["artifacts"]["reports"]["junit"], is_faulty)


@pytest.mark.parametrize("name", ["github.yml", "github-application.yml", "github-shards.yml", "gitlab.yml"])
def test_a_job_without_namespaces_fails_with_the_fix(project, name, monkeypatch, capfd):
    if name == "gitlab.yml":
        scripts = load(name)["test-worker"]["script"]
    else:
        scripts = scripts_of(next(iter(load(name)["jobs"].values())))
        scripts.remove(ALLOW_NAMESPACES)
    monkeypatch.setenv("SHARD", "1/3")
    assert run_shell("\n".join(scripts), is_denied=True) == 64
    assert "user.max_user_namespaces=" in capfd.readouterr().err
    for junit in Path().glob("found/junit.xml"):
        assert re.search("<(failure|error)", junit.read_text())
