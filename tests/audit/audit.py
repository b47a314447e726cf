"""Audits the reference design: takes its repairs back one by one, and tries every single fault.

    audit.py --binary redeliver --write PAGE --cases FOLDER --log FILE
    audit.py --binary redeliver --check PAGE --cases FOLDER --log FILE

holes.json lists the repairs: what to set to take each back, which promise then breaks, and how the
hole is mended. For each the repaired design without that one repair is explored; the first breach
is shrunk and explained, and its case kept; then the repair is put back and the case must hold. What
is listed as spare are repairs behind which another one stands: without them nothing may break.

--write writes a section of the page and the cases. --check explores once more and fails where the
section or a case says something else. --log names what `redeliver explore` printed about the million
random trials of the repaired design.
"""

import argparse
import json
import re
import subprocess
import sys
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "results"))
from section import check_lines, keep, table  # noqa: E402


class Redeliver:
    """The program, and the folder in which it writes what nobody asked for."""

    def __init__(self, binary: str, folder: str):
        self.binary = str(Path(binary).resolve())
        self.folder = folder

    def __call__(self, *arguments: str) -> dict:
        finished = subprocess.run(
            [self.binary, *arguments, "--json"],
            cwd=self.folder,
            capture_output=True,
            text=True,
            check=False,
        )
        if not finished.stdout:
            sys.exit(f"audit: redeliver {' '.join(arguments)}: {finished.stderr.strip()}")
        return json.loads(finished.stdout)

    def design(self, story: str, changes: list) -> dict:
        """All that a story says with these changes, but for what is to hold or to break."""
        subprocess.run(
            [self.binary, "report", story, *settings(changes), "--out", "design"],
            cwd=self.folder,
            capture_output=True,
            check=False,
        )
        scenario = json.loads((Path(self.folder) / "design/case.json").read_text())["scenario"]
        scenario["expect"] = scenario["expect"].get("excuse")
        return scenario


def settings(values: list) -> list:
    return [word for value in values for word in ("--set", value)]


def counts(exploration: dict, promise: str) -> dict:
    return next(each for each in exploration["promises"] if each["name"] == promise)["verdicts"]


def broken(exploration: dict) -> dict:
    """How many attempts broke each promise that was to hold."""
    return {
        each["name"]: each["verdicts"]["violated"]
        for each in exploration["promises"]
        if each["expected"] == "holds" and each["verdicts"]["violated"]
    }


def expectations(promises: list, broken_one: str) -> list:
    """Of a story that is about this hole: what is to hold but for the one that is to break."""
    held = [name for name in promises if name != broken_one]
    return [f"expect.holds={json.dumps(held)}", f"expect.breaks={json.dumps([broken_one])}"]


def explore(redeliver: Redeliver, story: str, hole: dict, promises: list, repair: list) -> dict:
    """The single faults, or, where one does not suffice, random ones; with the repair put back or
    without it."""
    how = ["--strategy", hole["strategy"]]
    if hole["strategy"] == "random":
        how += ["--trials", str(hole["trials"])]
    if "only" in hole:
        how += ["--only", hole["only"]]
    changes = hole["without"] + repair + expectations(promises, hole["promise"])
    return redeliver("explore", story, *how, *settings(changes), "--out", hole["name"])


def broken_case(story: str, hole: dict, promises: list) -> list:
    """What to explain: the example that the exploration saved, or the random trial that is named
    because fewer faults suffice for it."""
    if "seed" not in hole:
        return [f"{hole['name']}/{story}/{hole['promise']}/case.json"]
    changes = hole["without"] + expectations(promises, hole["promise"])
    return [story, "--seed", str(hole["seed"]), *settings(changes)]


def audit(redeliver: Redeliver, story: str, hole: dict, promises: list) -> dict:
    """Takes a repair back, and puts it back. Where that gives the repaired design itself, nothing more is
    to be explored: it was, and broke none of the promises."""
    explored = explore(redeliver, story, hole, promises, [])
    violated = counts(explored, hole["promise"])["violated"]
    if violated == 0:
        sys.exit(f"audit: {hole['name']}: nothing broke {hole['promise']}")
    case = f"audit-{hole['name']}.json"
    found = broken_case(story, hole, promises)
    explained = redeliver("explain", *found, "--promise", hole["promise"], "--out", case)
    mended = redeliver("replay", case, *settings(hole["repair"]))
    verdict = next(e["verdict"] for e in mended["verdicts"] if e["promise"] == hole["promise"])
    if verdict != "holds":
        sys.exit(f"audit: {hole['name']}: with {' '.join(hole['repair'])}, {case}: {verdict}")
    is_known = hole["strategy"] == "enumerate" and "only" not in hole
    changes = hole["without"] + hole["repair"]
    if not is_known or redeliver.design(story, changes) != redeliver.design(story, []):
        repaired = explore(redeliver, story, hole, promises, hole["repair"])
        if counts(repaired, hole["promise"])["violated"]:
            sys.exit(f"audit: {hole['name']}: {' '.join(hole['repair'])} does not mend all")
    return {
        "tried": explored["tried"],
        "violated": violated,
        "explained": explained,
        "case": Path(redeliver.folder) / case,
    }


# ------------------------------------------------------------------ the section of the page


def number(value: int) -> str:
    return f"{value:,}"


def set_words(values: list) -> str:
    """Of long values, such as messages that are spelled out, only the name: the case has them."""
    short = (value if len(value) < 50 else value.partition("=")[0] for value in values)
    return ", ".join(f"`{value}`" for value in short)


def row(hole: dict, result: dict) -> list:
    faults = "single faults" if hole["strategy"] == "enumerate" else "random trials"
    when = f"in {number(result['violated'])} of {number(result['tried'])} {faults}"
    # `explore` stops after its first trial if the design fails without a fault.
    if hole["strategy"] == "enumerate" and result["tried"] == 1:
        when = "without any fault"
    broke = f"`{hole['promise']}` {when}"
    return [
        f"**{hole['title']}.** {hole['hole']}",
        f"{hole['mended']} {set_words(hole['repair'])}",
        f"{broke}, with {set_words(hole['without'])}",
        f"[{hole['name']}](../cases/audit-{hole['name']}.json)",
    ]


def fewest_hits(log: str) -> int:
    """Of all kinds of fault and places in the table of effective hits."""
    rows = re.findall(r"^  [a-z_]+((?: +(?:[\d,]+|\.)){8})$", log, re.M)
    return min(int(hits.replace(",", "")) for row in rows for hits in re.findall(r"[\d,]+", row))


def section(
    told: dict, promises: list, results: list, spared: list, singles: int, log: str
) -> list:
    trials = re.search(r"^([\d,]+) \w+ .*random\)? in", log, re.M)
    assert trials is not None and log.rstrip().endswith("as expected")
    return [
        f"The repaired design keeps all {len(promises)} of its promises under {number(singles)} single faults and in "
        f"{trials[1]} random trials. In those trials, every kind of fault took effect at least "
        f"{number(fewest_hits(log))} times at each place where it can fire. "
        f"Removing one repair at a time exposes these {told['total']} holes:",
        "",
        *table(
            ["hole", "repair", "broke", "smallest case"],
            [row(hole, result) for hole, result in zip(told["holes"], results)],
        ),
        "",
        "Some repairs are backed up by another. If you remove only one of the following, no single fault "
        "breaks a promise. That is not a reason to remove it:",
        "",
        *(
            f"- {set_words(spare['without'])}: {number(count)} single faults. {spare['why']}"
            for spare, count in spared
        ),
    ]


def without_build(text: str) -> str:
    """What a case says but for the build that wrote it."""
    return "".join(line for line in text.splitlines(True) if not line.startswith('  "build": '))


def explore_spare(redeliver: Redeliver, story: str, spare: dict) -> int:
    explored = redeliver("explore", story, "--strategy", "enumerate", *settings(spare["without"]))
    if broken(explored):
        sys.exit(f"audit: without {' '.join(spare['without'])}: {broken(explored)}")
    return explored["tried"]


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("--binary", required=True)
    parser.add_argument("--write", type=Path)
    parser.add_argument("--check", type=Path)
    parser.add_argument("--cases", type=Path, required=True)
    parser.add_argument("--log", type=Path, required=True)
    parser.add_argument("--short", action="store_true", help="check the first two holes only")
    parser.add_argument("--shard", default="1/1", metavar="I/N", help="check every Nth repair, from the Ith")
    arguments = parser.parse_args()
    shard, shards = map(int, arguments.shard.split("/"))
    if not 1 <= shard <= shards or (shards > 1 and arguments.write):
        parser.error("--shard needs --check, and I must be between 1 and N")
    if (arguments.write is None) == (arguments.check is None):
        parser.error("one of --write and --check is needed")
    told = json.loads((HERE / "holes.json").read_text())
    told["total"] = len(told["holes"])
    told["holes"], told["spare"] = told["holes"][shard - 1 :: shards], told["spare"][shard - 1 :: shards]
    if arguments.short:
        told["holes"], told["spare"] = told["holes"][:2], []
    story = told["story"]
    with tempfile.TemporaryDirectory() as folder:
        redeliver = Redeliver(arguments.binary, folder)
        repaired = redeliver("explore", story, "--strategy", "enumerate")
        if broken(repaired):
            sys.exit(f"audit: the repaired design breaks {broken(repaired)}")
        promises = [each["name"] for each in repaired["promises"] if each["expected"] == "holds"]
        results = []
        for hole in told["holes"]:
            results.append(audit(redeliver, story, hole, promises))
            print(
                f"{hole['name']}: {results[-1]['violated']} of {results[-1]['tried']}", flush=True
            )
        spared = [(spare, explore_spare(redeliver, story, spare)) for spare in told["spare"]]
        written = {
            arguments.cases / f"audit-{hole['name']}.json": result["case"].read_text()
            for hole, result in zip(told["holes"], results)
        }
    if not arguments.short:
        lines = section(
            told, promises, results, spared, repaired["tried"], arguments.log.read_text()
        )
        how = "--write" if arguments.write else "--check"
        if shards > 1:
            check_lines(arguments.check, "audit", lines)
        else:
            keep(how, arguments.write or arguments.check, "audit", lines)
    for path, content in written.items():
        if arguments.write:
            path.write_text(content)
        elif not path.exists() or without_build(path.read_text()) != without_build(content):
            sys.exit(f"audit: {path} says something else; write it again with --write")


if __name__ == "__main__":
    main()
