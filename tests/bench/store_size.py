#!/usr/bin/env python3
"""How the cost of an application's trial depends on the rows that it does not touch.

    tests/bench/store_size.py [--megabytes 30] [--rounds 3] PROGRAM [postgres] [mysql]

The request inserts, updates and deletes rows of one table, which is nearly empty in one run and large in the
next. The cost is the CPU time of redeliver, the services and the server from one request to the next, so
copying the database at the start does not count. It exits with 1 if a ratio is above 1.3.
"""

import argparse
import contextlib
import os
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

LIMIT = 1.3
SERVICE = Path(__file__).resolve().parents[1] / "workers/shell_service.py"
CLIENTS = {"postgres": "psql -Xq --set=ON_ERROR_STOP=1", "mysql": "mysql --no-defaults app"}
ROWS_IN_A_MEGABYTE = 5000
SCHEMA = """
create table carts (id int primary key);
create table items (id int primary key, cart int, n int, note text);
create index by_cart on items (cart);
create table digits (d int);
insert into digits values (0), (1), (2), (3), (4), (5), (6), (7), (8), (9);
insert into carts values (1), (2);
insert into items values (-1, 1, 0, ''), (-2, 2, 0, '');
insert into items select id, 1, 0, repeat(md5(concat(id)), 6)
from (select {number} id from {digits}) ids where id < {rows} order by id;
alter table items add foreign key (cart) references carts (id) on delete cascade;
"""
REQUEST = """
begin;
insert into items values (-3, 1, 0, 'new');
update items set n = n + 1 where id = -1;
delete from carts where id = 2;
commit;
"""


def cpu_seconds(pid: int) -> float:
    """Of the process and its descendants, including those that have ended."""
    total = 0.0
    with contextlib.suppress(OSError):
        fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
        total = sum(map(int, fields[11:15])) / os.sysconf("SC_CLK_TCK")
        for children in Path(f"/proc/{pid}/task").glob("*/children"):
            total += sum(cpu_seconds(int(child)) for child in children.read_text().split())
    return total


def seconds_per_trial(program: Path, store: str, rows: int, folder: Path) -> float:
    places = range(len(str(rows)))
    number = " + ".join(f"{10**place} * d{place}.d" for place in places)
    digits = ", ".join(f"digits d{place}" for place in places)
    (folder / "schema.sql").write_text(SCHEMA.format(number=number, digits=digits, rows=rows))
    (folder / "request.sql").write_text(REQUEST)
    requests = folder / "real/requests"
    requests.parent.mkdir(exist_ok=True)
    requests.write_text("")
    command = [
        *(program, "test", "--jobs", "1", f"--{store}", "empty", "--allow-path", requests.parent),
        *("--set-up", f"{CLIENTS[store]} <schema.sql"),
        *("--service", f"api: python3 {SERVICE} '{CLIENTS[store]} <request.sql'"),
        *("--request", f"echo >>{requests}; curl -sf localhost:5000"),
    ]
    samples = {}
    with (
        (folder / "real/output").open("w") as output,
        subprocess.Popen(command, cwd=folder, stdout=output, stderr=output) as process,
    ):
        while process.poll() is None:
            if (count := requests.stat().st_size) and count not in samples:
                samples[count] = cpu_seconds(process.pid)
            time.sleep(0.01)
    if process.returncode != 0:
        sys.exit(f"store_size.py: the test did not pass:\n{(folder / 'real/output').read_text()}")
    first, last = min(samples), max(samples)
    return (samples[last] - samples[first]) / (last - first)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--megabytes", type=int, default=30)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("program", type=Path)
    parser.add_argument("stores", nargs="*", default=list(CLIENTS))
    options = parser.parse_args()
    worst = 0.0
    for store in options.stores:
        with tempfile.TemporaryDirectory() as folder:
            times = [
                seconds_per_trial(options.program.resolve(), store, rows, Path(folder))
                for rows in [0, options.megabytes * ROWS_IN_A_MEGABYTE] * options.rounds
            ]
        small, large = statistics.median(times[::2]), statistics.median(times[1::2])
        worst = max(worst, large / small)
        print(
            f"{store}: {1000 * large:.0f} ms with {options.megabytes} MB, {1000 * small:.0f} ms without, "
            f"ratio {large / small:.2f}",
            flush=True,
        )
    sys.exit(worst > LIMIT)


if __name__ == "__main__":
    main()
