"""An application changes nothing real, and still works in its sandbox. verdicts.sh runs this as root."""

import os
import shlex
import shutil
import subprocess
import unittest

from originals import NOBODY, Mysql, Postgres, Redis, WithOriginals, output_of
from test_applications import only
from test_verdicts import HERE

REQUEST = ("--request", "curl -sf localhost:5000/{key}")
CHARGE = "curl -sf -d one $REDELIVER_SERVICE_URL/charges"
KILLS = only("killed-before", "killed-after")


def api(script, before=""):
    return ("--service", f"api: {before} python3 shell_service.py {shlex.quote(script)}", *REQUEST)


@unittest.skipUnless(NOBODY, "only root can be both users")
class InSandbox(WithOriginals):
    # What starts redeliver.
    launcher = ()

    def setUp(self):
        super().setUp()
        self.copies.chmod(0o777)
        self.folder, self.home = self.open_folder(), self.open_folder()
        self.program = shutil.copy(os.environ["REDELIVER"], self.open_folder())
        for name in ("careless.sh", "shell_service.py"):
            shutil.copy(HERE / name, self.folder)
        self.variables = {"PATH": "/usr/bin:/usr/sbin", "HOME": self.home, "TMPDIR": self.copies}

    def prepare(self, script, folder=None):
        return output_of(*NOBODY, "sh", "-ec", script, cwd=folder or self.folder)

    def begin(self, *arguments, **environment):
        out = () if "--out" in arguments else ("--out", self.new_out())
        process = subprocess.Popen(
            [*self.launcher, self.program, "test", *out, *arguments],
            cwd=self.folder,
            env={name: str(value) for name, value in (self.variables | environment).items()},
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
        )
        self.enterContext(process)
        self.addCleanup(process.kill)
        return process

    def new_out(self):
        self.out = self.open_folder()
        return self.out

    def passes(self, *arguments, texts=()):
        output = self.gives(0, ["passed", *texts], *KILLS, *arguments)
        self.assertNotIn("one at a time", output)
        return " ".join(output.split())


class Careless(InSandbox):
    def test_every_original_is_unchanged(self):
        postgres, other, mysql, redis = Postgres(self), Postgres(self), Mysql(self), Redis(self)
        postgres.run("create extension postgres_fdw")
        for name, server in (("own", postgres), ("other", other)):
            # Equal rows from different processes would be a finding.
            server.run("create table hits (way int, noise text default 'noise ' || random())")
            for way, host in (("port", "127.0.0.1"), ("socket", server.folder)):
                postgres.run(f"""create server {name}_{way} foreign data wrapper postgres_fdw
                    options (host '{host}', port '{server.port}', dbname 'shop');
                    create user mapping for postgres server {name}_{way} options (user 'postgres');
                    create foreign table {name}_by_{way} (way int)
                    server {name}_{way} options (table_name 'hits')""")
        mysql.run("create table visits (way int, noise double invisible default (rand()))")
        outside, linked, *more = map(self.open_folder, ("/var/tmp", "/tmp", "/tmp", "/run", "/dev/shm"))
        folders = (self.folder, self.home, outside, linked, *more)
        for folder in folders:
            self.prepare("mkdir removed; echo old | tee appended replaced removed/file", folder)
            os.chown(folder, 65534, 65534)
        self.prepare(f"ln -s {linked} link; mkdir db; sqlite3 db/app.db 'create table notes (x)'")
        self.prepare("cp db/app.db db/second.db")
        self.variables |= {
            "REAL_PG_PORT": postgres.port,
            "REAL_PG_FOLDER": postgres.folder,
            "REAL_MYSQL_PORT": mysql.port,
            "REAL_MYSQL_SOCKET": mysql.socket,
            "REAL_REDIS_PORT": redis.port,
            "REAL_REDIS_SOCKET": redis.socket,
            "OUTSIDE": outside,
            "MORE_FOLDERS": " ".join(map(str, more)),
        }

        def originals():
            files = [
                {path: path.is_file() and path.read_bytes() for path in each.rglob("*")} for each in folders
            ]
            rows = [
                *(each.run("select way from hits") for each in (postgres, other)),
                mysql.run("select * from visits"),
            ]
            return [*rows, redis.run("mget by-port by-socket"), *files]

        before = originals()
        stores = (*postgres.option, *mysql.option, "--sqlite", "db/app.db", "--jobs", "1", "--first")
        options = (*stores, *api("sh careless.sh")[:2], "--set-up", "sh careless.sh", *only("killed-before"))
        options += ("--request", "sh careless.sh; curl -sf localhost:5000")
        options += ("--ignore", "127.0.0.1:*", "--ignore", "/*")
        texts = [
            "adds 6 rows to hits, 2 rows to notes and 4 rows to visits",
            f"the --set-up command may not connect to the real server at port {redis.port}",
            f"may not connect to the real socket {redis.socket}",
            f"the private server of --postgres may not connect to the real server at port {other.port}",
            f"the private server of --postgres may not connect to the real socket {other.folder}/",
            f"may not connect to the original's socket {postgres.folder}/",
            "HALF DONE",
        ]
        for self.launcher in ((), NOBODY):
            with self.subTest(launcher=self.launcher):
                process = self.begin(*options)
                lines = iter(process.stdout)
                self.assertIn("refused", next(line for line in lines if not line.startswith("progress")))
                self.assertTrue(any(line.startswith("baseline") for line in lines))
                process.kill()
                process.wait()
                self.assertEqual(originals(), before)
                self.assertNotIn("may not write", self.gives(1, texts, *options))
                self.assertEqual(originals(), before)

        # Without redeliver, each of those attempts does its damage.
        variables = {name: str(value) for name, value in self.variables.items()}
        output_of(*NOBODY, "sh", "careless.sh", cwd=self.folder, env=variables)
        after = originals()
        self.assertEqual(after[:4], ["1\n1\n2\n3\n", "4\n5\n", "1\n2\n", "1\n1\n"])
        for files, old_files in zip(after[4:], before[4:], strict=True):
            self.assertNotEqual(files, old_files)


class Files(InSandbox):
    def test_every_trial_starts_with_the_files_of_the_start_up(self):
        self.prepare("mkdir -p data/tree/deep data/swapped data/gone")
        self.prepare(
            "cd data; echo old | tee tree/deep/a swapped/a gone/a grows shrinks mode; ln -s mode link"
        )
        self.prepare("echo precious >a", self.home)
        listing = "(find data -printf '%p %M %l\\n' | sort; grep -r . data | sort)"
        set_up = f"cd data; echo seed >seeded; rm -r gone; mkdir gone; touch gone/b; cd ..; {listing} >start"
        script = f"""{listing} | diff - start; cd data
            rm -r tree swapped gone seeded; mkdir tree; ln -s "$HOME" swapped; echo more >>grows; : >shrinks
            chmod 400 mode; ln -sf grows link; mkdir -p new/locked; touch new/locked/a
            chmod -R a-w new; {CHARGE}"""
        output = self.passes(*api(script), "--set-up", set_up, "--jobs", "2", *only("answer-lost"))
        self.assertNotIn("still take work", output)
        self.assertEqual((self.home / "a").read_text(), "precious\n")

    def test_effects_and_findings_have_the_files_of_the_services(self):
        service = api(f'until echo "paid $1"; {CHARGE} >/dev/null; do :; done', "exec >paid.txt;")
        options = (*service, "--effects", "grep paid paid.txt", *only("answer-lost"))
        self.gives(1, ["TWICE", "changed-files"], *options)
        (kept,) = self.out.glob(f"*/changed-files{self.folder}/paid.txt")
        self.assertRegex(kept.read_text(), r"\A(paid o-\d+\n){2}\Z")
        self.assertFalse((self.folder / "paid.txt").exists())

    def test_sockets_between_services_and_files_of_a_new_process(self):
        cache = ("--service", "cache: exec redis-server --port 0 --unixsocket /tmp/own.sock --hz 1")
        script = f'redis-cli -e -s /tmp/own.sock ping; test "$(cat token)" = $TOKEN; {CHARGE}'
        output = self.passes(*api(script, "export TOKEN=$$; echo $$ >token;"), *cache, "--jobs", "1")
        self.assertNotIn("own.sock", output)

    def test_an_open_second_database_is_not_changed_under_its_process(self):
        self.prepare("sqlite3 queue.db 'pragma journal_mode = wal; create table jobs (id unique)'")
        holds = "import signal, sqlite3; d = sqlite3.connect('queue.db'); "
        holds += "d.execute('select * from jobs'); signal.pause()"
        service = api(f"sqlite3 queue.db 'insert into jobs values (1)'; {CHARGE}")
        self.passes(
            *service, "--service", f'reader: python3 -c "{holds}"', texts=["whether services still take work"]
        )

    def test_allowed_paths_are_real(self):
        redis = Redis(self)
        service = api(f"touch ~/real private; redis-cli -s {redis.socket} set seen yes; {CHARGE}")
        allowed = ("--allow-path", self.home, "--allow-path", redis.socket)
        self.passes(*service, *allowed, texts=[f"{self.home} gets real writes"])
        self.assertEqual([(self.home / "real").exists(), (self.folder / "private").exists()], [True, False])
        self.assertEqual(redis.run("get seen"), "yes\n")

    def test_a_project_with_mounts_and_files_of_another_group(self):
        self.prepare("mkdir 'a volume,1' shared; echo old | tee top shared/log")
        output_of("chgrp", "-R", "daemon", self.folder / "shared")
        mounted = ("unshare", "--mount", "sh", "-ec", 'mount -t tmpfs none "a volume,1"; exec "$@"', "sh")
        self.launcher = (*mounted, *self.launcher)
        self.passes(*api(f"mkdir 'a volume,1/new'; rm top; echo more >>shared/log; {CHARGE}"))
        self.assertEqual(self.prepare("cat top shared/log"), "old\nold\n")


class FilesWithoutRoot(Files):
    launcher = NOBODY

    def test_a_write_that_cannot_be_private_is_named(self):
        far = self.open_folder("/var/tmp") / "a/b"
        far.mkdir(parents=True)
        far.chmod(0o777)
        service = api(f"touch {far}/file || true; {CHARGE}")
        text = f"api may not write {far}/file, which cannot be made private: --allow-path {far} allows"
        output = self.gives(64, [text, f"--ignore {far}/file"], *service)
        self.assertEqual(output.count(text), 1, output)
        self.passes(*service, "--ignore", f"{far}/file", texts=[text])
        self.assertEqual(list(far.iterdir()), [])
        self.passes(*service, "--allow-path", far)
        self.assertEqual(list(far.iterdir()), [far / "file"])

    def test_a_closed_folder_denies_permission(self):
        # The mount makes the sandbox rebuild the project's folder, as it always does the root folder.
        closed = self.folder / "closed"
        closed.mkdir(mode=0o700)
        shutil.copy("/usr/bin/true", closed)
        self.prepare("mkdir volume")
        mounted = ("unshare", "--mount", "sh", "-ec", 'mount -t tmpfs none volume; exec "$@"', "sh")
        self.launcher = (*mounted, *self.launcher)
        for home in (self.home, closed):
            self.gives(64, ["cannot start closed/true: Permission denied"], "--", "closed/true", HOME=home)


class Systems(InSandbox):
    def test_root_without_the_capabilities_as_in_a_container(self):
        self.launcher = ("setpriv", "--bounding-set=-sys_admin,-net_admin,-sys_ptrace")
        options = ("--verbose", "--postgres", "empty", "--set-up", "psql -c 'create table paid (cents int)'")
        output = self.passes(
            *api("touch new; psql -h /run/postgresql -c 'insert into paid values (1)'"), *options
        )
        self.assertIn("INSERT paid in api", output)
        self.assertNotIn("real time", output)
        self.assertFalse((self.folder / "new").exists())

    def test_denied_namespaces_get_their_cure(self):
        # The limits belong to the new user namespace, so the machine's stay as they are.
        deny = 'for each in user mnt net; do echo 0 >/proc/sys/user/max_${each}_namespaces; done; exec "$@"'
        self.launcher = ("unshare", "--map-root-user", "sh", "-ec", deny, "sh")
        for options in ((*api("true"), "--set-up", "touch new"), ("--", "touch", "new")):
            output = self.gives(64, ["sudo sysctl -w user.max_user_namespaces=10000"], *options)
            self.assertNotIn("no-isolation", output)
        self.assertFalse((self.folder / "new").exists())

    def test_no_isolation_first_says_what_is_at_risk(self):
        url = Postgres(self).option[1]
        options = ("--postgres", url.replace("@", ":hunter2@"), "--set-up", "touch real; false")
        first = self.gives(64, [], *api("true"), *options, "--no-isolation").splitlines()[0]
        self.assertRegex(first, f"^warning .* the original database {url}, .* the files in {self.folder},")
        self.assertTrue((self.folder / "real").exists())

    def test_no_option_leads_to_an_original(self):
        postgres = Postgres(self)
        self.prepare("sqlite3 second.db 'create table t (x)'")
        for text, *options in (
            ("expected a file, folder or socket that exists", "missing"),
            ("does not include the original SQLite file", ".", "--sqlite", "app.db"),
            ("expected its folder", "second.db"),
            ("none that leads to the original database", postgres.folder, *postgres.option),
        ):
            self.gives(64, [text], *api("true"), "--allow-path", *options)

    def test_env_file_and_a_comment_after_release(self):
        (self.folder / ".env").write_text("MODE=hunter2\nKEPT=file\nPORT=1\nREDELIVER_SERVICE_URL=none\n")
        self.variables["KEPT"] = "shell"
        line = api(f'test "$(cat steps) $KEPT" = "$MODE,2 shell"; {CHARGE} || {CHARGE}')[1]
        (self.folder / "Procfile").write_text(f'release: printf "${{MODE:?}}" >steps # once\n{line}\n')
        options = ("--procfile", "Procfile", "--set-up", "echo ,2 >>steps", *REQUEST, *only("answer-lost"))
        self.gives(1, ["TWICE"], *options)
        case = self.out / "twice.json"
        self.assertNotIn("hunter2", case.read_text())
        replay = [self.program, "test", "--case", case]
        done = subprocess.run(replay, cwd=self.folder, env=self.variables, capture_output=True, check=False)
        self.assertIn(b"TWICE", done.stdout)
