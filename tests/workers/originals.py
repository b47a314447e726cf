"""Servers that stand for the user's own. Each has a free loopback port, and a socket in its folder."""

import os
import shutil
import subprocess
import tempfile
from pathlib import Path

from test_applications import WithApplication, free_port

NOBODY = ("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups") if os.geteuid() == 0 else ()


def output_of(*command, **options):
    done = subprocess.run(command, capture_output=True, text=True, check=False, **options)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


class Original:
    def __init__(self, test):
        self.folder = test.open_folder()
        self.port = free_port()


class Postgres(Original):
    def __init__(self, test, *settings, locale=("--locale=C.UTF-8",)):
        super().__init__(test)
        programs, data = max(Path("/usr/lib/postgresql").glob("*/bin")), self.folder / "data"
        output_of(*NOBODY, programs / "initdb", "--no-sync", "-U", "postgres", *locale, data, cwd="/")
        address = ("-p", str(self.port), "-h", "127.0.0.1", "-k", self.folder)
        test.serve(self.port, *NOBODY, programs / "postgres", "-F", "-D", data, *address, *settings)
        self.client = ("psql", "-XAtq", "-h", self.folder, "-p", str(self.port), "-U", "postgres")
        while subprocess.call([*self.client, "-c", ""], stderr=subprocess.DEVNULL) != 0:
            pass
        output_of(*self.client, "-c", "create database shop")
        self.option = ("--postgres", f"postgres://postgres@localhost:{self.port}/shop")

    def run(self, statements):
        return output_of(*self.client, "--set=ON_ERROR_STOP=1", "shop", input=statements)


class Mysql(Original):
    """MariaDB, or MySQL if that comes first in PATH."""

    def __init__(self, test, *settings):
        super().__init__(test)
        server = Path(shutil.which("mysqld") or "/usr/sbin/mariadbd").resolve()
        common = ("--no-defaults", f"--datadir={self.folder}/data", "--user=root")
        if server.name == "mariadbd":
            output_of("mariadb-install-db", *common, "--auth-root-authentication-method=normal")
        else:
            output_of(server, *common, "--initialize-insecure")
        self.socket = self.folder / "mysql.sock"
        address = (f"--port={self.port}", "--bind-address=127.0.0.1", f"--socket={self.socket}")
        test.serve(self.port, server, *common, *address, "--loose-mysqlx=OFF", *settings)
        self.client = ("mysql", "--no-defaults", "-uroot", "-N", "-h127.0.0.1", f"-P{self.port}")
        output_of(*self.client, "-e", "create database shop collate utf8mb4_bin")
        self.option = ("--mysql", f"mysql://root@localhost:{self.port}/shop")

    def run(self, statements):
        return output_of(*self.client, "--default-character-set=utf8mb4", "shop", input=statements)


class Redis(Original):
    def __init__(self, test):
        super().__init__(test)
        self.socket = self.folder / "cache.sock"
        address = ("--port", str(self.port), "--bind", "127.0.0.1", "--unixsocket", self.socket)
        test.serve(self.port, "redis-server", *address, "--unixsocketperm", "777", "--dir", self.folder)

    def run(self, commands):
        return output_of("redis-cli", "-p", str(self.port), input=commands)


class WithOriginals(WithApplication):
    def open_folder(self, parent=None):
        folder = tempfile.TemporaryDirectory(dir=parent, ignore_cleanup_errors=True)
        path = Path(self.enterContext(folder)).resolve()
        path.chmod(0o777)
        return path
