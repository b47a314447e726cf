"""Skipped time ends no process and drops no scheduled job of real programs. verdicts.sh runs this."""

import itertools
import shlex
import shutil
import sys

from public_clients import python
from test_applications import WithApplication, only
from test_verdicts import HERE

PACKAGES = "gunicorn==27.0.1 uvicorn==0.58.0 celery==5.7.0 packaging APScheduler==3.11.4 redis==8.2.1"
GUNICORN = "gunicorn 'clocked_service:wsgi()'"
LIMIT = "the clock skips at most"


class WithRecords(WithApplication):
    def setUp(self):
        super().setUp()
        shutil.copy(HERE / "clocked_service.py", self.folder)
        self.records = self.folder / "records"
        self.records.mkdir()

    def passes(self, web, job=None, packages=PACKAGES):
        """Returns the output without its line breaks. The idle watch takes two hours with any horizon."""
        run = f"env RECORDS={self.records} {python('', packages)[0]} -m"
        services = ["--service", f"web: {run} {web}"]
        if job:
            services += ["--service", f"job: {run} clocked_service {job}", "--horizon", "10m"]
        options = ("--request", "curl -sf localhost:5000", "--allow-path", str(self.records), "--jobs", "1")
        return " ".join(self.gives(0, ["passed"], *services, *options, *only("request-lost")).split())

    def recorded(self, name):
        """The numbers of each process, with the latest process last."""
        files = sorted(self.records.glob(f"{name}-*"), key=lambda file: file.stat().st_mtime)
        self.assertTrue(files)
        return [[float(word) for word in file.read_text().split()] for file in files]


class Supervisors(WithRecords):
    def keeps(self, workers, web, packages=PACKAGES):
        self.assertNotIn(LIMIT, self.passes(web, packages=packages))
        self.assertEqual({len(starts) for starts in self.recorded("starts")}, {workers})

    def test_gunicorn(self):
        self.keeps(2, f"{GUNICORN} --workers 2")

    def test_gunicorn_21_which_compares_the_time_of_a_file_with_its_clock(self):
        self.keeps(1, GUNICORN, "gunicorn==21.2.0 redis==5.2.1")

    def test_uvicorn_under_gunicorn_which_has_a_heartbeat_at_every_tenth_tick(self):
        self.keeps(1, "gunicorn --worker-class uvicorn.workers.UvicornWorker 'clocked_service:asgi()'")

    def test_uvicorn(self):
        self.keeps(2, "uvicorn --port 5000 --workers 2 --factory clocked_service:asgi")

    def test_jumps_are_limited_for_a_service_that_they_end(self):
        output = self.passes(GUNICORN, "exits_after_a_stall")
        self.assertIn(f"{LIMIT} 10 s", output)
        self.assertIn("a process of job exits", output)


class Schedulers(WithRecords):
    def assert_runs_every(self, seconds, processes=slice(None)):
        runs = self.recorded(f"runs-{seconds}")[processes]
        gaps = [later - earlier for times in runs for earlier, later in itertools.pairwise(times)]
        self.assertLess(max(gaps), 1.5 * seconds)
        self.assertGreater(sum(gaps), 400)

    def test_apscheduler(self):
        self.assertNotIn(LIMIT, self.passes(GUNICORN, "apscheduler"))
        self.assert_runs_every(20)
        self.assert_runs_every(60)

    def test_celery_with_beat(self):
        output = self.passes(GUNICORN, "celery_with_beat")
        self.assertNotIn(LIMIT, output)
        self.assertIn("1 step in web", output)
        self.assert_runs_every(30)

    def test_jumps_are_limited_for_a_hidden_timer(self):
        output = self.passes(GUNICORN, "apscheduler_in_a_busy_loop")
        self.assertIn(f"{LIMIT} 1 s", output)
        self.assertIn("job prints 'Run time of job", output)
        self.assert_runs_every(47, processes=slice(-1, None))

    def test_output_that_comes_in_any_case_limits_nothing(self):
        self.assertNotIn(LIMIT, self.passes(GUNICORN, "prints_at_each_minute"))


class Alarms(WithRecords):
    def test_worker_under_an_alarm_gets_its_verdict(self):
        worker = f"worker: {sys.executable} clocked_service.py loses_jobs_under_an_alarm"
        request = shlex.join([sys.executable, "-c", "import redis; redis.Redis().lpush('jobs', 1)"])
        options = ("--jobs", "1", "--horizon", "10m", *only("killed-before"))
        self.finds({"LOST"}, "--service", worker, "--request", request, *options)
