"""Validates the jobs in examples/ci, and runs their shell lines in a project made of the example workers.

Nothing here runs GitHub's actions or GitLab's images.
"""

import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
import redeliver
from ruamel.yaml import YAML

EXAMPLES = Path(os.environ["CI_EXAMPLES"])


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


@pytest.fixture(params=["correct", "faulty"])
def is_faulty(request, tmp_path, monkeypatch):
    """Sets up the project that the jobs expect, with a new virtual environment on the PATH."""
    monkeypatch.chdir(tmp_path)
    source = (Path(redeliver.__file__).parent / "examples/quickstart/worker.py").read_text()
    if request.param == "faulty":
        source = source.replace("if IS_IDEMPOTENT:", "if False:")
    Path("worker.py").write_text(source)
    Path("requirements.txt").write_text("redis==8.2.1\n")
    Path("vendor").mkdir()
    for wheel in Path(os.environ["PACKAGE_FOLDER"]).glob("*.whl"):
        shutil.copy(wheel, "vendor")
    subprocess.run([sys.executable, "-m", "venv", "venv"], check=True)
    monkeypatch.setenv("PATH", f"{tmp_path}/venv/bin:{os.environ['PATH']}")
    monkeypatch.setenv("GITHUB_STEP_SUMMARY", str(tmp_path / "step-summary.md"))
    return request.param == "faulty"


def run_shell(script):
    return subprocess.run(["bash", "-e", "-c", script]).returncode


def check_results(folder, junit, is_faulty, finding="twice-*"):
    assert ("<failure" in Path(junit).read_text()) == is_faulty
    assert Path(folder, "report.html").is_file()
    assert any(Path(folder).glob(f"{finding}/report.html")) == is_faulty


def test_the_github_job(is_faulty):
    steps = load("github.yml")["jobs"]["worker"]["steps"]
    assert [run_shell(step["run"]) for step in steps if "run" in step] == [0, int(is_faulty), 0]
    assert ("TWICE" in Path("step-summary.md").read_text()) == is_faulty
    folder = steps[-1]["with"]["path"]
    check_results(folder, Path(folder, "junit.xml"), is_faulty)


def test_the_github_job_for_an_application(is_faulty):
    Path("Procfile").write_text("billing: python3 worker.py\n")
    steps = load("github-application.yml")["jobs"]["application"]["steps"]
    scripts = [step["run"] for step in steps if "run" in step]
    # A test must not change the settings of this machine.
    scripts.remove("sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0")
    assert [run_shell(script) for script in scripts] == [0, int(is_faulty), 0]
    assert ("DIFFERENT" in Path("step-summary.md").read_text()) == is_faulty
    folder = steps[-1]["with"]["path"]
    check_results(folder, Path(folder, "junit.xml"), is_faulty, "different*")


def test_the_github_jobs_with_shards(is_faulty, monkeypatch):
    jobs = load("github-shards.yml")["jobs"]
    install, test = (step["run"] for step in jobs["shard"]["steps"] if "run" in step)
    assert run_shell(install) == 0
    shards = jobs["shard"]["strategy"]["matrix"]["shard"]
    for shard in shards:
        monkeypatch.setenv("SHARD", f"{shard}/{len(shards)}")
        assert run_shell(test) in (0, int(is_faulty))
    steps = jobs["merge"]["steps"]
    assert [run_shell(step["run"]) for step in steps if "run" in step] == [0, int(is_faulty), 0]
    folder = steps[-1]["with"]["path"]
    check_results(folder, Path(folder, "junit.xml"), is_faulty)


def test_the_github_job_for_stories(is_faulty):
    Path("stories").mkdir()
    republish = "never" if is_faulty else "by_age_when_idle"
    story = {"name": "chat", "story": "Ours.", "system": {"republisher": {"republish": republish}}}
    Path("stories/chat.json").write_text(json.dumps(story))
    steps = load("github-stories.yml")["jobs"]["stories"]["steps"]
    assert [run_shell(step["run"]) for step in steps if "run" in step] == [0, 0, int(is_faulty)]
    folder = Path(steps[-1]["with"]["path"], "explore")
    check_results(folder, folder / "junit.xml", is_faulty, "chat/no_run_lost")


def test_the_gitlab_job(is_faulty):
    job = load("gitlab.yml")["test-worker"]
    assert run_shell("\n".join(job["script"])) == int(is_faulty)
    check_results(job["artifacts"]["paths"][0], job["artifacts"]["reports"]["junit"], is_faulty)
