"""Links, files and options that the manual names."""

import re
import subprocess
from pathlib import Path

from markdown import ROOT, Page


def wrong_links(every: list[Page]) -> list[str]:
    by_path = {page.path: page for page in every}
    found: list[str] = []
    linked: set[Path] = set()
    for page in every:
        for target in re.findall(r"\]\(([^)\s]+)\)", page.prose):
            if re.match(r"[a-z]+:", target):
                continue
            name, _, anchor = target.partition("#")
            path = (page.path.parent / name).resolve() if name else page.path
            linked.add(path)
            if not path.exists():
                found.append(f"{page.name}: links to {target}, which does not exist")
            elif anchor and path in by_path and anchor not in by_path[path].anchors():
                found.append(f"{page.name}: links to {target}, but there is no such heading")
        found += [
            f"{page.name}: names {span}, which does not exist"
            for span in page.spans()
            if is_path(span) and not (ROOT / span).exists()
        ]
    unlinked = [page.name for page in every[1:] if page.path not in linked]
    return found + [f"no page links to {name}" for name in unlinked]


def is_path(span: str) -> bool:
    """Whether this names something in the repository: `tests/cases/`, not `build/dev`."""
    first, slash, _ = span.partition("/")
    return (
        bool(first and slash)
        and re.fullmatch(r"[\w./-]+", span) is not None
        and first not in ("build", "out")
        and (ROOT / first).is_dir()
    )


def wrong_options(every: list[Page], program: Path) -> list[str]:
    """Options that neither the program nor a script of the repository explains."""

    def answer(*arguments: str) -> str:
        command = [str(program), *arguments, "--help", "--verbose"]
        return subprocess.run(command, capture_output=True, text=True, check=True).stdout

    commands = re.findall(r"^  ([a-z]+)  ", answer(), re.MULTILINE)
    scripts = [ROOT / "dev", *ROOT.glob("tests/**/*.sh")]
    known = "".join([*map(answer, commands), *(path.read_text() for path in scripts)])
    return [
        f"{page.name}: names {option[0]}, which nothing explains"
        for page in every
        for span in page.spans()
        for option in [re.match(r"--[a-z][a-z-]+", span)]
        if option and not re.search(rf"{option[0]}(?![a-z-])", known)
    ]
